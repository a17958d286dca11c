/**
 * Helpers for the tests of `--program`. They copy the example adapters in docs/adapters, and plant bugs in the copies
 * by replacing text.
 */

import { execFileSync } from "node:child_process"
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs"
import { delimiter, join } from "node:path"
import { expect, onTestFinished, type TestContext } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import type { Violation } from "../../../../projects/08-testing/contract.ts"
import { commandIn } from "../../../languages/pipe/command.ts"
import { memoize } from "../../../lib/memoize.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { loadProgram } from "../../../raft/scenes/load-raft.ts"
import { findScene } from "../../../raft/scenes/saved-scenes.ts"
import { openProgram, type ProgramChoice } from "../../../raft/program/index.ts"
import { applyEdits } from "../../../test-runner/suite/mutants.ts"
import { tooFewTries, exitCodes, expectExit, runInProcess } from "../../helpers/run-here.ts"
import { isInstalled } from "../../helpers/fixtures.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { unwrap } from "../../helpers/text.ts"

export type Edit = readonly [file: string, find: string, replace: string]

function copyWith(from: string, to: string, edits: readonly Edit[]): void {
  cpSync(from, to, { recursive: true, dereference: true })

  for (const [file, find, replace] of edits) {
    const path = join(to, file)
    const source = readFileSync(path, "utf8")
    writeFileSync(path, applyEdits(source, [{ find, replace }], file))
  }
}

/** Runs `workshop … --program PROGRAM`, and checks its exit code and output. */
export const runWithProgram = (
  program: string,
  words: string,
  code: number,
  output: string | RegExp,
): Promise<string> => expectExit(words, code, output, (...args) => runInProcess(...args, "--program", program))

const [pythonName = ""] = commandIn(join(courseRoot, "workshop/languages/python"))
const hasPython = isInstalled(pythonName, "--version")

/** The command for the Python adapter, with edits. */
export function pythonAdapter({ skip }: TestContext, ...edits: readonly Edit[]): string {
  skip(!hasPython, "needs Python")

  const folder = makeFolder()
  cpSync(join(courseRoot, "workshop/tests/raft/program/compacting.py"), join(folder, "compacting.py"))
  copyWith(join(courseRoot, "docs/adapters/python"), folder, edits)
  return `${pythonName} "${join(folder, "adapter.py")}"`
}

export const inRaft = (find: string, replace: string): Edit => ["raft.py", find, replace]
export const inAdapter = (find: string, replace: string): Edit => ["adapter.py", find, replace]

const debianGoPath = "/usr/share/gocode"
const etcdRaft = "src/go.etcd.io/etcd/raft"

/** Builds the Go adapter once. The variable `PLANTED` turns on a bug. */
const buildEtcd = memoize((): string => {
  const gopath = makeTempFolder("etcd")
  copyWith(join(debianGoPath, etcdRaft), join(gopath, etcdRaft), [
    [
      "log.go",
      "&& l.zeroTermOnErrCompacted(l.term(maxIndex)) == term {",
      '&& (l.zeroTermOnErrCompacted(l.term(maxIndex)) == term || bug == "old-term") {',
    ],
    ["log.go", "\treturn term > l.lastTerm() ||", '\treturn bug == "any-log" || term > l.lastTerm() ||'],
    ["raft.go", "\tr.Vote = state.Vote\n", '\tif bug != "unread-vote" {\n\t\tr.Vote = state.Vote\n\t}\n'],
  ])

  writeFileSync(join(gopath, etcdRaft, "bug.go"), 'package raft\n\nimport "os"\n\nvar bug = os.Getenv("PLANTED")\n')
  const program = join(gopath, "adapter")

  const env = {
    ...process.env,
    GO111MODULE: "off",
    GOPATH: gopath + delimiter + debianGoPath,
  }

  execFileSync("go", ["build", "-o", program, "./docs/adapters/go"], { cwd: courseRoot, env })
  return program
})

/** The command for the adapter around etcd's Raft, with one of the bugs that `buildEtcd` plants. */
export function etcdAdapter({ skip }: TestContext, bug: string): string {
  skip(
    !existsSync(join(debianGoPath, etcdRaft)) || !isInstalled("go", "version"),
    "needs Go and golang-etcd-server-dev",
  )
  return `PLANTED=${bug} "${buildEtcd(undefined)}"`
}

/**
 * Opens the last scene that a command's output names, and checks that it ends with the same violation as the trace.
 * @returns that violation
 */
export async function expectSameInLab(choice: ProgramChoice, out: string): Promise<Violation> {
  const labCommands = [...out.matchAll(/workshop lab (\S+) --/g)]
  const [, sceneName = ""] = labCommands.at(-1) ?? []
  const scene = findScene(sceneName)
  expect(JSON.stringify(scene)).not.toContain("adapter.py")

  const opened = openProgram(choice)
  onTestFinished(() => opened?.close())

  const { replay } = await loadProgram(opened)
  const last = replay(scene).stepRecords.at(-1)
  const violation = last?.broken ?? last?.brokenInvariant ?? expect.fail(`the scene violates nothing:\n${out}`)

  expect(violation.property).toBe(scene.title)
  expect(unwrap(out)).toContain(violation.what)
  return violation
}

/**
 * Runs a search that must find a violation of this property, which the lab must show too. A snapshot pins how the
 * violation is described.
 * @param property  a part of its name
 * @returns what the search prints
 */
export async function expectFinding(program: string, words: string, property: string): Promise<string> {
  const out = await runWithProgram(program, words, exitCodes.failure, "npx workshop lab ")
  const violation = await expectSameInLab({ program }, out)

  expect(violation.property).toContain(property)
  expect(withoutFolders(`${violation.property}: ${violation.what}`)).toMatchSnapshot()
  return out
}

/**
 * Makes a search that finds nothing. To save time, it is too short for a pass.
 * @returns what the search prints
 */
export async function expectNothingFound(program: string, words: string, output: string | RegExp): Promise<string> {
  const out = await runWithProgram(program, words, exitCodes.failure, output)

  expect(out.replace(/\s+/g, " ")).toMatch(tooFewTries)
  return out
}

/** Leaves out the adapter's temporary folder and its line numbers, for a snapshot. */
const withoutFolders = (text: string): string => text.replaceAll(/\(at .*?(\w+\.py):\d+\)/g, "(at $1)")

/** The numbered actions of a trace. */
export const actionsIn = (out: string): string =>
  withoutFolders(out.match(/^ *\d+\. .*/gm)?.join("\n") ?? expect.fail(out))

/** The items of a verdict's list of what was not tested. */
export const untestedIn = (out: string): readonly string[] => out.match(/(?<=^ {2}- ).*/gm) ?? expect.fail(out)

/** The edits that give the Python Raft snapshots. */
export const withSnapshots: readonly Edit[] = [
  inAdapter("import raft\n", "import raft, compacting\n"),
  inAdapter("TYPES = {", 'TYPES = {"Image": "InstallSnapshot", '),
  inAdapter("raft.Peer(", "compacting.Peer("),
  inAdapter(
    'if call["call"] == "timeout":',
    'if call["call"] == "snapshot":\n            self.peer.compact()\n        elif call["call"] == "timeout":',
  ),
  inAdapter("[(term, command) for term, command in self.peer.history]", "[]"),
  inAdapter(
    'servers[call["id"]].describe()',
    'compacting.describe(servers[call["id"]].peer, servers[call["id"]].describe())',
  ),
]
