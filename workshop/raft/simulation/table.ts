/** The table of a timeline: a row for each event, and a column for each server. */

import { stdout } from "#host/terminal"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import { columns, count } from "../../lib/text/style.ts"
import type { Summary } from "../../../projects/09-simulation/contract.ts"
import type { RoleChange } from "../scenes/server-step.ts"

/** Printed above every timeline. */
export const legend =
  '"L3 5@2/4" is a leader in term 3, whose last entry is 5, from term 2, and whose commitIndex is 4. A candidate has c for L, and a follower f. A server in parentheses is cut off, one with * has a wrong clock, and one shown as - has done nothing yet.'

const roleLetters = { leader: "L", candidate: "c", follower: "f" } as const

/** What can be wrong with a server. */
export type FaultState = "down" | "paused" | "cut off" | "wrong clock"

const faultStateWords: Readonly<Record<FaultState, { readonly start: string; readonly end: string }>> = {
  down: { start: "crashes", end: "restarts" },
  paused: { start: "pauses", end: "resumes" },
  "cut off": { start: "cut off", end: "reconnected" },
  "wrong clock": { start: "gets a wrong clock", end: "has a correct clock again" },
}

export function describeFaultState(who: string, faultState: FaultState, begins: boolean): string {
  const { start, end } = faultStateWords[faultState]
  return `${who} ${begins ? start : end}`
}

export function formatCell(node: Omit<Summary, "votedFor"> | undefined, faultStates: readonly FaultState[]): string {
  if (faultStates.includes("down")) return "down"

  let text = "-"
  if (node) {
    const entries = node.lastIndex > 0 ? `${node.lastIndex}@${node.lastTerm}/${node.commitIndex}` : "empty"
    text = `${roleLetters[node.role]}${node.term} ${faultStates.includes("paused") ? "paused" : entries}`
  }

  if (faultStates.includes("cut off")) text = `(${text})`
  if (faultStates.includes("wrong clock")) text += "*"
  return text
}

export interface Row {
  /** In milliseconds. */
  readonly at: number
  /** One for each server; none if the row only adds to the one above. */
  readonly cells: readonly string[]
  readonly note: string
}

// The widths of the time column and of a server's column, in characters.
const timeWidth = 9
const minCellWidth = 10

const formatLine = (time: string, text: string): string => `${time.padStart(timeWidth)}  ${text}`

/**
 * Shows `rows.slice(from, to)`. On a terminal that is too narrow for the columns, the servers are listed on a line
 * below each event.
 */
export function formatTable(servers: readonly ServerId[], rows: readonly Row[], from: number, to: number): string {
  const shown = rows.slice(from, to)
  const cellWidth = shown
    .flatMap(({ cells }) => cells)
    .reduce((width, cell) => Math.max(width, cell.length), minCellWidth)
  const columnWidth = cellWidth + 1
  const columnsOf = (cells: readonly string[]): string =>
    servers.map((_, i) => `${cells[i] ?? ""} `.padEnd(columnWidth)).join("")

  const header = formatLine("seconds", columnsOf(servers)).trimEnd()
  const isNarrow = stdout().isTTY && header.length + columnWidth > columns()

  const lines = isNarrow ? [] : [header]
  if (from > 0) lines.push(`  … ${count(from, "earlier row")} omitted`)

  for (const { at, cells, note } of shown) {
    const time = (at / 1000).toFixed(3)
    if (cells.length === 0) {
      lines.push(formatLine("", note))
    } else if (isNarrow) {
      const states = cells.map((cell, i) => `${servers[i] ?? ""} ${cell}`).join(", ")
      lines.push(formatLine(time, note), formatLine("", states))
    } else {
      lines.push(formatLine(time, columnsOf(cells) + note))
    }
  }

  if (to < rows.length) lines.push(`  … ${count(rows.length - to, "later row")} omitted`)
  return lines.join("\n")
}

export function describeRoleChange(server: ServerId, change: RoleChange, term: number): string {
  switch (change) {
    case "started election":
      return `${server} is a candidate in term ${term}`
    case "won":
    case "leads another term":
      return `${server} leads term ${term}`
    case "stepped down":
      return `${server} steps down`
    case "gave up":
      return `${server} gives up`
  }
}
