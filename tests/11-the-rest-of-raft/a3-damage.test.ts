import { check, CheckFailure, fail, group, same } from "#suite"
import type { Saved } from "../../projects/11-the-rest-of-raft/contract.ts"
import { Disk, type Files } from "../10-the-system/disk.ts"
import { formatSaves } from "../10-the-system/stores.ts"
import { crashes, openOn, where } from "./saved-states.ts"

/** In a long file, only every fourth byte is tried. */
const stride = (length: number): number => (length > 300 ? 4 : 1)

const changed = (bytes: Uint8Array, at: number, by: number): Uint8Array =>
  bytes.map((byte, i) => (i === at ? byte ^ by : byte))

/** Opens damaged files. Fails unless a state in `allowed` is restored or the files are rejected as rule 5 requires. */
function refusesOr(files: Files, allowed: readonly Saved[], file: string, scenario: string): void {
  const disk = new Disk(files)
  try {
    crashes.checkRestored(openOn(disk).saved, allowed, scenario)
  } catch (failure) {
    const cause = failure instanceof CheckFailure && failure.failure.kind === "threw" ? failure.cause : undefined
    if (!(cause instanceof Error)) throw failure
    const { message } = cause
    const isPlace = /\d/.test(message.replaceAll(file, ""))
    if (!message.includes(where) || !message.includes(file) || !isPlace)
      fail("broken", "an error that does not say which file is damaged, or where", {
        scenario,
        expected: `an error that mentions ${where}, ${file} and the position in the file`,
        got: message,
      })
    same(differingFiles(disk.files, files), [], `${scenario}; opening fails: the files that changed`)
  }
}

function differingFiles(some: Files, others: Files): readonly string[] {
  const names = new Set([...some.keys(), ...others.keys()])
  return [...names].filter((name) => {
    const [a, b] = [some.get(name), others.get(name)]
    return a === undefined || b === undefined || Buffer.compare(a, b) !== 0
  })
}

group("11a", "The disk", { timeFactor: 3 }, () => {
  check("11a.18", [5], "if a byte written by an earlier save has changed, the storage refuses to open", () => {
    for (const { after, count, files, name, bytes, length } of crashes.appendedFiles([2, 6, 10]))
      for (let at = 0; at < length; at += stride(length)) {
        const damaged = changed(bytes, at, [0x01, 0x80, 0xff][at % 3] ?? 1)
        const scenario = `${formatSaves(count)}; byte ${at} of ${name} (size ${length} before the last save) has changed`
        refusesOr(new Map([...files, [name, damaged]]), [after], name, scenario)
      }
  })

  check("11a.19", [5], "if bytes from an earlier save are overwritten, the storage refuses to open", () => {
    for (const { after, count, files, name, bytes, length } of crashes.appendedFiles([6, 10, 13]))
      for (const size of [12, 64, length])
        for (let at = 0; at + size <= length; at += size)
          for (const fill of [0, 35]) {
            const damaged = Uint8Array.from(bytes).fill(fill, at, at + size)
            const place = `bytes ${at} to ${at + size} of ${name} (size ${length} before the last save)`
            const scenario = `${formatSaves(count)}; ${place} are all ${fill}`
            refusesOr(new Map([...files, [name, damaged]]), [after], name, scenario)
          }
  })

  check("11a.20", [5], "if a byte of the last save has changed, that save is discarded or opening fails", () => {
    for (const { before, after, count } of crashes.saves.filter(({ count }) => [1, 5, 7, 8].includes(count))) {
      const now = crashes.filesAfter(count)
      for (const [name, bytes] of now)
        for (let at = 0; at < bytes.length; at += stride(bytes.length)) {
          const scenario = `${formatSaves(count)}; byte ${at} of ${bytes.length} in ${name} has changed`
          refusesOr(new Map([...now, [name, changed(bytes, at, 0x81)]]), [before, after], name, scenario)
        }
    }
  })
})
