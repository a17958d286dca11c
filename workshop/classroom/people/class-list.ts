/** Reads the list of students that an exam is made for. */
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

const firstName = /^(first|given) name$/i
const lastName = /^(last name|family name|surname)$/i

/**
 * Reads a class list. The file has either a name on each line, or a table whose first line names its columns.
 * @throws UsageError
 */
export function readClassList(file: string): readonly Person[] {
  const text = readText(file).replace(/^#.*$/gm, "") // without comments
  const people = hasHeading(text) ? peopleInTable(file, text) : peopleInLines(file, text)
  if (people.length === 0) throw new UsageError(`${file}: no students found; expected one on each line`)

  const duplicate = people.find((person, i) => people.slice(0, i).some((other) => isSamePerson(person, other)))
  if (duplicate) {
    throw new UsageError(
      `${file}: ${formatPerson(duplicate)} appears twice. For two students of one name, give each an id or an email, in a CSV file with the headings name,id,email`,
    )
  }

  return people
}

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

function peopleInTable(file: string, text: string): readonly Person[] {
  const [heading = [], ...rows] = parseCsv(file, text)
  return rows.map((row) => personInRow(heading, row)).filter((person) => person !== undefined)
}

function personInRow(heading: readonly string[], row: readonly string[]): Person | undefined {
  function cell(pattern: RegExp): string | null {
    const column = heading.findIndex((title) => pattern.test(title))
    return oneLine(row[column] ?? "") || null
  }

  const id = cell(headings.id)
  const email = cell(headings.email)
  const joinedName = [cell(firstName), cell(lastName)].filter((part) => part !== null).join(" ")
  const student = cell(headings.name) ?? (joinedName || (email ?? id))

  // Canvas has a row of points below its heading.
  if (student === null || student === "Points Possible") return undefined
  return { student, id, email }
}
