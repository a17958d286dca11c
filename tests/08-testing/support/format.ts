/** Formats transitions and schedules for failure messages. */
import type { Action, Transition, Schedule } from "../../../projects/08-testing/contract.ts"
import { show } from "#suite"
import { normalize } from "../../support/reference.ts"
import { formatMessage, formatNode } from "../../support/raft/format.ts"

/** Returns the same text for equal data, regardless of property order. */
export const canonicalJson = (value: unknown): string => JSON.stringify(normalize(value, new Map()))

export function formatTransition({ before, after, nodes, history }: Transition): string {
  const lines = [formatNode(before), `becomes ${formatNode(after)}${formatApplied(after)}`]
  for (const node of nodes) {
    if (node.id !== after.id) lines.push(formatNode(node) + formatApplied(node))
  }

  const leaders = Object.entries(history.leaders).map(([term, id]) => `term ${term} by ${id}`)
  const committed = history.committed.map(({ term, by }) => `${term} (by ${by})`)
  const applied = history.applied.map(({ term }) => term)
  if (leaders.length > 0) lines.push(`history: led: ${leaders.join(", ")}`)
  if (committed.length > 0) lines.push(`history: terms of committed entries: ${committed.join(", ")}`)
  if (applied.length > 0) lines.push(`history: terms of applied entries: ${applied.join(", ")}`)

  return lines.join("\n")
}

/** Formats lastApplied where `formatNode` leaves it out, that is, if it equals commitIndex. */
export function formatApplied({ lastApplied, commitIndex }: Transition["after"]): string {
  return lastApplied === 0 || lastApplied !== commitIndex ? "" : `, lastApplied ${lastApplied}`
}

export function formatAction(action: Action): string {
  if ("message" in action) return `${action.type} ${formatMessage(action.message)}`
  return action.type === "propose"
    ? `propose ${show(action.command)} to ${action.server}`
    : `${action.type} ${action.server}`
}

export function formatSchedule({ servers, actions }: Schedule): string {
  return [`a new cluster of ${servers}`, ...actions.map(formatAction)].join("\n")
}
