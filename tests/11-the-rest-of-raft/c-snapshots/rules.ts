import { isEqual, same } from "#suite"
import type { Index, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import type { FullNode, InstallSnapshot } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { endOf, sentOf, termIn } from "../../raft/build.ts"
import { broken } from "../../raft/history.ts"
import { configurationUpTo, type FullStepped } from "../rows/configurations.ts"

/**
 * Chapter 3's rules, as conditions on a single step. They hold in every row, schedule and walk that includes the
 * chapter.
 */

/** The start of a snapshot, which a follower has collected. */
interface Collected {
  readonly term: Term
  readonly lastIncludedIndex: Index
  readonly data: string
}

/** The offset of the part in progress. It is "open" if the leader may have kept its position, or forgotten it. */
type Position = number | "open"

interface Known {
  /** The rules leave some choices, so this lists everything that the server may have. */
  readonly collected: readonly (Collected | null)[]
  readonly positions: ReadonlyMap<ServerId, Position>
}

/**
 * What the rules say about a state. The chapter's own fields are not read. A server that has just started has no
 * record.
 */
const known = new WeakMap<FullNode, Known>()
const atStart: Known = { collected: [null], positions: new Map() }

export function checkSnapshots(step: FullStepped): void {
  const { before, event, after } = step
  const was = known.get(before) ?? atStart
  if (event.type === "compact") checkCompaction(step, event.index)
  if (event.type === "InstallSnapshotResponse") checkMatchIndex(step, event.installed ? event.lastIncludedIndex : 0)
  const collected = event.type === "InstallSnapshot" ? checkReceiver(step, event, was.collected) : was.collected
  known.set(after, { collected, positions: checkSender(step, was.positions) })
}

function checkCompaction({ before, event, after }: FullStepped, index: Index): void {
  if (index <= before.log.base.index || index > before.lastApplied) {
    same([after.log, after.snapshot], [before.log, before.snapshot], "the log and the snapshot (rule 11)")
    return
  }
  const { lastIncludedIndex, lastIncludedTerm, configuration, data } = after.snapshot
  const { voters, oldVoters } = configuration
  const what = `${after.id}'s new snapshot`
  same([lastIncludedIndex, lastIncludedTerm], [index, termIn(before.log, index)], `the last entry in ${what} (rule 10)`)
  same({ voters, oldVoters }, configurationUpTo(before, index).configuration, `the configuration in ${what} (rule 10)`)
  same(data, "data" in event && event.data, `the data in ${what} (rule 10)`)
  same(endOf(after.log), endOf(before.log), "the end of the log after compacting (rule 10)")
}

/** Returns what the server may have collected after this part. */
function checkReceiver(step: FullStepped, part: InstallSnapshot, was: Known["collected"]): Known["collected"] {
  const { before, after, effects } = step
  const { from, term, lastIncludedIndex, offset } = part
  if (before.role === "leader" && term === before.currentTerm) return was // a term has only one leader
  const reply = sentOf(effects, "InstallSnapshotResponse", from).at(-1)
  if (reply?.term !== after.currentTerm || reply.lastIncludedIndex !== lastIncludedIndex) {
    return broken(
      "Every part gets a reply, with the server's term and the part's lastIncludedIndex (rules 16 and 17)",
      `${after.id} sends no such reply to ${from}`,
    )
  }
  const isOld = term < before.currentTerm
  const isCommitted = lastIncludedIndex <= before.commitIndex
  const isReset = effects.some(({ type }) => type === "resetElectionTimer")
  const expected = isOld ? [before.role, before.leader, false] : ["follower", from, true]
  same([after.role, after.leader, isReset], expected, "its role, its leader, and whether its timer restarts (rule 16)")
  if (isOld || isCommitted || !reply.installed) {
    const isRestored = effects.some(({ type }) => type === "restore")
    if (isRestored || after.commitIndex !== before.commitIndex || !isEqual(after.log, before.log)) {
      broken(whyUnchanged(isOld, isCommitted), "it changes the log, `commitIndex` or the machine")
    }
  }
  if (isOld || isCommitted) {
    same(reply.installed, !isOld, "whether the reply says `installed` (rules 15 and 16)")
    return isOld ? was : [...new Set([...was, null])]
  }
  const all = was.flatMap((collected) => outcomesOf(part, collected))
  const got = reply.installed ? "installed" : reply.received
  const fitting = all.filter(({ says }) => says === got)
  if (fitting.length === 0) {
    broken(
      `The reply says ${[...new Set(all.map(({ says }) => formatReply(says)))].join(" or ")} (rules 13 and 17)`,
      `${after.id} answers the part at offset ${offset} with ${formatReply(got)}`,
    )
  }
  if (!reply.installed) return [...new Set(fitting.map(({ collected }) => collected))]
  checkInstalled(step, part, fitting[0]?.collected?.data)
  return [null]
}

const formatReply = (says: number | "installed"): string => (says === "installed" ? says : `received ${says}`)

interface Outcome {
  readonly says: number | "installed"
  readonly collected: Collected | null
}

/** Everything that a follower may do with a part of a snapshot that it needs. */
function outcomesOf(part: InstallSnapshot, collected: Collected | null): readonly Outcome[] {
  const { term, lastIncludedIndex, offset, done } = part
  const taken = (start: string): Outcome => {
    const data = start + part.data
    return { says: done ? "installed" : data.length, collected: { term, lastIncludedIndex, data } }
  }
  if (collected?.term === term && collected.lastIncludedIndex === lastIncludedIndex) {
    if (offset === collected.data.length) return [taken(collected.data)]
    return [{ says: collected.data.length, collected }, ...(offset === 0 ? [taken("")] : [])]
  }
  const kept = { says: 0, collected }
  if (offset > 0) return [kept, { says: 0, collected: null }]
  const isLate = collected?.term === term && collected.lastIncludedIndex > lastIncludedIndex
  return [taken(""), ...(isLate ? [kept] : [])]
}

function checkInstalled({ before, after, effects }: FullStepped, part: InstallSnapshot, data?: string): void {
  const { lastIncludedIndex: index, lastIncludedTerm: term, configuration } = after.snapshot
  const what = `${after.id}'s new snapshot`
  same([index, term], [part.lastIncludedIndex, part.lastIncludedTerm], `the last entry in ${what} (rule 13)`)
  same(
    [configuration.voters, configuration.oldVoters],
    [part.configuration.voters, part.configuration.oldVoters],
    `the lists in ${what} (rule 13)`,
  )
  same(after.snapshot.data, data, `the data in ${what} (rules 13 and 17)`)
  const restored = effects.flatMap((effect) => (effect.type === "restore" ? [effect.snapshot] : []))
  same(restored, [after.snapshot], "the snapshots in `restore` effects (rule 13)")
  same([after.commitIndex, after.lastApplied], [index, index], "commitIndex and lastApplied (rule 13)")
  const end = termIn(before.log, index) === term ? endOf(before.log) : index
  same(endOf(after.log), end, "the end of the log after installing a snapshot (rule 14)")
}

/** @param installed  the index up to which the reply says that its sender has everything */
function checkMatchIndex({ before, event, after }: FullStepped, installed: Index): void {
  if (after.role !== "leader" || !("from" in event)) return
  const [was = 0, now = was] = [before.matchIndex[event.from], after.matchIndex[event.from]]
  if (now < was || now > Math.max(was, installed)) {
    broken(
      "A reply raises matchIndex only if it says `installed`, and only to its own lastIncludedIndex (rules 12 and 17)",
      `${after.id}'s matchIndex for ${event.from} goes from ${was} to ${now}`,
    )
  }
}

const needs = ({ role, nextIndex, log }: FullNode, peer: ServerId): boolean =>
  role === "leader" && (nextIndex[peer] ?? Number.POSITIVE_INFINITY) <= log.base.index

/** Returns the leader's position for each follower that has been sent a part of the current snapshot. */
function checkSender(step: FullStepped, was: Known["positions"]): Known["positions"] {
  const { before, after, effects } = step
  const parts = sentOf(effects, "InstallSnapshot")
  if (after.role !== "leader" || after.log.base.index === 0) {
    if (parts.length > 0 && (before.role !== "leader" || before.currentTerm !== after.currentTerm)) {
      broken("Only a leader sends its snapshot (rule 12)", `${after.id} sends a part`)
    }
    return atStart.positions
  }
  const isSame = after.currentTerm === before.currentTerm && after.log.base.index === before.log.base.index
  const positions = new Map<ServerId, Position>()
  for (const peer of new Set([...Object.keys(after.nextIndex), ...was.keys(), ...parts.map(({ to }) => to)])) {
    const offsets = parts.filter(({ to }) => to === peer).map(({ offset }) => offset)
    const position = checkTransfer(step, peer, isSame ? was.get(peer) : undefined, offsets)
    if (position !== undefined) positions.set(peer, position)
  }
  return positions
}

/** Checks where the parts for one follower start, and returns its next position. */
function checkTransfer(step: FullStepped, peer: ServerId, position: Position | undefined, offsets: readonly number[]) {
  const { before, event, after } = step
  const { index } = after.log.base
  const isReply = event.type === "InstallSnapshotResponse" && event.from === peer && event.term === after.currentTerm
  const reply = isReply && event.lastIncludedIndex === index ? event : undefined
  const expect = (expected: readonly number[], why: string): void => {
    if (isEqual(offsets, expected)) return
    const format = (some: readonly number[]) => (some.length === 0 ? "no part" : `a part at ${some.join(" and at ")}`)
    broken(`${peer} is sent ${format(expected)}: ${why}`, `${after.id} sends ${format(offsets)} to ${peer}`)
  }
  if (reply?.installed && typeof position === "number" && peer in after.nextIndex) {
    if ((after.matchIndex[peer] ?? 0) < index || needs(after, peer)) {
      broken(`matchIndex for ${peer} is at least ${index}, and nextIndex is above that (rule 12)`, "they are not")
    }
    expect([], "it has installed the snapshot (rule 12)")
    return undefined
  }
  if (!needs(after, peer)) {
    if (position === undefined || !(peer in before.nextIndex)) {
      if (!needs(before, peer)) expect([], "it does not need the snapshot (rule 12)")
    }
    return position === undefined ? undefined : "open"
  }
  const isDue = event.type === "heartbeatTimeout" && needs(before, peer)
  if (position === undefined && !reply && (isDue || offsets.length > 0)) {
    if (offsets.length === 0 || offsets.some((offset) => offset > 0)) {
      expect([0], "the transfer starts (rules 12 and 17)")
    }
  }
  // A late `installed` may count, and may make the leader start again.
  if (isReply && event.installed) return offsets.at(-1) ?? (position === undefined ? undefined : "open")
  // The reply to a probe is rule 76's.
  if (typeof position !== "number" || reply?.probe !== undefined) return offsets.at(-1) ?? position
  if (reply && reply.received !== position) expect([reply.received], "its reply changes the position (rule 17)")
  else if (isDue) expect([position], "every heartbeat resends the part in progress (rule 17)")
  else expect([], "this is neither a heartbeat nor a reply that changes its position (rule 17)")
  return offsets.at(-1) ?? position
}

function whyUnchanged(isOld: boolean, isCommitted: boolean): string {
  if (isOld) return "A part from an older term changes nothing (rule 16)"
  if (isCommitted) return "A snapshot of entries that the server has already committed changes nothing (rule 15)"
  return "Only the last part changes the log or the machine (rule 13)"
}
