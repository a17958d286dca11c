/** Tables, as spreadsheets and forms write and read them. */
import { isUtf8 } from "node:buffer"
import { existsSync, readFileSync, statSync } from "node:fs"
import { parse } from "csv-parse/sync"
import { UsageError } from "../lib/usage-error.ts"
import { messageOf } from "../lib/text/style.ts"

export type Row = readonly (string | number)[]

export const formatCsv = (rows: readonly Row[]): string =>
  rows.map((row) => row.map(formatCell).join(",") + "\r\n").join("")

/** Escapes a CSV cell, including text that a spreadsheet would run as a formula because of its first character. */
function formatCell(value: string | number): string {
  const text = typeof value === "string" && /^[=+\-@\t\r]/.test(value) ? `'${value}` : String(value)
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

/**
 * Reads a file in any encoding that a spreadsheet or an editor saves text in.
 * @throws UsageError if it is missing, or not text
 */
export function readText(file: string): string {
  if (!existsSync(file) || !statSync(file).isFile()) throw new UsageError(`${file}: no such file`)
  const bytes = readFileSync(file)
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : isUtf8(bytes) ? "utf-8" : "windows-1252"
  const text = new TextDecoder(encoding).decode(bytes)
  if (text.includes("\0")) throw new UsageError(`${file}: expected text. Save a spreadsheet as CSV`)
  return text.replace(/\r\n?/g, "\n")
}

/**
 * Commas, semicolons or tabs may separate the cells: the first line decides.
 * @throws UsageError
 */
export function parseCsv(file: string, text: string): readonly (readonly string[])[] {
  const [heading = ""] = text
    .replace(/"[^"]*"/g, "")
    .trimStart()
    .split("\n")
  const [delimiter = ","] = [",", ";", "\t"].toSorted((a, b) => heading.split(b).length - heading.split(a).length)
  try {
    const rows = parse(text, { delimiter, relax_column_count: true, relax_quotes: true, skip_empty_lines: true })
    return rows.map((row) => row.map((cell) => cell.replace(/^'(?=[=+\-@])/, "").trim()))
  } catch (error) {
    throw new UsageError(`${file}: expected CSV: ${messageOf(error)}`)
  }
}
