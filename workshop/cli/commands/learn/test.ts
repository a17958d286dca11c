/** The command `workshop test`, which runs a project's suite and prints the results. */
import { writeFileSync } from "node:fs"
import { requireWritable } from "../../../lib/files.ts"
import { passes, toJson } from "../../../test-runner/run/outcome.ts"
import { isMineOrReference } from "../../../course/whose.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { TestSession, type TestSelection, type SessionOptions } from "../../../test-runner/test-session.ts"
import { readSpec } from "../../../course/spec.ts"
import { replicationStage, type Stage } from "../../../course/stages.ts"
import { formatSlowLeader } from "../../report/slow-leader.ts"
import { print } from "../../../lib/text/output.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { testToInspect } from "./inspect.ts"
import { testOnce } from "./test-once.ts"
import { parseTarget } from "./test-target.ts"
import { watch } from "./watch.ts"
import { formatJson } from "../../../lib/text/style.ts"

interface TestOptions extends SessionOptions {
  readonly watch?: boolean
  readonly inspect?: boolean
  readonly types?: boolean
  readonly json?: string
  readonly seed?: number
  readonly test?: readonly string[]
  readonly bug?: string
}

/** `workshop test`: returns true if the required tests pass and no optional part is implemented incorrectly. */
export async function test(target: string | undefined, options: TestOptions): Promise<boolean> {
  if (options.bug !== undefined) {
    const { tryTests } = await import("./own-tests.ts")
    return tryTests(target, options.bug, options.on)
  }

  const { stage, only } = await parseTarget(target, options.test ?? [])
  if (options.watch && !isMineOrReference(options.subject)) {
    throw new UsageError("--watch cannot be used with --subject DIR: it only watches your own projects")
  }
  if (options.json !== undefined && options.json !== "-") requireWritable("--json", options.json)

  return await withCleanUp(async (after) => {
    const session = new TestSession(after, stage, options)
    const selection = await selectTests(session, only, options)

    if (options.watch) return await watch(session, selection)
    if (options.json === "-") return await runAndPrintJson(session, selection)

    const outcome = await testOnce(session, selection, options.types ?? false)
    if (options.json !== undefined) writeFileSync(options.json, formatJson(toJson(outcome)))

    const hasFinishedReplication = stage === replicationStage && only.length === 0 && passes(outcome)
    if (hasFinishedReplication) (await formatSlowLeader(await session.source())).forEach(print)

    return passes(outcome)
  })
}

async function selectTests(
  session: TestSession,
  only: readonly string[],
  options: TestOptions,
): Promise<TestSelection> {
  if (only.length > 0) await session.testsIn(only) // throws for an unknown id, before anything runs

  const seed = options.seed ?? null
  if (!options.inspect) return { seed, only, skipsLaterSteps: skipsLaterSteps(session.stage, only, options) }
  return { seed, only: [await testToInspect(session, only)], inspect: true }
}

/**
 * Whether this is a student's everyday run, in which a failure skips the slow tests of later steps. That is a run of a
 * whole project, or of one chapter, which is all of a project that most students do. Whoever asks for other tests, for
 * a seed or for a record of the results gets every test.
 */
function skipsLaterSteps(stage: Stage, only: readonly string[], { subject, json, seed }: TestOptions): boolean {
  if (subject !== "mine" || json !== undefined || seed !== undefined) return false
  return only.length === 0 || (only.length === 1 && readSpec(stage).hasChapters)
}

async function runAndPrintJson(session: TestSession, selection: TestSelection): Promise<boolean> {
  const outcome = await session.run({}, selection)
  process.stdout.write(formatJson(toJson(outcome)))
  return passes(outcome)
}
