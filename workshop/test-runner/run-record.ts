/** Collects the events of one run of a suite, so that `workshop test` can show them while the run goes on. */
import { withoutOurFrames } from "../lib/text/stack.ts"
import { byId, isSkipped, type TestOutcome, type NextAction, type SuiteOutcome } from "./run/outcome.ts"
import type { SessionListener, TestSelection, TestSession } from "./test-session.ts"
import type { TypeProblem } from "./compile/type-problems.ts"
import type { TestInfo } from "./suite/protocol.ts"

/** What the student's code printed in one test. */
export interface TestOutput {
  readonly lines: string[]
  /** How many more lines it printed after these. */
  leftOut: number
}

/** The lines that are kept for a test, unless it is the only one. */
const maxLines = 1_000

const inspectorMessage = /^(Debugger |For help, see|Waiting for the debugger|Starting inspector)/

/** Everything that is known so far about one run of a suite. The list and the summary are views of it. */
export class RunRecord {
  readonly session: TestSession
  readonly selection: TestSelection
  /** The tests that passed before this run; `undefined` if there is nothing to compare with. */
  readonly passedBefore: ReadonlySet<string> | undefined
  /** Whether a test's title must not be shown, because it would give away an experiment: see `learn/spoilers.ts`. */
  readonly isSpoiler: (test: TestInfo) => boolean
  /** The tests of this run, in the order in which they are listed. */
  tests: readonly TestInfo[] = []
  /** The results so far, by test id. */
  readonly decided = new Map<string, TestOutcome>()
  /** The tests that are running, with the times at which they began. */
  readonly running = new Map<TestInfo, number>()
  readonly printed = new Map<string, TestOutput>()
  typeProblems: readonly TypeProblem[] = []
  isOver = false
  #typeCheck: Promise<void> | undefined

  constructor(session: TestSession, selection: TestSelection, isSpoiler: RunRecord["isSpoiler"] = () => false) {
    this.isSpoiler = isSpoiler
    this.session = session
    this.selection = selection
    this.passedBefore = session.passed
  }

  /** The results so far. */
  get outcome(): SuiteOutcome {
    const { stage, subject } = this.session
    return { stage, subject: subject.name, tests: [...this.decided.values()].toSorted(byId) }
  }

  get next(): NextAction {
    return this.session.whatIsNext(this.outcome, this.selection.only)
  }

  /** Runs the suite and the type checker. `listener` is told of each event after it has been recorded. */
  async run(listener: SessionListener = {}): Promise<void> {
    const recording: SessionListener = {
      ...listener,
      onStart: (tests) => {
        this.tests = tests
      },
      onBegin: (test) => {
        this.running.set(test, performance.now())
        this.printed.delete(test.id) // it may be a second try
      },
      onEnd: (test) => {
        this.running.delete(test)
      },
      onOutput: (text, id) => {
        if (this.selection.inspect && inspectorMessage.test(text)) return

        const output = withoutOurFrames(text)
        this.#recordOutput(output, id)
        listener.onOutput?.(output, id)
      },
      onLeftOut: (lines, id) => {
        this.#printedIn(id).leftOut += lines
      },
      onTest: (test, milliseconds) => {
        this.decided.set(test.id, test)
        listener.onTest?.(test, milliseconds)

        // Starting earlier would delay the first result. An error is thrown below, where the type check is awaited.
        this.#checkTypesOnce().catch(() => undefined)
      },
    }

    const { tests } = await this.session.run(recording, this.selection)
    for (const test of tests) this.decided.set(test.id, test) // now with the evidence of `diagnosis/examine.ts`
    for (const { id } of tests.filter(isSkipped)) this.printed.delete(id) // it may have begun before it was skipped

    await this.#checkTypesOnce()
    this.isOver = true
  }

  #checkTypesOnce(): Promise<void> {
    this.#typeCheck ??= this.session.typeProblems().then((problems) => {
      this.typeProblems = problems
    })
    return this.#typeCheck
  }

  #recordOutput(text: string, id: string): void {
    const printed = this.#printedIn(id)
    for (const line of text.replace(/\r?\n$/, "").split(/\r?\n/)) {
      if (this.tests.length === 1 || printed.lines.length < maxLines) printed.lines.push(line)
      else printed.leftOut++
    }
  }

  #printedIn(id: string): TestOutput {
    const printed = this.printed.get(id) ?? { lines: [], leftOut: 0 }
    this.printed.set(id, printed)
    return printed
  }
}
