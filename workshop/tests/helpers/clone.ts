/** Copies of this repository for end-to-end tests, and the means to run commands in them. */
import { spawn, type ChildProcess } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readdirSync, realpathSync, rmSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeEach, expect, vi, onTestFinished } from "vitest"
import { caches, copyCourse, linkPackages } from "./copy-course.ts"
import { capture, exitCodes, expectExit, type CommandResult } from "./run-here.ts"
import { withoutProgress } from "./text.ts"
import { Workspace } from "./workspace.ts"
import type { Effort } from "../../test-runner/effort.ts"
import type { main } from "../../bin/main.ts"

/** How long a test waits for a command's output. Even on a busy machine, only a process that hangs takes this long. */
export const hangTimeoutMs = 600_000

/** A repository in which a test runs commands. It has its own projects and saved results. */
export class Repository extends Workspace {
  workshop(...args: readonly string[]): Promise<CommandResult> {
    return runToEnd(this.start(...args))
  }

  /** Runs `workshop …` and checks its exit code and output, like the functions of the same names in `run-here.ts`. */
  expectExit(command: string, code: number, output: string | RegExp): Promise<string> {
    return expectExit(command, code, output, (...args) => this.workshop(...args))
  }

  expectSuccess(command: string, output: string | RegExp): Promise<string> {
    return this.expectExit(command, exitCodes.success, output)
  }

  expectFailure(command: string, output: string | RegExp): Promise<string> {
    return this.expectExit(command, exitCodes.failure, output)
  }

  expectUsageError(command: string, output: string | RegExp): Promise<string> {
    return this.expectExit(command, exitCodes.usageError, output)
  }

  startVitest(...args: readonly string[]): ChildProcess {
    return spawnNode(this.path, "node_modules/vitest/vitest.mjs", args)
  }

  start(...args: readonly string[]): ChildProcess {
    return spawnNode(this.path, workshopScript, args)
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true })
  }
}

const workshopScript = "workshop/bin/workshop.js"

function spawnNode(cwd: string, program: string, args: readonly string[]): ChildProcess {
  return spawn(process.execPath, [join(cwd, program), ...args], { cwd, env: childEnvironment() })
}

export async function runToEnd(child: ChildProcess): Promise<CommandResult> {
  child.stdin?.end()

  let out = ""
  let err = ""
  child.stdout?.setEncoding("utf8").on("data", (text: string) => (out += text))
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (err += text))

  const [code] = (await once(child, "close")) as [number | null]
  return { code, out, err: withoutProgress(err) }
}

/** Returns the environment without Vitest's variables and with colours disabled. */
export function childEnvironment(): NodeJS.ProcessEnv {
  const isVitestVariable = (name: string) => /^(VITEST|TEST$|NODE_ENV$|FORCE_COLOR$)/.test(name)
  const inherited = Object.entries(process.env).filter(([name]) => !isVitestVariable(name))
  return { ...Object.fromEntries(inherited), NO_COLOR: "1" }
}

function removeAllExcept(folder: string, kept: readonly string[]): void {
  for (const name of readdirSync(folder)) {
    if (!kept.includes(name)) rmSync(join(folder, name), { recursive: true, force: true })
  }
}

/**
 * A copy of this repository, including uncommitted changes, but with the skeletons in place of what a student has
 * written. Create it at the top of a test file. It is removed after the last test.
 *
 * What one test changes in it, the next one sees. Use a `Clone`, unless the copy is prepared once for all tests.
 */
export class SharedClone extends Repository {
  /**
   * Copies the repository into a temporary folder.
   * @param name  the start of the folder's name. The default has characters that often cause trouble in paths
   */
  constructor(name = "C# (raft) 100%") {
    const path = mkdtempSync(join(realpathSync(tmpdir()), `${name}-`))
    copyCourse(path)
    linkPackages(path)

    super(path)
    this.restoreSkeletons()
    afterAll(() => this.remove())
  }
}

/**
 * A shared copy that is reset, so that each test begins as a new student: with the skeletons, no saved results, and no
 * new files at the top. A test that changes the course itself, such as a solution, must undo that.
 */
export class Clone extends SharedClone {
  constructor(name?: string) {
    super(name)
    const courseFiles = readdirSync(this.path)

    beforeEach(() => {
      removeAllExcept(this.path, courseFiles)
      removeAllExcept(join(this.path, ".workshop"), caches)
      this.restoreSkeletons()
    })
  }
}

const lightEffort: Effort = { maxThoroughness: 0.1, maxProcesses: 1, checksTypes: false }

/**
 * A clone whose commands run in this process, with fewer seeds and no type check, at less than half the cost.
 * They must run one at a time, and paths must be absolute.
 */
export class LightClone extends Clone {
  #main: typeof main | undefined

  /** Runs a command as a user would: in a process of its own, with nothing left out. */
  readonly inSubprocess = (...args: readonly string[]): Promise<CommandResult> => super.workshop(...args)

  override async workshop(...args: readonly string[]): Promise<CommandResult> {
    this.#main ??= await this.#load()
    const run = this.#main

    return await capture(() => run(args, lightEffort))
  }

  /** Loads the clone's own bundle of the CLI, since `courseRoot` is fixed when a module loads. */
  async #load(): Promise<typeof main> {
    await this.inSubprocess("--version") // brings the bundle up to date
    process.setMaxListeners(process.getMaxListeners() + 1) // each copy of the CLI cleans up on exit
    vi.stubEnv("WORKSHOP_ROOT", this.path)

    try {
      const require = createRequire(import.meta.url)
      const bundle = require(join(this.path, ".workshop/command/main.mjs")) as { main: typeof main }
      return bundle.main
    } finally {
      vi.unstubAllEnvs()
    }
  }
}

/** A running command that a test can send input to and read output from. It is stopped at the end of the test. */
export class Terminal {
  readonly #child: ChildProcess
  /** The output before and after the last line that was typed. */
  #earlier = ""
  #shown = ""
  #hasEnded = false

  constructor(child: ChildProcess) {
    this.#child = child
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.setEncoding("utf8").on("data", (text: string) => (this.#shown += text))
    }
    child.on("close", () => (this.#hasEnded = true))
    onTestFinished(() => this.end())
  }

  /** Types a line. Earlier output is discarded so that `waitFor` sees only new output. */
  type(line: string): void {
    this.#earlier += this.#shown
    this.#shown = ""
    this.#child.stdin?.write(`${line}\n`)
  }

  /** All output so far. */
  get history(): string {
    return this.#earlier + this.#shown
  }

  /** Waits for output that matches, and returns the pattern's first group. */
  async waitFor(pattern: RegExp): Promise<string> {
    const isSettled = () => this.#hasEnded || pattern.test(this.#shown)
    await expect.poll(isSettled, { timeout: hangTimeoutMs, interval: 50 }).toBe(true)

    expect(this.#shown).toMatch(pattern)
    return pattern.exec(this.#shown)?.[1] ?? ""
  }

  /** Stops the command, as Ctrl-C would. */
  async end(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return

    const ended = once(this.#child, "exit")
    this.#child.kill("SIGINT")
    await ended
  }
}
