import { withCleanUp } from "../../lib/clean-up.ts"
import { languageOf } from "../../lib/files.ts"
import { UsageError, type Stage } from "../../lib/stages.ts"
import { openCage } from "../../run/cage/cage.ts"
import { removeTree } from "../../lib/trees.ts"
import { layOut, codeSourceFor, type EarlierProjects } from "../../run/code-source.ts"
import { linkedFor } from "../../raft/link/link.ts"
import { mustFail } from "../../run/messages.ts"
import type { RunOptions } from "../../run/suite-run.ts"
import { SuiteRunner } from "../../run/suite-runner.ts"
import { runnableChecks } from "../../run/test-session.ts"
import { BrokenSuite } from "../../run/bundle-suite.ts"
import type { CheckInfo, Failure, TestConfig } from "../../suite/protocol.ts"
import type { Private } from "./private.ts"
import type { ProjectFiles } from "./read-submission.ts"
import { readSpec } from "../../lib/spec.ts"
import { ruleProblems } from "../../run/verify/judge.ts"
import type { CheckOutcome } from "../../run/outcome.ts"

export interface JudgeOptions {
  readonly on: EarlierProjects
  /** The time limit for each project in a submission. */
  readonly seconds: number
  readonly config?: Partial<TestConfig>
  readonly private: Private
  /** In MiB. */
  readonly memory: number
  /** Whether submissions run without a cage, with all of the instructor's permissions. If so, checks can also start student programs. */
  readonly trust: boolean
}

const suiteWasChanged: Failure = {
  kind: "broken",
  summary: "result invalid: a check designed to fail has passed, so this project has tampered with the suite",
}

/** Runs suites on submissions like `workshop test`, but in a cage: see ADR 24. */
export class SubmissionJudge {
  readonly #options: JudgeOptions
  readonly #runner: SuiteRunner

  constructor(options: JudgeOptions) {
    this.#options = options
    const { checks, folder } = options.private
    this.#runner = new SuiteRunner({ more: checks, env: { WORKSHOP_PRIVATE: folder } })
  }

  /** Checks that start a project's programs cannot run in the cage. */
  canRun({ startsPrograms }: CheckInfo): boolean {
    return this.#options.trust || !startsPrograms
  }

  /** Lists all checks, including the instructor's own. @throws UsageError if the instructor's checks are invalid */
  async checksOf(stage: Stage): Promise<readonly CheckInfo[]> {
    const { folder } = this.#options.private
    try {
      const checks = await this.#runner.list(stage)
      const [problem] = folder === "" ? [] : ruleProblems(readSpec(stage), checks, [])
      if (problem !== undefined) throw new BrokenSuite(problem)
      return checks
    } catch (error) {
      if (folder === "" || !(error instanceof BrokenSuite)) throw error
      const what = error.message.replace(/\n\s+at .*/g, "") // without the stack trace
      throw new UsageError(`--private ${folder}: project ${stage.n}: ${what}`)
    }
  }

  /** Runs a project's checks on one submission: either all of them or those selected by `some`. */
  async judge(
    stage: Stage,
    files: ProjectFiles,
    some: RunOptions["select"] = (all) => all,
  ): Promise<readonly CheckOutcome[]> {
    let all = some((await this.checksOf(stage)).filter((check) => this.canRun(check)))
    const module = `projects/${stage.name}/index.ts`
    const failed = (failure: Failure) => all.map((check) => ({ ...check, failure }))
    if (!files.has(module)) return failed({ kind: "not-written", summary: `${module} is missing` })
    const { on, seconds, memory, config, trust, private: own } = this.#options
    return await withCleanUp(async (after) => {
      const subject = layOut("a submission", stage, files) // fails if the submission has a folder in place of a given file
      after(() => removeTree(subject.tree))
      all = runnableChecks(stage, subject.tree, all)
      const language = languageOf(stage, subject.tree)
      if (language !== undefined && !trust) {
        const summary = `projects in ${language} cannot run in the cage: grade them in a container, with --trust`
        return failed({ kind: "load", summary })
      }
      const readable = own.folder === "" ? [] : [own.folder]
      const results = await this.#runner.test(stage, codeSourceFor(subject, stage, on), {
        config: { untrusted: !trust && stage.n < 10, ...config }, // projects 10 and 11 are too large to reload for every check
        select: () => [...all, mustFail],
        shuffle: true, // so that a submission cannot return prepared answers in the right order
        maps: true,
        retries: "all",
        seconds,
        ...(!trust && { cage: openCage(after, { readable, memory, seconds, link: linkedFor }) }),
      })
      const byId = new Map(results.map((check) => [check.id, check]))
      if (byId.has(mustFail.id) && !byId.get(mustFail.id)?.failure) return failed(suiteWasChanged)
      const late: Failure = { kind: "hung", summary: `not run: the project exceeded its time limit of ${seconds} s` }
      return all.map((check) => byId.get(check.id) ?? { ...check, failure: late })
    }).catch((error: unknown) => {
      if (error instanceof UsageError) throw error
      return failed({ kind: "load", summary: `the project could not be graded: ${String(error)}` }) // keep grading the others
    })
  }

  close(): void {
    this.#runner.close()
  }
}
