/** Tests the storage with snapshots of several megabytes, and with saves of more than a thousand entries. */
import { test, group, assertTrue, assertEqual } from "#suite"
import { Disk } from "../../support/disk/disk.ts"
import { runUntilPowerFails } from "../../support/disk/stores.ts"
import type { Saved } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { withFlippedBits, checkDamaged, withFile } from "../support/disk/damaged-files.ts"
import { crashes, openOn, withSnapshot } from "../support/disk/saved-states.ts"

const mebibyte = 1_048_576
/** The store's limit in characters, as in `given/machine.ts`. Importing that would bundle all of project 10. */
const maxState = 25_000_000
const base = { index: 9, term: 1 }

/** Saves a snapshot on a new disk. */
function saveSnapshot(data: string) {
  const disk = new Disk()
  const storage = openOn(disk)
  const before = storage.saved
  const after = withSnapshot(storage.saved, base, data, { entryCount: 1 })
  storage.save(before, after)
  return { disk, storage, before, after, scenario: `a snapshot of ${data.length} characters is saved` }
}

/** Makes the first save on a new disk repeatedly, stopping it one change later each time, until it completes. */
function* interruptedSaves(change: (before: Saved) => Saved) {
  let isDone = false
  for (let crashAt = 0; !isDone; crashAt++) {
    const disk = new Disk()
    const storage = openOn(disk)
    const before = storage.saved
    const after = change(before)

    disk.crashAt = disk.changes + crashAt
    const when = runUntilPowerFails(disk, () => {
      storage.save(before, after)
      isDone = true
    })
    yield { disk, when, isDone, allowed: isDone ? [after] : [before, after] }
  }
}

group("11a", "The disk", () => {
  test(
    "11a.14",
    "a long snapshot is restored, even if a chunk ends in the middle of an emoji",
    { rules: [2, 5], timeFactor: 3 },
    () => {
      const emojis = "😀".repeat(1_100_000) // each is two UTF-16 code units, so a chunk may end between them
      for (const data of [emojis, `x${emojis}`]) {
        const { disk, storage, after, scenario } = saveSnapshot(data)
        storage.save(after, { ...after, currentTerm: 9 })
        const { snapshot, currentTerm } = crashes.restoredFrom(disk.durable)
        assertEqual(
          [snapshot.data === data, currentTerm],
          [true, 9],
          `${scenario}, all emojis, then term 9: both are restored`,
        )
      }
    },
  )

  test("11a.15", "the size of a chunk is in bytes, not in characters", { rules: [5] }, () => {
    const { disk, scenario } = saveSnapshot("☃".repeat(1_600_000))
    const expected = "at most about 4 MiB written between fsyncs"
    const got = `${disk.mostUnsynced} bytes`
    assertTrue(disk.mostUnsynced <= 4.5 * mebibyte, {
      scenario: `${scenario}, each of three bytes in UTF-8`,
      expected,
      got,
    })
  })

  test(
    "11a.24",
    "a large snapshot is written in chunks and restored either completely or not at all",
    { rules: [2, 5, 6], timeFactor: 3 },
    () => {
      const data = Array.from({ length: 2_200 }, (_, i) => `"${i}"`.padEnd(1_000)).join(",")
      for (const { disk, when, isDone, allowed } of interruptedSaves((before) => withSnapshot(before, base, data))) {
        const scenario = `a snapshot of ${data.length} characters is saved; the power fails ${when}`
        crashes.checkRestored(crashes.restoredFrom(disk.durable), allowed, scenario)
        if (!isDone) {
          crashes.checkRestored(
            crashes.restoredFrom(disk.namesOnly),
            allowed,
            `${scenario}; new names survive, unsynced data does not`,
          )
        }
      }

      // Lengths at which a snapshot may exactly fill its last chunk, or just spill into another.
      for (const length of [6 * mebibyte, mebibyte + 1]) {
        const { disk, storage, after, scenario } = saveSnapshot("x".repeat(length))
        const expected = "at most about 4 MiB written between fsyncs"
        assertTrue(disk.mostUnsynced <= 4.5 * mebibyte, { scenario, expected, got: `${disk.mostUnsynced} bytes` })

        const later = { ...after, currentTerm: 9 }
        storage.save(after, later)
        crashes.checkRestored(crashes.restoredFrom(disk.durable), [later], `${scenario}, then a new term`)
      }
    },
  )

  test(
    "11a.26",
    "a save with thousands of entries is restored either completely or not at all",
    { rules: [2, 6] },
    () => {
      const entries = Array.from({ length: 1_100 }, (_, i) => ({ term: 1, command: i < 3 ? "x".repeat(400_000) : i }))
      const withEntries = (before: Saved) => ({ ...before, currentTerm: 1, log: { ...before.log, entries } })

      for (const { disk, when, allowed } of interruptedSaves(withEntries)) {
        const scenario = `1,100 entries, some very long, are saved; the process is killed ${when}`
        crashes.checkRestored(crashes.restoredFrom(disk.files), allowed, scenario)
      }
    },
  )

  test("11a.32", "damage anywhere in a large snapshot is noticed", { rules: [7], timeFactor: 3 }, () => {
    const { disk, before, after, scenario } = saveSnapshot("x".repeat(1.1 * mebibyte))
    for (const [name, bytes] of disk.durable) {
      const offsets = [Math.floor(bytes.length / 2), bytes.length - 1_000, bytes.length - 1]
      for (const at of offsets.filter((offset) => offset >= 0)) {
        const files = withFile(disk.durable, name, withFlippedBits(bytes, { offset: at, mask: 1 }))
        checkDamaged(files, [before, after], name, `${scenario}; byte ${at} of ${bytes.length} in ${name} has changed`)
      }
    }
  })

  test("11a.38", "a long log is restored, even after most of it has been replaced", { rules: [2] }, () => {
    const disk = new Disk()
    const storage = openOn(disk)
    const long = { ...withSnapshot(storage.saved, base, "data", { entryCount: 600 }), currentTerm: 2 }
    storage.save(storage.saved, long)
    crashes.checkRestored(crashes.restoredFrom(disk.durable), [long], "a snapshot and 600 entries are saved")

    const entries = long.log.entries.slice(0, 590).map((entry, i) => (i < 5 ? entry : { ...entry, term: 2 }))
    const replaced = { ...long, log: { base, entries } }
    storage.save(long, replaced)
    const scenario = "595 of 600 entries are replaced by 585 with the same commands and another term"
    crashes.checkRestored(crashes.restoredFrom(disk.durable), [replaced], scenario)
  })

  test("11a.39", "the last of hundreds of terms is restored", { rules: [2] }, () => {
    const disk = new Disk()
    const storage = openOn(disk)
    let { saved } = storage
    for (let currentTerm = 1; currentTerm <= 600; currentTerm++) {
      const next = { ...saved, currentTerm }
      storage.save(saved, next)
      saved = next
    }

    crashes.checkRestored(crashes.restoredFrom(disk.durable), [saved], "the terms 1 to 600 are saved, one at a time")
  })

  test(
    "11a.40",
    "a long snapshot that has more bytes than characters is restored, and so is a shorter one after it",
    { rules: [2] },
    () => {
      const { disk, storage, after, scenario } = saveSnapshot(`x${"😀".repeat(550_000)}`)
      const later = { ...after, currentTerm: 9 }
      storage.save(after, later)
      crashes.checkRestored(
        crashes.restoredFrom(disk.durable),
        [later],
        `${scenario}, nearly all emojis, then a new term`,
      )

      const shorter = withSnapshot(later, { index: 20, term: 9 }, "short")
      storage.save(later, shorter)
      crashes.checkRestored(crashes.restoredFrom(disk.durable), [shorter], `${scenario}, and later a short one`)
    },
  )

  test("11a.41", "the later chunks of a snapshot are fsynced too", { rules: [5] }, () => {
    const { disk, storage, after, scenario } = saveSnapshot("x".repeat(6 * mebibyte))
    storage.save(after, withSnapshot(after, { index: 20, term: 1 }, "y".repeat(6 * mebibyte)))

    const expected = "at most about 4 MiB written between fsyncs"
    assertTrue(disk.mostUnsynced <= 4.5 * mebibyte, {
      scenario: `${scenario}, and then another`,
      expected,
      got: `${disk.mostUnsynced} bytes`,
    })
  })

  test(
    "11a.42",
    "saving a long snapshot is atomic, even if names reach the disk before contents",
    { rules: [6] },
    () => {
      const data = "x".repeat(mebibyte + 1)
      for (const { disk, when, allowed } of interruptedSaves((before) => withSnapshot(before, base, data))) {
        const scenario = `a long snapshot is saved; the power fails ${when}; new names survive, unsynced data does not`
        crashes.checkRestored(crashes.restoredFrom(disk.namesOnly), allowed, scenario)
      }
    },
  )

  test("11a.43", "a save that is as large as the store's limit is restored", { rules: [2, 7], timeFactor: 5 }, () => {
    const { disk, storage, after, scenario } = saveSnapshot("x".repeat(maxState))
    crashes.checkRestored(crashes.restoredFrom(disk.durable), [after], scenario)

    // A snapshot is written in chunks, but all entries of one save usually go into one record.
    const entry = { term: base.term, command: "y".repeat(maxState / 25) }
    const entries = [...after.log.entries, ...Array.from({ length: 25 }, () => ({ ...entry }))]
    const longer = { ...after, log: { base, entries } }
    storage.save(after, longer)
    crashes.checkRestored(
      crashes.restoredFrom(disk.durable),
      [longer],
      `${scenario}, and then 25 entries of ${entry.command.length} characters each, in one save`,
    )
  })

  test("11a.44", "saving goes on after a torn save that follows a long snapshot", { rules: [6] }, () => {
    const { disk, after, scenario } = saveSnapshot("x".repeat(mebibyte + 1))
    const save = crashes.saveOn(after, { ...after, currentTerm: 8 })

    for (const { files, description } of crashes.everyCrashIn(disk.durable, save)) {
      const restarted = new Disk(files)
      const storage = openOn(restarted)
      const later = { ...storage.saved, currentTerm: 9 }
      storage.save(storage.saved, later)

      const steps = `${scenario}, then term 8; ${description}; after reopening, term 9 is saved`
      crashes.checkRestored(crashes.restoredFrom(restarted.durable), [later], steps)
    }
  })
})
