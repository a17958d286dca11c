/** `--mit`: builds an adapter for a Raft from MIT's course. ../README.md explains this folder. */

import { spawnSync } from "node:child_process"
import { existsSync, mkdirSync, readdirSync, realpathSync, renameSync, rmSync, statSync, utimesSync } from "node:fs"
import { join } from "node:path"
import { filesIn, hashFiles, readFiles, writeFiles } from "../../../lib/files.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { root, scratch } from "../../../lib/root.ts"
import { print } from "../../../lib/text/output.ts"
import { clip, dim } from "../../../lib/text/style.ts"
import { makeTree } from "../../../lib/trees.ts"
import type { Gaps } from "../coverage.ts"
import { findGo, goBuild, needsGo, writeOverlay, type Go } from "./go.ts"

export interface MitAdapter {
  readonly command: readonly string[]
  /** The Raft's folder, and the fields that were recognized. */
  readonly what: string
  readonly gaps: Gaps
}

const gaps: Gaps = {
  figure8: "That may take more schedules, or be impossible if a leader appends a blank entry",
  duplicates: "duplicated messages, which the course's network does not have",
  vote: "forgotten votes: no server was seen to record one",
  apply: "applying commands: nothing arrived on applyCh",
  reset: "the lengths of your timers, and when they are reset",
  base: "snapshots: Snapshot did not shorten the log in a short run, or you said --fields first=none",
  choices: "goroutines that are held back, which only `search` does",
  always: "data races (use `go test -race`); the course's limits on time and messages; a crash in the middle of a step",
}

const sources = join(root, "workshop/raft/program/mit")
const cache = join(scratch, "mit")

/** With this code, our Go programs say that what they printed is for the Raft's author. */
const refusalExitCode = 3

const runOptions = { encoding: "utf8", timeout: 15_000, killSignal: "SIGKILL" } as const

/**
 * Builds the adapter, unless it is in the cache. The Raft's folder is only read.
 * @param fields  the value of `--fields`, or ""
 * @throws UsageError
 */
export function buildMitAdapter(folder: string, fields: string): MitAdapter {
  const refusal = (problem: string): UsageError => new UsageError(`--mit ${folder}: ${problem.trim()}`)
  requireWellFormed(fields)
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) {
    throw refusal("expected the folder of a Raft, such as src/raft or src/raft1, but this is not a folder")
  }

  const go = findGo()
  const work = makeTree("mit")
  writeFiles(work, readFiles(filesIn(".", sources), sources))
  writeOverlay(go, work)
  if (go.isNew) selfTest(go, work)

  const prepare = cachedBuild(go, work, "prepare")
  const prepared = spawnSync(prepare, [realpathSync(folder), work], { encoding: "utf8" })
  if (prepared.status !== 0) {
    throw prepared.status === refusalExitCode ? refusal(prepared.stderr) : new Error(prepared.stderr)
  }

  const adapter = cachedBuild(go, work, "adapter", refusal)
  const { steps, found } = rehearse(adapter, work, fields, refusal)
  return { command: [adapter, "serve", work, fields, steps], what: `${folder} (${found})`, gaps }
}

/** @throws UsageError if the patches fit this Go, but do not make it deterministic */
function selfTest(go: Go, work: string): void {
  const program = cachedBuild(go, work, "selftest")
  const run = () => spawnSync(program, runOptions)
  const first = run()
  if (first.status !== 0 || [run(), run()].some(({ stdout }) => stdout !== first.stdout)) {
    throw needsGo(`${go.version} fails our self-test of determinism`)
  }
  print(dim(`We have not tried --mit with ${go.version}, but it passes our self-test of determinism.`))
}

/**
 * Has the adapter recognize the fields. If the Raft brings the program down on the way, the rehearsal stops before that
 * step from then on, so that the search can tell the story.
 */
function rehearse(
  adapter: string,
  work: string,
  fields: string,
  refusal: (problem: string) => UsageError,
  steps = "all",
): { readonly steps: string; readonly found: string } {
  const { status, stdout, stderr } = spawnSync(adapter, ["describe", work, fields, steps], runOptions)
  const lastLine = stdout.trim().split("\n").at(-1) ?? ""
  if (status === 0) return { steps, found: lastLine }
  if (status === refusalExitCode) throw refusal(stderr)

  // The last line of an adapter that has died is the number of the step that it had reached.
  if (/^\d+$/.test(lastLine) && lastLine !== steps) return rehearse(adapter, work, fields, refusal, lastLine)
  throw refusal(`a new server does not start: ${status === null ? "it gets stuck" : clip(stderr, 300)}`)
}

function requireWellFormed(fields: string): void {
  const isWellFormed = (pair: string): boolean => /^(log|term|commit|vote|first)=\S+$/.test(pair)
  if (fields !== "" && !fields.split(",").every(isWellFormed)) {
    throw new UsageError(
      `--fields ${fields}: expected pairs such as log=entries,commit=state.done; the keys are log, term, commit, vote and first`,
    )
  }
}

/** Builds a Go program unless it is cached, and returns its path. Its name has a hash of its sources. */
function cachedBuild(go: Go, work: string, folder: string, refusal = (problem: string) => new Error(problem)): string {
  const inputs = [folder, "lab", "overlay"].flatMap((name) => filesIn(name, work))
  const hash = hashFiles([["go", go.version], ...readFiles(inputs, work)])
  const program = join(cache, `${folder}-${hash.slice(0, 16)}`)
  if (existsSync(program)) {
    utimesSync(program, new Date(), new Date()) // so that `removeUnused` keeps it
    return program
  }

  const isFirstBuild = folder === (go.isNew ? "selftest" : "prepare")
  if (isFirstBuild) {
    process.stderr.write(dim("Building with Go. The first time, this takes about a minute.\n"))
  }

  const built = join(work, "built")
  const complaints = goBuild(go, work, folder, built)
  if (complaints !== null) throw errorFor(go, complaints, refusal)

  mkdirSync(cache, { recursive: true })
  renameSync(built, program)
  removeUnused()
  return program
}

/** Removes the programs that were not used for a day. Every edit of a Raft leaves one of some megabytes. */
function removeUnused(): void {
  const day = 24 * 60 * 60 * 1000
  for (const path of readdirSync(cache).map((name) => join(cache, name))) {
    const lastUsed = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
    if (lastUsed < Date.now() - day) rmSync(path, { force: true })
  }
}

/** Puts the compiler's first complaint in one line. Columns are left out, since the hooks have moved them. */
function errorFor(go: Go, complaints: string, refusal: (problem: string) => Error): Error {
  if (/GOPROXY=off|missing go\.sum entry|no required module provides/.test(complaints)) {
    return refusal("the Raft imports a module that is not on this computer. Run `go mod download` in its folder")
  }

  const [, place, what] = /^lab\/(\S+?:\d+)(?::\d+)?: (.*)/m.exec(complaints) ?? []
  if (place !== undefined) return refusal(`the Raft does not compile: ${place}: ${what ?? ""}`)
  if (go.isNew) return needsGo(`${go.version} cannot build our code: ${clip(complaints.trim(), 400)}`)
  return refusal(`the adapter cannot be built: ${clip(complaints, 400)}`)
}
