import { execFileSync, spawn } from "node:child_process"
import { once } from "node:events"
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs"
import { delimiter, join } from "node:path"
import { describe, expect, onTestFinished, test, vi, type TestContext } from "vitest"
import { commandIn } from "../languages/pipe/command.ts"
import { Links } from "../languages/pipe/link.ts"
import { Pipe } from "../languages/pipe/pipe.ts"
import { memoize } from "../lib/memoize.ts"
import { root } from "../lib/stages.ts"
import { makeTree } from "../lib/trees.ts"
import { loadProgram } from "../raft/lab/load-raft.ts"
import { findScene } from "../raft/lab/saved-scenes.ts"
import { openProgram } from "../raft/program/index.ts"
import { applyEdits } from "../suite/mutants.ts"
import { patience, prints, runHere, toEnd } from "./clone.ts"
import { isInstalled, isRunning, makeFolder } from "./fixtures.ts"

/** `--program`, with the adapters in docs/adapters. Each planted bug has a seed that finds it at once. */

type Edit = readonly [file: string, find: string, replace: string]

function copyWith(from: string, to: string, edits: readonly Edit[]): void {
  cpSync(from, to, { recursive: true, dereference: true })
  for (const [file, find, replace] of edits)
    writeFileSync(join(to, file), applyEdits(readFileSync(join(to, file), "utf8"), [{ find, replace }], file))
}

/** Like `prints`, with a program. */
const withProgram = (program: string, words: string, code: number, output: string | RegExp): Promise<string> =>
  prints(words, code, output, (...args) => runHere(...args, "--program", program))

/** In a process of its own, since the program shares its standard error. */
const start = (...args: readonly string[]) => spawn(process.execPath, [join(root, "workshop/bin/workshop.js"), ...args])

const [pythonName = ""] = commandIn(join(root, "workshop/languages/python"))
const hasPython = isInstalled(pythonName, "--version")

/** The command for the Python adapter, with edits. */
function python({ skip }: TestContext, ...edits: readonly Edit[]): string {
  skip(!hasPython, "needs Python")
  const folder = makeFolder()
  copyWith(join(root, "docs/adapters/python"), folder, edits)
  return `${pythonName} "${join(folder, "adapter.py")}"`
}

const inRaft = (find: string, replace: string): Edit => ["raft.py", find, replace]
const inAdapter = (find: string, replace: string): Edit => ["adapter.py", find, replace]
const countsTwice = [
  inRaft("self.backers = {name}", "self.backers = [name]"),
  inRaft("backers.add(sender)", "backers.append(sender)"),
]
const savesNothing = inAdapter('self.done["save"][key] = value', "pass")

const pythonBugs: readonly (readonly [what: string, options: string, story: RegExp, ...Edit[]])[] = [
  [
    "votes twice",
    "--seed 13",
    /Seed 13 breaks a rule.*Election Safety: broken.* receives Ballot from/,
    inRaft("self.backed in (None, sender) and ", ""),
  ],
  ["counts a vote twice", "--servers 5 --seed 80", /Leader Completeness: broken.*add --ordered/, ...countsTwice],
  [
    "saves nothing",
    "--seed 2",
    /A vote is never forgotten .*: broken.*forgets its vote.*add --no-restarts/,
    savesNothing,
  ],
  [
    "commits an old entry, and sends many at once",
    "--seed 177",
    /Leader Completeness: broken/,
    inRaft("if self.epoch_before(length) == self.epoch:", "if True:"),
    inAdapter("batch=maxEntries", "batch=1000"),
  ],
  [
    "commits alone",
    "",
    /A committed entry is on a majority .*: broken.* only on n\d/,
    inRaft("[-self.majority]", "[-1]"),
  ],
  [
    "applies a command twice",
    "--schedules 3",
    /applied in order, each once .*: broken.* applied "/,
    inRaft("execute(self.history[self.decided][1])", "execute(self.history[max(0, self.decided - 1)][1])"),
  ],
  [
    "deletes a committed entry",
    "--schedules 3",
    /Committed entries stay in the log .*: broken/,
    inRaft(
      "        self.role = Follower()\n        self.world.restart_timer()\n",
      "        self.role = Follower()\n        self.history = self.history[: self.decided] if self.decided >= 0 else self.history\n",
    ),
  ],
  [
    "throws",
    "--schedules 3",
    /AssertionError\(\) \(at .*raft\.py:\d+\)/,
    inRaft("        if synced.ok:\n", "        assert synced.ok\n        if True:\n"),
  ],
]

describe("the Python adapter", () => {
  test("raises no alarm, and the verdict says what was tested", async (context) => {
    const program = python(context)
    await withProgram(program, "search --schedules 10", 0, /Tested: .*forgotten votes.*Not tested: - your own timers/)
    await withProgram(
      program,
      "simulate --servers 3 --seconds 2",
      0,
      /Safe and linearizable.*Not tested: - a change of leader.* no server crashed/,
    )
  })

  test("in a hunt, it is a warning to make no progress, and a failure never to answer a client", async (context) => {
    const mute = python(context, inAdapter("self.peer.on_pulse()", "pass"))
    await withProgram(mute, "simulate --faults nemesis --servers 2", 0, "does not count as a failure")
    const deaf = python(context, inRaft("self.backed in (None, sender) and ", "False and "))
    await withProgram(deaf, "simulate --until-failure --servers 2 --seeds 1", 1, "none received a reply")
  })

  test.for(pythonBugs)(
    "finds a Raft that %s, and the lab shows the same",
    async ([, options, story, ...edits], context) => {
      const program = python(context, ...edits)
      const out = await withProgram(
        program,
        `search ${options.includes("--schedules") ? "" : "--schedules 1"} ${options}`,
        1,
        story,
      )
      const scene = findScene(/workshop lab (\S+) --program/.exec(out)?.[1] ?? "")
      expect(JSON.stringify(scene)).not.toContain("adapter.py")
      const opened = openProgram({ program })
      onTestFinished(() => opened?.close())
      const last = (await loadProgram(opened)).replay({ ...scene, seed: 1 }).frames.at(-1)
      expect((last?.broken ?? last?.brokenLaw)?.property).toBe(scene.title)
    },
  )

  test("what a Raft relies on can be granted, and is then listed as not tested", async (context) => {
    const program = python(context, ...countsTwice, savesNothing)
    const words = "search --schedules 1 --seed 80 --servers 5 --ordered --no-restarts"
    await withProgram(program, words, 0, /Not tested: .*\(--no-restarts\) - .*\(--ordered\)/)
  })

  test("a Raft is spared the events that its design may rule out", async (context) => {
    const fussy =
      '        assert call["call"] in ("start", "receive") or (call["call"] == "timeout") != isinstance(self.peer.role, raft.Leader)\n'
    const program = python(context, inAdapter("    def handle(self, call):\n", `    def handle(self, call):\n${fussy}`))
    await withProgram(program, "search --schedules 3", 0, "no violation")
  })
})

const debian = "/usr/share/gocode"
const etcdRaft = "src/go.etcd.io/etcd/raft"

/** Builds the Go adapter once. The variable `PLANTED` turns on a bug. */
const buildEtcd = memoize((): string => {
  const gopath = makeTree("etcd")
  copyWith(join(debian, etcdRaft), join(gopath, etcdRaft), [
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
    GOCACHE: process.env.HOME ? "" : makeTree("go"),
    ...process.env,
    GO111MODULE: "off",
    GOPATH: gopath + delimiter + debian,
  }
  execFileSync("go", ["build", "-o", program, "./docs/adapters/go"], { cwd: root, env })
  return program
})

function etcd({ skip }: TestContext, bug: string): string {
  skip(!existsSync(join(debian, etcdRaft)) || !isInstalled("go", "version"), "needs Go and golang-etcd-server-dev")
  return `PLANTED=${bug} "${buildEtcd(undefined)}"`
}

describe("the Go adapter", () => {
  test("raises no alarm, although the log starts with a snapshot and the commit index is saved lazily", async (context) => {
    await withProgram(etcd(context, "none"), "search --schedules 15", 0, /Not tested: - when the election timer/)
    await withProgram(etcd(context, "none"), "simulate --servers 3 --seconds 2", 0, "Safe and linearizable")
  })

  test("a hunt finds Figure 8, and tells it", async (context) => {
    const story =
      /Leader Completeness: broken at .* Shrunk from .* To see it: npx workshop lab leader-completeness --program/
    await withProgram(etcd(context, "old-term"), "simulate --until-failure --seed 5 --seeds 1", 1, story)
  })

  test.for([
    ["old-term", 41, "Leader Completeness: broken"],
    ["any-log", 2, "Leader Completeness: broken"],
    ["unread-vote", 2, "A vote is never forgotten (section 5.2): broken"],
  ] as const)("finds the bug %s", async ([bug, seed, story], context) => {
    await withProgram(etcd(context, bug), `search --schedules 3 --seed ${seed}`, 1, story)
  })
})

describe("the adapter is blamed, and the call named, if it", () => {
  const onHeartbeat = (line: string): Edit => inAdapter("self.peer.on_pulse()", line)

  test.for<readonly [string, RegExp, Edit]>([
    ["exits", /exited with code 3 .*"heartbeat"/, onHeartbeat("sys.exit(3)")],
    [
      "prints something else",
      /not a JSON object: "hello\S*" .*"heartbeat"/,
      onHeartbeat('print("hello", file=replies)'),
    ],
    ["replies in the wrong shape", /wrong shape.* at commit .*"start"/, inAdapter("decided + 1", "decided")],
    ["misspells a field", /Unrecognized key: "voted"/, inAdapter('"vote":', '"voted":')],
    ["hides a first snapshot", /committed 1 entries, but shows 0/, inAdapter("decided + 1", "decided + 2")],
    [
      "appends later",
      /appends a command from an earlier `propose` .*"heartbeat"/,
      inAdapter(
        'self.peer.on_pulse()\n        elif call["call"] == "propose":\n            self.peer.submit(call["command"])',
        '[self.peer.submit(c) for c in vars(self).pop("held", [])]\n        elif call["call"] == "propose":\n            self.held = [call["command"]]',
      ),
    ],
    ["sends to nobody", /sends to "2"/, inAdapter('{"to": to,', '{"to": to[1] if to == "n2" else to,')],
    [
      "changes commands",
      /a command that nobody proposed.*"propose"/,
      inAdapter('submit(call["command"])', 'submit("!" + call["command"])'),
    ],
    [
      "is not deterministic",
      /is not deterministic.* send: .* send: .*"call":"(timeout|receive)"/,
      inAdapter('"text": text,', '"text": str(__import__("random").random()),'),
    ],
  ])("%s", async ([, message, edit], context) => {
    const blamed = new RegExp(`the adapter is at fault, not the Raft: it .*${message.source}`)
    await withProgram(python(context, edit), "search --schedules 3", 2, blamed)
  })

  test("is missing", async () => {
    const { code, err } = await toEnd(start("simulate", "--program", "no-such-adapter"))
    expect([code, err]).toEqual([2, expect.stringMatching(/adapter is at fault, not the Raft: it .*\n.*"start"/)])
  })
})

describe("the pipe", () => {
  /** Echoes lines. On "loop", it starts a second process, writes its id to a file, and never replies. */
  const script = `require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
    if (line === "twice") return console.log("a\\nb")
    if (!line.includes("loop") && !line.includes("start")) return console.log(line)
    const { pid } = require("child_process").spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"])
    require("fs").writeFileSync(__filename + ".pid", String(pid))
    console.log('{"busy":"here"}')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  })`
  const echo = (): string => join(makeFolder({ "echo.cjs": script }), "echo.cjs")
  const ends = (file: string) =>
    expect.poll(() => isRunning(Number(readFileSync(`${file}.pid`, "utf8"))), { timeout: patience }).toBe(false)

  test.for([false, true])("passes long and many lines, and ends what hangs (through the thread: %s)", async (relay) => {
    const [links, file] = [new Links(join(root, "workshop/languages/pipe"), relay), echo()]
    onTestFinished(links.close)
    const open = (...command: string[]): Pipe => new Pipe(links.open(command, root))
    const [pipe, limits] = [open(process.execPath, file), { start: 60, reply: 5 }]
    const lines = ["é".repeat(500_000), ...Array.from({ length: 5_000 }, (_, i) => String(i).repeat(30))]
    expect(pipe.ask(lines, limits)).toEqual({ lines })
    expect(pipe.ask(["twice"], limits).fault).toEqual({ kind: "unasked", line: "b" })
    const stuck = { lines: [], fault: { kind: "stuck", seconds: 0.1 }, busy: '{"busy":"here"}' }
    expect(open(process.execPath, file).ask(["loop"], { start: 60, reply: 0.1 })).toEqual(stuck)
    await ends(file)
    expect(open("no-such-program").ask(["x"], limits).fault?.kind).toBe("missing")
  })

  test("an adapter that hangs is blamed", () => {
    const program = openProgram({ program: `"${process.execPath}" "${echo()}"` }, { start: 60, reply: 0.1 })
    onTestFinished(() => program?.close())
    expect(() => program?.raft.initialNode("n1", ["n1"])).toThrow(
      /at fault, not the Raft: it did not reply.*\n.*"start"/,
    )
  })

  test("nothing is left running when the workshop is killed", async ({ skip }) => {
    skip(process.platform === "win32", "on Windows, a program's own children are only told that their input has ended")
    const file = echo()
    const child = start("search", "--program", `"${process.execPath}" "${file}"`)
    await vi.waitUntil(() => existsSync(`${file}.pid`) && readFileSync(`${file}.pid`, "utf8"), { timeout: patience })
    child.kill("SIGKILL")
    await once(child, "exit")
    await ends(file)
  })
})

test("a scene cannot start a program, and options that do not fit are refused", async () => {
  const scene = JSON.stringify({ version: 2, title: "", servers: 3, raft: "program", actions: "t1" })
  const file = join(makeFolder({ "scene.json": scene }), "scene.json")
  await prints("lab", 2, "add --program", (...args) => runHere(...args, file))
  await prints("search --ordered", 2, "only with --program")
  await prints("search --program x --bug vote-twice", 2, "cannot be used with")
})
