/**
 * Makes Vitest tests of a suite's tests. Vitest's workers evaluate this file before each test file.
 *
 * The student's code has already been tested by then (see `test-mine.ts`), so its tests only report their verdicts. The
 * tests run here, in the worker, if they are for the reference solution, or if somebody is debugging them.
 */
import { url as debuggerUrl } from "node:inspector"
import { beforeAll, expect, inject, test, type TestContext } from "vitest"
import { isOptional, optionalRules } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import { stages, type Stage } from "../../course/stages.ts"
import { folders, type CodeOwner } from "../../course/whose.ts"
import { absolutePath, rootOf } from "../../lib/roots.ts"
import { TestFailure } from "../suite/failure.ts"
import { loadProject } from "../suite/load-project.ts"
import { defaultConfig, type TestInfo, type TimeLimits } from "../suite/protocol.ts"
import { collector, type Test } from "../suite/test.ts"
import { formatFailure, nameOf, type SuiteVerdicts, type Verdict } from "./verdict.ts"
import { withSlipLocation } from "../run/locate-slip.ts"

/** No time limits, since the process may be paused at a breakpoint. */
const endless: TimeLimits = { computing: 1e9, waiting: 1e9 }

const { testPath = "this" } = expect.getState()
const stageOfFile = stages.find(({ name }) => testPath.replaceAll("\\", "/").includes(`/tests/${name}/`))
if (!stageOfFile) throw new Error(`${testPath} is not part of a suite`)

const providedVerdicts = inject("verdicts")?.[stageOfFile.n]
if (providedVerdicts) reportTests(providedVerdicts)
else await runTests(stageOfFile, inject("whose"))

function reportTests(verdicts: SuiteVerdicts): void {
  if ("error" in verdicts) throw new Error(verdicts.error)

  collector.add = ({ info }) => {
    test(nameOf(info), ({ skip }) => report(verdicts.byTest[info.id], skip))
  }
}

function report(verdict: Verdict | undefined, skip: TestContext["skip"]): void {
  if (!verdict) throw new Error("this test was not run. That is a bug in the workshop: please report it")
  if (verdict.printed.length > 0) console.log(verdict.printed.join("\n"))

  if (verdict.status === "skipped") skip(verdict.reason)
  if (verdict.status !== "failed") return

  // Vitest shows the code around the first frame of the stack. That should be the student's line, if it is known.
  const { file, line } = verdict.location
  const stack = line === undefined ? "" : `    at ${absolutePath(file)}:${line}:1`
  throw Object.assign(new Error(verdict.message), { name: "TestFailure", stack })
}

async function runTests(stage: Stage, whose: CodeOwner): Promise<void> {
  // Here, Node imports the test file, but only the bundler refuses the imports that a suite must not have. `npm test`
  // leaves that to `verify`.
  if (!inject("onlyRequired")) {
    const { bundleSuite } = await import("../bundle/bundle-suite.ts")
    await bundleSuite(stage)
  }

  const tests: TestInfo[] = []
  collector.add = (added) => {
    if (inject("onlyRequired") && isOptional(readSpec(stage), added.info)) return

    tests.push(added.info)
    test(nameOf(added.info), { timeout: 0 }, () => run(stage, added))
  }

  beforeAll(async () => {
    const { bundleFor } = await import("./bundle.ts") // workers that only report have no need for the bundler
    const builds = await bundleFor(whose, stage, tests)

    const timeLimits = debuggerUrl() === undefined ? defaultConfig.timeLimits : endless
    const project = {
      stage: stage.n,
      optionalRules: [...optionalRules(readSpec(stage))],
      sourceRoot: rootOf(folders[whose]),
      kind: folders[whose],
    }
    await loadProject({ ...defaultConfig, ...builds, ...project, timeLimits })
  }, 0)
}

async function run(stage: Stage, suiteTest: Test): Promise<void> {
  try {
    await suiteTest.run()
  } catch (error) {
    if (!(error instanceof TestFailure)) throw error

    const { id, rules } = suiteTest.info
    const failure = error.failure.kind === "harness" ? withSlipLocation(error.failure, id, [testPath]) : error.failure
    error.message = formatFailure(stage, failure, rules)
    throw error
  }
}
