/** Runs a command that a lesson suggests. It prints what it would print in a terminal, and returns its finding. */
import { importModule } from "#host/runtime"
import { blame } from "../../cli/commands/learn/blame.ts"
import { hint } from "../../cli/commands/learn/hint.ts"
import { testOnce } from "../../cli/commands/learn/test-once.ts"
import { formatShare } from "../../cli/report/report.ts"
import { electionStage, folder, parseStage } from "../../course/stages.ts"
import { join, readText, writeFile } from "../../lib/host/browser/files.ts"
import { captureConsole } from "../../lib/host/browser/console.ts"
import { panel } from "../../lib/host/browser/terminal.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { formatLocation } from "../../lib/location.ts"
import { courseRoot, stateFolder } from "../../lib/roots.ts"
import { print } from "../../lib/text/output.ts"
import { dim, messageOf, wrap } from "../../lib/text/style.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { studentFrameOf } from "../../raft/loader/evaluate.ts"
import { bundleText, throwLoadError } from "../../test-runner/bundle/bundle.ts"
import { codeSourceForTool, findSubject } from "../../test-runner/compile/code-source.ts"
import { describeUnwritten, formatReplacedWork } from "../../test-runner/compile/fallbacks.ts"
import { fullEffort } from "../../test-runner/effort.ts"
import { NothingWritten } from "../../test-runner/progress/progress.ts"
import { doesNotLoad } from "../../test-runner/run/outcome.ts"
import { TestSession } from "../../test-runner/test-session.ts"
import type { PrintingCommand } from "../commands.ts"
import type { Finding, Progress, Task } from "../protocol.ts"
import { findBugs } from "./find-bugs.ts"
import { takeUndecided } from "./undecided.ts"

export async function printCommand(
  { command, project, columns }: Extract<Task, { kind: "print" }>,
  onProgress: (progress: Progress) => void,
): Promise<Finding | null> {
  let undecided: Error | undefined
  const isDecided = (): boolean => {
    undecided ??= takeUndecided()
    return undecided === undefined
  }

  panel.columns = columns
  panel.write = (text) => {
    if (isDecided()) onProgress({ kind: "output", text })
  }

  // What an example prints is all of its output.
  captureConsole(command.kind === "example" ? print : (text) => onProgress({ kind: "printed", text }))

  const [result] = await Promise.allSettled([run(command)])
  if (!isDecided()) throw undecided
  if (result.status === "fulfilled") return result.value

  // The command's own advice is for a terminal, and begins with a project that the editor lets one skip.
  throw result.reason instanceof NothingWritten ? new UsageError(describeStepsBefore(command, project)) : result.reason
}

/** Says which steps come before the lesson first runs a command. */
function describeStepsBefore({ kind }: PrintingCommand, project: number): string {
  const lesson = readText(join(courseRoot, folder("projects", parseStage(String(project))), "README.md"))
  const [before = "", after] = lesson.split(`$ npx workshop ${kind}`)
  const stepsBefore = (before.match(/^## Step \d/gm)?.length ?? 0) - 1

  const steps = after !== undefined && stepsBefore > 1 ? `steps 1 to ${stepsBefore}` : "the first steps"
  return `None of your code would run yet. Write ${steps} of project ${project} first.`
}

async function run(command: PrintingCommand): Promise<Finding | null> {
  switch (command.kind) {
    case "test":
      return await runTests(command)
    case "search":
    case "simulate":
      return await findBugs(command)
    case "hint":
      print(await hint(command.target))
      return null
    case "blame":
      await blame(String(command.project))
      return null
    case "example":
      await runExample(command.path)
      return null
  }
}

async function runTests({ project, only, on, seed }: Extract<PrintingCommand, { kind: "test" }>): Promise<Finding> {
  const outcome = await withCleanUp(async (after) => {
    const session = new TestSession(after, parseStage(String(project)), { subject: "mine", on, effort: fullEffort })
    const isEverydayRun = only.length === 0 && seed === null
    return await testOnce(session, { seed, only, skipsLaterSteps: isEverydayRun }, false)
  })

  if (doesNotLoad(outcome)) return { passes: false, title: "No test could run" }

  const results = outcome.tests.map((test) => ({ ...test, passed: !test.failure }))
  return { passes: results.every(({ passed }) => passed), title: formatShare(results) }
}

async function runExample(path: string): Promise<void> {
  const source = codeSourceForTool(findSubject("mine", electionStage), electionStage, undefined)
  const options = { sourcemap: "inline", outdir: stateFolder } as const
  const { outputFiles, fallbacks } = await bundleText(source, `import "./${path}"`, options).catch(throwLoadError)

  formatReplacedWork(fallbacks).forEach(print)
  const unwritten = describeUnwritten(fallbacks)
  if (unwritten !== "") print(dim(wrap(`Running ${path}${unwritten}`, 0)))

  const program = join(stateFolder, "example.mjs")
  writeFile(program, outputFiles[0]?.text ?? "")

  try {
    await importModule(program, "")
  } catch (error) {
    const location = error instanceof Error ? studentFrameOf(error) : undefined
    throw new UsageError(location ? `${formatLocation(location)}: ${messageOf(error)}` : messageOf(error))
  }
}
