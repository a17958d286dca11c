/** Helpers that corrupt a storage's files, and check how the storage reacts when it is opened on them. */
import { TestFailure, fail, assertEqual, assertTrue, withoutContext } from "#suite"
import type { Saved } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { Disk, type Files } from "../../../support/disk/disk.ts"
import { crashes, openOn, folderName } from "./saved-states.ts"

/** Returns a copy of `bytes` in which the bits in `mask` are flipped in one byte. */
export function withFlippedBits(bytes: Uint8Array, { offset, mask }: { offset: number; mask: number }): Uint8Array {
  const flipped = (bytes[offset] ?? 0) ^ mask
  return new Uint8Array(bytes).fill(flipped, offset, offset + 1)
}

/**
 * Opens a storage on damaged files. Fails unless a state in `allowed` is restored, or the storage rejects the files as
 * rule 7 requires.
 * @returns the message of the storage's error, or null if the storage opened
 */
export function checkDamaged(files: Files, allowed: readonly Saved[], file: string, scenario: string): string | null {
  const disk = new Disk(files)
  try {
    const { saved } = openOn(disk)
    if (!crashes.isAllowed(saved, allowed)) failToNotice(saved, allowed, scenario)
    return null
  } catch (failure) {
    // The suite wraps what the project throws in a TestFailure. Any other failure is not a rejection of the files.
    const cause = failure instanceof TestFailure && failure.failure.kind === "threw" ? failure.cause : undefined
    if (!(cause instanceof Error)) throw failure

    const { message } = cause
    const isEmpty = files.get(file)?.length === 0 // an empty file has no position to mention
    const hasPosition = isEmpty || /\d/.test(message.replaceAll(file, ""))
    if (!message.includes(folderName) || !message.includes(file) || !hasPosition) {
      fail("wrong-result", "an error that does not say which file is damaged, or where", {
        scenario,
        expected: `an error that mentions ${folderName}, ${file} and the position in the file`,
        got: message,
      })
    }

    assertEqual(
      differingFiles(disk.files, files),
      [],
      `${scenario}\nthe files that have changed, although opening them fails`,
    )
    return message
  }
}

/** @param allowed  the state that was saved last, preceded by the one before it if the last save may be discarded */
function failToNotice(restored: Saved, allowed: readonly Saved[], scenario: string): void {
  const lastSaved = allowed.at(-1)
  const [saved, got] = lastSaved ? crashes.describeDifference(restored, lastSaved).map(withoutContext) : []

  const alternative = allowed.length > 1 ? ", or the state before the last save" : ""
  const loss = saved === undefined ? "" : `. It restores ${got}, where the last save had ${saved}`
  assertTrue(false, {
    scenario,
    expected: `an error from \`openStorage\` that reports the damage${alternative}`,
    got: `no error${loss}`,
  })
}

/** Returns a copy of `files` in which one file has other bytes. */
export const withFile = (files: Files, name: string, bytes: Uint8Array): Files => new Map(files).set(name, bytes)

export const startsWith = (bytes: Uint8Array, prefix: Uint8Array): boolean =>
  Buffer.compare(prefix, bytes.subarray(0, prefix.length)) === 0

function differingFiles(files: Files, others: Files): readonly string[] {
  const names = new Set([...files.keys(), ...others.keys()])
  return [...names].filter((name) => {
    const a = files.get(name)
    const b = others.get(name)
    return a === undefined || b === undefined || Buffer.compare(a, b) !== 0
  })
}
