/**
 * Runs once before the end-to-end tests. They inherit its environment, so that none has to change it for the others.
 */
import { execFileSync, spawnSync } from "node:child_process"
import { delimiter, dirname } from "node:path"
import { makeTempFolder } from "#host/temp-folders"
import { stages } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { bundleSuite } from "../../test-runner/bundle/bundle-suite.ts"

export async function setup(): Promise<void> {
  setGitIdentity()
  bypassPythonWrapper()
  if (!process.env.HOME) process.env.GOCACHE ??= makeTempFolder("go") // Go needs a cache or a home folder

  // Bundle the CLI, by running it once, and the suites. Every `Clone` copies these bundles, and would otherwise build
  // them for itself.
  execFileSync(process.execPath, ["workshop/bin/workshop.js", "--version"], { cwd: courseRoot })
  for (const stage of stages) await bundleSuite(stage)
}

/**
 * Gives git a user's name and email. `kit` and `update` make commits, which git refuses on a machine without a user's
 * name.
 */
function setGitIdentity(): void {
  for (const role of ["AUTHOR", "COMMITTER"]) {
    process.env[`GIT_${role}_NAME`] = "A test"
    process.env[`GIT_${role}_EMAIL`] = "test@example.org"
  }
}

/**
 * Puts the real Python first on the path. The wrapper of a version manager such as pyenv takes longer to start than
 * Python itself.
 */
function bypassPythonWrapper(): void {
  const { status, stdout } = spawnSync("python3", ["-c", "import sys; print(sys.executable)"], { encoding: "utf8" })
  if (status !== 0) return

  // Without a wrapper, the folder is on the path already. Moving it to the front could select another Go or Node.
  const folders = process.env.PATH?.split(delimiter) ?? []
  const pythonFolder = dirname(stdout)
  if (!folders.includes(pythonFolder)) process.env.PATH = [pythonFolder, ...folders].join(delimiter)
}
