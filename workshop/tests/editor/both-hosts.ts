/**
 * Runs a project's tests on the same files in Node and in the editor's worker, so that the verdicts can be compared.
 */
import type { Page } from "playwright-core"
import { groupOf, isOptional } from "../../course/required.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import type { TestStatus, Texts, Verdict, WorkerRequest } from "../../editor/protocol.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { locationToFix } from "../../test-runner/diagnosis/location-to-fix.ts"
import { fullEffort } from "../../test-runner/effort.ts"
import { brokenRules, doesNotLoad, isWrong, passes, type TestOutcome } from "../../test-runner/run/outcome.ts"
import { TestSession } from "../../test-runner/test-session.ts"
import { detailsOf } from "../../test-runner/suite/protocol.ts"
import { formatLocation } from "../../lib/location.ts"

/** What a student learns from a run. */
interface ComparedVerdict {
  readonly isDone: boolean
  /** The status of each required test, by its id. */
  readonly statuses: Readonly<Record<string, TestStatus["status"]>>
  readonly firstFailure:
    | {
        readonly id: string
        readonly rules: readonly number[]
        readonly location: string
        readonly details: ReturnType<typeof detailsOf>
      }
    | undefined
}

/** The provided codec needs `Buffer`, so the editor does not run its tests. They need no code of the student's. */
const groupOfCodec = "3d"

export async function verdictInNode(stage: Stage, work: Texts): Promise<ComparedVerdict> {
  const { sourceRoot } = subjectFromFiles("mine", stage, new Map(Object.entries({ ...readSkeletons(), ...work })))

  return await withCleanUp(async (after) => {
    const session = new TestSession(after, stage, { subject: sourceRoot, on: "mine", effort: fullEffort })
    const outcome = await session.run({}, { seed: null, only: [], skipsLaterSteps: true })

    const required = outcome.tests.filter(
      (test) => !isOptional(readSpec(stage), test) && groupOf(test) !== groupOfCodec,
    )
    const next = session.whatIsNext(outcome, [])
    const first = next.kind === "fix" ? next.test : undefined

    return {
      isDone: passes(outcome),
      statuses: Object.fromEntries(required.map((test) => [test.id, statusOf(test)])),
      firstFailure: first?.failure && {
        id: first.id,
        rules: doesNotLoad(outcome) ? [] : brokenRules(outcome, first),
        location: formatLocation(locationToFix(outcome, first, session.subject.sourceRoot)),
        details: detailsOf(first.failure),
      },
    }
  })
}

function statusOf(test: TestOutcome): TestStatus["status"] {
  if (!test.failure) return "passed"
  return isWrong(test) ? "failed" : "open"
}

type Request = Omit<WorkerRequest, "tools">

/** A script for a page. It gives a request to the worker in a folder, which it starts only once, and awaits the end. */
const askWorkerScript = (folder: string, request: Request): string => `new Promise(async (resolve, reject) => {
  globalThis.worker ??= new Worker("${folder}/worker.js", { type: "module" })
  globalThis.compiler ??= await WebAssembly.compileStreaming(fetch("${folder}/esbuild.wasm"))
  worker.onerror = () => reject(new Error("the worker does not load"))
  worker.onmessage = ({ data }) => {
    if (data.kind === "done") resolve(data.result)
    if (data.kind === "failed") reject(new Error(data.message))
  }
  worker.postMessage({ ...${JSON.stringify(request)}, tools: { compiler, suites: "${folder}/suites.js" } })
})`

/** @param page  any page of the site that has the workers' files at the URL `workerFolder` */
export async function verdictInBrowser(
  page: Page,
  workerFolder: string,
  stage: Stage,
  work: Texts,
): Promise<ComparedVerdict> {
  const request: Request = { id: 1, task: { kind: "watch", project: stage.n }, files: work }
  const { isDone, tests, failure: first } = await page.evaluate<Verdict>(askWorkerScript(workerFolder, request))

  return {
    isDone,
    statuses: Object.fromEntries(tests.map(({ id, status }) => [id, status])),
    firstFailure: first && {
      id: first.id,
      rules: first.rules.map(({ number }) => number),
      location: formatLocation(first.location),
      details: detailsOf(first.failure),
    },
  }
}
