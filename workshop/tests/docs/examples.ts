import { spawn } from "node:child_process"
import { closeSync, openSync, readFileSync } from "node:fs"
import { join } from "node:path"
import type { Document } from "../../../docs/.vitepress/markdown.ts"
import { makeTree } from "../../lib/trees.ts"
import { environment, toEnd } from "../helpers/clone.ts"
import { wordsOf } from "./shell.ts"

/** A command in a document, and the output shown for it. If none is shown, any output is accepted. */
export interface Example {
  /** `docs/learn/working.md:27` */
  readonly location: string
  readonly command: string
  readonly prints: string
  readonly code: number
  /** The learner has finished projects 3 to 7, with this planted bug. */
  readonly bug: string | undefined
}

/**
 * Returns the blocks marked `<!-- run -->`, `<!-- run on ours -->` (with our solutions in place of the
 * skeletons) or `<!-- run with BUG -->`. For a command that finds a problem, each ends in `, exit code 1`.
 */
export function examplesIn({ path, fences }: Document): readonly Example[] {
  return fences.flatMap(({ line, comment = "", lines }) => {
    if (!comment.startsWith("run")) return []

    const location = `${path}:${line}`
    const [isKnown, onOurs, bug, fails] = /^run( on ours)?(?: with ([\w-]+))?(, exit code 1)?$/.exec(comment) ?? []
    const text = lines.map((each) => each.text).join("\n")
    const [typed, command = ""] = /^\$ (.*)/.exec(text) ?? []

    if (isKnown === undefined || typed === undefined) {
      throw new Error(`${location}: <!-- ${comment} --> is misspelled, or the block below it does not start with "$ "`)
    }

    const code = fails === undefined ? 0 : 1
    return [
      { location, command: onOurs ? withSolutions(command) : command, prints: text.slice(typed.length), code, bug },
    ]
  })
}

function withSolutions(command: string): string {
  return command.replace("workshop run ", "workshop run --subject ours ")
}

/** The programs that `npx` would start. Starting them directly is faster. */
const programs: Readonly<Record<string, string>> = {
  workshop: "workshop/bin/workshop.js",
  quint: "node_modules/@informalsystems/quint/dist/src/cli.js",
  tsx: "node_modules/tsx/dist/cli.mjs",
}

/**
 * Runs a command in a repository.
 * @returns its exit code and its output
 */
export async function run(
  command: string,
  cwd: string,
): Promise<{ readonly code: number | null; readonly printed: string }> {
  const [runner, name = "", ...args] = wordsOf(command === "npm start" ? "npx workshop" : command)
  const program = runner === "npx" ? programs[name] : undefined

  if (program === undefined) {
    throw new Error(`cannot run ${command}: expected npx and one of ${Object.keys(programs).join(", ")}`)
  }

  const file = join(makeTree("example"), "output.txt") // one file for both streams keeps their lines in order
  const output = openSync(file, "a")

  const child = spawn(process.execPath, [program, ...args], {
    cwd,
    env: environment(),
    stdio: ["ignore", output, output],
  })

  closeSync(output)
  const { code } = await toEnd(child)
  return { code, printed: readFileSync(file, "utf8").replace(/^… .*\n/gm, "") } // progress lines depend on the machine
}

/**
 * Returns a pattern for the output shown in a document. `…` matches any text or, on a line of its own, any number of
 * lines.
 */
export function patternOf(prints: string): RegExp {
  const text = comparable(prints).replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")
  return new RegExp(`^${text.replace(/\n…(?=\n|$)/g, "(\n.*)*").replaceAll("…", ".*")}$`)
}

/**
 * Removes the parts of the output that may vary: empty lines, trailing spaces, and durations such as `1.2 s` or
 * `2 minutes`.
 */
export function comparable(text: string): string {
  const lines = text.split("\n").map((line) => line.trimEnd())
  const timeless = lines.map((line) => line.replace(/\d+(?:[.,]\d+)*(?= ?(?:ms|s|seconds?|minutes?)\b)/g, "0"))
  return timeless.flatMap((line) => (line === "" ? [] : ["\n", line])).join("")
}
