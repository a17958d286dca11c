import { stripVTControlCharacters } from "node:util"
import { expect, vi } from "vitest"
import { main } from "../../commands/main.ts"
import { root } from "../../lib/root.ts"
import { saved } from "../../raft/scenes/saved-scenes.ts"
import { makeFolder } from "./folder.ts"

saved.folder = makeFolder()

export interface CommandResult {
  readonly code: number | null
  readonly out: string
  readonly err: string
}

/**
 * Runs `workshop …` in this repository, in-process, which is faster than spawning. Only for commands that neither use
 * nor change the student's projects.
 */
export const runHere = (...args: readonly string[]): Promise<CommandResult> => capture(() => main(args))

export async function capture(run: () => Promise<void>): Promise<CommandResult> {
  const [out, err] = ([process.stdout, process.stderr] as const).map((stream) => {
    const written = vi.spyOn(stream, "write").mockReturnValue(true).mock.calls
    return () => stripVTControlCharacters(written.map(([text]) => String(text)).join(""))
  }) as [() => string, () => string]

  const before = process.exitCode
  const log = console.log
  process.exitCode = 0

  try {
    await run()
    return { code: Number(process.exitCode), out: out(), err: err() }
  } finally {
    process.exitCode = before
    console.log = log // `test` silences it
    vi.restoreAllMocks()
  }
}

/**
 * Runs `workshop …` and checks its exit code and output, treating any run of whitespace as one space.
 * @returns the output
 */
export async function prints(words: string, code: number, output: string | RegExp, run = runHere): Promise<string> {
  const { code: ended, out, err } = await run(...splitAtSpaces(words))
  const printed: unknown = typeof output === "string" ? expect.stringContaining(output) : expect.stringMatching(output)

  expect(ended, words).toEqual(code)
  expect((out + err).replace(/\s+/g, " "), words).toEqual(printed)

  return out
}

/** Splits a command into its words. The path of this repository stays whole, even if it has a space. */
function splitAtSpaces(command: string): readonly string[] {
  const placeholder = "<root>"
  const words = command.replaceAll(root, placeholder).split(" ")
  return words.filter((word) => word !== "").map((word) => word.replaceAll(placeholder, root))
}
