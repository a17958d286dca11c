/**
 * Tests `--program` with the example adapters in docs/adapters, as they are and with planted bugs. A bug that the
 * checklist does not find comes with a seed that finds it at once.
 */
import { spawn } from "node:child_process"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { notJudged } from "../../../cli/commands/find-bugs/run-report.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { runToEnd } from "../../helpers/clone.ts"
import { exitCodes, expectUsageError, runInProcess } from "../../helpers/run-here.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { unwrap } from "../../helpers/text.ts"
import {
  expectNothingFound,
  etcdAdapter,
  expectFinding,
  inAdapter,
  inRaft,
  pythonAdapter,
  runWithProgram,
  untestedIn,
  type Edit,
} from "./adapters.ts"

/**
 * Starts `workshop …` in a process of its own. The adapter writes to the workshop's standard error, which only a
 * separate process lets the test capture.
 */
const start = (...args: readonly string[]) =>
  spawn(process.execPath, [join(courseRoot, "workshop/bin/workshop.js"), ...args])

const countsTwice = [
  inRaft("self.backers = {name}", "self.backers = [name]"),
  inRaft("backers.add(sender)", "backers.append(sender)"),
]

const savesNothing = inAdapter('self.done["save"][key] = value', "pass")

/** Reports each applied command together with an index, which this Python expression computes. */
const appliesWithIndex = (index: string): Edit =>
  inRaft(
    "execute(self.history[self.decided][1])",
    `execute({"index": ${index}, "command": self.history[self.decided][1]})`,
  )

const pythonBugs = [
  {
    behaviour: "votes twice",
    property: "A vote is never forgotten",
    mentions: "Ballot",
    edits: [inRaft("self.backed in (None, sender) and ", "")],
  },
  {
    behaviour: "counts a vote twice",
    property: "the votes of a majority",
    mentions: "--no-duplicates",
    edits: countsTwice,
  },
  {
    behaviour: "saves nothing",
    property: "Election Safety",
    mentions: "--no-restarts",
    edits: [savesNothing],
  },
  {
    behaviour: "commits an old entry, and sends many at once",
    options: "--seed 177",
    property: "Leader Completeness",
    edits: [
      inRaft("if self.epoch_before(length) == self.epoch:", "if True:"),
      inAdapter("batch=maxEntries", "batch=1000"),
    ],
  },
  {
    behaviour: "commits alone",
    property: "on a majority",
    edits: [inRaft("[-self.majority]", "[-1]")],
  },
  {
    behaviour: "applies a command twice",
    property: "applied in order",
    edits: [inRaft("execute(self.history[self.decided][1])", "execute(self.history[max(0, self.decided - 1)][1])")],
  },
  {
    behaviour: "applies a command with the wrong index",
    property: "applied in order",
    edits: [appliesWithIndex("self.decided")],
  },
  {
    behaviour: "deletes a committed entry",
    property: "Committed entries stay",
    edits: [
      inRaft(
        "        self.role = Follower()\n        self.world.restart_timer()\n",
        "        self.role = Follower()\n        self.world.restart_timer()\n        self.history = self.history[: self.decided] if self.decided >= 0 else self.history\n",
      ),
    ],
  },
  {
    behaviour: "throws",
    property: "never throws",
    mentions: "raft.py:",
    edits: [inRaft("        if synced.ok:\n", "        assert synced.ok\n        if True:\n")],
  },
]

describe("the Python adapter", () => {
  test("raises no alarm, and the verdict says what was tested", async (context) => {
    const program = pythonAdapter(context)
    const searched = await expectNothingFound(program, "search --schedules 5", "`base`")
    const simulated = await runWithProgram(program, "simulate --servers 3 --seconds 2", exitCodes.success, "✔")

    // One item is about snapshots, and five about what is never tested.
    expect(untestedIn(searched)).toHaveLength(6)
    expect(untestedIn(simulated)).toHaveLength(6)
  })

  test("may give the index of each command that it applies", async (context) => {
    const program = pythonAdapter(context, appliesWithIndex("self.decided + 1"))
    const out = await expectNothingFound(program, "search --schedules 3", "3 schedules")

    expect(out).not.toContain("`apply`") // it would be listed as not tested
  })

  test("in a hunt, it is a warning to make no progress, and a failure never to answer a client", async (context) => {
    // Both mistakes hide from the checklist, whose commands begin with x=.
    const isInChecklist = 'all(command[:2] == "x=" for _, command in self.peer.history)'
    const mute = pythonAdapter(context, inAdapter("self.peer.on_pulse()", `${isInChecklist} and self.peer.on_pulse()`))
    const warned = await runWithProgram(mute, "simulate --faults nemesis --servers 2", exitCodes.success, "✔")
    expect(unwrap(warned)).toContain(notJudged)

    const deaf = pythonAdapter(
      context,
      inAdapter("self.peer.submit(", 'call["command"][:2] == "x=" and self.peer.submit('),
    )
    await runWithProgram(deaf, "simulate --until-failure --servers 2 --seeds 1", exitCodes.failure, /✘ .* \d+ requests/)
  })

  for (const { behaviour, options = "", property, mentions = "", edits } of pythonBugs) {
    test(`finds a Raft that ${behaviour}, and the lab shows the same`, async (context) => {
      const program = pythonAdapter(context, ...edits)
      expect(await expectFinding(program, `search --schedules 1 ${options}`, property)).toContain(mentions)
    })
  }
})

describe("the design of a Raft", () => {
  test("what a Raft relies on can be granted, and is then listed as not tested", async (context) => {
    const program = pythonAdapter(context, ...countsTwice, savesNothing)
    const words = "search --schedules 1 --seed 80 --servers 5 --ordered --no-restarts"
    await runWithProgram(program, words, exitCodes.success, /\(--no-restarts\) .*\(--ordered\)/)
  })

  test("--no-duplicates grants only that", async (context) => {
    const words = "search --schedules 1 --seed 80 --servers 5 --no-duplicates"
    await runWithProgram(pythonAdapter(context, ...countsTwice), words, exitCodes.success, "(--no-duplicates)")

    const inOrder = inRaft(
      "        if message.epoch > self.epoch:\n",
      "        assert message.epoch >= vars(self).get(sender, 0)\n        vars(self)[sender] = message.epoch\n        if message.epoch > self.epoch:\n",
    )

    await runWithProgram(
      pythonAdapter(context, inOrder),
      "search --schedules 3 --no-duplicates",
      exitCodes.failure,
      "AssertionError",
    )
    await expectNothingFound(pythonAdapter(context, inOrder), "search --schedules 3 --ordered", "3 schedules")
  })

  test("a Raft is spared the events that its design may rule out", async (context) => {
    const fussy =
      '        assert call["call"] in ("start", "receive") or (call["call"] == "timeout") != isinstance(self.peer.role, raft.Leader)\n'
    const program = pythonAdapter(
      context,
      inAdapter("    def handle(self, call):\n", `    def handle(self, call):\n${fussy}`),
    )
    await expectNothingFound(program, "search --schedules 3", "3 schedules")
  })
})

describe("the Go adapter", () => {
  test("raises no alarm, although the log starts with a snapshot and the commit index is saved lazily", async (context) => {
    const program = etcdAdapter(context, "none")
    const searched = await expectNothingFound(program, "search --schedules 5", "`reset`")
    expect(searched).not.toContain("`base`") // it would be listed as not tested

    await runWithProgram(program, "simulate --servers 3 --seconds 2", exitCodes.success, "✔")
  })

  test("a hunt finds a bug that the checklist does not, and explains it", async (context) => {
    const trace = "npx workshop lab leader-completeness --program"
    await runWithProgram(
      etcdAdapter(context, "any-log"),
      "simulate --until-failure --seed 3 --seeds 1",
      exitCodes.failure,
      trace,
    )
  })

  test.for([
    { bug: "old-term", trace: "lab old-term" },
    { bug: "any-log", trace: "lab leader-completeness" },
    { bug: "unread-vote", trace: "lab vote-after-restart" },
  ])("finds the bug $bug", async ({ bug, trace }, context) => {
    await runWithProgram(etcdAdapter(context, bug), "search --schedules 3 --seed 2", exitCodes.failure, trace)
  })
})

describe("the adapter is blamed, and the call named, if it", () => {
  const onHeartbeat = (line: string): Edit => inAdapter("self.peer.on_pulse()", line)

  test.for<readonly [string, RegExp, Edit]>([
    ["exits at once", /\b3\b.*"start"/, inAdapter("servers = {}", "sys.exit(3)")],
    [
      "exits only once",
      /deterministic.*"heartbeat"/,
      onHeartbeat('os.path.exists(__file__ + "!") or (open(__file__ + "!", "w"), sys.exit(3))'),
    ],
    ["prints something else", /"hello\S*" .*"heartbeat"/, onHeartbeat('print("hello", file=replies)')],
    ["replies in the wrong shape", / at commit .*"start"/, inAdapter("decided + 1", "decided")],
    ["misspells a field", /Unrecognized key: "voted"/, inAdapter('"vote":', '"voted":')],
    ["has a huge base", /index 4294967295/, inAdapter('"commit":', '"base": {"index": 2**32 - 1}, "commit":')],
    ["hides a first snapshot", /\b1\b.*\b0\b/, inAdapter("decided + 1", "decided + 2")],
    [
      "appends later",
      /`propose` .*"heartbeat"/,
      inAdapter(
        'self.peer.on_pulse()\n        elif call["call"] == "propose":\n            self.peer.submit(call["command"])',
        'self.peer.on_pulse()\n            [self.peer.submit(c) for c in vars(self).pop("held", [])]\n        elif call["call"] == "propose":\n            self.held = [call["command"]]',
      ),
    ],
    ["sends to nobody", /"2"/, inAdapter('{"to": to,', '{"to": to[1] if to == "n2" else to,')],
    ["changes commands", /"!.*"propose"/, inAdapter('submit(call["command"])', 'submit("!" + call["command"])')],
    [
      "is not deterministic",
      /deterministic.* send: .* send: .*"call":"(timeout|receive)"/,
      inAdapter('"text": text,', '"text": str(__import__("random").random()),'),
    ],
  ])("%s", async ([, message, edit], context) => {
    const program = pythonAdapter(context, edit)
    const { code, err } = await runInProcess("search", "--schedules", "3", "--program", program)

    expect(code).toBe(exitCodes.usageError)
    expect(unwrap(err)).toMatch(message)
    expect(err.split("\n", 1)[0]).toMatchSnapshot()
  })

  test("is missing", async () => {
    const { code, err } = await runToEnd(start("simulate", "--program", "no-such-adapter"))

    expect(code).toBe(2)
    expect(err).toMatch(/^workshop: .*adapter.*\n.*"start"/m)
  })
})

test("a scene cannot start a program", async () => {
  const scene = JSON.stringify({ version: 2, title: "", servers: 3, raft: "program", actions: "t1" })
  const file = join(makeFolder({ "scene.json": scene }), "scene.json")

  await expectUsageError("lab", "--program", (...args) => runInProcess(...args, file))
})
