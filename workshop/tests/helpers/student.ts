/** Plays a student in the slow tests, whose `courseRoot` is a scratch copy of the repository. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { afterEach, expect } from "vitest"
import { backupsFolder } from "../../course/backups.ts"
import { courseRoot, stateFolder } from "../../lib/roots.ts"
import { checkout } from "./copy-course.ts"
import { makeUpResults, type MadeUpResults } from "./made-up-suites.ts"
import { exitCodes, runInProcess, splitAtSpaces } from "./run-here.ts"
import { screen } from "./text.ts"
import { Workspace } from "./workspace.ts"

/**
 * A student who is new at the start of each test. Their commands run in this process, and the suites give made-up
 * results. Create it at the top of a test file.
 */
export class Student extends Workspace {
  constructor() {
    if (courseRoot === checkout) {
      throw new Error("a Student would overwrite projects/ here: name the file *.slow.test.ts")
    }
    super(courseRoot)

    afterEach(() => {
      this.restoreSkeletons()
      rmSync(join(stateFolder, "memory.json"), { force: true })
      rmSync(backupsFolder, { recursive: true, force: true })
    })
  }

  /** Runs `workshop …`, checks that its exit code is 0, and returns what it prints. */
  succeeds(command: string, results: MadeUpResults = {}): Promise<string> {
    return this.#run(command, exitCodes.success, results)
  }

  /** Like `succeeds`, for exit code 1. */
  fails(command: string, results: MadeUpResults = {}): Promise<string> {
    return this.#run(command, exitCodes.failure, results)
  }

  /** Like `succeeds`, for exit code 2. */
  isRefused(command: string): Promise<string> {
    return this.#run(command, exitCodes.usageError, {})
  }

  overview(): Promise<string> {
    return this.succeeds("")
  }

  /** Changes a file in a way that means nothing, except that the student has worked on it. */
  touch(file: string): void {
    this.write(file, `${this.read(file)}// edited\n`)
  }

  /** Writes a project, and passes all of its tests. Returns what `test` prints. */
  finish(name: string): Promise<string> {
    this.solve(name)
    return this.succeeds(`test ${parseInt(name, 10)}`)
  }

  async #run(command: string, exitCode: number, results: MadeUpResults): Promise<string> {
    makeUpResults(results)
    const { code, out, err } = await runInProcess(...splitAtSpaces(command))

    expect(code, `${command} printed:\n${out}${err}`).toBe(exitCode)
    return withoutLineNumbers(screen(out + err))
  }
}

/** A location's line changes whenever somebody edits a spec or a skeleton, and so it is shown as `N`. */
const withoutLineNumbers = (text: string): string => text.replaceAll(/(?<=\.(md|ts):)\d+/g, "N")
