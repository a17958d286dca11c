/**
 * Turns a table into tests. Each test is a heading, with its id, the spec's rules that it checks and its title, and
 * then its rows. Bars divide a row into cells, whose meaning is up to the notation: see `rows.ts`.
 *
 *     5c.1 [rule 8] a leader appends a command to its log, with its current term
 *       leader, log 1 3 | propose | log 1 3 5, accepted 3/5
 *
 * A line that starts with `|` continues the row above, and `"` repeats the cell above it.
 */
import { TestFailure, fail, failOnSlip, test, type TestOptions } from "#suite"
import type { Failure } from "../../../workshop/test-runner/suite/protocol.ts"
import { unreadable } from "./words.ts"

const breakBeforeHeading = /\n\s*(?=\d+[a-z]\.\d+\b)/
const headingPattern = /^\S+ \[(?:rules? )?(?<rules>\d+(?:,? \d+)*)\] (?<title>[^|]+)$/
const exampleHeading = 'a heading such as "5c.1 [rules 8, 9] a title"'

type CheckRow = (row: string, rules: readonly number[]) => void

/** Returns a function that defines the tests of a table. */
export function testsOf(checkRow: CheckRow) {
  return (table: string, options: TestOptions = {}): void => {
    for (const section of table.trim().split(breakBeforeHeading)) defineTest(section, checkRow, options)
  }
}

function defineTest(section: string, checkRow: CheckRow, options: TestOptions): void {
  const [heading = "", ...lines] = section.split("\n").map((line) => line.trim())
  const id = /^\d+[a-z]\.\d+/.exec(heading)?.[0]
  if (id === undefined) throw new Error(`a table begins with "${heading}": expected ${exampleHeading}`)

  const parts = headingPattern.exec(heading)?.groups
  const rules = parts?.["rules"]?.split(/,? /).map(Number) ?? []

  test(id, parts?.["title"] ?? heading, { rules, ...options }, () => {
    const rows = rowsOf(lines)
    if (!parts || rows.length === 0) unreadable(heading, `${exampleHeading}, and rows below it`)

    let above: readonly string[] = []
    for (const { text, linesBelowId } of rows) {
      try {
        above = withRepeatedCells(text.split("|"), above)
        checkRow(above.join("|"), rules)
      } catch (thrown) {
        addToSlip(thrown, () => ({ linesBelowId }))
      }
    }
  })
}

/** Joins the lines of each row. */
function rowsOf(lines: readonly string[]) {
  const rows: { text: string; readonly linesBelowId: number }[] = []
  for (const [i, line] of lines.entries()) {
    const last = rows.at(-1)
    if (last && line.startsWith("|")) last.text += ` ${line}`
    else if (line !== "") rows.push({ text: line, linesBelowId: i + 1 })
  }
  return rows
}

/** Replaces each `"` with the cell above it. */
function withRepeatedCells(cells: readonly string[], above: readonly string[]): readonly string[] {
  return cells.map((cell, i) => (cell.trim() === '"' ? (above[i] ?? failOnSlip('" has no cell above it')) : cell))
}

/** Returns a function that passes a row's cells to `read`. If the row has a slip, the error quotes it. */
export const withCells = (read: (cells: readonly string[]) => void) => (row: string) => {
  const cells = row.split("|").map((cell) => cell.trim())
  try {
    read(cells)
  } catch (thrown) {
    addToSlip(thrown, ({ summary }) => ({ summary: `${summary}, in the row "${cells.join(" | ")}"` }))
  }
}

/** Rethrows an error, with more fields if it is about a slip in the test. */
function addToSlip(thrown: unknown, more: (slip: Failure) => Partial<Failure>): never {
  if (!(thrown instanceof TestFailure) || thrown.failure.kind !== "harness") throw thrown

  const slip = { ...thrown.failure, ...more(thrown.failure) }
  return fail(slip.kind, slip.summary, slip, thrown.cause)
}
