import { readFileSync } from "node:fs"
import { join } from "node:path"
import { CommanderError } from "commander"
import { vi } from "vitest"
import type { Document } from "../../../docs/.vitepress/markdown.ts"
import { program } from "../../commands/main.ts"
import { root } from "../../lib/stages.ts"

const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { scripts: object }

/** Thrown instead of running a command. */
const wouldRun = new Error("the command would run")
let isChecking = false
program.hook("preAction", () => {
  if (isChecking) throw wouldRun
})

/** A command starts a line or follows another command, and ends at a comment or at the next command. */
const command = /(?<=^(?:\$ )?(?:\w+=\S+ )*|&& )(npx workshop|npm run) (.+?)(?=$|\s#\s|\s*(?:&&|\|\||[|;&>](?=\s|$)))/g

/** Finds `npx workshop …` and `npm run …` commands that would fail. @returns a line for each, with its location and the problem */
export function commandProblems(all: readonly Document[]): readonly string[] {
  isChecking = true
  const silenced = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true))
  try {
    return all.flatMap(({ path, fences, code }) =>
      [...fences.flatMap(({ lines }) => lines), ...code].flatMap(({ line, text }) =>
        [...text.matchAll(command)].flatMap(([whole, tool, rest = ""]) => {
          const words = [...rest.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map((word) => word.slice(1).join(""))
          const problem = tool === "npm run" ? scriptProblem(words) : usageProblem(words)
          return problem === undefined ? [] : [`${path}:${line}: \`${whole}\`: ${problem}`]
        }),
      ),
    )
  } finally {
    isChecking = false
    for (const each of silenced) each.mockRestore()
  }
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
    } else if (error.exitCode !== 0 && error.code !== "commander.missingArgument") return error.message
  }
  return undefined
}
