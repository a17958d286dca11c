// Turns a schedule into text for people: what each action did, and tables of the servers' logs.

import { lastIndex } from "#04-the-log"
import type { Index, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Property, Raft, Schedule, World } from "../../../projects/08-testing/contract.ts"
import type { ExtendedRaft, Wording } from "../../../projects/08-testing/given/extensions.ts"
import { entryAt } from "../../../projects/08-testing/given/entries.ts"
import { properties as figure3 } from "../properties.ts"
import { formatAction, formatReaction } from "./format-steps.ts"
import { attempt, begin, replay } from "../world.ts"

/** Optional, rules 30 to 32. */
export function explain(raft: Raft, schedule: Schedule, properties: readonly Property[] = figure3): string {
  const { violation, schedule: taken } = replay(raft, schedule, properties)
  const count = taken.actions.length
  const size = `${String(count)} action${count === 1 ? "" : "s"}, in a cluster of ${String(taken.servers)}`
  const title = violation
    ? [`${violation.property}: broken after ${size}.`, violation.what]
    : [`No property is broken after ${size}.`]
  return [...title, "", ...trace(raft, taken, properties)].join("\n")
}

/**
 * Returns a numbered line for every action, plus a table of the logs whenever a server becomes leader and at the end.
 */
function trace(raft: ExtendedRaft, { servers, actions }: Schedule, properties: readonly Property[]): readonly string[] {
  const { wording = {} } = raft
  const lines: string[] = []
  const width = String(actions.length).length
  let world = begin(raft, servers)
  let tables = 0

  for (const [i, action] of actions.entries()) {
    const attempted = attempt(raft, world, action, properties)
    if (attempted === null) continue

    const { transition, violation } = attempted
    world = attempted.world
    const reaction = transition ? formatReaction(transition, wording) : (violation?.what ?? "It is lost.")
    lines.push(`${String(i + 1).padStart(width)}. ${formatAction(action, wording)}. ${reaction}`.trimEnd())

    const elected = transition?.after.role === "leader" && transition.before.role !== "leader"
    if (!elected && i < actions.length - 1) continue

    const rows = formatLogs(world, tableName(tables), wording)
    lines.push("", ...rows.map((row) => " ".repeat(width + 2) + row), "")
    tables++
  }
  return lines
}

/** Tables are called (a), (b) and so on, like the parts of Figure 8. After (z), they get numbers. */
function tableName(position: number): string {
  const letter = "abcdefghijklmnopqrstuvwxyz"[position]
  return `(${letter ?? String(position + 1)})`
}

const cellWidth = 5

/** Draws the logs as in Figure 8, with one row per server and each entry's term below its index. */
function formatLogs({ nodes }: World, name: string, wording: Wording): readonly string[] {
  const indexes = columnsFor(nodes)
  const cells = (texts: readonly string[]) => texts.map((text) => text.padStart(cellWidth)).join("")
  const widest = Math.max(...nodes.map(({ id }) => id.length), name.length)

  const headings = indexes.map((index) => `${String(index)} `)
  const header = `${name.padEnd(widest)}  ${cells(headings)}`.trimEnd()
  const rows = nodes.map((node) => {
    const terms = indexes.map((index) => formatCell(node, index, wording))
    const status = wording.status?.(node) ?? `${node.role}, term ${String(node.currentTerm)}`
    return `${node.id.padEnd(widest)} |${cells(terms)}   ${status}`
  })
  return [header, ...rows]
}

/** An entry's term, in brackets if the server considers it committed. A dot stands for a compacted entry. */
function formatCell(node: RaftNode, index: Index, wording: Wording): string {
  const { log, commitIndex } = node
  const term = entryAt(log, index)?.term
  if (term === undefined) return index <= log.base.index ? "· " : ""

  const usual = index <= commitIndex ? `[${String(term)}]` : `${String(term)} `
  return wording.cell?.(node, index) ?? usual
}

/** A log up to this length is shown in full. */
const maxFullLength = 50

/** The indexes that a table shows. In a long log, those are only the ends of each range in which no row changes. */
function columnsFor(nodes: World["nodes"]): readonly number[] {
  const longest = Math.max(...nodes.map(({ log }) => lastIndex(log)))
  const all = Array.from({ length: longest }, (_, i) => i + 1)
  if (longest <= maxFullLength) return all

  const changesAfter = (index: number): boolean =>
    nodes.some(
      ({ log, commitIndex }) => index === commitIndex || entryAt(log, index)?.term !== entryAt(log, index + 1)?.term,
    )
  return all.filter((index) => changesAfter(index - 1) || changesAfter(index))
}
