/** A sequence of states for a server to save, and helpers that check the restored state. */
import { isDeepStrictEqual } from "node:util"
import type { Entry, Index, Log, ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import type { Folder, Saved, Snapshot, Storage } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../../support/raft/build.ts"
import { Crashes } from "../../../support/disk/crashes.ts"
import type { Disk } from "../../../support/disk/disk.ts"
import type { OpenStore } from "../../../support/disk/stores.ts"
import { project } from "../project.ts"

export const folderName = "data-of-a-server"

export function openOn(disk: Disk, voters: readonly ServerId[] = servers(3)): Storage {
  return openFrom(disk.open(), voters)
}

export function openFrom(folder: Folder, voters: readonly ServerId[] = servers(3), where = folderName): Storage {
  return project.openStorage({ folder, where, voters })
}

const entryCache = new Map<string, Entry>()

/**
 * Returns the entry with the given index and term. It is always the same object, since a server does not copy entries.
 */
function entry(index: Index, term: Term): Entry {
  const name = `${index}.${term}`
  const found = entryCache.get(name) ?? { term, command: `é=${index}.${term}` }
  entryCache.set(name, found)
  return found
}

const logCache = new Map<string, Log>()

/** Returns a log with entries from the given terms. Equal logs are the same object, as on a real server. */
export function logAfter(base: Log["base"], ...terms: readonly Term[]): Log {
  const name = [base.index, base.term, ...terms].join()
  const log = logCache.get(name) ?? { base, entries: terms.map((term, i) => entry(base.index + 1 + i, term)) }
  logCache.set(name, log)
  return log
}

function snapshotAt(
  base: Log["base"],
  data: string,
  voters: readonly ServerId[] = servers(3),
  oldVoters: readonly ServerId[] = [],
): Snapshot {
  const { index: lastIncludedIndex, term: lastIncludedTerm } = base
  return { lastIncludedIndex, lastIncludedTerm, configuration: { voters, oldVoters }, data }
}

/** The bases of the logs below. A log's base is the last entry that its snapshot has replaced. */
const base0 = { index: 0, term: 0 }
const base3 = { index: 3, term: 3 }
const base20 = { index: 20, term: 5 }
const base21 = { index: 21, term: 6 }

/** The empty snapshot that a new server starts with. */
const emptySnapshot = snapshotAt(base0, "")
const snapshot3 = snapshotAt(base3, "all up to the third".repeat(20))
const snapshot20 = snapshotAt(base20, "all up to the twentieth", ["n2", "n4"], servers(3))
const snapshot21 = snapshotAt(base21, "…", ["n2", "n4"])

/** Successive states of one server. */
export const savedStates: readonly Saved[] = [
  { currentTerm: 0, votedFor: null, log: logAfter(base0), snapshot: emptySnapshot },
  { currentTerm: 1, votedFor: "n2", log: logAfter(base0), snapshot: emptySnapshot },
  { currentTerm: 1, votedFor: "n2", log: logAfter(base0, 1), snapshot: emptySnapshot },
  { currentTerm: 1, votedFor: "n2", log: logAfter(base0, 1, 1, 1), snapshot: emptySnapshot },
  { currentTerm: 2, votedFor: null, log: logAfter(base0, 1, 1, 1), snapshot: emptySnapshot },
  // Uncommitted entries are replaced by more entries, by fewer, or by the same number.
  { currentTerm: 2, votedFor: "n3", log: logAfter(base0, 1, 2), snapshot: emptySnapshot },
  { currentTerm: 3, votedFor: "n1", log: logAfter(base0, 1, 3, 3, 3, 3), snapshot: emptySnapshot },
  // The log is compacted and then grows after the snapshot.
  { currentTerm: 3, votedFor: "n1", log: logAfter(base3, 3, 3), snapshot: snapshot3 },
  { currentTerm: 3, votedFor: "n1", log: logAfter(base3, 3, 3, 3), snapshot: snapshot3 },
  { currentTerm: 4, votedFor: null, log: logAfter(base3, 3, 4, 4), snapshot: snapshot3 },
  { currentTerm: 5, votedFor: null, log: logAfter(base3, 5), snapshot: snapshot3 },
  // A leader has sent a snapshot with a different configuration, so the whole log is removed.
  { currentTerm: 6, votedFor: "n4", log: logAfter(base20), snapshot: snapshot20 },
  { currentTerm: 6, votedFor: "n4", log: logAfter(base20, 6, 6), snapshot: snapshot20 },
  { currentTerm: 6, votedFor: "n4", log: logAfter(base21, 6), snapshot: snapshot21 },
  { currentTerm: 7, votedFor: null, log: logAfter(base21, 6), snapshot: snapshot21 },
  // Only the vote changes. Then the same state is saved again, as when a server stops.
  { currentTerm: 7, votedFor: "n2", log: logAfter(base21, 6), snapshot: snapshot21 },
  { currentTerm: 7, votedFor: "n2", log: logAfter(base21, 6), snapshot: snapshot21 },
  { currentTerm: 7, votedFor: "n2", log: logAfter(base21, 6, 7), snapshot: snapshot21 },
  // A later leader replaces an entry with one from an earlier term, as in Figure 8.
  { currentTerm: 8, votedFor: null, log: logAfter(base21, 6, 6), snapshot: snapshot21 },
]

/** `saved` with a new snapshot, which ends at `base`, and `count` entries after it. */
export function withSnapshot(saved: Saved, base: Log["base"], data: string, { entryCount: count = 0 } = {}): Saved {
  const snapshot = { ...saved.snapshot, lastIncludedIndex: base.index, lastIncludedTerm: base.term, data }
  const entries = Array.from({ length: count }, () => ({ term: base.term, command: "an old command" }))
  return { ...saved, currentTerm: base.term, log: { base, entries }, snapshot }
}

/** Returns only the fields defined in the contract. */
function comparedFieldsOf({ currentTerm, votedFor, log, snapshot }: Saved): Saved {
  const { base, entries } = log
  const { lastIncludedIndex, lastIncludedTerm, configuration, data } = snapshot
  const { voters, oldVoters } = configuration
  return {
    currentTerm,
    votedFor,
    log: {
      base: { index: base.index, term: base.term },
      entries: entries.map(({ term, command }) => ({ term, command })),
    },
    snapshot: { lastIncludedIndex, lastIncludedTerm, configuration: { voters, oldVoters }, data },
  }
}

export function isSame(got: Saved, expected: Saved): boolean {
  return isDeepStrictEqual(comparedFieldsOf(got), comparedFieldsOf(expected))
}

/** A power failure may turn unsynced data into zeros, and undo unsynced changes to file names. */
const crashEffects = { zeros: true, names: true }

function open(disk: Disk): OpenStore<Saved> {
  const storage = openOn(disk)
  return { saved: storage.saved, save: (before, after) => storage.save(before, after) }
}

/** The crash scenarios for the student's storage, with `savedStates` as the sequence of saves. */
export const crashes = new Crashes({ open, isSame, comparedFieldsOf, states: savedStates, crashEffects })
