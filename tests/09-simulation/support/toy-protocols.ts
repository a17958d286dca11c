/**
 * Toy protocols: tiny protocols with the same interface as a Raft, whose behaviour and timing can be worked out by
 * hand. They count their steps in `nextIndex` (which is volatile), so that every step changes something and gets a line
 * in the trace.
 */
import type { Effect, Message, RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { vote } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import * as base from "../../support/protocols/toy-protocol.ts"

/** With `save`, the step also changes persistent state by incrementing the term. */
type Reaction = base.Reaction & { readonly save?: boolean }

export function toyProtocol(react: (node: RaftNode, event: RaftEvent) => Reaction | undefined): Raft {
  return base.toyProtocol((node, event) => {
    const { set, save = false, ...more } = react(node, event) ?? {}
    const nextIndex = { ...node.nextIndex, steps: stepsOf(node) + 1 }
    return { ...more, set: { nextIndex, currentTerm: node.currentTerm + (save ? 1 : 0), ...set } }
  })
}

/** How many steps a server has taken since it last started. */
export function stepsOf(node: RaftNode): number {
  return node.nextIndex.steps ?? 0
}

/** A protocol that does nothing but count its steps. */
export const counter = toyProtocol(() => undefined)

export const reset: Effect = { type: "resetElectionTimer" }

/** Changes persistent state on every event of the given type. */
export function raftThatSavesOn(on: RaftEvent["type"]): Raft {
  return toyProtocol((_, { type }) => ({ save: type === on }))
}

/** A message that carries nothing but the number `n`. It is a RequestVoteResponse, with `n` as its term. */
export function numberedMessage(from: string, to: string, n: number): Message {
  return vote({ from, to, term: n })
}

/** On every heartbeat, n1 sends a message to the given servers. The others only receive. */
export function sender(...to: readonly string[]): Raft {
  return toyProtocol((node, { type }) =>
    node.id === "n1" && type === "heartbeatTimeout"
      ? { send: to.map((receiver) => numberedMessage("n1", receiver, stepsOf(node))) }
      : undefined,
  )
}

/** On every heartbeat, every server sends a message to all others. */
export const gossip = toyProtocol((node, { type }) => {
  if (type !== "heartbeatTimeout") return undefined

  const peers = node.voters.filter((id) => id !== node.id)
  return { send: peers.map((to) => numberedMessage(node.id, to, stepsOf(node))) }
})

/** Handles a command as a one-server cluster would, by appending and applying it immediately. */
export function applyAtOnce(node: RaftNode, event: RaftEvent): Reaction | undefined {
  if (event.type !== "propose") return undefined

  const index = lastIndex(node.log) + 1
  const entry = { term: node.currentTerm, command: event.command }
  return {
    set: { log: { ...node.log, entries: [...node.log.entries, entry] } },
    effects: [
      { type: "accepted", index, term: entry.term },
      { type: "apply", index, entry },
    ],
  }
}

/** Applies every proposal immediately. */
export const instantApplier = toyProtocol(applyAtOnce)

/** Becomes leader on its first event and accepts every proposal, but never applies any. */
export const neverApplying = toyProtocol((node, event) => {
  const set = { role: "leader", leader: node.id } as const
  if (event.type !== "propose") return { set }
  return { set, effects: [{ type: "accepted", index: stepsOf(node) + 1, term: 1 }] }
})

/** An event that a server handled, with the server's state before and after. */
export interface RecordedStep {
  readonly before: RaftNode
  readonly event: RaftEvent
  readonly after: RaftNode
}

/** The messages that were handled in these steps. */
export function messagesIn(steps: readonly RecordedStep[]): readonly Message[] {
  return steps.map(({ event }) => event).filter((event) => "from" in event)
}

/** Wraps `raft` to record each of its steps in `seen`. */
export function withStepsRecorded(raft: Raft, seen: RecordedStep[]): Raft {
  return base.withStepCallback(raft, (event, before, after) => seen.push({ before, event, after }))
}
