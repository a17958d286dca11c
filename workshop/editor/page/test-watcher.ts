/** Runs the open project's tests whenever the student pauses, and keeps what is known about the latest run. */
import type { Stage } from "../../course/stages.ts"
import { formatLocation } from "../../lib/location.ts"
import type { TypeProblem } from "../../test-runner/compile/type-problems.ts"
import { messageOf } from "../../pages/shared/page/common.ts"
import { isEditable, stageOfFile } from "../projects.ts"
import type { ShownFailure, Verdict } from "../protocol.ts"
import { TaskRunner } from "./task-runner.ts"
import type { TypeChecker } from "./type-checker.ts"
import type { Work } from "./work.ts"

interface TestsState {
  /** The verdict on the code as it is now. It is `undefined` from a change until the first results for that change. */
  readonly verdict: Verdict | undefined
  /** The failure of an earlier run. It stays in view until this run has one, so that the panel does not flicker. */
  readonly earlierFailure: ShownFailure | undefined
  /** Why the tests could not run. */
  readonly problem: string | undefined
  readonly typeProblems: readonly TypeProblem[]
  /** The projects that were done according to the latest verdict, even if that has been withdrawn. */
  readonly doneProjects: readonly number[]
  /** Whether the tests have run at all since the page was loaded. The first run has to download the compiler. */
  readonly hasRun: boolean
}

const noResults = { verdict: undefined, earlierFailure: undefined, problem: undefined, typeProblems: [] }

/** Code that fills the memory takes the whole tab with it, and would do so again after every reload. */
const crashedLastTime =
  "This page closed while the tests were running, perhaps because your code used up all the memory. Your work is saved. The tests will run again when you change it."

export class TestWatcher {
  state: TestsState = { ...noResults, doneProjects: [], hasRun: false }

  readonly #work: Work
  readonly #runner: TaskRunner
  readonly #types: TypeChecker
  readonly #onChange: () => void
  /** Counts the changes. Results that arrive after a later change are about code that no longer exists. */
  #version = 0

  constructor(work: Work, types: TypeChecker, onChange: () => void) {
    this.#work = work
    this.#runner = new TaskRunner(work)
    this.#types = types
    this.#onChange = onChange
    addEventListener("pagehide", () => runMarker.set(false))
  }

  /** Starts over with another project. */
  open(stage: Stage): void {
    this.#set(noResults)

    const isFirstOpened = this.#version === 0
    if (isFirstOpened && runMarker.isSet()) this.#set({ problem: crashedLastTime })
    else void this.run(stage)
  }

  /** Withdraws the verdict, because the code has changed. */
  invalidate(): void {
    this.#version++

    const { verdict, earlierFailure } = this.state
    const lastFailure = verdict?.isOver ? verdict.failure : (verdict?.failure ?? earlierFailure)
    this.#set({ ...noResults, earlierFailure: lastFailure })
  }

  async run(stage: Stage): Promise<void> {
    this.invalidate()
    const version = this.#version
    const setIfCurrent = (changes: Partial<TestsState>): void => {
      if (version === this.#version) this.#set(changes)
    }

    const show = (verdict: Verdict): void => setIfCurrent({ verdict, doneProjects: verdict.doneProjects, hasRun: true })

    runMarker.set(true)
    try {
      const verdict = await this.#runner.run({ kind: "watch", project: stage.n }, (progress) => {
        if (progress.kind === "verdict") show(progress.verdict)
      })
      if (verdict) {
        setIfCurrent({ earlierFailure: undefined })
        show(verdict)
      }
    } catch (error) {
      setIfCurrent({ ...noResults, problem: messageOf(error) })
    } finally {
      runMarker.set(this.#runner.isBusy)
    }

    if (version === this.#version) setIfCurrent({ typeProblems: await this.#typeProblemsIn(stage) })
  }

  async #typeProblemsIn(stage: Stage): Promise<readonly TypeProblem[]> {
    const paths = Object.keys(this.#work.changedFiles).filter((path) => stageOfFile(path) === stage && isEditable(path))
    const byFile = await Promise.all(paths.map((path) => this.#types.ask("problems", path)))

    // A mistake that a line makes twice is listed once.
    const byText = byFile.flat().map((problem) => [`${formatLocation(problem)} ${problem.message}`, problem] as const)
    return [...new Map(byText).values()]
  }

  #set(changes: Partial<TestsState>): void {
    this.state = { ...this.state, ...changes }
    this.#onChange()
  }
}

/** Says whether tests are running in this tab. A crash leaves it set, whereas an ordinary reload clears it. */
const runMarker = {
  key: "raft-workshop-tests-running",

  isSet(): boolean {
    try {
      return sessionStorage.getItem(this.key) === "true"
    } catch {
      return false
    }
  },

  set(isRunning: boolean): void {
    try {
      sessionStorage.setItem(this.key, String(isRunning))
    } catch {
      // without storage, no work survives a reload that could crash it again
    }
  },
}
