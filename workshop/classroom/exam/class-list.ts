/** Reads the list of students that an exam is made for. */
import { UsageError } from "../../lib/usage-error.ts"
import { oneLine } from "../../lib/text/style.ts"
import { parseCsv, readText } from "../csv.ts"
import { formatPerson, isSamePerson, type Person } from "../grade/person.ts"

/** The headings that `grades.csv`, Gradescope, Moodle, Canvas and common forms use. */
export const headings = {
  name: /^(student|name|(full|student|your) name)$/i,
  id: /^(s?id|identifier|student[ _]?(id|number)|id number)$/i,
  email: /^e-?mail( address)?$/i,
} as const

const firstName = /^(first|given) name$/i
const lastName = /^(last name|family name|surname)$/i

/**
 * Reads a name from each line, or a table with a heading for the names.
 * @throws UsageError
 */
export function readClassList(file: string): readonly Person[] {
  const text = readText(file).replace(/^#.*$/gm, "")
  const cellsOfHeading = (/.+/.exec(text)?.[0] ?? "").split(/[,;\t]/).map((cell) => cell.replaceAll('"', "").trim())
  const isTable = [...Object.values(headings), lastName].some((each) => cellsOfHeading.some((cell) => each.test(cell)))
  const people = isTable ? peopleInTable(file, text) : peopleInLines(file, text)
  if (people.length === 0) throw new UsageError(`${file}: no students found; expected one on each line`)
  const twice = people.find((each, i) => people.slice(0, i).some((other) => isSamePerson(each, other)))
  if (twice) {
    throw new UsageError(
      `${file}: ${formatPerson(twice)} appears twice. For two students of one name, use a CSV file with the headings name,id,email`,
    )
  }
  return people
}

function peopleInLines(file: string, text: string): readonly Person[] {
  const names = text.split("\n").flatMap((line) => line.trim() || [])
  const odd = names.find((name) => /[\t;]|,.*[\d@]/.test(name))
  if (odd !== undefined) {
    throw new UsageError(
      `${file}: "${oneLine(odd)}" seems to have several columns. Add a first line that names them, such as name,id,email`,
    )
  }
  return names.map((name) => ({ student: oneLine(name), id: null, email: null }))
}

function peopleInTable(file: string, text: string): readonly Person[] {
  const [heading = [], ...rows] = parseCsv(file, text)
  return rows.flatMap((row) => {
    const cell = (pattern: RegExp): string | null =>
      oneLine(row[heading.findIndex((each) => pattern.test(each))] ?? "") || null
    const id = cell(headings.id)
    const email = cell(headings.email)
    const inParts = [cell(firstName), cell(lastName)].filter((part) => part !== null).join(" ")
    const student = cell(headings.name) ?? (inParts || (email ?? id))
    // Canvas has a row of points below its heading.
    return student === null || student === "Points Possible" ? [] : [{ student, id, email }]
  })
}
