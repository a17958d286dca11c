/** Runs `workshop …` in the test's own process, and checks what it prints. */
import { stripVTControlCharacters } from "node:util"
import { expect, vi } from "vitest"
import { courseRoot } from "../../lib/roots.ts"
import { sceneStorage } from "../../raft/scenes/saved-scenes.ts"
import { makeFolder } from "./folder.ts"
import { withoutProgress } from "./text.ts"
import { main } from "../../bin/main.ts"

// Commands save counterexamples as scenes. In a test that imports this file, they must not replace the student's.
sceneStorage.folder = makeFolder()

export interface CommandResult {
  readonly code: number | null
  readonly out: string
  /** Without progress lines. */
  readonly err: string
}

/**
 * Runs `workshop …` in this repository, in-process, which is faster than spawning. Only for commands that neither use
 * nor change the student's projects.
 */
export const runInProcess = (...args: readonly string[]): Promise<CommandResult> => capture(() => main(args))

/** Silences a stream until the mocks are restored. Returns a function that gives what was written, without colours. */
export function recordWrites(stream: NodeJS.WriteStream): () => string {
  const { calls } = vi.spyOn(stream, "write").mockReturnValue(true).mock

  return () => {
    const text = calls.map(([chunk]) => String(chunk)).join("")
    return stripVTControlCharacters(text)
  }
}

/** Calls a command's function, and returns the exit code that it sets and what it prints. */
export async function capture(run: () => Promise<void>): Promise<CommandResult> {
  const out = recordWrites(process.stdout)
  const err = recordWrites(process.stderr)

  const savedExitCode = process.exitCode
  process.exitCode = 0

  try {
    await run()
    return { code: Number(process.exitCode), out: out(), err: withoutProgress(err()) }
  } finally {
    process.exitCode = savedExitCode
    vi.restoreAllMocks()
  }
}

export const exitCodes = { success: 0, failure: 1, usageError: 2 }

/**
 * Runs `workshop …` and checks its exit code and output, treating any run of whitespace as one space.
 * @returns the output
 */
export async function expectExit(
  command: string,
  code: number,
  output: string | RegExp,
  run = runInProcess,
): Promise<string> {
  const result = await run(...splitAtSpaces(command))
  const printed = (result.out + result.err).replace(/\s+/g, " ")

  expect(result.code, `${command} printed: ${printed}`).toBe(code)
  expect(printed, command).toMatch(output)

  return result.out
}

export function expectSuccess(command: string, output: string | RegExp, run = runInProcess): Promise<string> {
  return expectExit(command, exitCodes.success, output, run)
}

export function expectFailure(command: string, output: string | RegExp, run = runInProcess): Promise<string> {
  return expectExit(command, exitCodes.failure, output, run)
}

export function expectUsageError(command: string, output: string | RegExp, run = runInProcess): Promise<string> {
  return expectExit(command, exitCodes.usageError, output, run)
}

/** Matches the verdict on a search that has found nothing, in fewer tries than a pass needs. */
export const tooFewTries = /Too little was tested: [^✔]* too few to mean much/

/** Splits a command into its words. The path of this repository stays whole, even if it has a space. */
export function splitAtSpaces(command: string): readonly string[] {
  const placeholder = "<root>"
  const words = command.replaceAll(courseRoot, placeholder).split(" ")
  return words.filter((word) => word !== "").map((word) => word.replaceAll(placeholder, courseRoot))
}
