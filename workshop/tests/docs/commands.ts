import { readFileSync } from "node:fs"
import { join } from "node:path"
import { CommanderError } from "commander"
import { vi } from "vitest"
import type { Document } from "../../../docs/.vitepress/markdown.ts"
import { program } from "../../commands/main.ts"
import { root } from "../../lib/root.ts"
import { commandsIn, shellProblem, wordsOf } from "./shell.ts"

const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { scripts: object }

/** Thrown instead of running a command. */
const wouldRun = new Error("the command would run")
let isChecking = false

program.hook("preAction", () => {
  if (isChecking) throw wouldRun
})

/**
 * Finds commands that would fail in some shell.
 * @returns a line for each, with its location and the problem
 */
export function commandProblems(all: readonly Document[]): readonly string[] {
  isChecking = true
  const silenced = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true))
  try {
    return all.flatMap((document) =>
      commandsIn(document).flatMap(({ line, text }) => {
        const problem = problemOf(text)
        return problem === undefined ? [] : [`${document.path}:${line}: \`${text}\`: ${problem}`]
      }),
    )
  } finally {
    isChecking = false
    for (const each of silenced) each.mockRestore()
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
  try {
    program.parse(
      words.filter((word) => word !== "…").map((word) => (/^[A-Z]$/.test(word) ? "1" : word)), // `--seed S`
      { from: "user" },
    )
  } catch (error) {
    if (!(error instanceof CommanderError)) {
      if (error !== wouldRun) throw error
    } else if (error.exitCode !== 0 && error.code !== "commander.missingArgument") {
      return error.message
    }
  }
  return undefined
}
