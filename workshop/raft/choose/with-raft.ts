import type { Violation } from "../../../projects/08-testing/contract.ts"
import type { CodeSource } from "../../run/code-source.ts"
import type { Whose } from "../../course/whose.ts"
import type { Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { bold, dim, wrap } from "../../lib/text/style.ts"
import { chooseRaft, chooseTools, type Choice, type Chosen } from "./choose.ts"
import { describeFilledIn } from "../../run/compile/fill-in.ts"
import { choosesProgram } from "../program/index.ts"
import { filledInFor } from "../link/link.ts"

/** Options that select a Raft and the tools that examine it. */
export interface ToolChoice extends Choice {
  readonly tools: Whose | undefined
}

/**
 * Selects a Raft and the tools, prints the selection below a heading, and calls `work`.
 * @param stage  the project that provides the tools
 * @param link   links the tools
 */
export async function withRaft<T, Tools extends object>(
  title: string,
  stage: Stage,
  options: ToolChoice,
  link: (tools: CodeSource, chosen: Chosen) => Promise<Tools>,
  work: (chosen: Chosen, tools: Tools) => T | Promise<T>,
): Promise<T> {
  // A program saves its own state, which only our tools allow for.
  const { source, what } = chooseTools(stage, choosesProgram(options) ? "ours" : options.tools, options.on)
  const chosen = await chooseRaft(options)
  try {
    const tools = await link(source, chosen)
    const filledIn = filledInFor(tools).filter(({ project }) => project === stage.n) // the rest are listed on the Raft line
    const facts = [`Raft: ${chosen.what}`, `Tools: ${what}${describeFilledIn(filledIn)}`].map((fact) => wrap(fact, 2))
    const shown = chosen.program ? facts.slice(0, 1) : facts // its author may know nothing of our projects
    process.stdout.write(`${bold(title)}\n${dim(shown.join("\n"))}\n\n`)
    const again = options.tools === undefined ? "" : ` --tools ${options.tools}`
    return await work({ ...chosen, again: chosen.again + again }, tools)
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "NotImplemented") throw error
    // Without --on mine, the function is filled in, unless it is in another language.
    throw new UsageError(
      `${error.message}. To use ours, ${options.on === "mine" ? "omit --on mine" : "use --subject ours"}`,
    )
  } finally {
    chosen.program?.close()
  }
}

/** Throws `NotImplemented` if a violation was caused by a function that is not written yet. */
export function refuseUnwritten({ property, what }: Violation): void {
  if (property !== "step throws" || !what.includes("is not written yet")) return
  throw Object.assign(new Error(what.replace(/^NotImplemented: /, "")), { name: "NotImplemented" })
}
