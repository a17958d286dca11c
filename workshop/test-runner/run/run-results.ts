/**
 * Collects the results of one run. For a student, it also skips the slow tests of later lesson steps when a test fails,
 * since the student has to fix that test first. docs/contributing/design.md#skipped-tests has the reasons.
 */
import { earlierTestsAmong } from "../../course/page-order.ts"
import { specOf } from "../../course/spec.ts"
import { isUndecided, type Failure, type RunSettings, type TestInfo } from "../suite/protocol.ts"
import { inBatches, isQuick } from "./batches.ts"
import { byId, type TestOutcome } from "./outcome.ts"

const skipped: Failure = {
  kind: "skipped",
  summary: "skipped, since a test of an earlier step fails",
  isCutShort: true,
}

/** A test that may be skipped, and the tests whose failure skips it. */
interface SkippableTest {
  readonly test: TestInfo
  readonly prerequisites: readonly TestInfo[]
}

export function skippableAmong(tests: readonly TestInfo[], { stage, byTest }: RunSettings): readonly SkippableTest[] {
  const earlierThan = earlierTestsAmong(specOf(stage), tests)

  return inBatches(tests).flatMap((batch) => {
    const [first] = batch
    // The tests of an optional part that the student has not touched fail without running, which takes no time.
    const hasKnownFailure = "kind" in (byTest[first.id] ?? {})
    if (isQuick(first) || hasKnownFailure) return []

    const prerequisites = earlierThan(first)
    return batch.map((test) => ({ test, prerequisites }))
  })
}

type Report = (test: TestOutcome, milliseconds: number) => void

/**
 * A slow test begins only when its quick prerequisites have their results. It does not wait for the slow ones, since
 * processes would then be idle in a run that passes. Instead, its result is held back, and is dropped if one of them
 * fails. So no result depends on which test has ended first.
 */
export class RunResults {
  readonly #skippable: readonly SkippableTest[]
  readonly #report: Report
  readonly #results = new Map<string, TestOutcome>()
  /** The results that are not reported yet, by id. */
  readonly #heldBack = new Map<string, { readonly test: TestOutcome; readonly milliseconds: number }>()
  /** The functions that resume the callers of `waitForTurn`. */
  readonly #waiting: (() => void)[] = []
  #isAbandoned = false

  /** @param report  called once for each test, when its result can no longer change */
  constructor(skippable: readonly SkippableTest[], report: Report) {
    this.#skippable = skippable
    this.#report = report
  }

  get(id: string): TestOutcome | undefined {
    return this.#results.get(id)
  }

  /** All results, sorted by id. */
  get all(): readonly TestOutcome[] {
    return [...this.#results.values()].toSorted(byId)
  }

  /** Resolves when a test may begin, or has been skipped. Its quick prerequisites must come first in their queues. */
  async waitForTurn(test: TestInfo): Promise<void> {
    const quick = this.#prerequisitesOf(test).filter(isQuick)
    while (!this.#isAbandoned && !this.#haveResults(quick)) {
      await new Promise<void>((resume) => this.#waiting.push(resume))
    }
  }

  /** Ends all waiting, since no more results will come. */
  abandon(): void {
    this.#isAbandoned = true
    this.#resumeWaiting()
  }

  add(test: TestOutcome, milliseconds: number): void {
    if (this.#results.has(test.id)) return // it was skipped while it ran

    this.#holdBack(test, milliseconds)
    // If the files do not load, every test fails at once, and none is worth skipping.
    const { failure } = test
    if (failure && !isUndecided(failure) && failure.kind !== "load") this.#skipAfter(test)

    this.#reportFinalResults()
    this.#resumeWaiting()
  }

  #resumeWaiting(): void {
    for (const resume of this.#waiting.splice(0)) resume()
  }

  #holdBack(test: TestOutcome, milliseconds: number): void {
    this.#results.set(test.id, test)
    this.#heldBack.set(test.id, { test, milliseconds })
  }

  #skipAfter(failed: TestInfo): void {
    for (const { test, prerequisites } of this.#skippable) {
      const needsIt = prerequisites.some(({ id }) => id === failed.id)
      if (needsIt && this.get(test.id)?.failure !== skipped) this.#holdBack({ ...test, failure: skipped }, 0)
    }
  }

  #reportFinalResults(): void {
    for (const { test, milliseconds } of this.#heldBack.values()) {
      const isFinal = test.failure === skipped || this.#haveResults(this.#prerequisitesOf(test))
      if (!isFinal) continue

      this.#heldBack.delete(test.id)
      this.#report(test, milliseconds)
    }
  }

  #prerequisitesOf({ id }: TestInfo): readonly TestInfo[] {
    return this.#skippable.find(({ test }) => test.id === id)?.prerequisites ?? []
  }

  #haveResults(tests: readonly TestInfo[]): boolean {
    return tests.every(({ id }) => this.#results.has(id))
  }
}
