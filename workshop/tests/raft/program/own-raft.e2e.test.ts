import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { Links } from "../../../languages/pipe/link.ts"
import { Pipe } from "../../../languages/pipe/pipe.ts"
import { root } from "../../../lib/root.ts"
import { openProgram } from "../../../raft/program/index.ts"
import { patience, toEnd } from "../../helpers/clone.ts"
import { prints, runHere } from "../../helpers/run-here.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { isRunning } from "../../../lib/trees.ts"
import { etcd, expectSameInLab, inAdapter, inRaft, python, withProgram, type Edit } from "./adapters.ts"

/** `--program`, with the adapters in docs/adapters. Each planted bug has a seed that finds it at once. */

/** In a process of its own, since the program shares its standard error. */
const start = (...args: readonly string[]) => spawn(process.execPath, [join(root, "workshop/bin/workshop.js"), ...args])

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
  ["counts a vote twice", "--servers 5 --seed 80", /Leader Completeness: broken.*add --no-duplicates/, ...countsTwice],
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
    /applied in order, each once .*: broken.* applied x=1, but the next command is x=2.* applies x=1/,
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
    /never throws an exception: broken.* AssertionError\(\) \(at .*raft\.py:\d+\)/,
    inRaft("        if synced.ok:\n", "        assert synced.ok\n        if True:\n"),
  ],
]

describe("the Python adapter", () => {
  test("raises no alarm, and the verdict says what was tested", async (context) => {
    const program = python(context)
    await withProgram(
      program,
      "search --schedules 10",
      0,
      /Tested: .*forgotten votes.*Not tested: - snapshots.* - your own timers/,
    )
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

      await expectSameInLab({ program }, out)
    },
  )
})

describe("the design of a Raft", () => {
  test("what a Raft relies on can be granted, and is then listed as not tested", async (context) => {
    const program = python(context, ...countsTwice, savesNothing)
    const words = "search --schedules 1 --seed 80 --servers 5 --ordered --no-restarts"
    await withProgram(program, words, 0, /Not tested: .*\(--no-restarts\) - .*\(--ordered\)/)
  })

  test("--no-duplicates grants only that", async (context) => {
    const words = "search --schedules 1 --seed 80 --servers 5 --no-duplicates"
    await withProgram(
      python(context, ...countsTwice),
      words,
      0,
      /Not tested: .*duplicated messages \(--no-duplicates\)/,
    )

    const inOrder = inRaft(
      "        if message.epoch > self.epoch:\n",
      "        assert message.epoch >= vars(self).get(sender, 0)\n        vars(self)[sender] = message.epoch\n        if message.epoch > self.epoch:\n",
    )

    await withProgram(python(context, inOrder), "search --schedules 3 --no-duplicates", 1, "AssertionError")
    await withProgram(python(context, inOrder), "search --schedules 3 --ordered", 0, "no violation")
  })

  test("a Raft is spared the events that its design may rule out", async (context) => {
    const fussy =
      '        assert call["call"] in ("start", "receive") or (call["call"] == "timeout") != isinstance(self.peer.role, raft.Leader)\n'
    const program = python(context, inAdapter("    def handle(self, call):\n", `    def handle(self, call):\n${fussy}`))
    await withProgram(program, "search --schedules 3", 0, "no violation")
  })
})

describe("the Go adapter", () => {
  test("raises no alarm, although the log starts with a snapshot and the commit index is saved lazily", async (context) => {
    await withProgram(
      etcd(context, "none"),
      "search --schedules 15",
      0,
      /Tested: .* snapshots\. .*Not tested: - when the election timer/,
    )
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
    ["exits at once", /exited with code 3 .*"start"/, inAdapter("servers = {}", "sys.exit(3)")],
    [
      "exits only once",
      /is not deterministic. Once, but not after the same calls again, .* exits with code 3 .*"heartbeat"/,
      onHeartbeat('os.path.exists(__file__ + "!") or (open(__file__ + "!", "w"), sys.exit(3))'),
    ],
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

    expect(code).toBe(2)
    expect(err).toMatch(/adapter is at fault, not the Raft: it .*\n.*"start"/)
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
    const links = new Links(join(root, "workshop/languages/pipe"), relay)
    const file = echo()
    onTestFinished(links.close)
    const open = (...command: string[]): Pipe => new Pipe(links.open(command, root))
    const pipe = open(process.execPath, file)
    const limits = { start: 60, reply: 5 }
    const lines = ["é".repeat(500_000), ...Array.from({ length: 5_000 }, (_, i) => String(i).repeat(30))]

    expect(pipe.ask(lines, limits)).toEqual({ lines })
    expect(pipe.ask(["twice"], limits).fault).toEqual({ kind: "unasked", line: "b" })

    const stuck = { lines: [], fault: { kind: "stuck", seconds: 0.1 }, busy: '{"busy":"here"}' }
    expect(open(process.execPath, file).ask(["loop"], { start: 60, reply: 0.1 })).toEqual(stuck)

    await ends(file)
    expect(open("no-such-program").ask(["x"], limits).fault?.kind).toBe("missing")
  })

  test("an adapter that hangs before it has started any server is blamed", () => {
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
