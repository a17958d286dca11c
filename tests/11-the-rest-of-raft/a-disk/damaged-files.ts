import { CheckFailure, fail, same } from "#suite"
import type { Saved } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Disk, type Files } from "../../10-the-system/disk/disk.ts"
import { crashes, openOn, where } from "./saved-states.ts"

export const changed = (bytes: Uint8Array, at: number, by: number): Uint8Array =>
  new Uint8Array(bytes).fill((bytes[at] ?? 0) ^ by, at, at + 1)

/**
 * Opens damaged files. Fails unless a state in `allowed` is restored or the files are rejected as rule 5 requires.
 * Returns the error's message.
 */
export function refusesOr(files: Files, allowed: readonly Saved[], file: string, scenario: string): string | null {
  const disk = new Disk(files)
  try {
    crashes.checkRestored(openOn(disk).saved, allowed, scenario)
    return null
  } catch (failure) {
    const cause = failure instanceof CheckFailure && failure.failure.kind === "threw" ? failure.cause : undefined
    if (!(cause instanceof Error)) throw failure
    const { message } = cause
    const isPlace = /\d/.test(message.replaceAll(file, ""))
    if (!message.includes(where) || !message.includes(file) || !isPlace) {
      fail("broken", "an error that does not say which file is damaged, or where", {
        scenario,
        expected: `an error that mentions ${where}, ${file} and the position in the file`,
        got: message,
      })
    }
    same(differingFiles(disk.files, files), [], `${scenario}; opening fails: the files that changed`)
    return message
  }
}

function differingFiles(some: Files, others: Files): readonly string[] {
  const names = new Set([...some.keys(), ...others.keys()])
  return [...names].filter((name) => {
    const a = some.get(name)
    const b = others.get(name)
    return a === undefined || b === undefined || Buffer.compare(a, b) !== 0
  })
}
