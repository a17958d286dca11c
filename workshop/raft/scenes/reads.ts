/** What becomes of a client's read in project 11, and the property that its answer must have. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Transition, Violation } from "../../../projects/08-testing/contract.ts"
import type { FullEffect, FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"

/** Reads bypass the log, so the properties of Figure 3 say nothing about them. */
export const freshReads = {
  name: "Fresh Reads",
  description: "A read sees every entry that was committed before it arrived",
} as const

export type ReadResult =
  | { readonly type: "refused"; readonly read: number; readonly leader: string | null }
  | {
      readonly type: "answered"
      readonly read: number
      /** The server's `lastApplied`. */
      readonly upTo: number
      /** The last client command that the server has applied, if any. */
      readonly command: string | null
    }

export const hasProject11 = (node: RaftNode): node is FullNode => "snapshot" in node

/** The numbers of the reads that wait at a server. */
export const waitingReads = (node: RaftNode): readonly number[] =>
  hasProject11(node) ? node.reading.waiting.map(({ read }) => read) : []

/** The reads that a step answered or refused. */
export function readResults({ after, effects, history }: Transition): readonly ReadResult[] {
  const all: readonly FullEffect[] = effects
  return all.flatMap((effect): readonly ReadResult[] => {
    if (effect.type === "notReadable") return [{ type: "refused", read: effect.read, leader: effect.leader }]
    if (effect.type !== "readable") return []

    // The commands come from the history, since the server's log may be compacted.
    const commands = history.applied.slice(0, after.lastApplied).map(({ command }) => command)
    const command = commands.findLast((applied) => typeof applied === "string") ?? null
    return [{ type: "answered", read: effect.read, upTo: after.lastApplied, command }]
  })
}

/**
 * Finds a read that was answered without an entry that it had to see.
 * @param committedBefore  returns the highest index that any server had committed before a read arrived
 */
export function staleRead(transition: Transition, committedBefore: (read: number) => number): Violation | null {
  for (const result of readResults(transition)) {
    const needed = committedBefore(result.read)
    if (result.type === "refused" || result.upTo >= needed) continue

    const missed = transition.history.committed.slice(result.upTo, needed).map(({ command }) => command)
    const at = missed.findLastIndex((command) => typeof command === "string")
    const command = missed[at]
    const entry = typeof command === "string" ? `${command} (entry ${result.upTo + at + 1})` : `entry ${needed}`
    const what = `${entry} was committed before read ${result.read} arrived, but ${transition.after.id} answered without having applied it`
    return { property: freshReads.name, what }
  }
  return null
}

export function describeRead(result: ReadResult): string {
  const { read } = result
  if (result.type === "answered") return `answers read ${read}: ${result.command ?? "nothing is written yet"}`
  return result.leader === null ? `refuses read ${read}` : `refuses read ${read}: ask ${result.leader}`
}
