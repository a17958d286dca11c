/** Finds the Go compiler, and builds with the changes to its runtime that `patches.ts` describes. */

import { spawnSync } from "node:child_process"
import { existsSync, readFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { writeFiles } from "../../../lib/files.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { hooksInRuntime, patches, testedVersions } from "./patches.ts"

export interface Go {
  readonly command: string
  /** As in `go1.26.3`. */
  readonly version: string
  readonly root: string
  /** Whether it is newer than any that we have tried. */
  readonly isNew: boolean
}

/** Nothing is downloaded, and settings that the user has for other work do not apply. */
const settings = {
  GOTOOLCHAIN: "local",
  GOPROXY: "off",
  GOFLAGS: "-mod=readonly",
  GO111MODULE: "on",
  CGO_ENABLED: "0",
  GOWORK: "",
  GOOS: "",
  GOARCH: "",
}

const run = (command: string, args: readonly string[], cwd?: string) =>
  spawnSync(command, args, { cwd, encoding: "utf8", env: { ...process.env, ...settings } })

export const needsGo = (problem: string): UsageError =>
  new UsageError(
    `--mit works with Go 1.${testedVersions.oldest} to 1.${testedVersions.newest}, but ${problem}. Install Go 1.${testedVersions.newest}: unpack its archive from https://go.dev/dl in any folder, and set WORKSHOP_GO to the path of go/bin/go there`,
  )

/** @throws UsageError that says what to install */
export function findGo(): Go {
  if (process.platform === "win32") {
    throw new UsageError("--mit does not run on Windows itself; use WSL, as the course does")
  }

  const named = process.env.WORKSHOP_GO ?? ""
  let command = named === "" ? "go" : named
  if (command.includes("/")) command = resolve(command) // builds run in another folder

  const { status, stdout } = run(command, ["env", "GOVERSION", "GOROOT"])
  if (status !== 0) throw needsGo(`the command "${command}" ${status === null ? "was not found" : "fails"}`)

  const [version = "", root = ""] = stdout.split("\n")
  const minor = Number(/go1\.(\d+)/.exec(version)?.[1] ?? 0)
  if (minor < testedVersions.oldest) throw needsGo(`"${command}" is ${version || "older than 1.16"}`)
  return { command, version, root, isNew: minor > testedVersions.newest }
}

/**
 * Writes the patched files to `work`, where `goBuild` looks for them.
 * @throws UsageError if a patch does not fit
 */
export function writeOverlay(go: Go, work: string): void {
  const files = new Map([["runtime/workshop.go", hooksInRuntime]])
  for (const { file, find, replace } of patches) {
    const path = join(go.root, "src", file)
    const original = existsSync(path) ? readFileSync(path, "utf8") : ""
    const text = files.get(file) ?? original // a file may get several patches

    const parts = text.split(find)
    if (parts.length !== 2) throw needsGo(`our patch to ${file} does not fit ${go.version} in ${go.root}`)
    files.set(file, parts.join(replace))
  }

  const paths = [...files.keys()].map((file) => [join(go.root, "src", file), join(work, "overlay", file)] as const)
  writeFiles(join(work, "overlay"), files)
  writeFiles(work, [["overlay.json", JSON.stringify({ Replace: Object.fromEntries(paths) })]])
}

/**
 * Builds the program in a subfolder of `work`.
 * @returns the compiler's complaints, or `null`
 */
export function goBuild(go: Go, work: string, folder: string, output: string): string | null {
  const flags = ["-trimpath", "-buildvcs=false", "-ldflags=-w", "-overlay", "overlay.json"]
  const { status, stderr } = run(go.command, ["build", ...flags, "-o", output, `./${folder}`], work)
  return status === 0 ? null : stderr
}
