/** A scene's notes describe one Raft. This file finds out how far they are also true of another. */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { commonPrefixLength } from "../raft/scenes/action-tree.ts"
import { entryAt, firstViolation, lastIndexOf, type ClusterState, type Replay } from "../raft/scenes/replay.ts"
import { isYes, type AnyMessage, type Note } from "../raft/scenes/scene.ts"

/** The first step whose result differs from an earlier replay. */
export interface Difference {
  readonly at: number
  /** What differs, if it is a detail that only a note depends on. */
  readonly detail: string | null
  readonly before: ClusterState
  readonly old: ClusterState
  readonly now: ClusterState
}

/**
 * Compares two replays up to the first action that differs. Every step must have the same visible result. A step with a
 * note must also agree in everything that the note may describe.
 */
export function firstDifference(story: Replay, replay: Replay, notes: readonly Note[] = []): Difference | null {
  const shared = commonPrefixLength(story.actions, replay.actions)
  for (const [at, now] of replay.states.slice(0, shared + 1).entries()) {
    const before = story.states[at - 1]
    const old = story.states[at]
    if (!before || !old) continue
    if (visibleResult(old) !== visibleResult(now)) return { at, detail: null, before, old, now }
    const note = notes.find((each) => each.at === at)
    if (!note) continue
    const asksAboutNext = note.ask === true && at < shared
    const isNextSame = !asksAboutNext || deliveredIn(story.states[at + 1]) === deliveredIn(replay.states[at + 1])
    const detail = differingDetail(note, old, now) ?? (isNextSame ? null : "the next message")
    if (detail !== null) return { at, detail, before, old, now }
  }
  return null
}

/** The notes that are true of a replay that first differs from the story at `difference`. */
export const notesBefore = (notes: readonly Note[], difference: Difference | null): readonly Note[] =>
  notes.filter(({ at }) => at < (difference?.at ?? Infinity))

/**
 * The visible result of an action: terms, roles, client commands, reads, and whether a server accepts a request.
 * Correct implementations may differ in everything else, such as the order of messages and fields, the value of
 * `nextIndex`, or the use of blank entries.
 */
function visibleResult({ frame, nodes }: ClusterState): string {
  const { role, currentTerm, votedFor, log, commitIndex = 0 } = nodes.find(({ id }) => id === frame?.after?.id) ?? {}
  const commands = log?.entries.flatMap(({ term, command }, i) =>
    typeof command === "string" ? [command, term, log.base.index + i < commitIndex] : [],
  )
  const answers = frame?.sent.map((each) =>
    "success" in each ? each.success : "voteGranted" in each && each.voteGranted,
  )
  const { possible, broken } = frame ?? {}
  const ownVote = role === "candidate" && votedFor // for a follower, only its reply matters
  const reads = frame?.reads.map(({ type }) => type)
  return JSON.stringify([
    possible,
    broken?.property,
    role,
    currentTerm,
    ownVote,
    commands,
    answers?.includes(true),
    reads,
  ])
}

function differingDetail(note: Note, old: ClusterState, now: ClusterState): string | null {
  for (const [i, node] of old.nodes.entries()) {
    const told = factsOf(node, note)
    const found = factsOf(now.nodes[i] ?? node, note)
    const name = Object.keys(told).find((each) => JSON.stringify(told[each]) !== JSON.stringify(found[each]))
    if (name !== undefined) return `${node.id}'s ${name}`
  }
  if (deliveredIn(old) !== deliveredIn(now)) return "the message that arrives"
  const sent = now.frame?.sent.map(gistOf) ?? [] // further messages make no note false
  const lacking = old.frame?.sent.find((message) => !sent.includes(gistOf(message)))
  return lacking ? `what ${lacking.from} sends to ${lacking.to}` : null
}

/** Correct leaders hardly ever agree on `nextIndex`, so it counts only for a note that speaks of it. */
function factsOf(node: RaftNode, { text }: Note): Readonly<Record<string, unknown>> {
  const { id, role, log, commitIndex, voters, oldVoters, nextIndex, matchIndex } = node
  const followers = role === "leader" ? [...voters, ...oldVoters].filter((each) => each !== id).toSorted() : []
  return {
    log: [log.base.index, log.entries.map(({ term }) => term)],
    commitIndex,
    matchIndex: followers.map((each) => matchIndex[each]),
    nextIndex: /nextIndex|guess/.test(text) && followers.map((each) => nextIndex[each]),
  }
}

const deliveredIn = (state: ClusterState | undefined): string =>
  state?.action && "message" in state.action ? gistOf(state.action.message) : ""

/** A message without the fields that a Raft may add. */
function gistOf(message: AnyMessage): string {
  const { type, from, to, term } = message
  const entries = type === "AppendEntries" && [message.prevLogIndex, message.entries.length]
  return JSON.stringify([type, from, to, term, entries, isYes(message), "matchIndex" in message && message.matchIndex])
}

/** Says how a replay ended that left the story. Returns `null` if it violates a property, which is reported instead. */
export function describeEnding(states: readonly ClusterState[]): string | null {
  if (firstViolation(states) !== -1) return null
  const skipped = states.filter(({ frame }) => frame?.possible === false).length
  return [
    "The scene ends here. With this Raft, no property is violated.",
    states.some((state, at) => overwrites(states[at - 1], state)) && "The overwritten entry was never committed.",
    skipped > 0 && `${skipped} of the steps did nothing, because this Raft had not sent their messages.`,
  ]
    .filter((sentence) => sentence !== false)
    .join(" ")
}

/** Whether a step replaces an entry. If that entry had been committed, the replay would violate a property. */
function overwrites(before: ClusterState | undefined, { frame }: ClusterState): boolean {
  const after = frame?.after
  const log = before?.nodes.find(({ id }) => id === after?.id)?.log
  if (!after || !log) return false
  const index = Math.min(lastIndexOf(log), lastIndexOf(after.log))
  const was = entryAt(log, index)
  const now = entryAt(after.log, index)
  return was !== undefined && now !== undefined && was.term !== now.term
}
