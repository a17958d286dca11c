/**
 * A scene's notes describe the run of one Raft. This file compares two replays, to find out how far the notes are also
 * true of another Raft.
 */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { countSharedActions } from "../raft/scenes/action-tree.ts"
import { entryAt, firstViolation, lastIndex, type ClusterState, type Replay } from "../raft/scenes/replay.ts"
import { isYes, type AnyMessage, type Note } from "../raft/scenes/scene.ts"

/** The first step whose result differs from an earlier replay. */
export interface ReplayDifference {
  readonly at: number
  /**
   * Names what differs, if that is a detail which matters only because a note may describe it. It is `null` if the
   * step's visible result differs.
   */
  readonly detail: string | null
  /** The state before the step, in the earlier replay. */
  readonly before: ClusterState
  /** The state after the step, in the earlier replay and in the new one. */
  readonly old: ClusterState
  readonly now: ClusterState
}

/**
 * Compares two replays up to the first action that differs. Every step must have the same visible result. A step with a
 * note must also agree in everything that the note may describe.
 */
export function firstDifference(
  original: Replay,
  replay: Replay,
  notes: readonly Note[] = [],
): ReplayDifference | null {
  const shared = countSharedActions(original.actions, replay.actions)
  for (const [at, now] of replay.states.slice(0, shared + 1).entries()) {
    const before = original.states[at - 1]
    const old = original.states[at]
    if (!before || !old) continue
    if (visibleResult(old) !== visibleResult(now)) return { at, detail: null, before, old, now }

    const note = notes.find((candidate) => candidate.at === at)
    if (!note) continue

    const detail = differingDetail(note, old, now)
    if (detail !== null) return { at, detail, before, old, now }

    const asksAboutNext = note.ask === true && at < shared
    if (asksAboutNext && stepMessageKey(original.states[at + 1]) !== stepMessageKey(replay.states[at + 1])) {
      return { at, detail: "the next message", before, old, now }
    }
  }
  return null
}

/** The notes that are true of a replay that first differs from the original run at `difference`. */
export const notesBefore = (notes: readonly Note[], difference: ReplayDifference | null): readonly Note[] =>
  notes.filter(({ at }) => at < (difference?.at ?? Infinity))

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

/** Names something that a note may describe, and in which two states differ; `null` if there is nothing. */
function differingDetail(note: Note, old: ClusterState, now: ClusterState): string | null {
  for (const [i, node] of old.nodes.entries()) {
    const expected = factsOf(node, note)
    const actual = factsOf(now.nodes[i] ?? node, note)
    const name = Object.keys(expected).find((key) => JSON.stringify(expected[key]) !== JSON.stringify(actual[key]))
    if (name !== undefined) return `${node.id}'s ${name}`
  }

  if (stepMessageKey(old) !== stepMessageKey(now)) return "the message that arrives"

  // Only missing messages count. Additional ones do not make a note false.
  const sent = now.stepRecord?.sent.map(messageKey) ?? []
  const lacking = old.stepRecord?.sent.find((message) => !sent.includes(messageKey(message)))
  return lacking ? `what ${lacking.from} sends to ${lacking.to}` : null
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

/** A text by which messages are compared. It leaves out the fields that a Raft may add. */
function messageKey(message: AnyMessage): string {
  const { type, from, to, term } = message
  const entries = type === "AppendEntries" && { after: message.prevLogIndex, count: message.entries.length }
  const matchIndex = "matchIndex" in message && message.matchIndex
  return JSON.stringify([type, from, to, term, entries, isYes(message), matchIndex])
}

/**
 * Returns the closing text for a replay that differs from the scene's original run. Returns `null` if the replay
 * violates a property, since the violation is shown instead.
 */
export function describeEnding(states: readonly ClusterState[]): string | null {
  if (firstViolation(states) !== -1) return null

  const hasOverwritten = states.some((state, at) => overwrites(states[at - 1], state))
  const skipped = states.filter(({ stepRecord }) => stepRecord?.possible === false).length

  const sentences = ["The scene ends here. With this Raft, no property is violated."]
  if (hasOverwritten) sentences.push("The overwritten entry was never committed.")
  if (skipped > 0) sentences.push(`${skipped} of the steps did nothing, because this Raft had not sent their messages.`)
  return sentences.join(" ")
}

/** Whether a step replaces an entry. If that entry had been committed, the replay would violate a property. */
function overwrites(before: ClusterState | undefined, { stepRecord }: ClusterState): boolean {
  const after = stepRecord?.after
  const log = before?.nodes.find(({ id }) => id === after?.id)?.log
  if (!after || !log) return false

  const index = Math.min(lastIndex(log), lastIndex(after.log))
  const was = entryAt(log, index)
  const now = entryAt(after.log, index)
  return was !== undefined && now !== undefined && was.term !== now.term
}
