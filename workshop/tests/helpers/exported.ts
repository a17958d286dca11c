/** Runs a repository that `workshop export` has written, far from the clone that it came from. */
import { spawn, type ChildProcess } from "node:child_process"
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, dirname, join } from "node:path"
import { expect, onTestFinished } from "vitest"
import * as z from "zod"
import { filesIn } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { childEnvironment, runToEnd } from "./clone.ts"

const byName = z.record(z.string(), z.string())
const manifest = z.object({ dependencies: byName, devDependencies: byName })

/** An empty folder to export into. It is removed when the test ends. */
export class Exported {
  readonly path = mkdtempSync(join(realpathSync(tmpdir()), "my-raft-"))

  constructor() {
    onTestFinished(() => rmSync(this.path, { recursive: true, force: true }))
  }

  files(): readonly string[] {
    return filesIn(".", this.path)
  }

  read(file: string): string {
    return readFileSync(join(this.path, file), "utf8")
  }

  /** Stands in for `npm install`, without the network. Only the packages that the export lists can be imported. */
  install(): void {
    const { dependencies, devDependencies } = manifest.parse(JSON.parse(this.read("package.json")))

    for (const name of Object.keys({ ...dependencies, ...devDependencies })) {
      const link = join(this.path, "node_modules", name)
      mkdirSync(dirname(link), { recursive: true })
      symlinkSync(join(courseRoot, "node_modules", name), link, "junction")
    }
  }

  start(command: string): ChildProcess {
    const PATH = [join(courseRoot, "node_modules/.bin"), process.env.PATH].join(delimiter)
    return spawn(command, { shell: true, cwd: this.path, env: { ...childEnvironment(), PATH } })
  }

  /** Returns what the command prints. */
  expectSuccess(command: string): Promise<string> {
    return this.#expectExitCode(command, 0)
  }

  expectFailure(command: string): Promise<string> {
    return this.#expectExitCode(command, 1)
  }

  async #expectExitCode(command: string, expected: number): Promise<string> {
    const { code, out, err } = await runToEnd(this.start(command))
    expect(code, out + err).toBe(expected)
    return out
  }
}
