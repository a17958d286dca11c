/** Reads a list of students, as an instructor writes it or as a platform exports it. */
import { UsageError } from "../../lib/usage-error.ts"
import { formatSome, oneLine } from "../../lib/text/style.ts"
import { parseCsv, readText } from "../csv.ts"
import { formatPerson, isSamePerson, type Person } from "./person.ts"

/** The headings that `grades.csv`, Gradescope, Moodle, Canvas and common forms use. */
export const headings = {
  name: /^(student|name|(full|student|your) name)$/i,
  id: /^(s?id|identifier|student[ _]?(id|number)|id number)$/i,
  email: /^e-?mail( address)?$/i,
} as const

export const moodleTimeHeading = "Last modified (submission)"

const firstName = /^(first|given) ?name$/i
const lastName = /^(last ?name|family name|surname)$/i
const loginHeading = /^(SIS Login ID|login|user ?name|github([ _](login|username))?)$/i

interface ClassListRow {
  readonly person: Person
  /** What else identifies the student, such as a login. */
  readonly otherIds: readonly string[]
  /** The row as it is in the file. */
  readonly cells: readonly string[]
}

export interface ClassList {
  /** The names of the columns. Empty if the file has only a name on each line. */
  readonly heading: readonly string[]
  readonly rows: readonly ClassListRow[]
}

/**
 * Reads a class list. The file has either a name on each line, or a table whose first line names its columns.
 * @throws UsageError
 */
export function readClassList(file: string): ClassList {
  const text = readText(file).replace(/^#.*$/gm, "") // without comments
  const [heading = [], ...table] = hasHeading(text) ? parseCsv(file, text) : []
  if (heading.length > 0) requireKnownColumns(file, heading, table)

  const rows = heading.length > 0 ? rowsInTable(heading, table) : peopleInLines(file, text).map(toPlainRow)

  const people = rows.map(({ person }) => person)
  if (people.length === 0) throw new UsageError(`${file}: no students found; expected one on each line`)

  const duplicate = people.find((person, i) => people.slice(0, i).some((other) => isSamePerson(person, other)))
  if (duplicate) {
    throw new UsageError(
      `${file}: ${formatPerson(duplicate)} appears twice. For two students of one name, give each an id or an email, in a CSV file with the headings name,id,email`,
    )
  }

  return { heading, rows }
}

export const toPlainRow = (person: Person): ClassListRow => ({ person, otherIds: [], cells: [] })

function hasHeading(text: string): boolean {
  const firstLine = /.+/.exec(text)?.[0] ?? ""
  const cells = firstLine.split(/[,;\t]/).map((cell) => cell.replaceAll('"', "").trim())
  const patterns = [...Object.values(headings), lastName, loginHeading]
  return patterns.some((pattern) => cells.some((cell) => pattern.test(cell)))
}

const howToNameColumns =
  'Add a first line that names the columns, or change its headings: "name" (or "first name" and "last name"), and if it has them, "id", "email" and "login". Other columns may have any heading. From Moodle or Canvas, download the file in English instead'

/**
 * Knowing one heading is not enough. Moodle's German worksheet has "ID", for example, and would give a class whose
 * students are all called "Teilnehmer/in" and have no addresses.
 */
function requireKnownColumns(file: string, heading: readonly string[], table: readonly (readonly string[])[]): void {
  const has = (pattern: RegExp): boolean => heading.some((title) => pattern.test(title))
  const known = [...Object.values(headings), firstName, lastName, loginHeading, /^(SIS User|Integration) ID$/]
  const unknown = heading.filter((title) => title !== "" && !known.some((pattern) => pattern.test(title)))

  // Unlike a section or a status, a name or an address is different for nearly every student.
  const hasUnknownColumnOf = (pattern: RegExp): boolean =>
    unknown.some((title) => {
      const texts = table.map((cells) => cells[heading.indexOf(title)] ?? "")
      return new Set(texts.filter((text) => pattern.test(text))).size > table.length / 2
    })

  const mayMissNames = ![headings.name, firstName, lastName].some(has) && hasUnknownColumnOf(/^\p{L}[^\d@]+$/u)
  const missesAddresses = !has(headings.email) && hasUnknownColumnOf(/^\S+@\S+$/)
  if (!mayMissNames && !missesAddresses) return

  const titles = formatSome(unknown.map((title) => `"${oneLine(title)}"`))
  const what = mayMissNames ? "names" : "email addresses"
  throw new UsageError(
    `${file}: cannot tell which column has the students' ${what}, among ${titles}. ${howToNameColumns}`,
  )
}

/**
 * Matches a line that seems to have several columns. A comma counts as a separator only if no space follows it, or if
 * the line also has a digit or an @, since "Lovelace, Ada" is one name.
 */
const severalColumns = /[\t;]|,\S|,.*[\d@]|[\d@].*,/

function peopleInLines(file: string, text: string): readonly Person[] {
  const names = text
    .split("\n")
    .map((line) => line.trim())
    .filter((name) => name !== "")

  const suspect = names.find((name) => severalColumns.test(name))
  if (suspect !== undefined) {
    throw new UsageError(`${file}: "${oneLine(suspect)}" seems to have several columns. ${howToNameColumns}`)
  }

  return names.map((name) => ({ student: oneLine(name), id: null, email: null }))
}

function rowsInTable(heading: readonly string[], table: readonly (readonly string[])[]): readonly ClassListRow[] {
  return table.flatMap((cells) => {
    const row = toRow(heading, cells)
    return row === undefined ? [] : [row]
  })
}

/** Canvas's gradebook has a row with the assignments' points, and one for the account behind "Student View". */
const notStudents = ["Points Possible", "Student, Test"]

function toRow(heading: readonly string[], cells: readonly string[]): ClassListRow | undefined {
  function cell(pattern: RegExp): string | null {
    const column = heading.findIndex((title) => pattern.test(title))
    return oneLine(cells[column] ?? "") || null
  }

  // Canvas has no column for emails, but many universities use them as logins.
  const login = cell(loginHeading)
  const email = cell(headings.email) ?? (login?.includes("@") ? login : null)

  const id = cell(headings.id)
  const joinedName = [cell(firstName), cell(lastName)].filter((part) => part !== null).join(" ")
  const student = cell(headings.name) ?? (joinedName || (email ?? id ?? login))
  if (student === null || notStudents.includes(student)) return undefined

  const logins = cells.filter((text, i) => text !== "" && loginHeading.test(heading[i] ?? ""))
  const otherIds = [cell(/^SIS User ID$/), cell(/^ID number$/i), ...logins].filter((other) => other !== null)
  return { person: { student, id, email }, otherIds, cells }
}
