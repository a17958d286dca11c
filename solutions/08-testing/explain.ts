import { lastIndex } from "#04-the-log"
import type { Property, Raft, Schedule, World } from "../../projects/08-testing/contract.ts"
import { entryAt } from "./log.ts"
import { isProgramNode } from "./program.ts"
import { properties as figure3 } from "./properties.ts"
import { formatAction, formatReaction } from "./words.ts"
import { attempt, begin, replay } from "./world.ts"

export function explain(raft: Raft, schedule: Schedule, properties: readonly Property[] = figure3): string {
  const { violation, schedule: taken } = replay(raft, schedule, properties)
  const count = taken.actions.length
  const size = `${String(count)} action${count === 1 ? "" : "s"}, in a cluster of ${String(taken.servers)}`
  const title = violation
    ? [`${violation.property}: broken after ${size}.`, violation.what]
    : [`No property is broken after ${size}.`]
  return [...title, "", ...story(raft, taken, properties)].join("\n")
}

/**
 * Returns a numbered line for every action, plus a table of the logs whenever a server becomes leader and at the end.
 */
function story(raft: Raft, { servers, actions }: Schedule, properties: readonly Property[]): readonly string[] {
  const lines: string[] = []
  const width = String(actions.length).length
  let world = begin(raft, servers)
  let tables = 0
  for (const [i, action] of actions.entries()) {
    const attempted = attempt(raft, world, action, properties)
    if (attempted === null) continue
    const { moment, violation } = attempted
    world = attempted.world
    const reaction = moment ? formatReaction(moment) : (violation?.what ?? "It is lost.")
    lines.push(`${String(i + 1).padStart(width)}. ${formatAction(action)}. ${reaction}`.trimEnd())
    const elected = moment?.after.role === "leader" && moment.before.role !== "leader"
    if (!elected && i < actions.length - 1) continue
    lines.push("", ...table(world, tables++).map((row) => " ".repeat(width + 2) + row), "")
  }
  return lines
}

/**
 * Draws the logs as in Figure 8, with one row per server and each entry's term below its index. Entries that the server
 * considers committed are in brackets, and those that a program has only in its snapshot in parentheses.
 */
function table({ nodes }: World, number: number): readonly string[] {
  const name = number < 26 ? `(${String.fromCharCode(97 + number)})` : `(${String(number + 1)})`
  const indexes = columnsFor(nodes)
  const cells = (texts: readonly string[]) => texts.map((text) => text.padStart(5)).join("")
  const widest = Math.max(...nodes.map(({ id }) => id.length), name.length)
  const rows = nodes.map((node) => {
    const { id, log, role, currentTerm, commitIndex } = node
    const terms = indexes.map((index) => {
      const term = log.entries[index - log.base.index - 1]?.term
      if (term === undefined) return index <= log.base.index ? "· " : ""
      if (isProgramNode(node) && index <= node.snapshotIndex) {
        return index < node.snapshotIndex ? "(·)" : `(${String(node.snapshotTerm ?? "?")})`
      }
      return index <= commitIndex ? `[${String(term)}]` : `${String(term)} `
    })
    const when = isProgramNode(node) && node.isStale ? ", when last seen" : ""
    return `${id.padEnd(widest)} |${cells(terms)}   ${role}, term ${String(currentTerm)}${when}`
  })
  return [`${name.padEnd(widest)}  ${cells(indexes.map((index) => `${String(index)} `))}`.trimEnd(), ...rows]
}

/** The indexes that a table shows. In a long log, those are only the ends of each stretch in which no row changes. */
function columnsFor(nodes: World["nodes"]): readonly number[] {
  const all = Array.from({ length: Math.max(...nodes.map(({ log }) => lastIndex(log))) }, (_, i) => i + 1)
  const changesAfter = (index: number): boolean =>
    nodes.some(
      ({ log, commitIndex }) => index === commitIndex || entryAt(log, index)?.term !== entryAt(log, index + 1)?.term,
    )
  return all.length <= 50 ? all : all.filter((index) => changesAfter(index - 1) || changesAfter(index))
}
