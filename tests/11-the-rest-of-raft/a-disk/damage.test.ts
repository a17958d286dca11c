/**
 * Tests that the storage notices corrupted bytes in its files (rule 7). A list such as `[2, 6, 10]` selects saves: save
 * 2 is the one that writes `savedStates[2]`. `checkDamaged` makes the assertions.
 */
import { test, group, assertTrue } from "#suite"
import { Disk } from "../../support/disk/disk.ts"
import { formatSaves } from "../../support/disk/stores.ts"
import { withFlippedBits, checkDamaged, startsWith, withFile } from "../support/disk/damaged-files.ts"
import { crashes, openFrom, openOn } from "../support/disk/saved-states.ts"

/** The distance between the bytes that a test damages. To save time, it is 4 in a long file. */
const stride = (length: number): number => (length > 300 ? 4 : 1)

group("11a", "The disk", { timeFactor: 3 }, () => {
  test(
    "11a.27",
    "if a byte written by an earlier save has changed, the storage refuses to open",
    { rules: [7] },
    () => {
      for (const { after, saveNumber, files, name, bytes, length } of crashes.appendedFiles([2, 6, 10])) {
        for (let at = 0; at < length; at += stride(length)) {
          const mask = [0x01, 0x80, 0xff][at % 3] ?? 1
          const damaged = withFlippedBits(bytes, { offset: at, mask })
          const scenario = `${formatSaves(saveNumber)}; byte ${at} of ${name} (size ${length} before the last save) has changed`
          checkDamaged(withFile(files, name, damaged), [after], name, scenario)
        }
      }
    },
  )

  test("11a.28", "if bytes from an earlier save are overwritten, the storage refuses to open", { rules: [7] }, () => {
    for (const { after, saveNumber, files, name, bytes, length } of crashes.appendedFiles([6, 10, 13])) {
      for (const size of [12, 64, length]) {
        for (let at = 0; at + size <= length; at += size) {
          for (const fill of [0, "#".charCodeAt(0)]) {
            const damaged = Uint8Array.from(bytes).fill(fill, at, at + size)
            const where = `bytes ${at} to ${at + size} of ${name} (size ${length} before the last save)`
            const scenario = `${formatSaves(saveNumber)}; ${where} are all ${fill}`
            checkDamaged(withFile(files, name, damaged), [after], name, scenario)
          }
        }
      }
    }
  })

  test(
    "11a.29",
    "if a byte of the last save has changed, that save is discarded or opening fails",
    { rules: [7] },
    () => {
      for (const { before, after, saveNumber } of crashes.saves.filter(({ saveNumber }) =>
        [1, 5, 7, 8].includes(saveNumber),
      )) {
        const now = crashes.filesAfter(saveNumber)
        for (const [name, bytes] of now) {
          for (let at = 0; at < bytes.length; at += stride(bytes.length)) {
            const scenario = `${formatSaves(saveNumber)}; byte ${at} of ${bytes.length} in ${name} has changed`
            checkDamaged(
              withFile(now, name, withFlippedBits(bytes, { offset: at, mask: 0x81 })),
              [before, after],
              name,
              scenario,
            )
          }
        }
      }
    },
  )

  test(
    "11a.30",
    "if two bytes of an earlier save have changed places, the storage refuses to open",
    { rules: [7] },
    () => {
      const messages: string[] = []
      for (const { after, saveNumber, files, name, bytes, length } of crashes.appendedFiles([6])) {
        for (let at = 0; at + 1 < length; at += 17) {
          const damaged = Uint8Array.from(bytes)
          damaged.subarray(at, at + 2).reverse()
          const scenario = `${formatSaves(saveNumber)}; bytes ${at} and ${at + 1} of ${name} have changed places`
          const message = checkDamaged(withFile(files, name, damaged), [after], name, scenario)
          if (message !== null) messages.push(message)
        }
      }

      const scenario = "five saves are damaged, one at a time"
      assertTrue(new Set(messages).size !== 1, {
        scenario,
        expected: "errors that say where the damage is",
        got: `always ${messages[0]}`,
      })
    },
  )

  test("11a.31", "a storage that refuses to open does not tidy up after a crash either", { rules: [7] }, () => {
    for (const { before, after, saveNumber } of crashes.saves.filter(({ saveNumber }) => [6, 7].includes(saveNumber))) {
      const old = crashes.filesAfter(saveNumber - 1)
      for (const { files, description } of crashes.everyCrashIn(old, crashes.saveOn(before, after))) {
        for (const [name, bytes] of files) {
          const fsynced = old.get(name)
          if (!fsynced || fsynced.length <= 20 || !startsWith(bytes, fsynced)) continue

          const scenario = `save ${saveNumber} of the sequence; ${description}; byte 20 of ${name} has changed`
          checkDamaged(
            withFile(files, name, withFlippedBits(bytes, { offset: 20, mask: 1 })),
            [before, after],
            name,
            scenario,
          )
        }
      }
    }
  })

  test(
    "11a.33",
    "damage at the start or the end of an earlier save is noticed, however long that save is",
    { rules: [7] },
    () => {
      const disk = new Disk()
      const storage = openOn(disk)
      let { saved } = storage
      const filesBeforeSaves = []
      for (const [i, length] of [20, 70_000, 20, 20].entries()) {
        filesBeforeSaves.push(disk.files)
        const entries = [...saved.log.entries, { term: 1, command: "x".repeat(length) }]
        const next = { ...saved, currentTerm: i + 1, log: { ...saved.log, entries } }
        storage.save(saved, next)
        saved = next
      }

      for (const [name, bytes] of disk.files) {
        const versions = filesBeforeSaves.map((files) => files.get(name) ?? new Uint8Array())
        const isOnlyAppendedTo = versions.every((old) => startsWith(bytes, old))
        if (!isOnlyAppendedTo) continue

        const lastSaveStart = versions.at(-1)?.length ?? 0
        const offsets = versions.flatMap(({ length }) => [length - 1, length, length + 5])
        for (const at of offsets.filter((offset) => offset >= 0 && offset < lastSaveStart)) {
          const scenario = `four saves, the second with a long entry; at byte ${at} of ${name}`
          const refuses = (damaged: Uint8Array, description: string) =>
            checkDamaged(withFile(disk.files, name, damaged), [saved], name, `${scenario}, ${description}`)

          refuses(withFlippedBits(bytes, { offset: at, mask: 0x40 }), "a bit has changed")
          if (at + 32 < lastSaveStart) {
            refuses(Uint8Array.from(bytes).fill(0, at, at + 32), "32 bytes are 0")
          }
        }
      }
    },
  )

  test(
    "11a.36",
    "if a file has lost bytes that it had when it was renamed, the storage refuses to open",
    { rules: [7] },
    () => {
      const disk = new Disk()
      const folder = disk.open()
      const lengthsWhenRenamed = new Map<string, number>()
      const storage = openFrom({
        ...folder,
        rename: (from, to) => {
          folder.rename(from, to)
          lengthsWhenRenamed.set(to, folder.read(to).length)
        },
      })

      // Save 7 has the first snapshot.
      for (const { before, after, saveNumber } of crashes.saves.slice(0, 8)) {
        storage.save(before, after)

        for (const [name, bytes] of disk.files) {
          const length = lengthsWhenRenamed.get(name) ?? 0
          if (length === 0) continue

          for (const left of [0, 1, Math.floor(length / 2), length - 1]) {
            const scenario = `${formatSaves(saveNumber)}; ${name} had ${length} bytes when it got that name, and now has ${left}`
            checkDamaged(withFile(disk.files, name, bytes.subarray(0, left)), [after], name, scenario)
          }
        }
      }
    },
  )

  test("11a.37", "a torn save is discarded with `truncate`", { rules: [7] }, () => {
    for (const { saveNumber, files, name, bytes, length } of crashes.tearableFiles([3])) {
      const torn = bytes.subarray(0, length + 3)
      if (torn.length === bytes.length) continue

      const folder = new Disk(withFile(files, name, torn)).open()
      const truncated: string[] = []
      const storage = openFrom({
        ...folder,
        truncate: (file, newLength) => {
          folder.truncate(file, newLength)
          truncated.push(file)
        },
      })
      storage.save(storage.saved, { ...storage.saved, currentTerm: 9, votedFor: null })

      assertTrue(truncated.includes(name), {
        scenario: `only 3 bytes of save ${saveNumber} are on disk; the storage is reopened, and saves again`,
        expected: `a call of \`truncate\` for ${name}`,
        got: "none",
      })
    }
  })
})
