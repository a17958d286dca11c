/** What the tests of the journal (project 10) and of the storage (project 11) share, besides `Disk` and `Crashes`. */
import { assertTrue } from "#suite"
import type { Json, Log } from "../../../projects/03-planning/contract.ts"
import { Disk, type CrashEffects } from "./disk.ts"
import { watchReads } from "../watch-reads.ts"

/** An open journal or storage. */
export interface OpenStore<S> {
  readonly saved: S
  save(before: S, after: S): void
}

/** One save: the state before it, the state after it, and its number, from 1. */
export interface Save<S> {
  readonly before: S
  readonly after: S
  readonly saveNumber: number
}

/** @typeParam S  the saved state */
export interface StoreUnderTest<S> {
  readonly open: (disk: Disk) => OpenStore<S>
  /** Whether a restored state is right, given the one that was saved. */
  readonly isSame: (got: S, saved: S) => boolean
  /** What a saved state is after a restart. Default: the same. */
  readonly restarted?: (saved: S) => S
  /** Returns the fields of a state that are compared, for failure messages. */
  readonly comparedFieldsOf: (saved: S) => unknown
  /** Successive states of one server, starting with that of a new one. */
  readonly states: readonly S[]
  readonly crashEffects: CrashEffects
}

/**
 * Runs `body` until it ends or the disk loses power.
 * @returns when it stopped, for failure messages
 */
export function runUntilPowerFails(disk: Disk, body: () => void): string {
  try {
    body()
  } catch (failure) {
    if (!disk.isDown) throw failure
  }
  return disk.isDown ? `before change ${disk.changes + 1} to the folder` : "after the last change to the folder"
}

/**
 * Runs `body`, and returns its result. If `body` throws after the disk has failed, returns undefined. Any other error
 * is rethrown.
 */
export function tryIfDiskFails<T>(disk: Disk, body: () => T): T | undefined {
  try {
    return body()
  } catch (failure) {
    if (!disk.hasFailed) throw failure
    return undefined
  }
}

/** Makes each change to the folder fail in turn, and fails unless `body` throws that error every time. */
export function checkErrorsGetThrough(description: string, body: (disk: Disk) => void): void {
  for (let fails = 0; ; fails++) {
    const disk = new Disk()
    disk.failAt = fails

    let got = "no error"
    try {
      body(disk)
    } catch (failure) {
      if (!disk.hasFailed) throw failure
      got = ""
      for (let error = failure; error instanceof Error; error = error.cause) got += `${error.message}\n`
    }
    if (!disk.hasFailed) return

    const scenario = `${description}; change ${fails + 1} to the folder (${disk.failedChange}) fails once`
    assertTrue(got.includes("ENOSPC"), { scenario, expected: "the folder's error, ENOSPC", got })
  }
}

export function formatSaves(count: number): string {
  return count === 1 ? "1 state saved" : `${count} states saved, one after another`
}

export interface TermAndVote {
  readonly currentTerm: number
  readonly votedFor: string | null
}

const oddTexts = [
  "",
  " x ",
  "\n",
  "\r\n{}",
  "\\n\\",
  '"',
  "\u0000\u00ff",
  "äöü ☃ 𝄞 e\u0301",
  "\u2028\u2029",
  "\ud83d",
  "\ufeff\ufffd",
]

/** Commands that a careless format does not restore. */
export const oddCommands: readonly Json[] = [
  ...oddTexts,
  null,
  0,
  -1.5,
  2 ** 53 - 1,
  true,
  false,
  "null",
  "7",
  [],
  [[{}]],
  { "": { a: [null] } },
  { term: 1, entries: [] },
  { ["__proto__"]: { a: 1 } },
]

/**
 * Saves `next`, which differs little from `saved`. Fails if the cost of the save grows with the log: if it writes or
 * reads 1,000 bytes, or compares the two logs at dozens of indexes.
 */
export function checkCost<S extends { readonly log: Log }>(
  disk: Disk,
  opened: Pick<OpenStore<S>, "save">,
  saved: S,
  next: S,
  scenario: string,
): void {
  const start = disk.written + disk.bytesRead
  const { before, after, switches } = withCountedSwitches(saved, next)
  opened.save(before, after)

  const bytes = disk.written + disk.bytesRead - start
  assertTrue(bytes < 1_000, { scenario, expected: "less than 1,000 bytes written or read", got: `${bytes} bytes` })
  assertTrue(switches() < 100, {
    scenario,
    expected: "a comparison of only the last few entries",
    got: `${switches()} looks at the old and the new log in turn`,
  })
}

/**
 * Returns equal states that count how often a look at one log's entries follows a look at the other's. It would be
 * unfair to count every look, because project 4 allows `lastTerm` and `entriesFrom` to scan a log. A log that the
 * states share stays shared.
 */
function withCountedSwitches<S extends { readonly log: Log }>(before: S, after: S) {
  let switches = 0
  let lastRead: Log["entries"] | undefined

  const watch = ({ base, entries }: Log): Log => {
    const onRead = (): void => {
      if (entries !== lastRead) switches++
      lastRead = entries
    }

    // Freeze the log here, so that the suite skips it. The suite deeply freezes the arguments of the student's
    // functions, which would count as reading every entry.
    return Object.freeze({ base, entries: watchReads(entries, onRead) })
  }

  const log = watch(before.log)
  return {
    before: { ...before, log },
    after: { ...after, log: after.log === before.log ? log : watch(after.log) },
    switches: () => switches,
  }
}
