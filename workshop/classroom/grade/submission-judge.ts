import { randomUUID } from "node:crypto"
import { mkdtempSync, realpathSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { isInterrupted } from "../../lib/clean-up.ts"
import { writeFiles, languageOf } from "../../lib/files.ts"
import { UsageError, type Stage } from "../../lib/stages.ts"
import type { Bundled } from "../../run/bundle.ts"
import type { Cage } from "../../run/cage/cage.ts"
import { removeTree } from "../../lib/trees.ts"
import { layOut, codeSourceFor, type EarlierProjects, type Subject } from "../../run/code-source.ts"
import type { CheckOutcome } from "../../run/outcome.ts"
import { linkedFor } from "../../raft/link/link.ts"
import { mustFail } from "../../run/messages.ts"
import type { RunOptions } from "../../run/run.ts"
import { SuiteRunner } from "../../run/runner.ts"
import { possible } from "../../run/session.ts"
import { BrokenSuite } from "../../run/suite.ts"
import type { CheckInfo, Failure, TestConfig } from "../../suite/protocol.ts"
import { alertsIn, recordedIn } from "./alerts.ts"
import { withNewName } from "./new-names.ts"
import { requireValidChecks, type Private } from "./private.ts"
import type { SubmittedFiles } from "./submissions.ts"

export interface JudgeOptions {
  readonly on: EarlierProjects
  /** The time limit for one project of one submission. */
  readonly seconds: number
  readonly config: Partial<TestConfig>
  readonly private: Private
  /** In MiB. */
  readonly memory: number
  /** Whether submissions run without a cage, with all of the instructor's permissions. If so, checks can also start their programs. */
  readonly trust: boolean
}

export interface Judged {
  readonly checks: readonly CheckOutcome[]
  /** Lines for the instructor to read: see `alerts.ts`. */
  readonly alerts: readonly string[]
}

const suiteWasChanged: Failure = {
  kind: "broken",
  summary: "void: a check that must fail has passed, so this project has tampered with the suite",
}

export const layOutFiles = (stage: Stage, files: SubmittedFiles["files"]): Subject =>
  layOut("a submission", stage, (tree) => {
    writeFiles(tree, files)
  })

/** Runs suites on submissions like `workshop test`, but in a cage: see ADR 24. */
export class SubmissionJudge {
  readonly #options: JudgeOptions
  readonly #runner: SuiteRunner

  constructor(options: JudgeOptions) {
    this.#options = options
    const { checks, folder } = options.private
    this.#runner = new SuiteRunner({ more: checks, env: { WORKSHOP_PRIVATE: folder } })
  }

  async checksOf(stage: Stage): Promise<readonly CheckInfo[]> {
    const leftOut = await this.leftOut(stage)
    return (await this.#allOf(stage)).filter((check) => !leftOut.includes(check))
  }

  /** The checks that do not run, since they would start programs outside the cage. */
  async leftOut(stage: Stage): Promise<readonly CheckInfo[]> {
    return this.#options.trust ? [] : (await this.#allOf(stage)).filter(({ startsPrograms }) => startsPrograms)
  }

  /** @throws UsageError if the instructor's own checks cannot be used */
  async #allOf(stage: Stage): Promise<readonly CheckInfo[]> {
    const own = this.#options.private
    const checks = await this.#runner.list(stage).catch((error: unknown) => {
      if (own.folder === "" || !(error instanceof BrokenSuite)) throw error
      const what = withNewName(error.message.replace(/\n\s+at .*/g, "")) // without the stack trace
      throw new UsageError(`--private ${own.folder}: project ${stage.n}: ${what}`)
    })
    requireValidChecks(stage, checks, own)
    return checks
  }

  /** Runs a project's checks on one submission: all, or those that `some` selects. */
  async judge(
    stage: Stage,
    { files }: Pick<SubmittedFiles, "files">,
    some: RunOptions["select"] = (all) => all,
  ): Promise<Judged> {
    let all = some(await this.checksOf(stage))
    const module = `projects/${stage.name}/index.ts`
    const failed = (failure: Failure): Judged => ({ checks: all.map((check) => ({ ...check, failure })), alerts: [] })
    if (!files.has(module)) return failed({ kind: "not-written", summary: `${module} is missing` })
    const { on, seconds, memory, config, trust, private: own } = this.#options
    const room = realpathSync(mkdtempSync(join(tmpdir(), "workshop-grade-")))
    let subject: Subject | undefined
    const cage: Cage = { room, readable: own.folder === "" ? [] : [own.folder], memory, seconds, link: linkedFor }
    try {
      subject = layOutFiles(stage, files) // fails if there is a folder where a given file belongs
      all = possible(stage, subject.tree, all)
      const language = languageOf(stage, subject.tree)
      if (language !== undefined && !trust) {
        const summary = `projects in ${language} cannot run in the cage: grade them in a container, with --trust`
        return failed({ kind: "load", summary })
      }
      let bundled: Bundled | undefined
      const decided = await this.#runner.test(stage, codeSourceFor(subject, stage, on), {
        config: { untrusted: !trust, ...config },
        select: () => [...all, mustFail],
        shuffle: randomUUID(), // so that a submission cannot return prepared answers in the right order
        maps: true,
        retries: "all",
        seconds,
        onBundled: (made) => (bundled = made),
        ...(!trust && { cage }),
      })
      const odd = language === undefined && bundled ? await alertsIn(files, bundled, stage.n) : []
      const alerts = [...recordedIn(stage.n, decided), ...odd]
      const byId = new Map(decided.map((check) => [check.id, check]))
      if (byId.has(mustFail.id) && !byId.get(mustFail.id)?.failure) return { ...failed(suiteWasChanged), alerts }
      const late: Failure = {
        kind: "hung",
        summary: `not run: the project has used up its time limit of ${seconds} s`,
      }
      return { checks: all.map((check) => byId.get(check.id) ?? { ...check, failure: late }), alerts }
    } catch (error) {
      if (error instanceof UsageError || isInterrupted()) throw error
      return failed({ kind: "load", summary: `it could not be graded: ${String(error)}` }) // the other submissions can still be graded
    } finally {
      if (subject) removeTree(subject.tree)
      rmSync(room, { recursive: true, force: true })
    }
  }

  close(): void {
    this.#runner.close()
  }
}
