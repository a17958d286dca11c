/** The table of a timeline: a row for each event, and a column for each server. */

import type { ServerId } from "../../../projects/03-planning/contract.ts"
import { columns, count } from "../../lib/text/style.ts"

export const roleLetters = { leader: "L", candidate: "c", follower: "f" } as const

export interface Row {
  /** In milliseconds. */
  readonly at: number
  /** One for each server; none if the row only adds to the one above. */
  readonly cells: readonly string[]
  readonly note: string
}

interface Layout {
  /** The rows to show, as for `slice`. */
  readonly from: number
  readonly to: number
  readonly columnWidth: number
}

/** On a terminal that is too narrow for the columns, the servers are listed on a line below each event. */
export function formatTable(servers: readonly ServerId[], rows: readonly Row[], layout: Layout): string {
  const { from, to, columnWidth } = layout
  const columnsOf = (cells: readonly string[]): string =>
    servers.map((_, i) => `${cells[i] ?? ""} `.padEnd(columnWidth)).join("")
  const header = `${"seconds".padStart(9)}  ${columnsOf(servers)}`.trimEnd()
  const isNarrow = process.stdout.isTTY && header.length + columnWidth > columns()
  const lines = rows.slice(from, to).map(({ at, cells, note }) => {
    const time = (cells.length === 0 ? "" : (at / 1000).toFixed(3)).padStart(9)
    if (cells.length === 0 && !isNarrow) return `${time}  ${note}`
    if (!isNarrow) return `${time}  ${columnsOf(cells)}${note}`
    const states = cells.map((cell, i) => `${servers[i] ?? ""} ${cell}`).join(", ")
    return `${time}  ${note}${cells.length === 0 ? "" : `\n${" ".repeat(11)}${states}`}`
  })
  const omitted = (n: number, which: string) => (n > 0 ? [`  … ${count(n, `${which} row`)} omitted`] : [])
  return [
    ...(isNarrow ? [] : [header]),
    ...omitted(from, "earlier"),
    ...lines,
    ...omitted(rows.length - to, "later"),
  ].join("\n")
}
