/** Reads and writes CSV files, in the variations that spreadsheets and online forms use. */
import { isUtf8 } from "node:buffer"
import { existsSync, readFileSync, statSync } from "node:fs"
import { parse } from "csv-parse/sync"
import { stringify } from "csv-stringify/sync"
import { UsageError } from "../lib/usage-error.ts"
import { messageOf } from "../lib/text/style.ts"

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

/**
 * Reads a file in any encoding that a spreadsheet or an editor saves text in.
 * @throws UsageError if it is missing, or not text
 */
export function readText(file: string): string {
  if (!existsSync(file) || !statSync(file).isFile()) throw new UsageError(`${file}: no such file`)

  const bytes = readFileSync(file)
  const text = new TextDecoder(guessEncoding(bytes)).decode(bytes)
  if (text.includes("\0")) throw new UsageError(`${file}: expected text. Save a spreadsheet as CSV`)
  return text.replace(/\r\n?/g, "\n")
}

function guessEncoding(bytes: Buffer): string {
  const hasUtf16ByteOrderMark = bytes[0] === 0xff && bytes[1] === 0xfe
  if (hasUtf16ByteOrderMark) return "utf-16le"
  return isUtf8(bytes) ? "utf-8" : "windows-1252"
}

/** Returns the separator that is most frequent in the first line, outside quotes. */
function guessDelimiter(text: string): string {
  const unquoted = text.replace(/"[^"]*"/g, "")
  const [heading = ""] = unquoted.trimStart().split("\n")
  const [delimiter = ","] = [",", ";", "\t"].toSorted((a, b) => heading.split(b).length - heading.split(a).length)
  return delimiter
}

/** The apostrophe that `formatCsv` puts before a formula. */
const formulaEscape = /^'(?=[=+\-@])/

/**
 * Parses CSV into rows of cells. Commas, semicolons or tabs may separate the cells: whichever is most frequent in the
 * first line.
 * @throws UsageError
 */
export function parseCsv(file: string, text: string): readonly (readonly string[])[] {
  const delimiter = guessDelimiter(text)

  try {
    const rows = parse(text, {
      delimiter,
      bom: true,
      relax_column_count: true,
      relax_quotes: true,
      skip_empty_lines: true,
    })
    return rows.map((row) => row.map((cell) => cell.replace(formulaEscape, "").trim()))
  } catch (error) {
    throw new UsageError(`${file}: expected CSV: ${messageOf(error)}`)
  }
}
