import { chmodSync } from "node:fs"
import { dirname, join } from "node:path"
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest"
import { filesIn, hashFiles, readFiles } from "../lib/files.ts"
import { messageOf } from "../lib/text/style.ts"
import { loadProgram } from "../raft/lab/load-raft.ts"
import { findScene } from "../raft/lab/saved-scenes.ts"
import { findGo } from "../raft/mit/go.ts"
import { openProgram } from "../raft/program/index.ts"
import { prints, runHere } from "./clone.ts"
import { makeFolder } from "./fixtures.ts"
import { makeCourse, rename, type Edit } from "./mit/course.ts"

/** `--mit`, with threads around our own Go solution. Each planted bug has a seed that finds it at once. */

/** Like `prints`, with a Raft's folder. */
const withMit = (folder: string, words: string, code: number, output: string | RegExp): Promise<string> =>
  prints(words, code, output, (...args) => runHere(...args, "--mit", folder))

const hasCurrentGo = ((): boolean => {
  try {
    return findGo().version !== ""
  } catch (error) {
    console.warn(`skipped: ${messageOf(error)}`)
    return false
  }
})()

const inShell = (find: string, replace: string): Edit => ["raft.go", find, replace]

/** Nothing here is wrong, but each would hang, or differ from run to run, if the adapter did not allow for it. */
const awkward = [
  inShell("\t\t\trf.hasWork.Wait()\n", "rf.mu.Unlock()\nrf.mu.Lock()\n"),
  inShell("rand.Intn(300)", "shared.Intn(300)"),
  inShell("type Raft struct {", "var shared = rand.New(rand.NewSource(1))\nvar sent int\ntype Raft struct {"),
  inShell("\tvar reply Event\n", 'var reply Event\nsent++\nargs.Index = sent\nfmt.Println("sending")\n'),
  [
    "log_replication.go",
    "\tsort.Slice(servers, func(i, j int) bool { return servers[i] < servers[j] })",
    "_ = sort.Ints",
  ],
] as const

const bugs: readonly (readonly [what: string, seed: number, story: RegExp, ...Edit[]])[] = [
  [
    "does not save its vote",
    2,
    /A vote is never forgotten .*: broken.* crashes and restarts.* forgets its vote/,
    inShell("VotedFor: rf.node.VotedFor, ", ""),
  ],
  [
    "panics when a late request ends in its snapshot",
    3,
    /broken.*receives RequestVote from n\d \([^)]*LastLogIndex: 0.*panic: runtime error: .*\(at the_log\.go:\d+\)/,
    ["the_log.go", "gone > len(entries) {", "false {"],
  ],
  [
    "keeps its lock while it sends on applyCh",
    3,
    /never hangs: broken.*The lock taken at raft\.go:\d+ is not released.*until Snapshot returns/,
    inShell("\trf.toApply = append(rf.toApply, m)\n", "rf.applyCh <- m\n"),
  ],
  [
    "overflows its stack when it gets a snapshot",
    2,
    /went wrong: the program crashed.*broken.*receives InstallSnapshot .* ends the program/,
    inShell("\tindex, own :=", "var forever func()\nforever = func() { forever() }\nforever()\nindex, own :="),
  ],
  [
    "applies from several goroutines",
    6,
    /applied in order.*: broken.*A goroutine is held back at raft\.go:\d+/,
    inShell("\t\trf.applyCh <- next\n", "go func() { rf.applyCh <- next }()\n"),
  ],
]

describe.runIf(process.platform !== "win32")("what --mit cannot work with", () => {
  afterEach(() => vi.unstubAllEnvs())

  test("no Go", async () => {
    vi.stubEnv("WORKSHOP_GO", "no-such-go")
    await withMit(makeFolder(), "search", 2, /needs Go 1\.25 or .*"no-such-go" was not found\. Install it/)
  })

  test.for(["go1.19.8", "go1.250"])("%s", async (version) => {
    const go = join(makeFolder({ go: `#!/bin/sh\necho ${version}; echo /nowhere` }), "go")
    chmodSync(go, 0o755)
    vi.stubEnv("WORKSHOP_GO", go)
    await withMit(makeFolder(), "search", 2, `is ${version}. Install it`)
  })

  test("wrong options", async () => {
    await withMit("no-such-folder", "search", 2, "this is not a folder")
    await withMit(".", "search --fields leader=boss", 2, "expected pairs such as")
    await prints("search --fields log=entries", 2, "only with --mit")
  })
})

describe.runIf(hasCurrentGo)("--mit", () => {
  test("a correct Raft of 2021 passes, with snapshots, and its folder is not changed", async () => {
    const folder = makeCourse(2021)
    const contents = (): string => hashFiles(readFiles(filesIn(".", dirname(folder)), dirname(folder)))
    const before = contents()
    const out = await withMit(folder, "search --schedules 12", 0, /no violation.*Tested: [^.]*votes[^.]*snapshots/)
    expect(out).not.toMatch(/(sending|saving) snapshots|adapter/)
    expect(contents()).toBe(before)
    await withMit(folder, "simulate --seconds 3 --servers 3", 0, "linearizable")
  })

  test("a Raft of 2026 passes that polls without sleeping, prints, and shares variables between servers", async () => {
    await withMit(makeCourse(2026, ...awkward), "search --schedules 2", 0, "no violation")
  })

  test.for(bugs)("a Raft that %s gets a story, which the lab can show", async ([, seed, story, ...edits]) => {
    const mit = makeCourse(2023, ...edits)
    const out = await withMit(mit, `search --schedules 1 --seed ${seed}`, 1, story)
    const scene = findScene(/workshop lab (\S+) --mit "/.exec(out)?.[1] ?? "")
    const opened = openProgram({ mit })
    onTestFinished(() => opened?.close())
    const last = (await loadProgram(opened)).replay({ ...scene, seed: 1 }).frames.at(-1)
    expect((last?.broken ?? last?.brokenLaw)?.property).toBe(scene.title)
  })

  test("fields are recognized by their values, and have to be named if these do not decide", async () => {
    const renamed = { Entries: "Rows", entries: "rows", CommitIndex: "Safe", LastApplied: "Done", votedFor: "backs" }
    const folder = makeCourse(2023)
    rename(folder, renamed)
    const tie =
      /cannot recognize the commit index: it could be node\.Done or node\.Safe\. Name it with --fields commit=/
    await withMit(folder, "search", 2, tie)
    await withMit(folder, "search --fields commit=safe", 2, "has no such field")
    const found = "(log=node.Log.Rows, commit=node.Safe, vote=backs, first=node.Log.Base.Index)"
    await withMit(folder, "search --schedules 1 --fields commit=node.Safe", 0, found)
  })

  test("a folder without a Raft, and a Raft that does not compile, get one line each", async () => {
    const folder = makeCourse(2023, inShell("\trf.resetTimer()\n\tgo", "\trf.resetTime()\n\tgo"))
    await withMit(dirname(folder), "search", 2, /func Make.*try its subfolder raft $/)
    await withMit(folder, "search", 2, /does not compile: raft\/raft\.go:49: rf\.resetTime undefined[^#]*$/)
  })
})
