import { join } from "node:path"
import { check, group, holds, same, type After } from "#suite"
import type { Log } from "../../projects/03-planning/contract.ts"
import type { Saved, Storage } from "../../projects/11-the-rest-of-raft/contract.ts"
import { folder } from "../10-the-system/clusters.ts"
import { servers } from "../raft/build.ts"
import { Disk } from "../10-the-system/disk.ts"
import { formatSaves, oddCommands, until } from "../10-the-system/stores.ts"
import { crashes, isSame, logBehind, openFrom, openOn, savedStates } from "./saved-states.ts"
import { project } from "./project.ts"

function manyEntries(count: number): Log {
  return logBehind({ index: 0, term: 0 }, ...new Array<number>(count).fill(1))
}

/** Returns undefined if `work` throws. */
function attempt<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}

/** The path of a new folder on the real disk. */
function realPlace(after: After): string {
  return join(folder(after), "data", "n1")
}

group("11a", "The disk", () => {
  check("11a.1", [1], "an empty folder means a new server with the given voters", () => {
    for (const voters of [servers(3), ["n7"], []]) {
      const expected = project.firstSaved(voters)
      crashes.checkRestored(
        openOn(new Disk(), voters).saved,
        [expected],
        `an empty folder, voters ${voters.join(", ")}`,
      )
    }
  })

  check("11a.2", [1], "the state in the folder takes precedence over the given voters", () => {
    const disk = new Disk()
    const storage = openOn(disk)
    const after = { ...storage.saved, currentTerm: 1 }
    storage.save(storage.saved, after)
    const scenario = "the storage is opened with voters n1, n2, n3, saves a term, and is reopened with voters n8, n9"
    crashes.checkRestored(openOn(disk, ["n8", "n9"]).saved, [after], scenario)
    crashes.checkRestored(openOn(new Disk(disk.durable), ["n8", "n9"]).saved, [after], `${scenario} after a crash`)
  })

  check("11a.3", [2], "the term, vote, log and snapshot are restored after each save", () => {
    crashes.afterEachSave("killed")
  })

  check("11a.4", [2], "when `save` returns, the file and its directory entry are on disk", () => {
    crashes.afterEachSave("the power fails")
  })

  check("11a.5", [2], "saving still works after the storage is reopened", () => {
    crashes.restartEachTime()
  })

  check("11a.6", [2], "entries are compared by value, not by identity", () => {
    crashes.afterEachSave("the power fails", structuredClone)
  })

  check("11a.7", [2], "commands, names and snapshots of any kind are restored", () => {
    const base = { index: 9, term: 1 }
    const log = { base, entries: oddCommands.map((command) => ({ term: 1, command })) }
    for (const data of ["", "\n\u0000☃ 𝄞", '{"a":\n1}\n', "x".repeat(100_000)]) {
      const configuration = { voters: ["n1", "ñ 2\n"], oldVoters: [""] }
      const snapshot = { lastIncludedIndex: 9, lastIncludedTerm: 1, configuration, data }
      const saved: Saved = { currentTerm: 4_000_000_000, votedFor: "", log, snapshot }
      const disk = new Disk()
      const storage = openOn(disk)
      storage.save(storage.saved, saved)
      const longer = { ...saved, votedFor: "ñ 2\n", log: { base, entries: [...log.entries, ...log.entries] } }
      crashes.checkRestored(
        crashes.restoredFrom(disk.durable),
        [saved],
        "many kinds of commands, names and data, with a new snapshot",
      )
      storage.save(saved, longer)
      crashes.checkRestored(crashes.restoredFrom(disk.durable), [longer], "many kinds of commands are appended")
    }
  })

  check("11a.8", [3], "saving an entry costs the same, however long the log is", () => {
    const bytes = [1, 1_000, 5_000].map((length) => {
      const disk = new Disk()
      const storage = openOn(disk)
      let saved: Saved = { ...storage.saved, currentTerm: 1, log: manyEntries(length) }
      storage.save(storage.saved, saved)
      const { written } = disk
      for (let more = 1; more <= 10; more++) {
        const after = { ...saved, log: manyEntries(length + more) }
        storage.save(saved, after)
        saved = after
      }
      const [votes, { entries, base }] = [{ currentTerm: 2, votedFor: "n2" }, saved.log]
      storage.save(saved, { ...saved, ...votes })
      const other = { term: 2, command: "another" }
      const replaced = { ...saved, ...votes, log: { base, entries: [...entries.slice(0, -1), other] } }
      storage.save({ ...saved, ...votes }, replaced)
      if (length < 5_000)
        crashes.checkRestored(crashes.restoredFrom(disk.durable), [replaced], `${length} entries, then 12 small saves`)
      return disk.written - written
    })
    const [short = 0, ...long] = bytes
    const scenario =
      "the log has 1, 1,000 or 5,000 entries; ten more entries, a vote and a replacement entry are saved one by one"
    const expected = "the same number of bytes, apart from the extra digits in larger numbers"
    holds(
      long.every((each) => each <= 1.2 * short + 200),
      scenario,
      expected,
      `${bytes.join(", ")} bytes`,
    )
    holds(short < 12 * 500, scenario, "less than 500 bytes each", `${short} bytes`)
  })

  check("11a.9", [6], "`close` closes the folder exactly once", () => {
    const disk = new Disk()
    const storage = openOn(disk)
    for (const { before, after } of crashes.saves.slice(0, 3)) storage.save(before, after)
    same(disk.closed, 0, "after three saves: how many times the folder was closed")
    storage.close()
    same(disk.closed, 1, "after `close`: how many times the folder was closed")
  })

  check("11a.10", [1, 2, 4], "the storage works the same on a real disk", ({ after: undo }) => {
    const path = realPlace(undo)
    const open = (): Storage => openFrom(project.openFolder(path), servers(3), path)
    for (const { before, after, count } of crashes.saves) {
      const storage = open()
      crashes.checkRestored(storage.saved, [before], `a real folder; ${formatSaves(count - 1)}`)
      storage.save(before, after)
      storage.close()
    }
    crashes.checkRestored(
      open().saved,
      [savedStates.at(-1) ?? project.firstSaved([])],
      `a real folder; ${formatSaves(crashes.saves.length)}`,
    )
    realFolder(realPlace(undo))
  })

  check("11a.23", [4, 65], "a large snapshot is written in parts and restored either completely or not at all", () => {
    const base = { index: 9, term: 1 }
    const place = { lastIncludedIndex: 9, lastIncludedTerm: 1, configuration: { voters: servers(3), oldVoters: [] } }
    const data = Array.from({ length: 300_000 }, (_, i) => `"${i}"`).join(",")
    const large: Saved = { currentTerm: 2, votedFor: "n2", log: { base, entries: [] }, snapshot: { ...place, data } }
    const scenario = `a snapshot of ${data.length} characters is saved`
    for (let crashAt = 0, isDone = false; !isDone; crashAt++) {
      const disk = new Disk()
      const storage = openOn(disk)
      const { saved } = storage
      disk.crashAt = disk.changes + crashAt
      until(disk, () => {
        storage.save(saved, large)
        isDone = true
      })
      crashes.checkRestored(
        crashes.restoredFrom(disk.durable),
        isDone ? [large] : [saved, large],
        `${scenario}; the power fails before change ${crashAt + 1}`,
      )
      holds(
        disk.mostUnsynced <= 3 * 1_048_576,
        scenario,
        "at most 3 MiB written between syncs",
        `${disk.mostUnsynced} bytes`,
      )
    }
    // Lengths at which a snapshot may exactly fill its last part, or just spill into another.
    for (const length of [3 * 1_048_576, 2 * 1_048_576 + 1]) {
      const disk = new Disk()
      const storage = openOn(disk)
      const whole = { ...large, snapshot: { ...place, data: "x".repeat(length) } }
      storage.save(storage.saved, whole)
      const files = new Map([...disk.durable].map(([name, bytes]) => [name, bytes.with(-1, (bytes.at(-1) ?? 0) ^ 1)]))
      const damaged = attempt(() => openOn(new Disk(files)).saved)
      if (damaged)
        crashes.checkRestored(damaged, [storage.saved], "a snapshot in several parts, the last of which is damaged")
      const later = { ...whole, currentTerm: 9 }
      storage.save(whole, later)
      crashes.checkRestored(
        crashes.restoredFrom(disk.durable),
        [later],
        `a snapshot of ${length} characters is saved, then a new term`,
      )
    }
  })

  check("11a.24", [2, 65], "a long snapshot is restored, even if a part ends in the middle of an emoji", () => {
    const emojis = "😀".repeat(1_100_000) // each is two UTF-16 code units, so a part may end between them
    for (const data of [emojis, `x${emojis}`]) {
      const disk = new Disk()
      const storage = openOn(disk)
      const { configuration } = storage.saved.snapshot
      const snapshot = { lastIncludedIndex: 9, lastIncludedTerm: 1, configuration, data }
      const after = { ...storage.saved, log: { base: { index: 9, term: 1 }, entries: [] }, snapshot }
      storage.save(storage.saved, after)
      const isSame = crashes.restoredFrom(disk.durable).snapshot.data === data
      same(isSame, true, `a snapshot of ${data.length} characters, all emojis: whether it is restored unchanged`)
    }
  })
})

/** Checks that a real folder behaves as the contract specifies. The checks above rely on that. */
function realFolder(path: string): void {
  const folder = project.openFolder(path)
  const text = (name: string): string => Buffer.from(folder.read(name)).toString()
  same(folder.list(), [], "the contents of a new folder on the real disk")
  folder.write("a", Buffer.from("hello"))
  folder.append("a", Buffer.from(" you"))
  folder.sync("a")
  same(text("a"), "hello you", "a file is written, then appended to")
  folder.truncate("a", 4)
  folder.append("a", Buffer.from("!"))
  same(text("a"), "hell!", "the file is truncated to 4 bytes, then appended to")
  folder.write("b", Buffer.from("b"))
  folder.rename("a", "b")
  folder.syncFolder()
  same(folder.list(), ["b"], "the files after `a` is renamed over the existing `b`")
  folder.append("b", Buffer.from("?"))
  same(text("b"), "hell!?", "the contents of `b` after an append")
  folder.write("b", Buffer.from("x"))
  folder.write("c", Buffer.from("y"))
  same([text("b"), [...folder.list()].toSorted()], ["x", ["b", "c"]], "`b` is overwritten and `c` is created")
  folder.remove("c")
  folder.close()
  same(project.openFolder(path).list(), ["b"], "the files after `c` is removed and the folder is reopened")
}
