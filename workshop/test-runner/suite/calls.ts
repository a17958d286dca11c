/** Tracks the current test's calls to the student's code, so that a failure can say which call it was. */
import { clip } from "../../lib/text/style.ts"
import type { Shape } from "./shapes.ts"
import { show } from "./values/show.ts"

/**
 * A call to one of the student's functions. It is formatted only after a failure, since a suite makes a million calls.
 */
export interface Call {
  readonly name: string
  readonly args: readonly unknown[]
  /** The latest calls on the same object, including any that were made after this one. */
  readonly recentCalls?: readonly Call[] | undefined
  /** Whether an error reaches the caller as it is, and is not wrapped in a `TestFailure`. */
  readonly rethrowsErrors?: boolean | undefined
}

interface RunningState {
  /** The test that is running. Each run of a test gets a new object, so comparing by identity tells two runs apart. */
  test: {
    readonly id: string
    readonly rules: readonly number[]
    /** How many calls of `assertRejects` have no verdict yet. */
    pendingAssertions: number
    remark?: string
    formatTraffic?: () => string | undefined
  }
  /** The active calls, outermost first. */
  calls: readonly Call[]
  /** The value of `now()` when the outermost call began. */
  since: number
  /** How many outermost calls have begun since the test's body was started. */
  callCount: number
  /**
   * The last call and its return value, if that value was not validated against its shape in order to save time. It is
   * validated after all if the test fails: see `returns` in `shapes.ts`.
   */
  unvalidated: { readonly call: Call; readonly returnValue: unknown; readonly shape: Shape } | undefined
  /**
   * Whether the project's console output is suppressed: see `muted`. A test does that while it repeats calls, whose
   * output would appear twice.
   */
  isMuted: boolean
  /** What the test is waiting for, oldest first. */
  awaited: Set<{ readonly description: Call | string }>
}

/** Returns the time in milliseconds. This keeps the original function, because some tests replace `performance.now`. */
export const now = performance.now.bind(performance)

/** What the current test is doing. */
export const running: RunningState = {
  test: { id: "", rules: [], pendingAssertions: 0 },
  calls: [],
  since: 0,
  callCount: 0,
  unvalidated: undefined,
  isMuted: false,
  awaited: new Set(),
}

/**
 * Attaches a measurement to the current test, as a sentence for the student. `workshop test` shows the sentence if
 * there is no failure to show, or if the test runs out of time.
 */
export function remark(text: string): void {
  running.test.remark = text
}

/** If the current test fails, `format` is asked for the failure's `traffic`. */
export function showTrafficWith(format: () => string | undefined): void {
  running.test.formatTraffic = format
}

/** Runs `body` without showing what the project prints. */
export function muted(body: () => void): void {
  running.isMuted = true
  try {
    body()
  } finally {
    running.isMuted = false
  }
}

export const lastAwaited = (): Call | string | undefined => [...running.awaited].at(-1)?.description

/** Describes the call that has not returned, or whose promise has not settled. */
export function describePendingCall(): string | undefined {
  const pending = running.calls[0] ?? lastAwaited()
  if (typeof pending !== "object") return undefined

  const calls = pending.recentCalls ?? [pending]
  return calls.map(formatCall).join("; ")
}

/** The space for all of a call's arguments, in characters. */
const maxLength = 300

/** Formats a call as source code, such as `lastIndex({ base: { index: 0, term: 0 }, entries: [] })`. */
export function formatCall({ name, args }: Call): string {
  const texts = args.map((arg) => clip(show(arg), maxLength))
  const maxPerArgument = fairShare(texts.map(({ length }) => length))
  const clipped = texts.map((text) => clip(text, maxPerArgument))
  return `${name}(${clipped.join(", ")})`
}

/** The maximum length of the text for one argument. Long arguments share the space that short ones leave unused. */
function fairShare(lengths: readonly number[]): number {
  let left = maxLength
  for (const [i, length] of lengths.toSorted((a, b) => a - b).entries()) {
    const share = Math.floor(left / (lengths.length - i))
    if (length > share) return share
    left -= length
  }
  return maxLength
}
