/** Reads a list of students, as an instructor writes it or as a platform exports it. */
import { UsageError } from "../../lib/usage-error.ts"
import { formatSome, oneLine } from "../../lib/text/style.ts"
import { filledIn, findTable, formatRow, parseTable, type Cells, type Table, type TableRow } from "../csv.ts"
import { decodeFile, readText, warnOnce } from "../text-files.ts"
import {
  idIn,
  isLabelRow,
  isNameKind,
  kindOf,
  nameReaderFor,
  requireIntactIdentity,
  textsIn,
  type ColumnKind,
} from "./columns.ts"
import { formatPerson, isNamedByPlatform, isSamePerson, type Person } from "./person.ts"

export const moodleTimeHeading = "Last modified (submission)"

interface ClassListRow {
  readonly person: Person
  /** What else identifies the student, such as a login. */
  readonly otherIds: readonly string[]
  /** The row as it is in the file. */
  readonly cells: Cells
}

export interface ClassList {
  /** The names of the columns. Empty if the file has only a name on each line. */
  readonly heading: Cells
  readonly rows: readonly ClassListRow[]
  /** The row in which Canvas's gradebook has each assignment's maximum. */
  readonly pointsPossible?: Cells | undefined
}

interface ParsedClassList extends ClassList {
  /** The students whose rows could also be the titles of sections. */
  readonly doubtful: readonly Person[]
}

export const toPlainRow = (person: Person): ClassListRow => ({ person, otherIds: [], cells: [] })

/** @throws UsageError */
export function readClassList(file: string): ClassList {
  const { doubtful, ...classList } = parseClassList(file, readText(file))

  if (doubtful.length > 0) {
    const names = formatSome(doubtful.map(({ student }) => `"${student}"`))
    warnOnce(
      `${file} has only a name for ${names}, unlike for the other students. Add each one's id or email address, or delete the row if it is the title of a section`,
    )
  }
  return classList
}

const countKnown = (cells: Cells): number => new Set(cells.flatMap((cell) => kindOf(cell) ?? [])).size

/**
 * Reads an earlier version of the roster, if it is a worksheet from Moodle. It was accepted at the time, and cannot be
 * corrected any more, so nothing in it is questioned.
 */
export function readKeptWorksheet(file: string): ClassList | undefined {
  const { text } = decodeFile(file)
  if (!text.includes(moodleTimeHeading)) return undefined

  const table = findTable(file, text, countKnown)
  const nameIn = nameReaderFor(table)
  return {
    heading: table.heading,
    rows: table.rows.flatMap(({ cells }) => toRow(table.heading, cells, nameIn(cells)) ?? []),
  }
}

/**
 * Parses a class list, which has either a name on each line, or a table with a row that names its columns.
 * @throws UsageError
 */
export function parseClassList(file: string, text: string): ParsedClassList {
  const table = parseTable(file, text, countKnown)
  const { heading } = table

  if (heading.length <= 1) requireOneColumn(file, table)
  const rows = heading.length > 0 ? rowsInTable(file, table) : rowsInLines(file, table.rows)

  const people = rows.map(({ person }) => person)
  if (people.length === 0) throw new UsageError(`${file}: no students found; expected one on each line`)

  const duplicate = people.find((person, i) => people.slice(0, i).some((other) => isSamePerson(person, other)))
  if (duplicate) {
    throw new UsageError(
      `${file}: ${formatPerson(duplicate)} appears twice. For two students of one name, give each an id or an email, in a CSV file with the headings name,id,email`,
    )
  }

  const pointsPossible = table.rows.find(({ cells }) => cells[0] === pointsLabel)?.cells
  const unusual = areMostWide(table) ? rows.filter((row) => !isWide(row) && !isNamedByPlatform(row.person)) : []
  return { heading, rows, pointsPossible, doubtful: unusual.map(({ person }) => person) }
}

const howToNameColumns =
  'Add a first line that names the columns, or change its headings: "name" (or "first name" and "last name"), and if it has them, "id", "email" and "login". Other columns may have any heading. From Moodle or Canvas, download the file in English instead'

/**
 * Matches a line that seems to have several columns. A comma counts as a separator only if no space follows it, or if
 * the line also has a digit or an @, since "Lovelace, Ada" is one name.
 */
const severalColumns = /[\t;]|,(\S|$)|,.*[\d@]|[\d@].*,/

function requireOneColumn(file: string, { rows }: Table): void {
  const suspect = rows.map(({ cells }) => filledIn(cells).join("\t")).find((line) => severalColumns.test(line))
  if (suspect !== undefined) {
    throw new UsageError(`${file}: "${oneLine(suspect)}" seems to have several columns. ${howToNameColumns}`)
  }
}

function rowsInLines(file: string, lines: readonly TableRow[]): readonly ClassListRow[] {
  const rows = lines.filter(({ cells }) => !isLabelRow(cells, { mayBeTeam: true }))

  // An empty line sets a title apart, unless there are such lines among the names too.
  const [first, ...others] = rows
  const hasGapAfter = (i: number): boolean => (rows[i + 1]?.number ?? 0) > (rows[i]?.number ?? 0) + 1
  if (first && others.length > 1 && hasGapAfter(0) && !others.some((_, i) => hasGapAfter(i + 1))) {
    throw new UsageError(
      `${formatRow(file, first)}: if this is a title, delete it. If it is a student, delete the empty line below it`,
    )
  }

  const names = rows.flatMap(({ cells }) => textsIn(["name"], filledIn(cells), "name"))
  return names.map((student) => toPlainRow({ student, id: null, email: null }))
}

const pointsLabel = "Points Possible"

/** Canvas's gradebook has a row with the assignments' points, and one for the account behind "Student View". */
const isCanvasOwnRow = ([first, second]: Cells): boolean =>
  first === pointsLabel || first === "Student, Test" || (first === "Student" && second === "Test")

const isWide = ({ cells }: { readonly cells: Cells }): boolean => filledIn(cells).length > 1

/** Whether a row with a single cell stands out. */
function areMostWide({ rows }: Table): boolean {
  const others = rows.filter(({ cells }) => !isLabelRow(cells, { mayBeTeam: true }))
  return others.filter(isWide).length >= others.length / 2
}

function rowsInTable(file: string, all: Table): readonly ClassListRow[] {
  const { heading } = all
  const hasOnlyNames = !areMostWide(all)

  const table = { heading, rows: all.rows.filter(({ cells }) => !isLabelRow(cells, { mayBeTeam: hasOnlyNames })) }
  requireKnownColumns(file, table)

  const nameIn = nameReaderFor(table)
  return table.rows.flatMap((row) => {
    const student = toRow(heading, row.cells, nameIn(row.cells))
    if (student === undefined || isCanvasOwnRow(row.cells)) return []

    requireIntactIdentity(file, heading, row)
    if (!hasOnlyNames && !isWide(row)) requireStudent(file, heading, row)

    const { email } = student.person
    if (email !== null && !email.includes("@")) {
      throw new UsageError(`${formatRow(file, row)}: expected an email address, but that column has "${email}"`)
    }
    return [student]
  })
}

function toRow(heading: Cells, cells: Cells, name: string | undefined): ClassListRow | undefined {
  const textsOf = (kind: ColumnKind): Cells => textsIn(heading, cells, kind)

  // Canvas has no column for emails, but many universities use them as logins.
  const [login] = textsOf("login")
  const email = textsOf("email")[0] ?? (login?.includes("@") ? login : null)
  const id = idIn(heading, cells) ?? null

  const student = name ?? email ?? id ?? login
  if (student === undefined) return undefined
  return { person: { student, id, email }, otherIds: [...textsOf("otherId"), ...textsOf("login")], cells }
}

/** A single word such as `ben42`, or words of letters of which the last is more than an initial. */
const plausibleName = /^[\p{L}\p{N}][^\s:]*$|^([\p{L}\p{M}'’.,()-]+ )+\p{L}[\p{L}\p{M}'’.-]+$/u

/** A row with a single cell, among rows that have more, is often a remark or the title of a section. */
function requireStudent(file: string, heading: Cells, row: TableRow): void {
  const [text = ""] = filledIn(row.cells)
  const kind = kindOf(heading[row.cells.indexOf(text)] ?? "")
  if (kind === "name" ? plausibleName.test(text) : /^\S*[\d@]\S*$/.test(text)) return

  throw new UsageError(
    `${formatRow(file, row)}: unlike the other rows, this has only one cell. If it is a student, add their id or email address, and otherwise delete it`,
  )
}

/**
 * Knowing one heading is not enough. Moodle's German worksheet has "ID", for example, and would give a class whose
 * students are all called "Teilnehmer/in" and have no addresses.
 */
function requireKnownColumns(file: string, { heading, rows }: Table): void {
  const kinds = heading.map(kindOf)
  const unknown = [...heading.keys()].filter((column) => kinds[column] === undefined)
  const textsAt = (column: number): Cells => rows.map(({ cells }) => cells[column] ?? "")

  // Unlike a section or a status, a name or an address is different for nearly every student.
  const isColumnOf = (pattern: RegExp) => (column: number) =>
    new Set(textsAt(column).filter((text) => pattern.test(text))).size > rows.length / 2

  function refuse(what: string, columns: readonly number[]): never {
    const titles = formatSome(columns.map((column) => `"${oneLine(heading[column] ?? "")}"`))
    throw new UsageError(
      `${file}: cannot tell which column has the students' ${what}, among ${titles}. ${howToNameColumns}`,
    )
  }

  const [nameColumn, ...moreNameColumns] = [...kinds.keys()].filter((i) => isNameKind(kinds[i]))
  if (nameColumn === undefined && unknown.some(isColumnOf(/^\p{L}[^\d@]+$/u))) refuse("names", unknown)
  if (!kinds.includes("email") && unknown.some(isColumnOf(/^\S+@\S+$/))) refuse("email addresses", unknown)
  if (nameColumn === undefined || moreNameColumns.some((column) => kinds[column] !== kinds[nameColumn])) return

  // If the names are single words, their other halves may be next to them, as with "Name" and "Vorname".
  const singleWords = textsAt(nameColumn).filter((text) => /^\p{Lu}[\p{L}\p{M}'’-]+$/u.test(text))
  const neighbours = [...unknown, ...moreNameColumns].filter((column) => Math.abs(column - nameColumn) === 1)
  const halves = neighbours.filter(isColumnOf(/^(\p{Ll}{2,3} )*\p{Lu}[\p{L}\p{M}'’-]+( \p{Lu}[\p{L}\p{M}'’-]+)*$/u))
  if (rows.length > 1 && singleWords.length >= rows.length / 2 && halves.length > 0) {
    refuse("first names, and which their last names", [nameColumn, ...halves])
  }
}
