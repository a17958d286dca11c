/**
 * A scene's notes describe the run of one Raft. This file compares two replays, to find out how far the notes are also
 * true of another Raft.
 */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { isSame } from "../lib/is-same.ts"
import { countSharedActions } from "../raft/scenes/notation.ts"
import type { ClusterState, Replay } from "../raft/scenes/replay.ts"
import { isYes, type AnyMessage, type Note } from "../raft/scenes/scene.ts"

/**
 * Compares two replays up to the first action that differs. Every step must have the same visible result. A step with a
 * note must also agree in everything that the note may describe.
 * @returns the first step that differs, or `null`
 */
export function firstDifference(original: Replay, replay: Replay, notes: readonly Note[]): number | null {
  const shared = countSharedActions(original.actions, replay.actions)
  for (const [at, now] of replay.states.slice(0, shared + 1).entries()) {
    const old = original.states[at]
    if (at === 0 || !old) continue
    if (visibleResult(old) !== visibleResult(now)) return at

    const note = notes.find((candidate) => candidate.at === at)
    if (!note) continue
    if (differsInDetail(note, old, now)) return at

    const asksAboutNext = note.ask === true && at < shared
    if (asksAboutNext && stepMessageKey(original.states[at + 1]) !== stepMessageKey(replay.states[at + 1])) return at
  }
  return null
}

/** The notes that are true of a replay that first differs from the original run at `difference`. */
export const notesBefore = (notes: readonly Note[], difference: number | null): readonly Note[] =>
  notes.filter(({ at }) => at < (difference ?? Infinity))

/**
 * The visible result of an action: terms, roles, client commands, reads, and whether a server accepts a request.
 * Correct implementations may differ in everything else, such as the order of messages and fields, the value of
 * `nextIndex`, or the use of no-op entries.
 */
function visibleResult({ stepRecord, nodes }: ClusterState): string {
  const node = nodes.find(({ id }) => id === stepRecord?.after?.id)
  return JSON.stringify({
    possible: stepRecord?.possible,
    violated: stepRecord?.broken?.property,
    role: node?.role,
    term: node?.currentTerm,
    ownVote: node?.role === "candidate" && node.votedFor, // for a follower, only its reply matters
    commands: node && clientCommandsOf(node),
    accepts: stepRecord?.sent.some(acceptsRequest),
    reads: stepRecord?.reads.map(({ type }) => type),
  })
}

function clientCommandsOf({ log, commitIndex }: RaftNode) {
  return log.entries
    .map(({ term, command }, i) => ({ command, term, isCommitted: log.base.index + i + 1 <= commitIndex }))
    .filter(({ command }) => typeof command === "string")
}

function acceptsRequest(message: AnyMessage): boolean {
  if ("success" in message) return message.success === true
  return "voteGranted" in message && message.voteGranted === true
}

/** Whether two states differ in something that a note may describe. */
function differsInDetail(note: Note, old: ClusterState, now: ClusterState): boolean {
  const factsIn = ({ nodes }: ClusterState) => nodes.map((node) => factsOf(node, note))
  if (!isSame(factsIn(old), factsIn(now)) || stepMessageKey(old) !== stepMessageKey(now)) return true

  // Only missing messages count. Additional ones do not make a note false.
  const sent = now.stepRecord?.sent.map(messageKey) ?? []
  return old.stepRecord?.sent.some((message) => !sent.includes(messageKey(message))) ?? false
}

/** The parts of a server's state that a note may describe. */
function factsOf(node: RaftNode, { text }: Note): Readonly<Record<string, unknown>> {
  const { id, role, log, commitIndex, voters, oldVoters, nextIndex, matchIndex } = node
  const peers = [...voters, ...oldVoters].filter((voter) => voter !== id)
  const followers = role === "leader" ? peers.toSorted() : []
  // Correct leaders hardly ever agree on `nextIndex`, so it counts only for a note that speaks of it.
  const mentionsNextIndex = /nextIndex|guess/.test(text)

  return {
    log: { base: log.base.index, terms: log.entries.map(({ term }) => term) },
    commitIndex,
    matchIndex: followers.map((follower) => matchIndex[follower]),
    nextIndex: mentionsNextIndex && followers.map((follower) => nextIndex[follower]),
  }
}

/** The key of the message that a step delivers or loses; `""` for any other step. */
const stepMessageKey = (state: ClusterState | undefined): string =>
  state?.action && "message" in state.action ? messageKey(state.action.message) : ""

/**
 * A text by which messages are compared. It leaves out the fields that a Raft may add. The messages of a Raft behind
 * `--program` have only the first four.
 */
function messageKey(message: AnyMessage): string {
  const { type, from, to, term } = message
  const entries = "entries" in message && { after: message.prevLogIndex, count: message.entries.length }
  const matchIndex = "matchIndex" in message && message.matchIndex
  return JSON.stringify([type, from, to, term, entries, isYes(message), matchIndex])
}
