import { chmodSync } from "node:fs"
import { dirname, join } from "node:path"
import { afterEach, describe, expect, test, vi } from "vitest"
import { filesIn, hashFiles, readFiles } from "../../../../lib/files.ts"
import { findGo } from "../../../../raft/program/mit/go.ts"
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

/** Correct Rafts in which much happens in one step. With its options, each once got a false verdict. */
const crowded: readonly (readonly [what: string, options: string, ...Edit[]])[] = [
  [
    "keeps its lock during every Call",
    "--servers 7 --seed 3 --schedules 12",
    inShell("\tvar reply Event\n", "var reply Event\nrf.mu.Lock()\ndefer rf.mu.Unlock()\n"),
    inShell("\t\trf.mu.Lock()\n\t\trf.handle(reply, nil)\n\t\trf.mu.Unlock()\n", "rf.handle(reply, nil)\n"),
  ],
  [
    "always has goroutines waiting for its lock",
    "--seed 38 --schedules 1",
    inShell(
      "\tgo rf.ticker()",
      "go func() { for { rf.mu.Lock(); time.Sleep(20 * time.Millisecond); rf.mu.Unlock() } }()\ngo rf.ticker()",
    ),
  ],
  [
    "asks for pre-votes, and keeps an old vote in its field",
    "--seed 6 --schedules 1",
    inShell(
      "rf.node, rf.votedFor = node, number(node.VotedFor)",
      'if rf.node = node; node.VotedFor != "" { rf.votedFor = number(node.VotedFor) }',
    ),
    inShell(
      "}\n\n// InstallSnapshot",
      `if args.Type == "RequestVote" { go rf.call("PreVote", Event{To: args.From, Term: rf.node.CurrentTerm}) }
      }
      func (rf *Raft) PreVote(args *Event, reply *Event) { reply.VoteGranted = true }
      // InstallSnapshot`,
    ),
  ],
]

/**
 * Uses a Go that claims to have this version and folder.
 * @param build  what it does otherwise, in the shell's words
 */
function pretendGo(version: string, root = "/nowhere", build = ""): void {
  const script = `#!/bin/sh\nif [ $1 = env ]; then echo ${version}; echo "${root}"; exit; fi\n${build}`
  const go = join(makeFolder({ go: script }), "go")
  chmodSync(go, 0o755)
  vi.stubEnv("WORKSHOP_GO", go)
}

afterEach(() => vi.unstubAllEnvs())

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
    /never hangs: broken.* hangs: a goroutine is blocked sending on a channel at raft\.go:175, and holds the lock taken at raft\.go:91\. Goroutines wait .*until Snapshot returns/,
    inShell("\trf.toApply = append(rf.toApply, m)\n", "rf.applyCh <- m\n"),
  ],
  [
    "returns without releasing its lock",
    2,
    /hangs: a function has returned without releasing the lock taken at raft\.go:98/,
    inShell("\tdefer rf.mu.Unlock()\n\tindex, own :=", "index, own :="),
  ],
  [
    "gives a snapshot the current term",
    32,
    /entry 1 of term 2, but the committed entry 1 is from term 1.* n1 \| \(2\)/,
    inShell("index, *termAt(rf.node.Log, index),", "index, rf.node.CurrentTerm,"),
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
  test("no Go", async () => {
    vi.stubEnv("WORKSHOP_GO", "no-such-go")
    await withMit(makeFolder(), "search", 2, /Go 1\.25 to .*"no-such-go" was not found\. Install Go/)
  })

  test.for([
    ["go1.19.8", "is go1.19.8"],
    ["go1.250", "does not fit go1.250 in /nowhere"],
  ] as const)("%s", async ([version, problem]) => {
    pretendGo(version)
    await withMit(makeFolder(), "search", 2, `${problem}. Install Go 1.`)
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

  test("a newer Go is used if it passes the self-test, and the Raft is not blamed if it does not", async () => {
    const { command, root } = findGo()
    const folder = makeCourse(2023)
    const build = `exec "${command}" "$@"`
    pretendGo("go1.97rc1", root, build)
    await withMit(folder, "search --schedules 1", 0, /go1\.97rc1, but it passes our self-test.*no violation/)
    pretendGo("go1.98.0", root, `cp "${root}/src/math/rand/rng.go" overlay/math/rand/\n${build}`)
    await withMit(folder, "search --schedules 1", 2, /fails our self-test of determinism\. Install Go 1\./)
    pretendGo("go1.99.0", root, "exit 1")
    await withMit(folder, "search --schedules 1", 2, /cannot build our code.*Install Go 1\./)
  })

  test.for(crowded)("a Raft passes that %s", async ([, options, ...edits]) => {
    await withMit(makeCourse(2023, ...edits), `search ${options}`, 0, "no violation")
  })

  test("a field is not taken for the vote because of its name alone", async () => {
    const fromOne = inShell("node, number(node.VotedFor)", "node, number(node.VotedFor)+1")
    await withMit(makeCourse(2023, fromOne), "search --schedules 1", 0, /CommitIndex, first=.*- forgotten votes/)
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
