/**
 * Checks single steps against the rules of chapter 3 (snapshots). Every scenario, random schedule and random walk that
 * includes the chapter calls `checkSnapshots` after each step.
 */
import { isEqual, assertEqual } from "#suite"
import type { Index, ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import type { FullNode, InstallSnapshot } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import { lastIndex, termAt } from "../../../support/reference.ts"
import { failProperty } from "../../../support/simulated-cluster/safety-monitor.ts"
import { configurationUpTo, sortedLists, type ObservedStep } from "../configurations.ts"

/** The chunks of a snapshot that a follower has collected so far. */
interface PartialSnapshot {
  readonly term: Term
  readonly lastIncludedIndex: Index
  readonly data: string
}

/**
 * The offset of the chunk that a leader is sending to a follower, which the spec calls the position. It is "unknown"
 * where the rules allow the leader both to keep the offset and to forget it.
 */
type SendOffset = number | "unknown"

/** How far a server has come in receiving a snapshot, and in sending its own. */
interface Progress {
  /**
   * Every partial snapshot that the server may be holding, where null stands for none. There can be several, because
   * the rules sometimes let a follower either keep or drop its chunks.
   */
  readonly collected: readonly (PartialSnapshot | null)[]
  readonly sendOffsets: ReadonlyMap<ServerId, SendOffset>
}

/**
 * For each state of a server, the progress of its snapshot transfers. The progress is deduced from the server's events
 * and effects, because each student stores it in different fields. A server that has just started has no record.
 */
const progressOf = new WeakMap<FullNode, Progress>()
const atStart: Progress = { collected: [null], sendOffsets: new Map() }

export function checkSnapshots(step: ObservedStep): void {
  const { before, event, after } = step
  const previous = progressOf.get(before) ?? atStart
  if (event.type === "compact") checkCompaction(step, event.index)
  if (event.type === "InstallSnapshotResponse") checkMatchIndex(step, event.installed ? event.lastIncludedIndex : 0)

  const collected =
    event.type === "InstallSnapshot" ? checkReceiver(step, event, previous.collected) : previous.collected
  progressOf.set(after, { collected, sendOffsets: checkSender(step, previous.sendOffsets) })
}

function checkCompaction({ before, event, after }: ObservedStep, index: Index): void {
  if (index <= before.log.base.index || index > before.lastApplied) {
    assertEqual([after.log, after.snapshot], [before.log, before.snapshot], "the log and the snapshot (rule 12)")
    return
  }

  const { lastIncludedIndex, lastIncludedTerm, configuration, data } = after.snapshot
  const label = `${after.id}'s new snapshot`
  assertEqual(
    [lastIncludedIndex, lastIncludedTerm],
    [index, termAt(before.log, index)],
    `the index and term of the last entry in ${label} (rule 11)`,
  )
  assertEqual(
    sortedLists(configuration),
    sortedLists(configurationUpTo(before, index).configuration),
    `the configuration in ${label} (rule 11)`,
  )
  assertEqual(data, "data" in event && event.data, `the data in ${label} (rule 11)`)
  assertEqual(lastIndex(after.log), lastIndex(before.log), "the end of the log after compacting (rule 11)")
}

/** Checks how a server handles a chunk. Returns the partial snapshots that the server may be holding afterwards. */
function checkReceiver(
  step: ObservedStep,
  chunk: InstallSnapshot,
  previous: Progress["collected"],
): Progress["collected"] {
  const { before, after, effects } = step
  const { from, term, lastIncludedIndex } = chunk
  if (before.role === "leader" && term === before.currentTerm) return previous // a term has only one leader

  const reply = sentOfType(effects, "InstallSnapshotResponse", from).at(-1)
  if (reply?.term !== after.currentTerm || reply.lastIncludedIndex !== lastIncludedIndex) {
    return failProperty(
      "Every chunk gets a reply, with the server's term and the chunk's lastIncludedIndex (rules 14 and 18)",
      `${after.id} sends no such reply to ${from}`,
    )
  }

  const hasStaleTerm = term < before.currentTerm
  const isCommitted = lastIncludedIndex <= before.commitIndex
  const isReset = effects.some(({ type }) => type === "resetElectionTimer")
  const expected = hasStaleTerm ? [before.role, before.leader, false] : ["follower", from, true]
  assertEqual(
    [after.role, after.leader, isReset],
    expected,
    "its role, its leader, and whether its timer restarts (rule 14)",
  )

  if (hasStaleTerm || isCommitted || !reply.installed) {
    const isRestored = effects.some(({ type }) => type === "restore")
    if (isRestored || after.commitIndex !== before.commitIndex || !isEqual(after.log, before.log)) {
      failProperty(whyUnchanged(hasStaleTerm, isCommitted), "it changes the log, `commitIndex` or the machine")
    }
  }
  if (!hasStaleTerm && !isCommitted) {
    return checkCollecting(step, chunk, reply.installed ? "installed" : reply.received, previous)
  }

  assertEqual(reply.installed, !hasStaleTerm, "whether the reply says `installed` (rules 14 and 17)")
  return hasStaleTerm ? previous : [...new Set([...previous, null])]
}

/**
 * Checks the reply to a chunk of a snapshot that the server needs. Returns the partial snapshots that the server may be
 * holding afterwards.
 */
function checkCollecting(
  step: ObservedStep,
  chunk: InstallSnapshot,
  got: ChunkOutcome["reported"],
  previous: Progress["collected"],
): Progress["collected"] {
  const allowed = previous.flatMap((collected) => outcomesOf(chunk, collected))
  const fitting = allowed.filter(({ reported }) => reported === got)
  if (fitting.length === 0) {
    const allowedReplies = new Set(allowed.map(({ reported }) => formatReply(reported)))
    failProperty(
      `The reply says ${[...allowedReplies].join(" or ")} (rules 13 and 18)`,
      `${step.after.id} answers the chunk at offset ${chunk.offset} with ${formatReply(got)}`,
    )
  }
  if (got !== "installed") return [...new Set(fitting.map(({ collected }) => collected))]

  checkInstalled(step, chunk, fitting[0]?.collected?.data)
  return [null]
}

const formatReply = (reported: ChunkOutcome["reported"]): string =>
  reported === "installed" ? reported : `received ${reported}`

interface ChunkOutcome {
  /** What the reply reports: the number of characters received, or that the snapshot is installed. */
  readonly reported: number | "installed"
  readonly collected: PartialSnapshot | null
}

/**
 * Lists the reactions to `chunk` that the rules allow, for a follower that needs the snapshot and holds `collected`.
 */
function outcomesOf(chunk: InstallSnapshot, collected: PartialSnapshot | null): readonly ChunkOutcome[] {
  const { term, lastIncludedIndex, offset, done } = chunk
  const appendedTo = (start: string): ChunkOutcome => {
    const data = start + chunk.data
    return { reported: done ? "installed" : data.length, collected: { term, lastIncludedIndex, data } }
  }

  const isSameSnapshot = collected?.term === term && collected.lastIncludedIndex === lastIncludedIndex
  if (isSameSnapshot) {
    if (offset === collected.data.length) return [appendedTo(collected.data)]

    const ignored = { reported: collected.data.length, collected }
    return offset === 0 ? [ignored, appendedTo("")] : [ignored]
  }

  const ignored = { reported: 0, collected }
  if (offset > 0) return [ignored, { reported: 0, collected: null }]

  const isLate = collected?.term === term && collected.lastIncludedIndex > lastIncludedIndex
  return isLate ? [appendedTo(""), ignored] : [appendedTo("")]
}

function checkInstalled({ before, after, effects }: ObservedStep, chunk: InstallSnapshot, data?: string): void {
  const { lastIncludedIndex: index, lastIncludedTerm: term, configuration } = after.snapshot
  const label = `${after.id}'s new snapshot`
  assertEqual(
    [index, term],
    [chunk.lastIncludedIndex, chunk.lastIncludedTerm],
    `the index and term of the last entry in ${label} (rule 13)`,
  )
  assertEqual(sortedLists(configuration), sortedLists(chunk.configuration), `the lists in ${label} (rule 13)`)
  assertEqual(after.snapshot.data, data, `the data in ${label} (rules 13 and 18)`)

  const restored = effects.filter((effect) => effect.type === "restore").map(({ snapshot }) => snapshot)
  assertEqual(restored, [after.snapshot], "the snapshots in `restore` effects (rule 13)")
  assertEqual([after.commitIndex, after.lastApplied], [index, index], "commitIndex and lastApplied (rule 13)")

  const end = termAt(before.log, index) === term ? lastIndex(before.log) : index
  assertEqual(lastIndex(after.log), end, "the end of the log after installing a snapshot (rule 16)")
}

/**
 * Checks the leader's matchIndex after an InstallSnapshotResponse.
 * @param installed  the snapshot's last index if the reply says `installed`, and otherwise 0
 */
function checkMatchIndex({ before, event, after }: ObservedStep, installed: Index): void {
  if (after.role !== "leader" || !("from" in event)) return

  const previous = before.matchIndex[event.from] ?? 0
  const now = after.matchIndex[event.from] ?? previous
  if (now < previous || now > Math.max(previous, installed)) {
    failProperty(
      "A reply never lowers matchIndex, and raises it only if it says `installed`, to its own lastIncludedIndex (rules 15 and 18)",
      `${after.id}'s matchIndex for ${event.from} goes from ${previous} to ${now}`,
    )
  }
}

const needsSnapshot = ({ role, nextIndex, log }: FullNode, peer: ServerId): boolean =>
  role === "leader" && (nextIndex[peer] ?? Number.POSITIVE_INFINITY) <= log.base.index

/**
 * Checks the chunks that a server sends. Returns the send offset for each follower that has been sent a chunk of the
 * current snapshot.
 */
function checkSender(step: ObservedStep, previous: Progress["sendOffsets"]): Progress["sendOffsets"] {
  const { before, after, effects } = step
  const chunks = sentOfType(effects, "InstallSnapshot")
  if (after.role !== "leader" || after.log.base.index === 0) {
    if (chunks.length > 0 && (before.role !== "leader" || before.currentTerm !== after.currentTerm)) {
      failProperty("Only a leader sends its snapshot (rule 15)", `${after.id} sends a chunk`)
    }
    return atStart.sendOffsets
  }

  const isSameSnapshot = after.currentTerm === before.currentTerm && after.log.base.index === before.log.base.index
  const sendOffsets = new Map<ServerId, SendOffset>()
  const peers = new Set([...Object.keys(after.nextIndex), ...previous.keys(), ...chunks.map(({ to }) => to)])
  for (const peer of peers) {
    const offsets = chunks.filter(({ to }) => to === peer).map(({ offset }) => offset)
    const sendOffset = checkTransfer(step, peer, isSameSnapshot ? previous.get(peer) : undefined, offsets)
    if (sendOffset !== undefined) sendOffsets.set(peer, sendOffset)
  }
  return sendOffsets
}

/**
 * Checks the `offsets` of the chunks that this step sends to one follower, and returns that follower's new send offset.
 * The send offset is undefined if no transfer to the follower has started.
 */
function checkTransfer(
  step: ObservedStep,
  peer: ServerId,
  sendOffset: SendOffset | undefined,
  offsets: readonly number[],
) {
  const { before, event, after } = step
  const { index } = after.log.base
  const isReply = event.type === "InstallSnapshotResponse" && event.from === peer && event.term === after.currentTerm
  const reply = isReply && event.lastIncludedIndex === index ? event : undefined

  const assertChunks = (expected: readonly number[], why: string): void => {
    if (isEqual(offsets, expected)) return
    failProperty(
      `${peer} is sent ${formatChunks(expected)}: ${why}`,
      `${after.id} sends ${formatChunks(offsets)} to ${peer}`,
    )
  }

  if (reply?.installed && typeof sendOffset === "number" && peer in after.nextIndex) {
    if ((after.matchIndex[peer] ?? 0) < index || needsSnapshot(after, peer)) {
      failProperty(`matchIndex for ${peer} is at least ${index}, and nextIndex is above that (rule 15)`, "they are not")
    }
    assertChunks([], "it has installed the snapshot (rule 15)")
    return undefined
  }

  const uncertainOffset = sendOffset === undefined ? undefined : "unknown"
  if (!needsSnapshot(after, peer)) {
    const wasSending = sendOffset !== undefined && peer in before.nextIndex
    if (!wasSending && !needsSnapshot(before, peer)) assertChunks([], "it does not need the snapshot (rule 15)")
    return uncertainOffset
  }

  const isDue = event.type === "heartbeatTimeout" && needsSnapshot(before, peer)
  const isStarting = sendOffset === undefined && !reply && (isDue || offsets.length > 0)
  const lacksProperStart = offsets.length === 0 || offsets.some((offset) => offset > 0)
  if (isStarting && lacksProperStart) assertChunks([0], "the transfer starts (rules 15 and 18)")

  // This `installed` reply is late. The leader may act on it, and may then restart the transfer, so any chunk is
  // allowed.
  if (isReply && event.installed) return offsets.at(-1) ?? uncertainOffset
  // The reply to a probe falls under rule 19, which is not checked here.
  if (typeof sendOffset !== "number" || reply?.probe !== undefined) return offsets.at(-1) ?? sendOffset

  if (reply && reply.received !== sendOffset) assertChunks([reply.received], "its reply changes the position (rule 18)")
  else if (isDue) assertChunks([sendOffset], "every heartbeat resends the chunk in progress (rule 18)")
  else assertChunks([], "this is neither a heartbeat nor a reply that changes its position (rule 18)")
  return offsets.at(-1) ?? sendOffset
}

const formatChunks = (offsets: readonly number[]): string =>
  offsets.length === 0 ? "no chunk" : `a chunk at ${offsets.join(" and at ")}`

function whyUnchanged(hasStaleTerm: boolean, isCommitted: boolean): string {
  if (hasStaleTerm) return "A chunk with a stale term changes nothing (rule 14)"
  if (isCommitted) return "A snapshot of entries that the server has already committed changes nothing (rule 17)"
  return "Only the last chunk changes the log or the machine (rule 13)"
}
