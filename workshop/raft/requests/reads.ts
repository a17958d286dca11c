/** What becomes of a client's read in project 11, and the property that its answer must have. */
import type { Json, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Always, Transition } from "../../../projects/08-testing/contract.ts"
import type { FullEffect, FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"

/** Reads bypass the log, so the properties of Figure 3 say nothing about them. */
export const freshReads = {
  name: "Fresh Reads",
  description: "A read sees every command that was committed before it arrived",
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

/** A client cannot tell whether a read has missed a no-op entry or a configuration, whose commands are no strings. */
export const isClientCommand = (command: Json): command is string => typeof command === "string"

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
    const command = commands.findLast(isClientCommand) ?? null
    return [{ type: "answered", read: effect.read, upTo: after.lastApplied, command }]
  })
}

/**
 * Returns the property that `freshReads` describes. It must see every transition of a run, since it remembers what was
 * committed when each read arrived. It keeps that with the server's state, so a run may be undone or may branch.
 */
export function freshReadsProperty(): Always {
  /** For a server's state: how many entries were committed when each of its waiting reads arrived. */
  const arrivals = new WeakMap<RaftNode, ReadonlyMap<number, number>>()

  const broken: Always["broken"] = (transition) => {
    const { before, after, history } = transition
    const committedBefore = (read: number): number => arrivals.get(before)?.get(read) ?? history.committed.length

    const waiting = waitingReads(after)
    if (waiting.length > 0) arrivals.set(after, new Map(waiting.map((read) => [read, committedBefore(read)])))

    return describeStaleRead(transition, committedBefore)
  }

  return { kind: "always", of: "state", name: freshReads.name, broken }
}

/** Describes a read that was answered without a command that it had to see, or returns `null` if there is none. */
function describeStaleRead(transition: Transition, committedBefore: (read: number) => number): string | null {
  for (const result of readResults(transition)) {
    if (result.type === "refused") continue

    const missed = transition.history.committed.slice(result.upTo, committedBefore(result.read))
    const commands = missed.map(({ command }) => command)
    const command = commands.findLast(isClientCommand)
    if (command === undefined) continue

    const entry = `${command} (entry ${result.upTo + commands.lastIndexOf(command) + 1})`
    return `${entry} was committed before read ${result.read} arrived, but ${transition.after.id} answered without having applied it`
  }
  return null
}

export function describeRead(result: ReadResult): string {
  const { read } = result
  if (result.type === "answered") return `answers read ${read}: ${result.command ?? "nothing is written yet"}`
  return result.leader === null ? `refuses read ${read}` : `refuses read ${read}: ask ${result.leader}`
}
