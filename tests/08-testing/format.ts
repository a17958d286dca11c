import type { Action, Moment, Schedule } from "../../projects/08-testing/contract.ts"
import { show } from "#suite"
import { normal } from "../raft/reference.ts"
import { formatMessage, formatNode } from "../raft/format.ts"

/** Formats moments and schedules for failure messages. */

/** Returns the same text for equal data, regardless of property order. */
export const textOf = (value: unknown): string => JSON.stringify(normal(value, new Map()))

export function formatMoment({ before, after, nodes, history }: Moment): string {
  const { leaders, committed, applied } = history
  const led = Object.entries(leaders).map(([term, id]) => `term ${term} by ${id}`)
  const lists = [
    ["committed", committed.map(({ term, by }) => `${term} (by ${by})`)],
    ["applied", applied.map(({ term }) => String(term))],
  ] as const
  return [
    formatNode(before),
    `becomes ${formatNode(after)}${formatApplied(after)}`,
    ...nodes.filter(({ id }) => id !== after.id).map((node) => `${formatNode(node)}${formatApplied(node)}`),
    ...(led.length === 0 ? [] : [`history: led: ${led.join(", ")}`]),
    ...lists.flatMap(([name, terms]) =>
      terms.length === 0 ? [] : [`history: terms of ${name} entries: ${terms.join(", ")}`],
    ),
  ].join("\n")
}

/** `formatNode` shows lastApplied only if it is not commitIndex. */
export function formatApplied({ lastApplied, commitIndex }: Moment["after"]): string {
  return lastApplied === 0 || lastApplied !== commitIndex ? "" : `, lastApplied ${lastApplied}`
}

export function formatAction(action: Action): string {
  if ("message" in action) return `${action.type} ${formatMessage(action.message)}`
  return action.type === "propose"
    ? `propose ${show(action.command)} to ${action.server}`
    : `${action.type} ${action.server}`
}

/** The last lines of a schedule, or all of it if it is short. */
export function formatSchedule({ servers, actions }: Schedule, lines = 25): string {
  const left = actions.length > lines ? [`… ${actions.length - lines} actions …`] : []
  const last = actions.slice(-lines).map(formatAction)
  return [`a new cluster of ${servers}`, ...left, ...last].join("\n")
}
