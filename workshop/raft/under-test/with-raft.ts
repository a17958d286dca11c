/**
 * The common start of the commands that test a Raft, such as `search` and `simulate`: load the Raft and the tools, and
 * print which were chosen.
 */
import { referenceSource, type CodeSource } from "../../test-runner/compile/code-source.ts"
import type { CodeOwner } from "../../course/whose.ts"
import type { Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { print } from "../../lib/text/output.ts"
import { bold, dim, wrap } from "../../lib/text/style.ts"
import { chooseRaft, chooseTools, type RaftOptions, type ChosenRaft } from "./choose.ts"
import { describeUnwritten, formatReplacedWork } from "../../test-runner/compile/fallbacks.ts"
import { requireOwnCode } from "../../test-runner/progress/own-code.ts"
import { UnfinishedWork } from "../../test-runner/progress/progress.ts"
import { fallbacksFor } from "../loader/loader.ts"
import { isAvailable } from "../../course/sealed/kit-commands.ts"
import { isUnwritten } from "../../course/unwritten.ts"

/** Options that select a Raft and the tools that examine it. */
export interface ToolChoice extends RaftOptions {
  readonly tools: CodeOwner | undefined
}

/** What a command needs to know in order to suggest the reference tools in place of the student's. */
export interface ToolOrigin {
  /** Whether this export of the tools is the student's, and not the reference solution's. */
  isOwn(name: string): boolean
  /** Like `ChosenRaft.repeatOptions`, but with the reference tools. */
  readonly referenceOptions: string
}

/**
 * Selects a Raft and the tools, prints the selection below a heading, and calls `work`.
 * @param stage  the project that provides the tools
 * @param load   loads the tools
 */
export async function withRaft<T, Tools extends object>(
  title: string,
  stage: Stage,
  options: ToolChoice,
  load: (tools: CodeSource, chosen: ChosenRaft) => Promise<Tools>,
  work: (chosen: ChosenRaft, tools: Tools, origin: ToolOrigin) => T | Promise<T>,
): Promise<T> {
  const chosen = await chooseRaft(options)
  try {
    // Three kinds of Raft decide for themselves what survives a crash: one behind `--program`, project 11's, and the
    // one with a bug in its disk. Only the reference tools support that.
    const hasOwnDisk = chosen.program !== undefined || "restart" in chosen.raft
    if (hasOwnDisk && options.tools === "mine") {
      const why = options.project
        ? "your fuzzer knows nothing of project 11's snapshots and requests"
        : "this bug is in the disk, which only the reference tools can replace"
      throw new UsageError(`--tools mine: ${why}. Omit --tools`)
    }

    const { source, label } = chooseTools(stage, hasOwnDisk ? "reference" : options.tools, options.on)
    const tools = await load(source, chosen)

    // The fallbacks in other projects are listed on the line about the Raft.
    const fallbacks = fallbacksFor(tools).filter(({ project }) => project === stage.n)
    // The verdict is about the Raft, so half-written tools get only a warning, unless the student asked for them.
    if (options.tools === "mine") await requireOwnCode({ source, stages: [stage], fallbacks }, "--tools")

    const facts = [`Raft: ${chosen.label}`, `Tools: ${label}${describeUnwritten(fallbacks)}`].map((fact) =>
      wrap(fact, 2),
    )
    const shown = chosen.program ? facts.slice(0, 1) : facts // a program's author may know nothing of our projects
    const warnings = formatReplacedWork(fallbacks)
    const heading = [...warnings, bold(title), dim(shown.join("\n"))]
    print(`${heading.join("\n")}\n`)

    const toolsOption = options.tools === undefined ? "" : ` --tools ${options.tools}`
    const origin: ToolOrigin = {
      isOwn: (name) => source !== referenceSource && !fallbacks.some((fallback) => fallback.name === name),
      referenceOptions: `${chosen.repeatOptions} --tools reference`,
    }
    return await work({ ...chosen, repeatOptions: chosen.repeatOptions + toolsOption }, tools, origin)
  } catch (error) {
    throw withAdvice(error, options)
  } finally {
    chosen.program?.close()
  }
}

/** If an error comes from a function that is not written yet, says how to use the reference instead. */
export function withAdvice(error: unknown, { on }: Pick<RaftOptions, "on">): unknown {
  if (!isUnwritten(error)) return error
  if (!isAvailable("--subject reference")) return new UnfinishedWork(error.message)
  if (on === "mine") return new UsageError(`${error.message}. To use the reference solution, omit --on mine`)

  // The function has not fallen back to the reference, so it is in another language.
  return new UnfinishedWork(`${error.message}. To use the reference solution, use --subject reference`)
}
