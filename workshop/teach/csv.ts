/** Reads and writes CSV files, in the variations that spreadsheets and online forms use. */
import { parse } from "csv-parse/sync"
import { stringify } from "csv-stringify/sync"
import { UsageError } from "../lib/usage-error.ts"
import { clip, messageOf, oneLine } from "../lib/text/style.ts"

export type CsvRow = readonly (string | number)[]

/** Formats a table. Text that a spreadsheet would run as a formula gets an apostrophe in front. */
export function formatCsv(rows: readonly CsvRow[]): string {
  return stringify([...rows], { record_delimiter: "windows", escape_formulas: true, quoted_match: /[\r\n]/ })
}

/**
 * Formats a table that people open in a spreadsheet. It begins with a byte order mark, without which Excel does not
 * take it for UTF-8, and garbles the accents in names.
 */
export const formatSpreadsheet = (rows: readonly CsvRow[]): string => `\ufeff${formatCsv(rows)}`

export type Cells = readonly string[]

/** A row that is not empty. */
export interface TableRow {
  /** The number that a spreadsheet shows beside it. */
  readonly number: number
  readonly cells: Cells
}

export interface Table {
  /** The names of the columns. Empty if no row has them, and each line is then one cell, unless it has tabs. */
  readonly heading: Cells
  /** The rows below the heading, without comments and without repetitions of the heading. */
  readonly rows: readonly TableRow[]
}

interface FoundTable extends Table {
  readonly headingRow: number
  /** The rows above the heading. */
  readonly above: readonly TableRow[]
}

/** The tab comes first, so that it is used for a single column, in which "Lovelace, Ada" is one cell. */
const delimiters = ["\t", ",", ";"]

/** Titles and comments take a few rows at most, and a heading that sorting has moved can be anywhere in a class. */
const rowsSearched = 2_000

export const filledIn = (cells: Cells): Cells => cells.filter((cell) => cell !== "")

/** The apostrophe that `formatCsv` puts before a formula. */
const formulaEscape = /^'(?=[=+\-@])/

/** Some exports write `="007"`, so that a spreadsheet keeps the zeros. */
const textFormula = /^="(.*)"$/

/** @param isTrial  whether the delimiter may be the wrong one, with which the quotes need not make sense */
function parseRows(text: string, delimiter: string, isTrial = false): readonly TableRow[] {
  const records = parse(text, {
    delimiter,
    bom: true,
    ltrim: delimiter !== "\t",
    relax_column_count: true,
    relax_quotes: true,
    ...(isTrial && { skip_records_with_error: true, to: rowsSearched }),
  })

  const toText = (cell: string): string => cell.trim().replace(formulaEscape, "").replace(textFormula, "$1")
  const rows = records.map((cells, i) => ({ number: i + 1, cells: cells.map(toText) }))
  return rows.filter(({ cells }) => filledIn(cells).length > 0)
}

function parseOrRefuse(file: string, text: string, delimiter: string): readonly TableRow[] {
  try {
    return parseRows(text, delimiter)
  } catch (error) {
    throw new UsageError(`${file}: expected CSV: ${messageOf(error)}`)
  }
}

/**
 * Parses a table that we have written, and that a spreadsheet may have saved again with another delimiter.
 * @throws UsageError
 */
export function parseCsv(file: string, text: string): readonly Cells[] {
  const widthWith = (delimiter: string): number => parseRows(text, delimiter, true)[0]?.cells.length ?? 0
  const [widest = ","] = delimiters.toSorted((a, b) => widthWith(b) - widthWith(a))
  return parseOrRefuse(file, text, widest).map(({ cells }) => cells)
}

/** What a spreadsheet saves for a formula that has failed, or for a column that is too narrow. */
export const spreadsheetError = /^#(N\/A|[A-Z/0]+[!?]|#{2,})$/

/** A `#` alone is the heading of a column that numbers the rows. */
function isComment({ cells }: TableRow): boolean {
  const [first = "", ...others] = cells
  if (filledIn(others).length === 0) return first.startsWith("#")
  return /^#./.test(first) && !spreadsheetError.test(first)
}

/** Names a row in a message, by its number and its beginning. */
export function formatRow(file: string, { number, cells }: TableRow): string {
  return `${file}, row ${number} ("${oneLine(clip(filledIn(cells).join(", "), 40))}")`
}

/**
 * Finds the table in a file that a person has made. Its heading is the row with the most names of columns that we know,
 * with whichever delimiter.
 * @param countKnown  how many of a row's cells name a column
 * @throws UsageError if it is not CSV
 */
export function findTable(file: string, text: string, countKnown: (cells: Cells) => number): FoundTable {
  const candidates = delimiters.flatMap((delimiter) => {
    const rows = parseRows(text, delimiter, true).filter((row) => !isComment(row))
    return rows.map((row) => ({ ...row, delimiter, known: countKnown(row.cells) }))
  })
  const [found] = candidates.filter(({ known }) => known > 0).toSorted((a, b) => b.known - a.known)

  const all = parseOrRefuse(file, text, found?.delimiter ?? "\t").filter((row) => !isComment(row))
  if (!found) return { heading: [], rows: all, headingRow: 0, above: [] }

  const { cells: heading, number: headingRow } = found
  const isRepetition = ({ cells }: TableRow): boolean =>
    heading.every((title, i) => title.toLowerCase() === (cells[i] ?? "").toLowerCase())

  const rows = all.filter((row) => row.number > headingRow && !isRepetition(row))
  return { heading, rows, headingRow, above: all.filter((row) => row.number < headingRow) }
}

/**
 * Like `findTable`, but refuses a table in which a row could be lost or misread.
 * @throws UsageError
 */
export function parseTable(file: string, text: string, countKnown: (cells: Cells) => number): Table {
  const { heading, rows, headingRow, above } = findTable(file, text, countKnown)
  if (heading.length === 0) return { heading, rows }

  const misplaced = above.find((row) => !isTitle(row, heading, rows))
  if (misplaced) {
    throw new UsageError(
      `${formatRow(file, misplaced)}: this is above the headings in row ${headingRow}. If it is a student's, move it below them, and otherwise delete it`,
    )
  }

  for (const row of rows) {
    if (filledIn(row.cells.slice(heading.length)).length > 0) {
      throw new UsageError(
        `${formatRow(file, row)}: more cells than headings. Put quotes around a text that has a comma or a semicolon`,
      )
    }
    if (countKnown(row.cells) > 1) {
      throw new UsageError(
        `${formatRow(file, row)}: these headings differ from those in row ${headingRow}. Give all rows the same columns`,
      )
    }
  }

  return { heading, rows }
}

/** Whether a row above the heading is unlike those below it: it has fewer cells, and no id or address. */
function isTitle({ cells }: TableRow, heading: Cells, below: readonly TableRow[]): boolean {
  const [first = "", ...others] = filledIn(cells)
  if (first.endsWith(":") || first.startsWith("sep=")) return true
  if (others.length === 0) return filledIn(heading).length > 1

  const widths = below.map((row) => filledIn(row.cells).length).filter((width) => width > 1)
  return widths.every((width) => width > others.length + 1) && !cells.some((cell) => /@|^\S*\d$/.test(cell))
}
