/** The table of a timeline: a row for each event, and a column for each server. */

import type { ServerId } from "../../../projects/03-planning/contract.ts"
import { columns, count } from "../../lib/text/style.ts"
import type { Summary } from "../../../projects/09-simulation/contract.ts"

/** Printed above every timeline. */
export const legend =
  "L: leader, c: candidate, f: follower. L3 5@2/4: in term 3, its last entry is 5, from term 2, and it has committed up to 4. (…): cut off. *: wrong clock. -: no activity yet."

const roleLetters = { leader: "L", candidate: "c", follower: "f" } as const

/** What can be wrong with a server. */
export type Trouble = "down" | "paused" | "cut off" | "wrong clock"

const troubleWords: Readonly<Record<Trouble, readonly [begins: string, ends: string]>> = {
  down: ["crashes", "restarts"],
  paused: ["pauses", "resumes"],
  "cut off": ["cut off", "reconnected"],
  "wrong clock": ["gets a wrong clock", "has a correct clock again"],
}

export const describeTrouble = (who: string, trouble: Trouble, begins: boolean): string =>
  `${who} ${troubleWords[trouble][begins ? 0 : 1]}`

export function formatCell(node: Omit<Summary, "votedFor"> | undefined, troubles: readonly Trouble[]): string {
  if (troubles.includes("down")) return "down"
  const entries = node && node.lastIndex > 0 ? `${node.lastIndex}@${node.lastTerm}/${node.commitIndex}` : "empty"
  const text = node ? `${roleLetters[node.role]}${node.term} ${troubles.includes("paused") ? "paused" : entries}` : "-"
  return (troubles.includes("cut off") ? `(${text})` : text) + (troubles.includes("wrong clock") ? "*" : "")
}

export interface Row {
  /** In milliseconds. */
  readonly at: number
  /** One for each server; none if the row only adds to the one above. */
  readonly cells: readonly string[]
  readonly note: string
}

/**
 * Shows `rows.slice(from, to)`. On a terminal that is too narrow for the columns, the servers are listed on a line
 * below each event.
 */
export function formatTable(servers: readonly ServerId[], rows: readonly Row[], from: number, to: number): string {
  const columnWidth =
    1 + rows.slice(from, to).reduce((width, { cells }) => Math.max(width, ...cells.map(({ length }) => length)), 10)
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
