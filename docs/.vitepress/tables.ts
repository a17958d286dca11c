import type { Token } from "markdown-it"
import { textOf } from "./markdown.ts"

/** About as many characters as fit beside each other on a phone. */
const narrow = 40

/**
 * Marks the tables that are too wide for a phone, and gives each cell its column's heading. On a narrow screen,
 * `site.css` shows such a table's rows one below the other, as labelled lines.
 */
export function labelWideTables(tokens: readonly Token[]): void {
  for (const [start, table] of tokens.entries()) {
    if (table.type !== "table_open") continue
    const end = tokens.findIndex(({ type }, i) => i > start && type === "table_close")
    const inside = tokens.slice(start, end)
    const cells = inside.flatMap((cell, i) =>
      /^t[hd]_open$/.test(cell.type) ? [{ cell, text: textOf(inside[i + 1]) }] : [],
    )
    const headings = cells.filter(({ cell }) => cell.type === "th_open").map(({ text }) => text)
    const widthOf = (column: number): number =>
      Math.max(...cells.filter((_, i) => i % headings.length === column).map(({ text }) => text.length))
    if (headings.reduce((sum, _, column) => sum + widthOf(column) + 3, 0) <= narrow) continue
    table.attrJoin("class", "wide")
    for (const [i, { cell }] of cells.entries()) cell.attrSet("data-label", headings[i % headings.length] ?? "")
  }
}
