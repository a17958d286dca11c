/** Checks the commands that the documents show, without running them. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { CommanderError } from "commander"
import { vi } from "vitest"
import type { Document } from "../../book/markdown.ts"
import { createProgram } from "../../cli/program.ts"
import { courseRoot } from "../../lib/roots.ts"
import { commandsIn, shellProblem, wordsOf } from "./shell.ts"
import { edition } from "../../bin/main.ts"

const { scripts } = JSON.parse(readFileSync(join(courseRoot, "package.json"), "utf8")) as { scripts: object }

/** Thrown instead of running a command. */
const wouldRun = new Error("the command would run")
let isChecking = false

const program = createProgram(edition)
program.hook("preAction", () => {
  if (isChecking) throw wouldRun
})

/**
 * Finds commands that would fail in some shell.
 * @returns a line for each, with its location and the problem
 */
export function commandProblems(documents: readonly Document[]): readonly string[] {
  isChecking = true
  const silenced = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true))
  const problems: string[] = []

  try {
    for (const document of documents) {
      for (const { line, text } of commandsIn(document)) {
        const problem = problemOf(text)
        if (problem !== undefined) problems.push(`${document.path}:${line}: \`${text}\`: ${problem}`)
      }
    }
    return problems
  } finally {
    isChecking = false
    for (const spy of silenced) spy.mockRestore()
  }
}

function problemOf(command: string): string | undefined {
  const problem = shellProblem(command)
  if (problem !== undefined) return problem

  const words = wordsOf(command).slice(2)
  if (command.startsWith("npm run ")) return scriptProblem(words)
  return command.startsWith("npx workshop ") ? usageProblem(words) : undefined
}

function scriptProblem([name = ""]: readonly string[]): string | undefined {
  return name in scripts ? undefined : `package.json has no script "${name}"; it has ${Object.keys(scripts).join(", ")}`
}

function usageProblem(words: readonly string[]): string | undefined {
  // A document may abbreviate with "…", and use a capital letter for a number, as in `--seed S`.
  const isPlaceholder = (word: string) => /^[A-Z]$/.test(word)
  const args = words.filter((word) => word !== "…").map((word) => (isPlaceholder(word) ? "1" : word))

  try {
    program.parse(args, { from: "user" })
    return undefined
  } catch (error) {
    if (error === wouldRun) return undefined
    if (!(error instanceof CommanderError)) throw error

    // Commander also throws after --help, and a text may name a command without its arguments.
    const isHarmless = error.exitCode === 0 || error.code === "commander.missingArgument"
    return isHarmless ? undefined : error.message
  }
}
