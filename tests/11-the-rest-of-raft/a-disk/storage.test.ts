/** Tests that the storage restores what it has saved, and that a save is cheap. Most tests use the simulated `Disk`. */
import { join } from "node:path"
import { test, group, assertTrue, assertThrows, assertEqual, show, type After } from "#suite"
import type { Saved, Storage } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { tempFolder } from "../../support/real-cluster/cluster.ts"
import { servers } from "../../support/raft/build.ts"
import { Disk } from "../../support/disk/disk.ts"
import { checkCost, checkErrorsGetThrough, formatSaves, oddCommands } from "../../support/disk/stores.ts"
import { crashes, logAfter, openFrom, openOn, savedStates, withSnapshot } from "../support/disk/saved-states.ts"
import { project } from "../support/project.ts"

/** The path of a new folder on the real disk. */
function newRealPath(after: After): string {
  return join(tempFolder(after), "data", "n1")
}

group("11a", "The disk", () => {
  test("11a.1", "an empty folder means a new server with the given voters", { rules: [1] }, () => {
    for (const voters of [servers(3), ["n7"], []]) {
      const expected = project.firstSaved(voters)
      crashes.checkRestored(
        openOn(new Disk(), voters).saved,
        [expected],
        `an empty folder, voters ${voters.join(", ")}`,
      )
    }
  })

  test("11a.2", "the state in the folder takes precedence over the given voters", { rules: [1] }, () => {
    for (const voters of [servers(3), []]) {
      for (const change of [{ currentTerm: 1 }, { votedFor: "n1" }]) {
        const disk = new Disk()
        const storage = openOn(disk, voters)
        const after = { ...storage.saved, ...change }
        storage.save(storage.saved, after)

        const scenario = `the storage is opened with voters ${show(voters)}, saves ${show(change)}, and is reopened with voters n8, n9`
        crashes.checkRestored(openOn(new Disk(disk.durable), ["n8", "n9"]).saved, [after], `${scenario} after a crash`)
        crashes.checkRestored(openOn(disk, ["n8", "n9"]).saved, [after], scenario)
      }
    }
  })

  test("11a.3", "the term, vote, log and snapshot are restored after each save", { rules: [2] }, () => {
    crashes.afterEachSave("killed")

    // Each of these states is easily taken for the one before it.
    const disk = new Disk()
    const storage = openOn(disk)
    const base = { index: 9, term: 1 }
    const first = { ...withSnapshot(storage.saved, base, "data", { entryCount: 1 }), currentTerm: 2 }
    const replaced = { ...first, log: logAfter(base, 2) }
    const compacted = { ...withSnapshot(first, { index: 12, term: 1 }, "data"), currentTerm: 2 }
    storage.save(storage.saved, first)

    storage.save(first, replaced)
    crashes.checkRestored(crashes.restoredFrom(disk.files), [replaced], "a save only replaces the last entry")

    storage.save(replaced, compacted)
    crashes.checkRestored(
      crashes.restoredFrom(disk.files),
      [compacted],
      "a new snapshot has the old one's term and data",
    )
  })

  test("11a.4", "when `save` returns, the file and its directory entry are on disk", { rules: [2] }, () => {
    crashes.afterEachSave("the power fails")
  })

  test("11a.5", "saving still works after the storage is reopened", { rules: [2] }, () => {
    crashes.restartEachTime()
  })

  test("11a.6", "a state is restored even if it shares no objects with the one before", { rules: [2] }, () => {
    crashes.afterEachSave("the power fails", structuredClone)
  })

  test("11a.7", "commands, names and snapshots of any kind are restored", { rules: [2] }, () => {
    const base = { index: 5_000_000_000, term: 1 }
    const log = { base, entries: oddCommands.map((command) => ({ term: 1, command })) }
    for (const data of ["", "\ufeff\n\u0000☃ 𝄞\u2028\ud83d", '{"a":\n1}\n', "x".repeat(100_000)]) {
      const configuration = { voters: ["ñ 2\n", "n1"], oldVoters: [""] }
      const snapshot = { lastIncludedIndex: base.index, lastIncludedTerm: 1, configuration, data }
      const saved: Saved = { currentTerm: 4_000_000_000, votedFor: "", log, snapshot }

      const disk = new Disk()
      const storage = openOn(disk)
      storage.save(storage.saved, saved)
      crashes.checkRestored(
        crashes.restoredFrom(disk.durable),
        [saved],
        "many kinds of commands, names and data, with a new snapshot",
      )

      const longer = { ...saved, votedFor: "ñ 2\n", log: { base, entries: [...log.entries, ...log.entries] } }
      storage.save(saved, longer)
      crashes.checkRestored(crashes.restoredFrom(disk.durable), [longer], "many kinds of commands are appended")
    }
  })

  test("11a.8", "saving an entry costs the same, however long the log and the snapshot are", { rules: [2, 4] }, () => {
    const base = { index: 9, term: 1 }
    const withEntry = (saved: Saved, kept: number): Saved => {
      const entries = [...saved.log.entries.slice(0, kept), { term: saved.currentTerm, command: "new" }]
      return { ...saved, log: { base, entries } }
    }
    const changes = [
      { description: "a new entry", change: (saved: Saved) => withEntry(saved, 1_000) },
      { description: "a new term", change: (saved: Saved) => ({ ...saved, currentTerm: 2 }) },
      { description: "a vote", change: (saved: Saved) => ({ ...saved, votedFor: "n2" }) },
      { description: "an entry that replaces the last two", change: (saved: Saved) => withEntry(saved, 999) },
    ]

    for (const how of ["by the same process", "after reopening"]) {
      const disk = new Disk()
      let storage = openOn(disk)
      let saved = withSnapshot(storage.saved, base, "x".repeat(10_000), { entryCount: 1_000 })
      storage.save(storage.saved, saved)
      if (how === "after reopening") {
        storage = openOn(disk)
        saved = storage.saved
      }

      for (const { change, description } of changes) {
        const next = change(saved)
        checkCost(
          disk,
          storage,
          saved,
          next,
          `a long snapshot and 1,000 entries are saved; then ${description}, ${how}`,
        )
        saved = next
      }
      crashes.checkRestored(crashes.restoredFrom(disk.durable), [saved], `1,000 entries, then four saves ${how}`)

      const others = saved.log.entries.map((entry, i) => (i < 5 ? entry : { ...entry, term: 3 }))
      const replaced = { ...saved, currentTerm: 3, log: { base, entries: others } }
      storage.save(saved, replaced)
      crashes.checkRestored(crashes.restoredFrom(disk.durable), [replaced], `995 of 1,000 entries are replaced ${how}`)
    }
  })

  test(
    "11a.9",
    "old snapshots, and the entries that a snapshot replaces, do not stay in the folder",
    { rules: [4] },
    () => {
      const disk = new Disk()
      let storage = openOn(disk)
      let { saved } = storage
      const data = "x".repeat(1_000)

      const sizes: number[] = []
      for (let i = 0; i < 20; i++) {
        if (i % 2 === 1) {
          storage.close()
          storage = openOn(disk)
          saved = storage.saved
        }

        const base = { index: 1_000 + 20 * i, term: 1 }
        const compacted = withSnapshot(saved, base, data)
        storage.save(saved, compacted)

        saved = { ...compacted, log: withSnapshot(compacted, base, data, { entryCount: 20 }).log }
        storage.save(compacted, saved)

        const files = [...disk.files.values()]
        sizes.push(files.reduce((sum, bytes) => sum + bytes.length, 0))
      }

      const early = sizes[4] ?? 0
      const late = sizes[19] ?? 0
      const scenario =
        "a snapshot and 20 entries are saved, 20 times, with a restart after every other; each snapshot is as long as the last"
      assertTrue(late < 1.5 * early, {
        scenario,
        expected: `about ${early} bytes in the folder, as after the fifth time`,
        got: `${late} bytes`,
      })
    },
  )

  test("11a.10", "`close` closes the folder, even after a save has failed", { rules: [3, 6] }, () => {
    const disk = new Disk()
    const storage = openOn(disk)
    for (const { before, after } of crashes.saves.slice(0, 3)) storage.save(before, after)
    assertEqual(disk.closed, 0, "after three saves: how many times the folder was closed")

    storage.close()
    const { closed } = disk
    assertEqual(closed > 0, true, "after `close`: whether the folder is closed")

    const again = openOn(disk)
    disk.isFull = true
    assertThrows(
      () => again.save(again.saved, { ...again.saved, currentTerm: 9 }),
      { mentions: ["ENOSPC"] },
      "the disk is full",
    )
    disk.isFull = false
    again.close()
    assertTrue(disk.closed > closed, {
      scenario: "the storage is reopened; a save fails; `close`",
      expected: "the folder is closed",
      got: "it is not",
    })
  })

  test("11a.11", "the storage works the same on a real disk", { rules: [1, 2, 6] }, ({ after: cleanUp }) => {
    const path = newRealPath(cleanUp)
    const open = (): Storage => openFrom(project.openFolder(path), servers(3), path)

    for (const { before, after, saveNumber } of crashes.saves) {
      const storage = open()
      crashes.checkRestored(storage.saved, [before], `a real folder; ${formatSaves(saveNumber - 1)}`)
      storage.save(before, after)
      storage.close()
    }

    crashes.checkRestored(
      open().saved,
      [savedStates.at(-1) ?? project.firstSaved([])],
      `a real folder; ${formatSaves(crashes.saves.length)}`,
    )

    checkRealFolder(newRealPath(cleanUp))
  })

  test("11a.34", "`close` closes the folder", { rules: [3] }, () => {
    const disk = new Disk()
    openOn(disk).close()
    assertEqual(disk.closed > 0, true, "after `close`: whether the folder is closed")

    const full = new Disk()
    const storage = openOn(full)
    full.isFull = true
    assertThrows(
      () => storage.save(storage.saved, { ...storage.saved, currentTerm: 1 }),
      { mentions: [] },
      "the disk is full",
    )

    full.isFull = false
    storage.close()
    assertEqual(full.closed > 0, true, "after a failed save and `close`: whether the folder is closed")
  })

  test("11a.35", "an error from the folder is let through, and the call is not tried again", { rules: [6] }, () => {
    checkErrorsGetThrough("a new storage is opened, and saves a term and then a snapshot", (disk) => {
      const storage = openOn(disk)
      const inTerm1 = { ...storage.saved, currentTerm: 1 }
      storage.save(storage.saved, inTerm1)
      storage.save(inTerm1, withSnapshot(inTerm1, { index: 9, term: 1 }, "data"))
    })
  })
})

/** Checks that a real folder behaves as the contract specifies. The tests above rely on that. */
function checkRealFolder(path: string): void {
  const folder = project.openFolder(path)
  const text = (name: string): string => Buffer.from(folder.read(name)).toString()
  assertEqual(folder.list(), [], "the contents of a new folder on the real disk")

  folder.write("a", Buffer.from("hello"))
  folder.append("a", Buffer.from(" you"))
  folder.fsync("a")
  assertEqual(text("a"), "hello you", "a file is written, then appended to")

  folder.truncate("a", 4)
  folder.append("a", Buffer.from("!"))
  assertEqual(text("a"), "hell!", "the file is truncated to 4 bytes, then appended to")

  folder.write("b", Buffer.from("b"))
  folder.rename("a", "b")
  folder.fsyncFolder()
  assertEqual(folder.list(), ["b"], "the files after `a` is renamed over the existing `b`")

  folder.append("b", Buffer.from("?"))
  assertEqual(text("b"), "hell!?", "the contents of `b` after an append")

  folder.write("b", Buffer.from("x"))
  folder.write("c", Buffer.from("y"))
  assertEqual([text("b"), [...folder.list()].toSorted()], ["x", ["b", "c"]], "`b` is overwritten and `c` is created")

  folder.remove("c")
  folder.close()
  assertEqual(project.openFolder(path).list(), ["b"], "the files after `c` is removed and the folder is reopened")
}
