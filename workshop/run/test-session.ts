import { availableParallelism } from "node:os"
import type { After } from "../lib/clean-up.ts"
import { languageOf } from "../lib/files.ts"
import { requireSuites } from "../lib/sealed/kit-info.ts"
import { UsageError, type Stage } from "../lib/stages.ts"
import type { CheckInfo, RunSettings } from "../suite/protocol.ts"
import { saveResult } from "./saved-results.ts"
import { findSubject, codeSourceFor, type EarlierProjects, type CodeSource, type Subject } from "./code-source.ts"
import { byId, type Outcome } from "./outcome.ts"
import type { RunOptions } from "./suite-run.ts"
import { SuiteRunner } from "./suite-runner.ts"
import { checkTypes, type TypeProblem } from "./type-check.ts"

/** The part of a suite to run: all of it if both fields are `null`. */
export interface Part extends Pick<RunSettings, "seed"> {
  /** A check or a group: `4c.7`, `4c`. */
  readonly only: string | null
  /** Whether to leave the student's saved progress unchanged. */
  readonly isTrial?: boolean
}

export interface Listener extends Pick<RunOptions, "onCheck" | "onOutput"> {
  /** Called first, with the checks that will run, in display order. */
  readonly onStart?: (checks: readonly CheckInfo[]) => void
}

/** In these projects, only the server can be in another language. The listed groups test it as a black box. */
export const blackBoxGroups: Readonly<Record<number, readonly string[]>> = { 1: ["1d", "1f"], 10: ["10f"] }

const groupsFor = (stage: Stage, tree: string): readonly string[] | undefined =>
  languageOf(stage, tree) === undefined ? undefined : blackBoxGroups[stage.n]

/** Selects the checks that can run on a project in this tree. */
export function runnableChecks(stage: Stage, tree: string, all: readonly CheckInfo[]): readonly CheckInfo[] {
  const groups = groupsFor(stage, tree)
  return groups ? all.filter(({ id }) => groups.some((group) => id.startsWith(group))) : all
}

/** Runs one stage's suite, once or repeatedly, for a student who is working on the project. */
export class Session {
  readonly stage: Stage
  readonly subject: Subject
  readonly on: EarlierProjects
  readonly #source: CodeSource
  readonly #runner = new SuiteRunner()

  constructor(after: After, stage: Stage, subjectName: string, on: EarlierProjects) {
    requireSuites()
    this.stage = stage
    this.on = on
    after(() => this.#runner.close())
    void this.#runner.list(stage).catch(() => undefined) // starts the process while the subject is prepared
    this.subject = findSubject(subjectName, stage)
    this.#source = codeSourceFor(this.subject, stage, on)
  }

  /** Starts a process for the next run. */
  prepare(): void {
    void this.#runner.prepare(this.stage).catch(() => undefined)
  }

  /** The groups that can run; `undefined` if all of them can. */
  get groups(): readonly string[] | undefined {
    return groupsFor(this.stage, this.subject.tree)
  }

  /** Runs the suite. Results for the student's own projects are saved. */
  async run({ onStart, ...listener }: Listener, { seed, only, isTrial }: Part): Promise<Outcome> {
    const { stage, subject, on } = this
    const isSlow = languageOf(stage, subject.tree) !== undefined
    const select = (all: readonly CheckInfo[]): readonly CheckInfo[] => {
      const isAsked = ({ id }: CheckInfo): boolean => id === only || id.startsWith(`${only ?? ""}.`)
      const some = inReadingOrder(only === null ? runnableChecks(stage, subject.tree, all) : all.filter(isAsked))
      const expected = `expected a check such as ${stage.n}a.1, or a group such as ${stage.n}a`
      if (some.length === 0)
        throw new UsageError(`--check ${only}: unknown check or group in project ${stage.n}; ${expected}`)
      onStart?.(some)
      return some
    }
    const checks = await this.#runner.test(stage, this.#source, {
      ...listener,
      select,
      maps: true,
      retries: "first",
      config: {
        seed,
        inFull: seed !== null || only?.includes(".") === true,
        options: on === "reference" ? " --on reference" : "",
        thoroughness: isSlow ? 0.5 : 1, // this still finds all planted bugs
      },
      width: processCountFor(stage, isSlow),
    })
    const outcome = { stage, subject: subject.name, checks }
    // With a single seed, checks are less thorough than usual, so the result is not saved.
    if (subject.name === "projects" && seed === null && isTrial !== true)
      saveResult(outcome, on, runnableChecks(stage, subject.tree, await this.#runner.list(stage)))
    return outcome
  }

  typeProblems(): Promise<readonly TypeProblem[]> {
    return checkTypes(this.stage, this.#source)
  }
}

/** The process count for a suite. In projects 3 and 10, checks spend most of their time waiting. Other languages are slower. */
function processCountFor({ n }: Stage, isSlow: boolean): number {
  const more = n === 10 ? 2 : n === 3 ? 1 : 0
  return more + (n >= 8 || isSlow ? Math.min(availableParallelism(), 4) : 1)
}

/** Sorts by id, with slow checks last. */
function inReadingOrder(checks: readonly CheckInfo[]): readonly CheckInfo[] {
  return checks.toSorted((a, b) => Number(a.expensive) - Number(b.expensive) || byId(a, b))
}
