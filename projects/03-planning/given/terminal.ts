/** Provided: code shared by all the projects' consoles. Later projects only add commands. */
import { parseCluster, runLine, type Cluster, type ConsoleCommands, type ServerId } from "#03-planning"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { createInterface, type Interface } from "node:readline"
import { parseArgs, styleText } from "node:util"

/** Thrown for invalid command-line arguments. The error is printed on one line, and the program exits with code 2. */
export class UsageError extends Error {
  override readonly name = "UsageError"
}

/** Maps flag names to types. A `string` flag takes a value; a `boolean` flag does not. */
export type FlagTypes = Readonly<Record<string, { readonly type: "string" | "boolean" }>>

export interface Flags {
  readonly file: string
  readonly id: ServerId
  /** The values of the remaining flags. A flag that takes no value is `true` if present. */
  readonly more: Readonly<Record<string, string | boolean | undefined>>
}

/**
 * Reads `--cluster` and `--id`, which every console and server accepts, and any additional flags. With `--help`, it
 * prints the usage and exits.
 */
export function readFlags(usage: string, more: FlagTypes = {}): Flags {
  try {
    const { values } = parseArgs({
      options: {
        ...more,
        cluster: { type: "string", default: join(import.meta.dirname, "cluster.json") },
        id: { type: "string" },
        help: { type: "boolean", short: "h" },
      },
    })
    const { id, cluster, help, ...others } = values
    if (help) {
      console.log(`usage: ${usage}`)
      process.exit(0)
    }

    if (id === undefined) throw new Error("--id is missing: specify which server in the cluster to run")
    return { file: cluster, id, more: others }
  } catch (error) {
    throw new UsageError(`${firstSentence(error)}; usage: ${usage}`, { cause: error })
  }
}

/** Reads a cluster file (relative to the current folder) and checks that `id` is in it. */
export function readCluster(file: string, id: ServerId): Cluster {
  let json: unknown
  try {
    json = JSON.parse(readFileSync(file, "utf8"))
  } catch (error) {
    const what = error instanceof SyntaxError ? "is not valid JSON" : "cannot be read"
    throw new UsageError(`${file} ${what}: ${messageOf(error)}`, { cause: error })
  }

  let cluster: Cluster
  try {
    cluster = parseCluster(json)
  } catch (error) {
    if (error instanceof Error && error.name === "NotImplemented") throw error
    const problems = messageOf(error).split("\n")
    throw new UsageError(problems.map((problem) => `${file}: ${problem}`).join("\n"), { cause: error })
  }

  if (!Object.hasOwn(cluster, id)) {
    throw new UsageError(`--id ${id}: not in ${file}, which lists ${Object.keys(cluster).join(", ")}`)
  }
  return cluster
}

export interface Terminal {
  /** Prints a dimmed status line without disturbing what the user is typing. */
  readonly note: (line: string) => void
  /** Runs the user's commands until `quit`, `exit` or the end of input. */
  readonly run: (commands: ConsoleCommands) => Promise<void>
}

/** The escape sequence that erases the line that the cursor is on. */
const eraseLine = "\r\u001b[K"

/** Reads commands from standard input. The prompt appears only in a real terminal, not in a pipe. */
export function openTerminal(prompt: string): Terminal {
  const { stdin: input, stdout: output } = process
  const interactive = input.isTTY && output.isTTY
  let lines: Interface | undefined
  const showPrompt = () => {
    if (interactive) lines?.prompt(true)
  }

  return {
    note: (line) => {
      const text = `# ${line}`
      output.write(interactive ? `${eraseLine}${styleText("dim", text)}\n` : `${text}\n`)
      showPrompt()
    },
    run: async (commands) => {
      lines = createInterface({ input, output, prompt, terminal: interactive })
      showPrompt()

      for await (const line of lines) {
        if (/^\s*(quit|exit)\s*$/.test(line)) break
        const answer = await runLine(commands, line)
        if (answer !== "") output.write(`${answer}\n`)
        showPrompt()
      }

      lines.close()
      lines = undefined
    },
  }
}

/** Runs a program. If it fails, prints one line and sets the exit code. */
export async function runProgram(program: () => Promise<void>): Promise<void> {
  try {
    await program()
  } catch (error) {
    console.error(messageOf(error))
    if (error instanceof Error && error.name === "NotImplemented") suggestReference()
    process.exitCode = error instanceof UsageError ? 2 : 1
  }
}

/**
 * Prints the command that runs this program so that whatever is not written yet falls back to the reference solution.
 */
function suggestReference(): void {
  const [, program = "", ...words] = process.argv
  const project = /projects.(\d+)/.exec(program)?.[1]
  if (project === undefined) return // `cluster` started this server, and has already used every fallback

  const command = ["npx workshop run", Number(project), ...words].join(" ")
  console.error(`To use the reference solution, if your copy has it: ${command}`)
  if (program.endsWith("server.ts")) {
    console.error("For a server that runs without the workshop: npx workshop export DIR")
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}

/** Returns the first sentence of an error message. The usage message printed after it explains the rest. */
function firstSentence(error: unknown): string {
  return messageOf(error).split(". ")[0] ?? ""
}
