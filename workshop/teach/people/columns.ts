/** Tells which columns of a table say who a row is about, and reads them. */
import { UsageError } from "../../lib/usage-error.ts"
import { oneLine } from "../../lib/text/style.ts"
import { filledIn, formatRow, spreadsheetError, type Cells, type Table, type TableRow } from "../csv.ts"

/** The headings that `grades.csv`, Gradescope, Moodle, Canvas and common forms use, as `kindOf` simplifies them. */
const headings = {
  name: /^(student|name|(full|student|your) ?name)$/,
  firstName: /^((first|given|fore) ?names?|first)$/,
  lastName: /^((last|family|sur) ?names?|last)$/,
  id: /^(s?id|identifier|student ?(id|number|no))$/,
  otherId: /^(id number|sis user id)$/,
  email: /^(student )?e ?mail( ?address)?$/,
  login: /^(sis login id|login|user ?name|github( (login|username))?)$/,
}

export type ColumnKind = keyof typeof headings

const kinds = ["name", "firstName", "lastName", "id", "otherId", "email", "login"] as const

export function kindOf(title: string): ColumnKind | undefined {
  const simple = title.toLowerCase().replace(/\(s\)|[\s_:*.-]+/g, " ")
  return kinds.find((kind) => headings[kind].test(simple.trim()))
}

export function isNameKind(kind: ColumnKind | undefined): boolean {
  return kind === "name" || kind === "firstName" || kind === "lastName"
}

/** What people and programs write where they have no value. */
const placeholder = /^(-+|–|—|\?|n\/a|null|none|unknown|tbd)$/i

/** The texts that a row has in the columns of one kind. */
export function textsIn(heading: Cells, cells: Cells, kind: ColumnKind): Cells {
  const texts = cells.filter((_, i) => kindOf(heading[i] ?? "") === kind)
  const values = filledIn(texts).filter((text) => isNameKind(kind) || !placeholder.test(text))
  return values.map((text) => oneLine(text.replace(/\s+/g, " ")))
}

export function idIn(heading: Cells, cells: Cells): string | undefined {
  return textsIn(heading, cells, "id")[0] ?? textsIn(heading, cells, "otherId")[0]
}

/**
 * Returns a function that gives a row's whole name. Beside "First name", the heading "Name" may be above last names or
 * above whole names, and only the rows tell which.
 */
export function nameReaderFor({ heading, rows }: Table): (cells: Cells) => string | undefined {
  function partsIn(cells: Cells) {
    const textOf = (kind: ColumnKind): string => textsIn(heading, cells, kind)[0] ?? ""
    return { name: textOf("name"), first: textOf("firstName"), last: textOf("lastName") }
  }

  const withTwoParts = rows
    .map(({ cells }) => partsIn(cells))
    .filter(({ name, first, last }) => name !== "" && (first === "") !== (last === ""))
  const repeating = withTwoParts.filter(({ name, first, last }) => name.includes(first + last))
  const isOnlyPart = repeating.length < withTwoParts.length / 2

  return (cells) => {
    const { name, first, last } = partsIn(cells)
    const isWhole = name !== "" && (!isOnlyPart || (first !== "" && last !== ""))
    return isWhole ? name : filledIn([first, name, last]).join(" ") || undefined
  }
}

/** A spreadsheet takes a long id for a number, and saves only what it shows: `2.02701E+11`, or `17.00`. */
const formattedNumber = /^\d([.,]\d+)?E\+\d+$|^\d+[.,]00?$/i

/** @throws UsageError if a cell that identifies the student no longer has what was typed into it */
export function requireIntactIdentity(file: string, heading: Cells, row: TableRow): void {
  const refusal = (problem: string) => new UsageError(`${formatRow(file, row)}: ${problem}`)
  const identifying = row.cells.filter((_, i) => kindOf(heading[i] ?? "") !== undefined)

  const id = idIn(heading, row.cells) ?? ""
  if (formattedNumber.test(id)) {
    throw refusal(
      `a spreadsheet has turned the id into the number ${id}, which may be rounded. Use the original file, or format the column as text and enter the ids again`,
    )
  }

  const error = identifying.find((cell) => spreadsheetError.test(cell))
  if (error !== undefined) throw refusal(`the spreadsheet has saved the error ${error} in place of a value`)

  if (identifying.some((cell) => cell.includes("\n") && /[,;\t"]/.test(cell))) {
    throw refusal("a cell goes on over several rows. Look for a quotation mark that is not closed")
  }
}

const totalLabel = /^((sub|grand )?totals?\b.*|(sum|count|(class )?average|mean|(\d+|number of) students)(:.*)?)$/i
const titleLabel = /^(section\b.*|(.* )?(roster|class list))$/i
const groupLabel = /^(group|team|lab|tutorial|class)\b/i

/**
 * Whether a row is a total or the title of a section, and so is about no student.
 * @param mayBeTeam  whether "Team 3" can be who hands in, as in a list that has only names
 */
export function isLabelRow(cells: Cells, { mayBeTeam = false } = {}): boolean {
  const [text = "", ...otherTexts] = cells.filter((cell) => /\p{L}/u.test(cell) && !formattedNumber.test(cell))
  if (totalLabel.test(text)) return otherTexts.length === 0

  const [first = "", ...others] = filledIn(cells)
  return others.length === 0 && (titleLabel.test(first) || (!mayBeTeam && groupLabel.test(first)))
}
