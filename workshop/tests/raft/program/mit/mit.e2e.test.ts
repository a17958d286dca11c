/**
 * Tests `--mit`, which runs a Raft written for MIT's course. The Raft here is our own Go solution, with the goroutines
 * and locks of `raft.go` around it. Each planted bug has a seed that finds it at once.
 */
import { chmodSync } from "node:fs"
import { dirname, join } from "node:path"
import { afterEach, describe, expect, test, vi } from "vitest"
import { filesIn, hashFiles, readFiles } from "../../../../lib/files.ts"
import { findGo } from "../../../../raft/program/mit/go.ts"
import { exitCodes, expectExit, expectUsageError, runInProcess } from "../../../helpers/run-here.ts"
import { makeFolder } from "../../../helpers/folder.ts"
import { hasCurrentGo, makeCourse, renameWords } from "./course.ts"
import { expectSameInLab, type Edit } from "../adapters.ts"

/** Runs `workshop … --mit FOLDER`, and checks its exit code and output. */
const runWithMit = (folder: string, words: string, code: number, output: string | RegExp): Promise<string> =>
  expectExit(words, code, output, (...args) => runInProcess(...args, "--mit", folder))

const inRaftGo = (find: string, replace: string): Edit => ["raft.go", find, replace]

/** Nothing here is wrong, but each would hang, or differ from run to run, if the adapter did not allow for it. */
const awkward = [
  inRaftGo("\t\t\trf.hasWork.Wait()\n", "rf.mu.Unlock()\nrf.mu.Lock()\n"),
  inRaftGo("rand.Intn(300)", "shared.Intn(300)"),
  inRaftGo("type Raft struct {", "var shared = rand.New(rand.NewSource(1))\nvar sent int\ntype Raft struct {"),
  inRaftGo("\tvar reply Event\n", 'var reply Event\nsent++\nargs.Index = sent\nfmt.Println("sending")\n'),
  [
    "log_replication.go",
    "\tsort.Slice(servers, func(i, j int) bool { return servers[i] < servers[j] })",
    "_ = sort.Ints",
  ],
] as const

/** A second log, whose slice is overwritten in place and never shortened. */
const withRemains = [
  inRaftGo("type Raft struct {", "type Raft struct {\nrows []Entry\nbase, end int"),
  inRaftGo("\tgo rf.ticker()", "rf.persist()\ngo rf.ticker()"),
  inRaftGo(
    "\tvar state bytes.Buffer",
    `now := rf.node.Log
    if rf.base != now.Base.Index { rf.rows = nil }
    rf.rows = append(rf.rows, now.Entries[copy(rf.rows, now.Entries):]...)
    rf.base, rf.end = now.Base.Index, lastIndex(now)
    var state bytes.Buffer`,
  ),
]

/** Correct Rafts in which much happens in one step. With its options, each once got a false verdict. */
const busyRafts = [
  {
    what: "keeps its lock during every Call",
    options: "--servers 7 --seed 3 --schedules 12",
    edits: [
      inRaftGo("\tvar reply Event\n", "var reply Event\nrf.mu.Lock()\ndefer rf.mu.Unlock()\n"),
      inRaftGo("\t\trf.mu.Lock()\n\t\trf.handle(reply, nil)\n\t\trf.mu.Unlock()\n", "rf.handle(reply, nil)\n"),
    ],
  },
  {
    what: "always has goroutines waiting for its lock",
    options: "--seed 38 --schedules 1",
    edits: [
      inRaftGo(
        "\tgo rf.ticker()",
        "go func() { for { rf.mu.Lock(); time.Sleep(20 * time.Millisecond); rf.mu.Unlock() } }()\ngo rf.ticker()",
      ),
    ],
  },
  {
    what: "asks for pre-votes, and keeps an old vote in its field",
    options: "--seed 6 --schedules 1",
    edits: [
      inRaftGo(
        "rf.node, rf.votedFor = node, number(node.VotedFor)",
        'if rf.node = node; node.VotedFor != "" { rf.votedFor = number(node.VotedFor) }',
      ),
      inRaftGo(
        "}\n\n// InstallSnapshot",
        `if args.Type == "RequestVote" { go rf.call("PreVote", Event{To: args.From, Term: rf.node.CurrentTerm}) }
      }
      func (rf *Raft) PreVote(args *Event, reply *Event) { reply.VoteGranted = true }
      // InstallSnapshot`,
      ),
    ],
  },
]

/**
 * Uses a Go that claims to have this version and folder.
 * @param build  the shell commands that it runs for anything but `go env`
 */
function useFakeGo(version: string, root = "/nowhere", build = ""): void {
  const script = `#!/bin/sh\nif [ $1 = env ]; then echo ${version}; echo "${root}"; exit; fi\n${build}`
  const go = join(makeFolder({ go: script }), "go")
  chmodSync(go, 0o755)
  vi.stubEnv("WORKSHOP_GO", go)
}

afterEach(() => vi.unstubAllEnvs())

const bugs: readonly { what: string; seed: number; story: RegExp; edits: readonly Edit[] }[] = [
  {
    what: "does not save its vote",
    seed: 2,
    story: /A vote is never forgotten .*: broken.* crashes and restarts.* forgets its vote/,
    edits: [inRaftGo("VotedFor: rf.node.VotedFor, ", "")],
  },
  {
    what: "panics when a late request ends in its snapshot",
    seed: 3,
    story: /broken.*receives RequestVote from n\d \([^)]*LastLogIndex: 0.*panic: runtime error: .*\(at raft\.go:\d+\)/,
    edits: [inRaftGo("min(discarded, len(event.Entries))", "discarded")],
  },
  {
    what: "keeps its lock while it sends on applyCh",
    seed: 3,
    story:
      /never hangs: broken.* hangs: a goroutine is blocked sending on a channel at raft\.go:175, and holds the lock taken at raft\.go:91\. Goroutines wait .*until Snapshot returns/,
    edits: [inRaftGo("\trf.toApply = append(rf.toApply, m)\n", "rf.applyCh <- m\n")],
  },
  {
    what: "returns without releasing its lock",
    seed: 2,
    story: /hangs: a function has returned without releasing the lock taken at raft\.go:98/,
    edits: [inRaftGo("\tdefer rf.mu.Unlock()\n\tindex, own :=", "index, own :=")],
  },
  {
    what: "gives a snapshot the current term",
    seed: 32,
    story: /entry 1 of term 2, but the committed entry 1 is from term 1.* n1 \| \(2\)/,
    edits: [inRaftGo("index, *termAt(rf.node.Log, index),", "index, rf.node.CurrentTerm,")],
  },
  {
    what: "overflows its stack when it gets a snapshot",
    seed: 2,
    story: /went wrong: the program crashed.*broken.*receives InstallSnapshot .* brings the program down/,
    edits: [
      inRaftGo("\tindex, own :=", "var forever func()\nforever = func() { forever() }\nforever()\nindex, own :="),
    ],
  },
  {
    what: "applies from several goroutines",
    seed: 6,
    story: /applied in order.*: broken.*A goroutine is held back at raft\.go:\d+/,
    edits: [inRaftGo("\t\trf.applyCh <- next\n", "go func() { rf.applyCh <- next }()\n")],
  },
]

describe.runIf(process.platform !== "win32")("what --mit cannot work with", () => {
  test("no Go", async () => {
    vi.stubEnv("WORKSHOP_GO", "no-such-go")
    await runWithMit(
      makeFolder(),
      "search",
      exitCodes.usageError,
      /Go 1\.25 to .*"no-such-go" was not found\. Install Go/,
    )
  })

  test.for([
    ["go1.19.8", "is go1.19.8"],
    ["go1.250", "does not fit go1.250 in /nowhere"],
  ] as const)("%s", async ([version, problem]) => {
    useFakeGo(version)
    await runWithMit(makeFolder(), "search", exitCodes.usageError, `${problem}. Install Go 1.`)
  })

  test("wrong options", async () => {
    await runWithMit("no-such-folder", "search", exitCodes.usageError, "this is not a folder")
    await runWithMit(".", "search --fields leader=boss", exitCodes.usageError, "expected pairs such as")

    await expectUsageError("search --fields log=entries", "only with --mit")
  })
})

describe.runIf(hasCurrentGo())("--mit", () => {
  test("a correct Raft of 2021 passes, with snapshots, and its folder is not changed", async () => {
    const folder = makeCourse(2021)
    const contents = (): string => hashFiles(readFiles(filesIn(".", dirname(folder)), dirname(folder)))
    const before = contents()

    const out = await runWithMit(
      folder,
      "search --schedules 12",
      exitCodes.success,
      /no violation.*Tested: [^.]*votes[^.]*snapshots/,
    )

    expect(out).not.toMatch(/(sending|saving) snapshots|adapter/)
    expect(contents()).toBe(before)

    await runWithMit(folder, "simulate --seconds 3 --servers 3", exitCodes.success, "linearizable")
  })

  test("a Raft of 2026 passes that polls without sleeping, prints, and shares variables between servers", async () => {
    await runWithMit(makeCourse(2026, ...awkward), "search --schedules 2", exitCodes.success, "no violation")
  })

  test("a newer Go is used if it passes the self-test, and the Raft is not blamed if it does not", async () => {
    const { command, root } = findGo()
    const folder = makeCourse(2023)
    const build = `exec "${command}" "$@"`

    useFakeGo("go1.97rc1", root, build)
    await runWithMit(
      folder,
      "search --schedules 1",
      exitCodes.success,
      /go1\.97rc1, but it passes our self-test.*no violation/,
    )

    useFakeGo("go1.98.0", root, `cp "${root}/src/math/rand/rng.go" overlay/math/rand/\n${build}`)
    await runWithMit(
      folder,
      "search --schedules 1",
      exitCodes.usageError,
      /fails our self-test of determinism\. Install Go 1\./,
    )

    useFakeGo("go1.99.0", root, "exit 1")
    await runWithMit(folder, "search --schedules 1", exitCodes.usageError, /cannot build our code.*Install Go 1\./)
  })

  for (const { what, options, edits } of busyRafts) {
    test(`a Raft passes that ${what}`, async () => {
      await runWithMit(makeCourse(2023, ...edits), `search ${options}`, exitCodes.success, "no violation")
    })
  }

  test("a field is not taken for the vote because of its name alone", async () => {
    const fromOne = inRaftGo("node, number(node.VotedFor)", "node, number(node.VotedFor)+1")
    await runWithMit(
      makeCourse(2023, fromOne),
      "search --schedules 1",
      exitCodes.success,
      /CommitIndex, first=.*- forgotten votes/,
    )
  })

  test("entries beyond the end of a log are not taken for a part of it", async () => {
    const words = "search --schedules 1 --seed 79 --fields log=rows,first=base"
    await runWithMit(makeCourse(2023, ...withRemains), words, exitCodes.success, "no violation")
  })

  for (const { what, seed, story, edits } of bugs) {
    test(`a Raft that ${what} gets a story, which the lab can show`, async () => {
      const mit = makeCourse(2023, ...edits)
      const out = await runWithMit(mit, `search --schedules 1 --seed ${seed}`, exitCodes.failure, story)

      await expectSameInLab({ mit }, out)
    })
  }

  test("fields are recognized by their values, and have to be named if these do not decide", async () => {
    const renamed = { Entries: "Rows", entries: "rows", CommitIndex: "Safe", LastApplied: "Done", votedFor: "backs" }
    const folder = makeCourse(2023)
    renameWords(folder, renamed)

    const tie =
      /cannot recognize the commit index: it could be node\.Done or node\.Safe\. Name it with --fields commit=/

    await runWithMit(folder, "search", exitCodes.usageError, tie)
    await runWithMit(
      folder,
      "search --fields commit=node.CurrentTerm",
      exitCodes.usageError,
      "its values did not fit the commit index",
    )

    const found = "(log=node.Log.Rows, commit=node.Safe, vote=backs, first=node.Log.Base.Index)"
    await runWithMit(folder, "search --schedules 1 --fields commit=node.Safe", exitCodes.success, found)
  })

  test("a folder without a Raft, and a Raft that does not compile, get one line each", async () => {
    const folder = makeCourse(2023, inRaftGo("\trf.resetTimer()\n\tgo", "\trf.resetTime()\n\tgo"))
    await runWithMit(dirname(folder), "search", exitCodes.usageError, /func Make.*try its subfolder raft $/)
    await runWithMit(
      folder,
      "search",
      exitCodes.usageError,
      /does not compile: raft\/raft\.go:48: rf\.resetTime undefined[^#]*$/,
    )
  })
})
