import type { Saved } from "../../projects/11-the-rest-of-raft/contract.ts"
import { Disk, type Files, type Outcome } from "./disk.ts"
import { checkRestored, saveStates, openOn, steps } from "./saved-states.ts"

/** Returns the state that the next process would read from `files`. */
export function restoredFrom(files: Files): Saved {
  return openOn(new Disk(files)).saved
}

/** Runs `body` until it ends or the disk loses power. */
export function until(disk: Disk, body: () => void): void {
  try {
    body()
  } catch (failure) {
    if (!disk.isDown) throw failure
  }
}

/** The files after a process has saved the first `count` states of `savedStates` and exited. */
export function filesAfter(count: number): Files {
  const disk = new Disk()
  saveStates(openOn(disk), count)
  return disk.durable
}

/** Runs `body` repeatedly, stopping it before its first disk change, then before its second, and so on, until it runs to completion. */
export function* stopped(files: Files, body: (disk: Disk) => void): Generator<{ disk: Disk; before: string }> {
  for (let crashAt = 0, isDone = false; !isDone; crashAt++) {
    const disk = new Disk(files)
    disk.crashAt = crashAt
    until(disk, () => {
      body(disk)
    })
    isDone = !disk.isDown
    yield { disk, before: `before change ${crashAt + 1}` }
  }
}

/** Yields every disk state that can result if the power fails before one of the changes made by `body`, or after the last one. */
export function* crashes(files: Files, body: (disk: Disk) => void): Generator<Outcome> {
  for (const { disk, before } of stopped(files, body))
    for (const { files, what } of disk.outcomes()) yield { files, what: `the power fails ${before}: ${what}` }
}

/** Checks that another process can open the storage and save. */
export function canContinue(disk: Disk, allowed: readonly Saved[], scenario: string): void {
  const storage = openOn(disk)
  const { saved } = storage
  checkRestored(saved, allowed, `${scenario}; reopened`)
  const later = { ...saved, currentTerm: saved.currentTerm + 1, votedFor: null }
  storage.save(saved, later)
  checkRestored(restoredFrom(disk.durable), [later], `${scenario}; the storage is reopened and saves a newer term`)
}

/** Returns a function that opens the storage and saves one state. */
export function saveOn(before: Saved, after: Saved): (disk: Disk) => void {
  return (disk) => {
    openOn(disk).save(before, after)
  }
}

/**
 * For every possible crash during the given saves of `savedStates` (default: all), yields the states before and after the interrupted
 * save, and the files the crash leaves on disk.
 */
export function* crashedSaves(some: readonly number[] = steps.map(({ count }) => count)) {
  for (const step of steps.filter(({ count }) => some.includes(count)))
    for (const { files, what } of crashes(filesAfter(step.count - 1), saveOn(step.before, step.after)))
      yield { ...step, files, what: `save ${step.count} of the sequence; ${what}` }
}

/** Returns the number of disk changes that opening the storage causes. */
export function opening(files: Files): number {
  const disk = new Disk(files)
  openOn(disk)
  return disk.changes
}

/** For the given saves of `savedStates`, yields each file that was only appended to, with its new bytes and its previous length. */
export function* appendedFiles(some: readonly number[]) {
  for (const step of steps.filter(({ count }) => some.includes(count))) {
    const files = filesAfter(step.count)
    for (const [name, old] of filesAfter(step.count - 1)) {
      const [bytes, { length }] = [files.get(name), old]
      if (bytes && Buffer.compare(old, bytes.subarray(0, length)) === 0) yield { ...step, files, name, bytes, length }
    }
  }
}
