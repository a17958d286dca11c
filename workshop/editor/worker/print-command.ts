/** Runs a command that a lesson suggests. It prints exactly what it would print in a terminal. */
import { format } from "#host/values"
import { importModule } from "#host/runtime"
import { search } from "../../cli/commands/find-bugs/search.ts"
import { simulate } from "../../cli/commands/find-bugs/simulate.ts"
import { blame } from "../../cli/commands/learn/blame.ts"
import { hint } from "../../cli/commands/learn/hint.ts"
import { testOnce } from "../../cli/commands/learn/test-once.ts"
import { electionStage, parseStage } from "../../course/stages.ts"
import { join, writeFile } from "../../lib/host/browser/files.ts"
import { panel } from "../../lib/host/browser/terminal.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { formatLocation } from "../../lib/location.ts"
import { stateFolder } from "../../lib/root.ts"
import { print } from "../../lib/text/output.ts"
import { dim, messageOf, wrap } from "../../lib/text/style.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { studentFrameOf } from "../../raft/loader/evaluate.ts"
import { bundleText, throwLoadError } from "../../test-runner/bundle/bundle.ts"
import { codeSourceForTool, findSubject } from "../../test-runner/compile/code-source.ts"
import { describeUnwritten, formatReplacedWork } from "../../test-runner/compile/fallbacks.ts"
import { fullEffort } from "../../test-runner/effort.ts"
import { TestSession } from "../../test-runner/test-session.ts"
import type { PrintingCommand } from "../commands.ts"
import { takeUndecided } from "./undecided.ts"

/** The options that choose the student's Raft and the usual tools. */
const ownRaft = { subject: undefined, on: undefined, bug: undefined, tools: undefined }

/** A search calls the student's code millions of times, and the page could not show all that it prints. */
const maxLoggedCharacters = 20_000

export async function printCommand(command: PrintingCommand, columns: number, write: (text: string) => void) {
  let undecided: Error | undefined
  const isDecided = (): boolean => {
    undecided ??= takeUndecided()
    return undecided === undefined
  }

  panel.columns = columns
  panel.write = (text) => {
    if (isDecided()) write(text)
  }

  let logged = 0
  console.log = (...args: readonly unknown[]) => {
    if (logged > maxLoggedCharacters) return

    const text = format(...args).slice(0, maxLoggedCharacters)
    logged += text.length + 1
    print(text)
    if (logged > maxLoggedCharacters) print(dim("The rest of what your code prints is left out."))
  }

  await run(command).catch((error: unknown) => {
    if (isDecided()) throw error
  })
  if (!isDecided()) throw undecided
}

async function run(command: PrintingCommand): Promise<unknown> {
  switch (command.kind) {
    case "test":
      return await runTests(command)
    case "hint":
      print(hint(String(command.project)))
      return undefined
    case "blame":
      return await blame(String(command.project))
    case "search":
      return await search({ ...ownRaft, ...command })
    case "simulate":
      return await simulate({ ...ownRaft, ...command, trace: undefined, seeds: undefined })
    case "example":
      return await runExample(command.path)
  }
}

async function runTests({ project, only, on, seed }: Extract<PrintingCommand, { kind: "test" }>): Promise<void> {
  await withCleanUp(async (after) => {
    const session = new TestSession(after, parseStage(String(project)), { subject: "mine", on, effort: fullEffort })
    const isEverydayRun = only.length === 0 && seed === null
    await testOnce(session, { seed, only, skipsLaterSteps: isEverydayRun }, false)
  })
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
