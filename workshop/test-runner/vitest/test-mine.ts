/**
 * Tests the student's code for Vitest, in the same way as `workshop test`, so that the two cannot disagree. This runs
 * in Vitest's main process, before its workers start. A worker sees only one file, but a verdict can depend on the
 * others: in project 11, for example, one finished chapter makes the other chapters optional.
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import type { TestSpecification } from "vitest/node"
import { makeTempFolder, removeTempFolder } from "#host/temp-folders"
import { RunRecord } from "../run-record.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { workRoot } from "../../lib/roots.ts"
import { messageOf } from "../../lib/text/style.ts"
import { bundleTestFiles, suiteName, testFilesOf } from "../bundle/bundle-suite.ts"
import { locationToFix } from "../diagnosis/location-to-fix.ts"
import { fullEffort } from "../effort.ts"
import { brokenRules, failuresOf } from "../run/outcome.ts"
import { SuiteProcess } from "../process/node/suite-process.ts"
import { runnableTests, TestSession } from "../test-session.ts"
import type { TestInfo } from "../suite/protocol.ts"
import { formatFailure, nameOf, type SuiteVerdicts, type Verdict } from "./verdict.ts"

/** The tests that Vitest is about to run. */
interface VitestSelection {
  readonly files: readonly TestSpecification[]
  /** The value of `-t`. */
  readonly namePattern: RegExp | undefined
  readonly signal: AbortSignal
}

/** Runs the selected tests of each suite, and returns the verdicts by project number. */
export async function testMine(selection: VitestSelection): Promise<Readonly<Record<number, SuiteVerdicts>>> {
  const verdicts: Record<number, SuiteVerdicts> = {}

  for (const stage of stages) {
    const files = testFilesOf(stage).filter((file) => selection.files.some(({ moduleId }) => moduleId.endsWith(file)))
    if (files.length === 0) continue

    try {
      verdicts[stage.n] = { byTest: await testSuite(stage, files, selection) }
    } catch (error) {
      verdicts[stage.n] = { error: `${folder("tests", stage)} could not run: ${messageOf(error)}` }
    }
  }

  return verdicts
}

async function testSuite(
  stage: Stage,
  files: readonly string[],
  { namePattern, signal }: VitestSelection,
): Promise<Readonly<Record<string, Verdict>>> {
  const inFiles = await testsIn(files)
  const selected = inFiles.filter((test) => namePattern?.test(nameOf(test)) ?? true)
  if (selected.length === 0) return {}

  // A project in Python or Go leaves out the tests that are only for TypeScript, unless no others were asked for.
  const runnable = runnableTests(stage, workRoot, selected)
  const toRun = runnable.length > 0 ? runnable : selected
  const isWholeSuite = files.length === testFilesOf(stage).length && selected.length === inFiles.length
  const only = isWholeSuite ? [] : toRun.map(({ id }) => id)

  return await withCleanUp(async (after) => {
    const effort = { ...fullEffort, checksTypes: false }
    const session = new TestSession(after, stage, { subject: "mine", on: "mine", effort })
    const record = new RunRecord(session, { seed: null, only })
    await record.run({ signal })

    return Object.fromEntries(selected.map(({ id }) => [id, verdictOf(id, record)]))
  })
}

/** Lists the tests that some of a suite's files define. */
async function testsIn(files: readonly string[]): Promise<readonly TestInfo[]> {
  return await withCleanUp(async (after) => {
    const temporary = makeTempFolder("listing")
    after(() => removeTempFolder(temporary))

    const program = join(temporary, suiteName)
    writeFileSync(program, await bundleTestFiles(files))

    const suiteProcess = new SuiteProcess(program, {})
    after(() => suiteProcess.end())
    return await suiteProcess.tests
  })
}

/** A test fails in Vitest if it makes `workshop test` fail. Any other test that has not passed is skipped. */
function verdictOf(id: string, record: RunRecord): Verdict {
  const { outcome } = record
  const printed = record.printed.get(id)?.lines ?? []

  const test = record.decided.get(id)
  if (!test) return { status: "skipped", reason: "only for a project in TypeScript", printed }

  const { failure } = test
  if (!failure) return { status: "passed", printed }

  const counts = failuresOf(outcome).some((failed) => failed.id === id)
  if (!counts) return { status: "skipped", reason: `optional: ${failure.summary}`, printed }

  const message = formatFailure(outcome.stage, failure, brokenRules(outcome, test))
  return { status: "failed", message, location: locationToFix(outcome, test), printed }
}
