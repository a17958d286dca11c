import { writeFileSync } from "node:fs"
import { requireWritable } from "../lib/files.ts"
import { passes, toJson } from "../run/outcome.ts"
import type { EarlierProjects } from "../run/code-source.ts"
import { namedStage } from "../run/progress.ts"
import { withCleanUp } from "../lib/clean-up.ts"
import { Session } from "../run/test-session.ts"
import { UsageError } from "../lib/stages.ts"
import { print } from "../lib/text/output.ts"
import { counterexample } from "./counterexample.ts"
import { formatHeading, progressPrinter, printOutcome } from "./report.ts"
import { watch } from "./watch.ts"
import { formatJson } from "../lib/text/style.ts"

export interface TestOptions {
  readonly subject: string
  readonly on: EarlierProjects
  readonly watch?: boolean
  readonly json?: string
  readonly seed?: number
  readonly check?: string
  readonly bug?: string
}

/** `workshop test`: returns true if the core is done and no optional part is implemented incorrectly. */
export async function test(stageText: string | undefined, options: TestOptions): Promise<boolean> {
  if (options.bug !== undefined) return (await import("./own-checks.ts")).tryChecks(stageText, options.bug, options.on)
  const stage = namedStage(stageText)
  if (options.watch && !["projects", "solutions"].includes(options.subject)) {
    throw new UsageError("--watch cannot be used with --subject DIR: it only watches your own projects")
  }
  if (options.json !== undefined && options.json !== "-") requireWritable("--json", options.json)
  const part = { seed: options.seed ?? null, only: options.check ?? null }
  const quiet = options.json === "-"
  return await withCleanUp(async (after) => {
    const session = new Session(after, stage, options.subject, options.on)
    if (options.watch) return await watch(session, part)
    if (!quiet) print(formatHeading(session))
    const outcome = await session.run(quiet ? {} : progressPrinter(stage), part)
    if (quiet) process.stdout.write(formatJson(toJson(outcome)))
    else if (options.json !== undefined) writeFileSync(options.json, formatJson(toJson(outcome)))
    if (!quiet) await printOutcome(session, outcome, part)
    if (!quiet && options.subject === "projects" && part.only === null)
      for (const line of await counterexample(outcome, options.on)) print(`      ${line}`)
    return passes(outcome)
  })
}
