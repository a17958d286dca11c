/** What a suite is run for. That decides how its tests are spread over processes, and what a timeout leads to. */
import type { Sandbox } from "../sandbox/sandbox.ts"

/**
 * A student is waiting. A test that has timed out is retried only until some test fails for another reason, since that
 * bug may also cause the timeouts.
 */
export interface Feedback {
  readonly kind: "feedback"
  /** The number of processes that run tests at the same time. */
  readonly concurrency: number
  /** See `inQueues`. */
  readonly keepsQuickTogether: boolean
  /** Whether a failure skips the slow tests of later lesson steps. The tests must then be `inRunningOrder`. */
  readonly skipsLaterSteps: boolean
  /**
   * One infinite loop or missing reply may hold up a hundred tests. Once such tests have taken this long together, the
   * related tests are left undecided.
   */
  readonly maxWastedMs: number
}

export const feedback: Feedback = {
  kind: "feedback",
  concurrency: 1,
  keepsQuickTogether: false,
  skipsLaterSteps: false,
  maxWastedMs: 4_000,
}

/** A score depends on the run, so a test that has timed out is retried. */
interface Grading {
  readonly kind: "grading"
  /** The time that the whole run may use, however busy the machine is: see `../timeouts/stopwatch.ts`. */
  readonly seconds: number
  /** A seed for the order of the tests in each group, so that a submission cannot return prepared answers. */
  readonly orderSeed: number
  /** `undefined` if the submission is trusted. */
  readonly sandbox: Sandbox | undefined
}

/** The tests run in their order, in one process. That is how `verify` and a diagnosis need them. */
interface Check {
  readonly kind: "check"
  /** Whether a test that has timed out is retried. */
  readonly retries: boolean
}

export const singleTry: Check = { kind: "check", retries: false }
export const withRetries: Check = { kind: "check", retries: true }

export type Purpose = Feedback | Grading | Check

export const sandboxFor = (purpose: Purpose): Sandbox | undefined =>
  purpose.kind === "grading" ? purpose.sandbox : undefined
