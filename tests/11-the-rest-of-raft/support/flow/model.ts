/**
 * A model of flow control. While n1 gets random events (a random walk: see `../random-walks/walk.ts`), it works out
 * what the spec requires of each step. It sees only the leader's events, states and effects.
 */
import type { AppendEntries, Entry, Index, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullAppendEntriesResponse, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import { lastIndex } from "../../../support/reference.ts"
import type { RandomWalk } from "../random-walks/walk.ts"
import type { ObservedStep } from "../configurations.ts"

/** A batch is full when it has this many entries, or `fullBatchLength` characters. */
const fullBatchEntries = 500
const fullBatchLength = 65_536
const maxInFlight = 1_048_576
const maxMessage = 4 * 1_048_576

/** The factors by which a size may be below or above a limit. Students measure entries in slightly different ways. */
const lowerTolerance = 0.9
const upperTolerance = 1.1

/**
 * How the leader treats a follower. In the probe state, the follower gets only AppendEntries without entries, until the
 * leader knows where their logs match. In the replicate state, it gets entries without the leader waiting for replies.
 *
 * "either" means that the model allows both. It is for a server that a membership change adds, since the leader may
 * remember that server's state from before it was removed.
 */
type State = "probe" | "replicate" | "either"

/** A model of rules 50 to 55. */
export class FlowModel {
  readonly #walk: RandomWalk
  readonly #states = new Map<ServerId, State>()

  constructor(walk: RandomWalk) {
    this.#walk = walk
  }

  observe(step: ObservedStep): void {
    const { before, event, after } = step
    const peers = after.role === "leader" ? Object.keys(after.nextIndex) : []
    for (const peer of this.#states.keys()) {
      if (after.currentTerm !== before.currentTerm || !peers.includes(peer)) this.#states.delete(peer)
    }

    for (const peer of peers) {
      const oldState = this.#states.get(peer)
      // Do not check the step in which a follower first appears. A new leader's first messages come from project 5's
      // `lead`, which knows nothing of flow control.
      if (oldState === undefined) {
        this.#states.set(peer, before.role === "leader" ? "either" : "probe")
      } else {
        const isReply =
          event.type === "AppendEntriesResponse" && event.from === peer && event.term === after.currentTerm
        const state = isReply ? this.#afterReply(step, event, oldState) : oldState
        this.#states.set(peer, state)
        this.#requireSent(step, peer, state)
      }
    }
  }

  /** Checks the leader's reaction to a follower's reply, and returns that follower's new state. */
  #afterReply({ before, after, effects }: ObservedStep, reply: FullAppendEntriesResponse, state: State): State {
    const { from, refusedIndex = 0 } = reply
    const oldNext = before.nextIndex[from] ?? 0
    const next = after.nextIndex[from] ?? 0
    const match = after.matchIndex[from] ?? 0
    const walk = this.#walk

    const least = Math.max(match + 1, reply.success ? oldNext : 0)
    walk.require(next >= least, `a nextIndex of at least ${least} for ${from} (rule 53)`, `nextIndex ${next}`)
    if (reply.success) return reply.matchIndex === oldNext - 1 ? "replicate" : state

    const starts = sentOfType(effects, "AppendEntries", from).map(({ prevLogIndex }) => prevLogIndex + 1)
    const isStale = refusedIndex <= match || (state === "probe" && refusedIndex !== oldNext - 1)
    if (isStale) {
      walk.require(next === oldNext && starts.length === 0, `no change for ${from}: its refusal is stale (rule 52)`)
      return state
    }
    if (state === "either" || reply.conflict) return "probe"

    const expectedNext = Math.max(oldNext - 1, match + 1)
    const probes = expectedNext > after.log.base.index ? [expectedNext] : []
    walk.require(
      next === expectedNext && starts.join() === probes.join(),
      `nextIndex ${expectedNext} for ${from}, and ${probes.length === 0 ? "no probe" : "one probe from there"} (rule 51)`,
      `nextIndex ${next}, and ${starts.length === 0 ? "no probe" : `a probe from ${starts.join(" and ")}`}`,
    )
    return "probe"
  }

  /**
   * Checks the AppendEntries that this step sends to `peer`, and that the leader holds back no entries that are due.
   */
  #requireSent({ before, event, after, effects }: ObservedStep, peer: ServerId, state: State): void {
    const walk = this.#walk
    const oldNext = before.nextIndex[peer] ?? 0
    const next = after.nextIndex[peer] ?? 0
    const match = after.matchIndex[peer] ?? 0
    const base = after.log.base.index
    const end = lastIndex(after.log)
    const messages = sentOfType(effects, "AppendEntries", peer)
    const withEntries = messages.filter(({ entries }) => entries.length > 0)

    if (event.type === "heartbeatTimeout" && oldNext > base) {
      walk.require(
        messages[0]?.prevLogIndex === oldNext - 1 && messages[0].entries.length === 0,
        `a probe for ${peer} with prevLogIndex ${oldNext - 1} (rule 50)`,
      )
    }
    if (state === "probe") {
      walk.require(withEntries.length === 0, `no entries for ${peer}, which is in the probe state (rules 53 and 54)`)
    }
    if (state !== "replicate") return

    const [first] = withEntries
    if (first) {
      walk.require(withEntries.every(fitsInFrame), `at most ${maxMessage} characters in a message to ${peer} (rule 54)`)

      const inFlight = entriesBetween(after, match, first.prevLogIndex)
      walk.require(
        sizeOf(inFlight) <= upperTolerance * maxInFlight,
        `no entries for ${peer}, which has maxInFlight characters in flight (rule 55)`,
      )

      const mustBeFull = event.type === "proposeAll" && oldNext !== match + 1
      walk.require(
        !mustBeFull || isFull(entriesBetween(after, oldNext - 1, end), lowerTolerance),
        `no entries for ${peer}: a batch that is not full waits (rule 54)`,
      )
    }

    const hasNothingToSend = next <= base || next > end
    if (hasNothingToSend) return

    // Some entries are still unsent, so the leader needs a reason to hold them back.
    const hasEntriesInFlight = next > match + 1
    const hasRoom = sizeOf(entriesBetween(after, match, end)) <= lowerTolerance * maxInFlight
    const canSendFullBatch = hasRoom && isFull(entriesBetween(after, next - 1, end), 1)
    walk.require(
      hasEntriesInFlight && !canSendFullBatch,
      `the entries from ${next} on are sent to ${peer}, which is in the replicate state (rules 53 and 54)`,
    )
  }
}

/** Whether a message is short enough for the network. A message with a single entry is allowed at any length. */
const fitsInFrame = ({ entries }: AppendEntries): boolean => entries.length <= 1 || sizeOf(entries) <= maxMessage

/** The entries after `from`, up to `to`, that are still in the log. */
const entriesBetween = ({ log: { base, entries } }: FullNode, from: Index, to: Index): readonly Entry[] =>
  entries.slice(Math.max(0, from - base.index), Math.max(0, to - base.index))

const isFull = (entries: readonly Entry[], share: number): boolean =>
  entries.length >= fullBatchEntries || sizeOf(entries) >= share * fullBatchLength

/**
 * Returns the length of the entries as JSON. For speed, it does not encode commands that are strings: those in a random
 * walk are long, and need no escapes.
 */
function sizeOf(entries: readonly Entry[]): number {
  let size = 0
  for (const { term, command } of entries) {
    if (typeof command === "string") size += JSON.stringify({ term, command: "" }).length + command.length
    else size += JSON.stringify({ term, command }).length
  }
  return size
}
