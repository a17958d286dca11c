// Tests that the storage survives a power failure at any point (rule 6).
//
// `crashes` (see `tests/support/disk/crashes.ts`) plays the scenarios and makes the assertions. An argument such
// as `[1, 3, 9]` selects saves: save 3 is the one that writes `savedStates[3]`.
import { test, forSeeds, group } from "#suite"
import type { Saved } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { Disk } from "../../support/disk/disk.ts"
import { crashes, isSame, logAfter, openOn, savedStates } from "../support/disk/saved-states.ts"
import { project } from "../support/project.ts"

group("11a", "The disk", () => {
  test("11a.13", "the last of a thousand saves is restored", { rules: [2], timeFactor: 3 }, () => {
    crashes.saveMany(new Random(1), (random, saved) => {
      const next = randomNext(random, saved)
      return next.snapshot === saved.snapshot ? next : saved // no compaction, so the log's file keeps growing
    })
  })

  test("11a.16", "after a crash during the first open, the server still starts fresh", { rules: [6] }, () => {
    crashes.crashInFirstOpen()
  })

  test(
    "11a.17",
    "after a crash at any point during a save, the old or new state is restored",
    { rules: [6], timeFactor: 3 },
    () => {
      crashes.crashInSave()
    },
  )

  test("11a.18", "after a crash during a save, later saves work", { rules: [6], timeFactor: 6 }, () => {
    crashes.saveAfterCrash()
  })

  test("11a.19", "a second crash during recovery loses nothing", { rules: [6], timeFactor: 3 }, () => {
    crashes.crashInRecovery([1, 3, 5, 7, 9, 13])
  })

  test(
    "11a.20",
    "the last save may be truncated at any byte, with the rest missing or zeroed",
    { rules: [6], timeFactor: 3 },
    () => {
      crashes.truncateAtEveryByte([1, 3, 9])
    },
  )

  test("11a.21", "a partly written snapshot does not corrupt the next one", { rules: [6] }, () => {
    const before = savedStates[2] ?? project.firstSaved([])
    const base = { index: 1, term: 1 }
    const snapshot = { ...before.snapshot, lastIncludedIndex: 1, lastIncludedTerm: 1 }
    const saved = (data: string): Saved => ({ ...before, log: logAfter(base), snapshot: { ...snapshot, data } })
    const long = saved("long ".repeat(400))
    const short = saved("short")

    for (const { files, description } of crashes.everyCrashIn(crashes.filesAfter(2), crashes.saveOn(before, long))) {
      const disk = new Disk(files)
      const storage = openOn(disk)
      if (isSame(storage.saved, long)) continue

      storage.save(storage.saved, short)
      crashes.checkRestored(
        crashes.restoredFrom(disk.durable),
        [short],
        `a long snapshot is saved; ${description}; after reopening, a short one is saved`,
      )
    }
  })

  test(
    "11a.22",
    "random saves and crashes, including crashes during recovery",
    { rules: [2, 6], timeFactor: 3 },
    () => {
      forSeeds({ first: 1, count: 25 }, (seed) => {
        crashes.crashAtRandom(new Random(seed), randomNext)
      })
    },
  )
})

/** A random state that a server might save next. */
function randomNext(random: Random, { currentTerm, votedFor, log, snapshot }: Saved): Saved {
  const { base, entries } = log
  const term = Math.max(1, currentTerm + random.below(2)) // term 0 has no leader, and so no entries
  const vote = term > currentTerm || votedFor === null ? random.pick([null, "n1", "n2", "n3"]) : votedFor

  if (entries.length > 2 && random.chance(0.2)) {
    const count = 1 + random.below(entries.length)
    const index = base.index + count
    const baseTerm = entries[count - 1]?.term ?? 0
    const data = random.pick([`up to ${index}`, snapshot.data]) // a new snapshot may have the same data
    const newFields = { lastIncludedIndex: index, lastIncludedTerm: baseTerm, data }
    const rest = { base: { index, term: baseTerm }, entries: entries.slice(count) }
    return { currentTerm: term, votedFor: vote, log: rest, snapshot: { ...snapshot, ...newFields } }
  }

  // Replace entries only in a term that is newer than the last entry's, as in Raft. An index and a term then always
  // identify the same entry. That newer term may have been saved by an earlier save.
  const isReplaced = term > (entries.at(-1)?.term ?? term) && random.chance(0.4)
  const kept = entries.slice(0, isReplaced ? random.below(entries.length + 1) : entries.length)
  const command = () => random.pick([null, `Zoë ${random.next()}`])
  const count = random.below(3) + (isReplaced ? 1 : 0)
  const added = Array.from({ length: count }, () => ({ term, command: command() }))
  return { currentTerm: term, votedFor: vote, log: { base, entries: [...kept, ...added] }, snapshot }
}
