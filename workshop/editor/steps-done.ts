/** Decides which steps of a lesson are done, and when that is news to the student. */
import type { TestStatus } from "./protocol.ts"

/** Steps that the student has just finished for the first time. One change can finish several. */
export interface News {
  readonly firstStep: number
  readonly lastStep: number
  /** The tests' results at that time, as any text. Once they differ, the student is at work on the next step. */
  readonly results: string
}

export interface StepProgress {
  /** The most steps that have ever been done. Breaking one of them and fixing it again is no news. */
  readonly mostDone: number
  readonly news: News | undefined
}

/**
 * A step is done if its tests and those of all earlier steps have passed. A later step's tests prove nothing, since
 * they may pass on code that does nothing yet. A last step without tests of its own is done when the project is.
 */
export function countStepsDone(tests: readonly TestStatus[], stepCount: number): number {
  if (tests.length === 0) return 0

  const unfinished = tests.filter(({ status }) => status !== "passed")
  return Math.min(stepCount, ...unfinished.map(({ step }) => step - 1))
}

/** The progress after a run of the tests, in which `done` steps were done. */
export function progressAfter({ mostDone, news }: StepProgress, done: number, results: string): StepProgress {
  if (done > mostDone) return { mostDone: done, news: { firstStep: mostDone + 1, lastStep: done, results } }

  const hasMovedOn = done === news?.lastStep && results !== news.results
  return { mostDone, news: hasMovedOn ? undefined : news }
}

/** The news, unless the student has broken one of the steps since. */
export function newsIfTrue(news: News | undefined, done: number): News | undefined {
  return news?.lastStep === done ? news : undefined
}

export function describeNews({ firstStep, lastStep }: News): string {
  if (firstStep === lastStep) return `Step ${lastStep} is done`
  return `Steps ${firstStep} ${lastStep === firstStep + 1 ? "and" : "to"} ${lastStep} are done`
}
