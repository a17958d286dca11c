/** Finds the commands that the documents mark for running, and runs them. */
import { spawn } from "node:child_process"
import { closeSync, openSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { makeTempFolder } from "#host/temp-folders"
import type { Document } from "../../book/markdown.ts"
import { optimizeLater } from "../../test-runner/process/node-options.ts"
import { escapeRegExp } from "./escape-regexp.ts"
import { childEnvironment, runToEnd, type LightClone } from "../helpers/clone.ts"
import { withoutProgress } from "../helpers/text.ts"
import { wordsOf } from "./shell.ts"

/** A command in a document, and the output shown for it. If none is shown, any output is accepted. */
export interface Example {
  /** `docs/learn/working.md:27` */
  readonly location: string
  readonly command: string
  readonly shown: string
  readonly code: number
  /** The student has finished projects 3 to 7, with this planted bug. */
  readonly bug: string | undefined
  /**
   * The student has followed a page up to this entry of `tests/verification/experiments.diff`, such as `7/first-come`.
   */
  readonly experiment: string | undefined
  /** The student has written the code above it on its page, so a test that follows the whole page runs it. */
  readonly isInOrder: boolean
}

const runMarker =
  /^run(?:(?<onReference> on reference)|(?<inOrder> in order)| with (?<bug>[\w-]+)| after (?<experiment>\d+\/[\w-]+))?(?<fails>, exit code 1)?$/

/**
 * Returns the blocks marked `<!-- run -->`, `<!-- run on reference -->` (with the reference solutions in place of the
 * skeletons), `<!-- run with BUG -->`, `<!-- run after EXPERIMENT -->` or `<!-- run in order -->`. For a command that
 * finds a problem, each ends in `, exit code 1`.
 */
export function examplesIn({ path, fences }: Document): readonly Example[] {
  const marked = fences.filter(({ comment }) => comment?.startsWith("run"))

  return marked.map(({ line, comment = "", lines }) => {
    const location = `${path}:${line}`
    const marker = runMarker.exec(comment)?.groups
    const block = lines.map(({ text }) => text).join("\n")
    const [promptLine, command = ""] = /^\$ (.*)/.exec(block) ?? []

    if (marker === undefined || promptLine === undefined) {
      throw new Error(`${location}: <!-- ${comment} --> is misspelled, or the block below it does not start with "$ "`)
    }

    return {
      location,
      command: marker.onReference ? onReferenceSolution(command) : command,
      shown: block.slice(promptLine.length),
      code: marker.fails ? 1 : 0,
      bug: marker.bug,
      experiment: marker.experiment,
      isInOrder: marker.inOrder !== undefined,
    }
  })
}

function onReferenceSolution(command: string): string {
  return command.replace(/workshop \w+/, "$& --subject reference")
}

/** The programs that `npx` would start. Starting them directly is faster. */
const programs: Readonly<Record<string, string>> = {
  workshop: "workshop/bin/workshop.js",
  quint: "node_modules/@informalsystems/quint/dist/src/cli.js",
  tsx: "node_modules/tsx/dist/cli.mjs",
  tsc: "node_modules/typescript-7/bin/tsc",
  vitest: "node_modules/vitest/vitest.mjs",
}

/** With these, a command of a few seconds spends less time on compiling and on collecting garbage. */
const nodeOptions = [...optimizeLater, "--min-semi-space-size=32"]

/** Whether a command prints the same in a `LightClone`: it runs no suite, and names no file or program. */
export const canRunInProcess = (command: string): boolean =>
  /^npx workshop (search|simulate|exhaust|hunt)\b(?!.* --(trace|program) )/.test(command)

/** Like `runExample`, but without a new process if that makes no difference. */
export async function runInClone(command: string, clone: LightClone): ReturnType<typeof runExample> {
  if (!canRunInProcess(command)) return await runExample(command, clone.path)

  const { code, out, err } = await clone.workshop(...wordsOf(command).slice(2))
  return { code, printed: out + err }
}

/**
 * Runs a command in a repository.
 * @returns its exit code and its output
 */
export async function runExample(
  command: string,
  cwd: string,
): Promise<{ readonly code: number | null; readonly printed: string }> {
  const [runner, name = "", ...args] = wordsOf(command === "npm start" ? "npx workshop" : command)
  const program = runner === "npx" ? programs[name] : undefined

  if (program === undefined) {
    throw new Error(`cannot run ${command}: expected npx and one of ${Object.keys(programs).join(", ")}`)
  }

  const file = join(makeTempFolder("example"), "output.txt") // one file for both streams keeps their lines in order
  const output = openSync(file, "a")

  const child = spawn(process.execPath, [...nodeOptions, program, ...args], {
    cwd,
    env: childEnvironment(),
    stdio: ["ignore", output, output],
  })

  closeSync(output)
  const { code } = await runToEnd(child)

  return { code, printed: withoutProgress(readFileSync(file, "utf8")) }
}

/**
 * Returns a pattern for the output shown in a document. `…` matches any text or, on a line of its own, any number of
 * lines.
 */
export function patternOf(shown: string): RegExp {
  const escaped = escapeRegExp(normalizeOutput(shown))
  const omittedLines = /\n…(?=\n|$)/g
  const pattern = escaped.replace(omittedLines, "(\n.*)*").replaceAll("…", ".*")

  return new RegExp(`^${pattern}$`)
}

/**
 * Removes the parts of the output that may vary: empty lines, trailing spaces, and durations such as `1.2 s` or
 * `2 minutes`.
 */
export function normalizeOutput(text: string): string {
  const duration = /\d+(?:[.,]\d+)*(?= ?(?:ms|s|seconds?|minutes?)\b)/g

  return text
    .replace(duration, "0")
    .split("\n")
    .map((line) => line.trimEnd())
    .filter((line) => line !== "")
    .map((line) => `\n${line}`)
    .join("")
}
