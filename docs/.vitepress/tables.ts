import type { Token } from "markdown-it"
import { textOf } from "../../workshop/book/markdown.ts"

/** About as many characters as fit beside each other on a phone. */
const phoneWidth = 40

/** The space around a column, in characters. */
const columnPadding = 3

interface Cell {
  /** The token that opens the cell. */
  readonly cell: Token
  readonly text: string
}

/**
 * Marks the tables that are too wide for a phone, and gives each cell its column's heading. On a narrow screen,
 * `site.css` shows such a table's rows one below the other, as labelled lines.
 */
export function labelWideTables(tokens: readonly Token[]): void {
  for (const [start, table] of tokens.entries()) {
    if (table.type !== "table_open") continue

    const end = tokens.findIndex(({ type }, i) => i > start && type === "table_close")
    const cells = cellsIn(tokens.slice(start, end))
    const headings = cells.filter(({ cell }) => cell.type === "th_open").map(({ text }) => text)
    if (tableWidth(cells, headings.length) <= phoneWidth) continue

    table.attrJoin("class", "wide")
    for (const [i, { cell }] of cells.entries()) cell.attrSet("data-label", headings[i % headings.length] ?? "")
  }
}

/** Makes the empty corner of a table an ordinary cell, since a screen reader would announce it as a heading. */
export function demoteEmptyHeadings(tokens: readonly Token[]): void {
  for (const [i, token] of tokens.entries()) {
    const closing = tokens[i + 2]
    if (token.type !== "th_open" || tokens[i + 1]?.content !== "" || !closing) continue

    token.tag = "td"
    closing.tag = "td"
  }
}

function cellsIn(tokens: readonly Token[]): readonly Cell[] {
  const cells: Cell[] = []
  for (const [i, token] of tokens.entries()) {
    if (token.type === "th_open" || token.type === "td_open") cells.push({ cell: token, text: textOf(tokens[i + 1]) })
  }
  return cells
}

function tableWidth(cells: readonly Cell[], columns: number): number {
  let width = 0
  for (let column = 0; column < columns; column++) {
    const inColumn = cells.filter((_, i) => i % columns === column)
    width += Math.max(...inColumn.map(({ text }) => text.length)) + columnPadding
  }
  return width
}
