/** Reads a list of students, as an instructor writes it or as a platform exports it. */
import { UsageError } from "../../lib/usage-error.ts"
import { oneLine } from "../../lib/text/style.ts"
import { parseCsv, readText } from "../csv.ts"
import { formatPerson, isSamePerson, type Person } from "./person.ts"

/** The headings that `grades.csv`, Gradescope, Moodle, Canvas and common forms use. */
export const headings = {
  name: /^(student|name|(full|student|your) name)$/i,
  id: /^(s?id|identifier|student[ _]?(id|number)|id number)$/i,
  email: /^e-?mail( address)?$/i,
} as const

const firstName = /^(first|given) ?name$/i
const lastName = /^(last ?name|family name|surname)$/i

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
  const patterns = [...Object.values(headings), lastName]
  return patterns.some((pattern) => cells.some((cell) => pattern.test(cell)))
}

/**
 * Matches a line that seems to have several columns. A comma counts as a separator only if the line also has a digit or
 * an @, since "Lovelace, Ada" is one name.
 */
const severalColumns = /[\t;]|,.*[\d@]|[\d@].*,/

function peopleInLines(file: string, text: string): readonly Person[] {
  const names = text
    .split("\n")
    .map((line) => line.trim())
    .filter((name) => name !== "")

  const suspect = names.find((name) => severalColumns.test(name))
  if (suspect !== undefined) {
    throw new UsageError(
      `${file}: "${oneLine(suspect)}" seems to have several columns. Add a first line that names them in their order, such as name,email or id,name,email`,
    )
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
  const login = cell(/^SIS Login ID$/)
  const email = cell(headings.email) ?? (login?.includes("@") ? login : null)

  const id = cell(headings.id)
  const joinedName = [cell(firstName), cell(lastName)].filter((part) => part !== null).join(" ")
  const student = cell(headings.name) ?? (joinedName || (email ?? id))
  if (student === null || notStudents.includes(student)) return undefined

  const otherIds = [cell(/^SIS User ID$/), cell(/^ID number$/i), login].filter((other) => other !== null)
  return { person: { student, id, email }, otherIds, cells }
}
