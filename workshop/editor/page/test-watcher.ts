/**
 * Runs the open project's tests whenever the student pauses. A person also pauses in the middle of a line, so a verdict
 * stays until there is a new one about code that is worth testing.
 */
import type { Hint } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { formatLocation, type Location } from "../../lib/location.ts"
import type { TypeProblem } from "../../test-runner/compile/type-problems.ts"
import { messageOf } from "../../web/page/common.ts"
import { firstStage, isEditable, stageOfFile } from "../../course/editor-projects.ts"
import type { Printed, ShownFailure, Texts, Verdict } from "../protocol.ts"
import { countStepsDone, newsIfTrue, progressAfter, type News, type StepProgress } from "../steps-done.ts"
import { stepsOf, type Step } from "./data.ts"
import { runMarker } from "./run-marker.ts"
import type { TaskRunner } from "./task-runner.ts"
import type { TypeChecker } from "./type-checker.ts"
import type { Work } from "./work.ts"

/** What has become of the code as it is now. Unless it is `tested`, the verdict is out of date. */
type CodeStatus =
  | { readonly kind: "tested" | "changed" }
  | { readonly kind: "running"; readonly decided: number; readonly total: number }
  | CodeError
  /** The tests could not run, which need not be the code's fault. */
  | { readonly kind: "stopped"; readonly message: string }

export interface CodeError {
  /** Code is `half-typed` if typing has given it a new type error, as an unfinished name or call does. */
  readonly kind: "half-typed" | "does-not-load"
  readonly location: Location
  readonly message: string
}

export interface OpenHint extends Hint {
  /** The id of the test for which the student has opened it. */
  readonly test: string
}

interface TestsState {
  readonly status: CodeStatus
  /** The latest verdict about code that loads. */
  readonly verdict: Verdict | undefined
  /** How many of the lesson's steps are done according to that verdict. */
  readonly stepsDone: number
  readonly news: News | undefined
  /** The changed files that the verdict is about. */
  readonly testedCode: Texts | undefined
  readonly typeProblems: readonly TypeProblem[]
  readonly printed: readonly Printed[]
  readonly openHints: readonly OpenHint[]
  /** The projects that were done according to the latest verdict, even if that was about another project. */
  readonly doneProjects: readonly number[]
}

const noResults = {
  verdict: undefined,
  stepsDone: 0,
  news: undefined,
  testedCode: undefined,
  typeProblems: [],
  printed: [],
  openHints: [],
}

/** How long the student must pause before the tests run. */
const pauseMs = 400

/** Code that fills the memory takes the whole tab with it, and would do so again after every reload. */
const crashedLastTime =
  "This page closed while the tests were running, perhaps because your code used up all the memory. Your work is saved. The tests will run again when you change it."

const stepPath = ({ n }: Stage): string => `.workshop/steps/${n}`
const mostDonePath = ({ n }: Stage): string => `.workshop/most-steps-done/${n}`

export class TestWatcher {
  state: TestsState = { ...noResults, status: { kind: "changed" }, doneProjects: [] }

  readonly #work: Work
  readonly #runner: TaskRunner
  readonly #types: TypeChecker
  readonly #onChange: () => void
  #stage = firstStage
  /** Counts the changes. Results that arrive after a later change are about code that no longer exists. */
  #version = 0
  /** Where the student has last typed, as long as the cursor is still in that line. */
  #typingAt: Location | undefined
  /** The type errors that the tests have last run with, in any project. The student has chosen to live with those. */
  #knownProblems: readonly TypeProblem[] = []

  constructor(work: Work, runner: TaskRunner, types: TypeChecker, onChange: () => void) {
    this.#work = work
    this.#runner = runner
    this.#types = types
    this.#onChange = onChange

    addEventListener("pagehide", () => runMarker.set(false))
    document.addEventListener("visibilitychange", () => {
      if (this.state.status.kind === "changed") this.onEdit(this.#typingAt)
    })
  }

  /** Whether there is a verdict, and it is not about the code as it is now. */
  get isOutdated(): boolean {
    return this.state.verdict !== undefined && this.state.status.kind !== "tested"
  }

  /**
   * The step that a project's work was at when it was last tested. It is stored with the work, because after a reload
   * there is no verdict until the tests have run, and none at all while the code does not load.
   */
  stepIn(stage: Stage): Step | undefined {
    const steps = stepsOf(stage)
    return steps.find(({ number }) => String(number) === this.#work.text(stepPath(stage))) ?? steps[0]
  }

  /** The most steps that have ever been done in a project. It is stored, so that a reload makes none of them news. */
  mostDoneIn(stage: Stage): number {
    return Number(this.#work.text(mostDonePath(stage)) ?? 0)
  }

  /** The steps that the student has just finished, until they move on. */
  get news(): News | undefined {
    return newsIfTrue(this.state.news, this.state.stepsDone)
  }

  dismissNews(): void {
    this.#set({ news: undefined })
  }

  /** Starts over with another project. */
  open(stage: Stage): void {
    this.#stage = stage
    this.#set({ ...noResults, status: { kind: "changed" } })

    const isFirstOpened = this.#version === 0
    if (isFirstOpened && runMarker.isSet()) this.#set({ status: { kind: "stopped", message: crashedLastTime } })
    else void this.run()
  }

  /** @param typingAt  `undefined` if the change was not typed, but pasted or loaded */
  onEdit(typingAt: Location | undefined): void {
    const version = ++this.#version
    this.#typingAt = typingAt
    this.#set({ status: { kind: "changed" } })

    setTimeout(() => void this.#afterPause(version), pauseMs)
  }

  /** A student who moves to another line has finished this one. A look at another file does not mean that. */
  onCursorMoved({ file, line }: Location): void {
    if (file !== this.#typingAt?.file || line === this.#typingAt.line) return

    this.#typingAt = undefined
    if (this.state.status.kind === "half-typed") this.onEdit(undefined)
  }

  setOpenHints(openHints: readonly OpenHint[]): void {
    this.#set({ openHints })
  }

  async #afterPause(version: number): Promise<void> {
    // A hidden tab would only slow down the one in which the student is typing.
    if (version !== this.#version || document.hidden) return

    const problem = this.#typingAt && (await this.#newTypeProblem(this.#typingAt))
    if (version !== this.#version) return

    if (problem && this.#typingAt) this.#set({ status: toHalfTyped(problem) })
    else await this.run()
  }

  async #newTypeProblem({ file, line }: Location): Promise<TypeProblem | undefined> {
    const problems = await this.#types.ask("problems", file)

    // The run explains a syntax error better, because it looks for the bracket that is not closed.
    if (problems.some(({ isSyntaxError }) => isSyntaxError)) return undefined

    const known = this.#knownProblems.map(({ message }) => message)
    const added = problems.filter(({ message }) => !known.includes(message))
    return added.find((problem) => problem.line === line) ?? added[0]
  }

  /** Tests the code as it is now, without waiting for anything. */
  async run(): Promise<void> {
    const version = ++this.#version
    const setIfCurrent = (changes: Partial<TestsState>): void => {
      if (version === this.#version) this.#set(changes)
    }

    const code = this.#work.changedFiles
    this.#set({ status: { kind: "running", decided: 0, total: 0 } })

    runMarker.set(true)
    try {
      const verdict = await this.#runner.run({ kind: "watch", project: this.#stage.n }, (progress) => {
        if (progress.kind === "running") setIfCurrent({ status: progress })
      })
      if (verdict && version === this.#version) this.#accept(verdict, code)
    } catch (error) {
      setIfCurrent({ status: { kind: "stopped", message: messageOf(error) } })
    } finally {
      runMarker.set(this.#runner.isBusy)
    }

    await this.listTypeProblems()
  }

  #accept(verdict: Verdict, testedCode: Texts): void {
    const { failure, doneProjects, printed } = verdict
    if (failure?.doesNotLoad) {
      this.#set({ status: toLoadError(failure), news: undefined, ...(printed.length > 0 && { printed }) })
      return
    }

    const stepCount = stepsOf(this.#stage).length
    const stepsDone = countStepsDone(verdict.tests, stepCount)
    const { mostDone, news } = this.#progressAfter(verdict, stepsDone, testedCode)

    // A lesson's last step may have no tests of its own, so that is where one reads on when they all pass.
    this.#work.write(stepPath(this.#stage), String(Math.min(stepsDone + 1, stepCount)))
    this.#work.write(mostDonePath(this.#stage), String(mostDone))

    const openHints = this.state.openHints.filter((hint) => isStillOfUse(hint, verdict))
    this.#set({ status: { kind: "tested" }, verdict, stepsDone, news, testedCode, doneProjects, printed, openHints })
  }

  #progressAfter({ tests, failure }: Verdict, stepsDone: number, testedCode: Texts): StepProgress {
    // Somebody who has reset all of a project's files begins it afresh.
    const isUntouched = !Object.keys(testedCode).some((path) => stageOfFile(path) === this.#stage)
    if (isUntouched) return { mostDone: stepsDone, news: undefined }

    const before = { mostDone: this.mostDoneIn(this.#stage), news: this.state.news }
    const results = JSON.stringify([tests, failure?.failure.summary])
    return progressAfter(before, stepsDone, results)
  }

  /** Adds the project's type errors to the verdict, unless that is out of date. */
  async listTypeProblems(): Promise<void> {
    if (this.state.status.kind !== "tested") return
    const version = this.#version

    const paths = Object.keys(this.#work.changedFiles).filter(isEditable)
    const byFile = await Promise.all(paths.map((path) => this.#types.ask("problems", path)))
    if (version !== this.#version) return
    this.#knownProblems = byFile.flat()

    // A mistake that a line makes twice is listed once.
    const inProject = this.#knownProblems.filter(({ file }) => stageOfFile(file) === this.#stage)
    const byText = inProject.map((problem) => [`${formatLocation(problem)} ${problem.message}`, problem] as const)
    this.#set({ typeProblems: [...new Map(byText).values()] })
  }

  #set(changes: Partial<TestsState>): void {
    this.state = { ...this.state, ...changes }
    this.#onChange()
  }
}

function toHalfTyped({ file, line, message }: TypeProblem): CodeError {
  return { kind: "half-typed", location: { file, line }, message }
}

function toLoadError({ failure, location }: ShownFailure): CodeError {
  const message = failure.summary.replace(`${formatLocation(location)}: `, "")
  return { kind: "does-not-load", location, message }
}

/** A hint stays open while an unfinished change makes an earlier test fail, and if it helps with the next test too. */
function isStillOfUse({ test, title }: OpenHint, { tests, failure }: Verdict): boolean {
  const isOpen = tests.some(({ id, status }) => id === test && status !== "passed")
  return isOpen || failure?.hints.some((hint) => hint.title === title) === true
}
