import { chmodSync } from "node:fs"
import { dirname, join } from "node:path"
import { afterEach, describe, expect, test, vi } from "vitest"
import { filesIn, hashFiles, readFiles } from "../../../../lib/files.ts"
import { prints, runHere } from "../../../helpers/run-here.ts"
import { makeFolder } from "../../../helpers/folder.ts"
import { hasCurrentGo, makeCourse, rename } from "./course.ts"
import { expectSameInLab, type Edit } from "../adapters.ts"

/** `--mit`, with threads around our own Go solution. Each planted bug has a seed that finds it at once. */

/** Like `prints`, with a Raft's folder. */
const withMit = (folder: string, words: string, code: number, output: string | RegExp): Promise<string> =>
  prints(words, code, output, (...args) => runHere(...args, "--mit", folder))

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

/** A second log, whose slice is overwritten in place and never shortened. */
const withRemains = [
  inShell("type Raft struct {", "type Raft struct {\nrows []Entry\nbase, end int"),
  inShell("\tgo rf.ticker()", "rf.persist()\ngo rf.ticker()"),
  inShell(
    "\tvar state bytes.Buffer",
    `now := rf.node.Log
    if rf.base != now.Base.Index { rf.rows = nil }
    rf.rows = append(rf.rows, now.Entries[copy(rf.rows, now.Entries):]...)
    rf.base, rf.end = now.Base.Index, lastIndex(now)
    var state bytes.Buffer`,
  ),
]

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
    /went wrong: the program crashed.*broken.*receives InstallSnapshot .* brings the program down/,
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

describe.runIf(hasCurrentGo())("--mit", () => {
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

  test("entries beyond the end of a log are not taken for a part of it", async () => {
    const words = "search --schedules 1 --seed 79 --fields log=rows,first=base"
    await withMit(makeCourse(2023, ...withRemains), words, 0, "no violation")
  })

  test.for(bugs)("a Raft that %s gets a story, which the lab can show", async ([, seed, story, ...edits]) => {
    const mit = makeCourse(2023, ...edits)
    const out = await withMit(mit, `search --schedules 1 --seed ${seed}`, 1, story)
    await expectSameInLab({ mit }, out)
  })

  test("fields are recognized by their values, and have to be named if these do not decide", async () => {
    const renamed = { Entries: "Rows", entries: "rows", CommitIndex: "Safe", LastApplied: "Done", votedFor: "backs" }
    const folder = makeCourse(2023)
    rename(folder, renamed)
    const tie =
      /cannot recognize the commit index: it could be node\.Done or node\.Safe\. Name it with --fields commit=/
    await withMit(folder, "search", 2, tie)
    await withMit(folder, "search --fields commit=node.CurrentTerm", 2, "its values did not fit the commit index")
    const found = "(log=node.Log.Rows, commit=node.Safe, vote=backs, first=node.Log.Base.Index)"
    await withMit(folder, "search --schedules 1 --fields commit=node.Safe", 0, found)
  })

  test("a folder without a Raft, and a Raft that does not compile, get one line each", async () => {
    const folder = makeCourse(2023, inShell("\trf.resetTimer()\n\tgo", "\trf.resetTime()\n\tgo"))
    await withMit(dirname(folder), "search", 2, /func Make.*try its subfolder raft $/)
    await withMit(folder, "search", 2, /does not compile: raft\/raft\.go:48: rf\.resetTime undefined[^#]*$/)
  })
})
