/**
 * Tests the trace that `search` prints for a failure: hangs and exits, an adapter's choices and notes, warnings, and
 * more than one finding.
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { join } from "node:path"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { courseRoot } from "../../../lib/roots.ts"
import { loadTesting } from "../../../raft/loader/loader.ts"
import { openProgram } from "../../../raft/program/index.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { exitCodes, expectFailure, expectSuccess } from "../../helpers/run-here.ts"
import {
  expectNothingFound,
  actionsIn,
  expectFinding,
  expectSameInLab,
  inAdapter,
  inRaft,
  pythonAdapter,
  runWithProgram,
  type Edit,
} from "./adapters.ts"

const onVote = (line: string): Edit =>
  inRaft("    def on_vote(self, sender, vote):\n", `    def on_vote(self, sender, vote):\n        ${line}\n`)

const inReply = (fields: string): Edit => inAdapter("            **done,\n", `            **done, ${fields},\n`)

describe("a Raft gets its trace if it", () => {
  test.for<readonly [mistake: string, property: string, edit: Edit]>([
    ["exits", "never exits", onVote('__import__("os")._exit(3)')],
    [
      "is reported to hang",
      "never hangs",
      inAdapter(
        "self.peer.on_silence()",
        `print('{"hang":"deadlock","where":"here:1","note":"Two threads wait."}', file=replies, flush=True); input(); sys.exit(9)`,
      ),
    ],
    [
      "throws when it restarts",
      "never throws",
      inRaft("        self.decided = -1", "        assert not stored\n        self.decided = -1"),
    ],
  ])("%s", async ([, property, edit], context) => {
    const out = await expectFinding(pythonAdapter(context, edit), "search --schedules 20", property)
    expect(actionsIn(out)).toMatchSnapshot()
  })

  test("loops for ever", async (context) => {
    const program = openProgram(
      { program: pythonAdapter(context, onVote("while True: pass")) },
      { start: 60, reply: 0.5 },
    )
    onTestFinished(() => program?.close())
    const { raft, invariants } = program ?? expect.fail()

    const testing = await loadTesting(referenceSource, invariants)
    const { schedule } = testing.search({ raft, servers: 3, seed: 1, schedules: 1 }).found ?? expect.fail()

    expect(testing.replay(raft, schedule).violation?.property).toContain("never hangs")
    expect(actionsIn(testing.explain(raft, schedule)).split("\n").at(-1)).toContain("Vote")
  })
})

test("a missing flush gets a hint, long before the adapter's time is up", async (context) => {
  const program = pythonAdapter(
    context,
    inAdapter("replies = sys.stdout", 'replies = open(1, "w", closefd=False)'),
    inAdapter(", flush=True", ""),
  )

  const child = spawn(process.execPath, [join(courseRoot, "workshop/bin/workshop.js"), "search", "--program", program])
  onTestFinished(() => {
    child.kill()
  })

  const firstOutput = String(await once(child.stderr, "data"))
  expect(firstOutput).toMatch(/flush/)
})

test("a trace has the choices that it needs, and their notes", async (context) => {
  const program = pythonAdapter(
    context,
    inReply('"choices": ["a cat walks by", "the guard falls asleep (50%)"], "note": vars(self).pop("note", None)'),
    inAdapter(
      'if call["call"] == "timeout":',
      'if call["call"] == "choose":\n            self.peer.asleep = "guard" in call["choice"]\n            self.note = "It snores."\n        elif call["call"] == "timeout":',
    ),
    onVote('assert not vars(self).get("asleep")'),
  )

  const out = await runWithProgram(
    program,
    "search --schedules 5",
    exitCodes.failure,
    /the guard falls asleep \(50%\).* It snores\./,
  )

  expect(out).not.toContain("a cat")
  await expectSameInLab({ program }, out)
})

test("a server that has had a choice may append a command after the call propose", async (context) => {
  const program = pythonAdapter(
    context,
    inReply('"choices": ["commands are held back"]'),
    inAdapter(
      'if call["call"] == "timeout":',
      `if call["call"] == "choose":
            self.held = []
        elif call["call"] == "propose" and "held" in vars(self):
            self.held.append(call["command"])
        elif call["call"] == "heartbeat" and vars(self).get("held"):
            self.peer.submit(self.held.pop(0))
        elif call["call"] == "timeout":`,
    ),
  )

  const out = await expectNothingFound(program, "search --schedules 5", "5 schedules")
  expect(out).not.toContain("`choices`") // it would be listed as not tested if no choice had been made
})

test("a program is started again when it asks for that, and its servers go on", async (context) => {
  const wearsOut = inAdapter(
    "    call = json.loads(line)\n",
    '    call = json.loads(line)\n    age = globals().get("age", 0) + 1\n    assert age < 700\n',
  )
  const program = pythonAdapter(context, wearsOut, inReply('"retire": age > 350'))
  await expectNothingFound(program, "search --schedules 5", "5 schedules")
})

describe("a candidate that has lost, and gives up its own vote,", () => {
  const givesUp = inRaft(
    "        self.role = Follower()\n        self.world.restart_timer()\n",
    "        isinstance(self.role, Candidate) and self.promise(self.epoch, None)\n        self.role = Follower()\n        self.world.restart_timer()\n",
  )

  test('gets a warning; and "" is no vote', async (context) => {
    const program = pythonAdapter(context, givesUp, inAdapter("self.peer.backed,", 'self.peer.backed or "",'))
    const out = await expectNothingFound(program, "search --schedules 5", "5 schedules")

    expect(out.split("\n! ").at(-1)).toMatch(/vote[^]*Figure 2/)
  })

  test("is found if it still counts that vote", async (context) => {
    const goesOn = inRaft(
      "        yes = ballot.epoch",
      "        if isinstance(self.role, Candidate): self.backed = None\n        yes = ballot.epoch",
    )
    await runWithProgram(
      pythonAdapter(context, givesUp, goesOn),
      "search --schedules 30",
      exitCodes.failure,
      "A vote is never forgotten",
    )
  })
})

test("after a broken invariant, a search looks for a safety violation until its minute is over", async (context) => {
  // With two servers, this cannot elect two leaders, and the checklist restarts none.
  const forgets = inRaft('"promise", [epoch, backed])', '"promise", [epoch, None])')

  let now = 0
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 20))
  onTestFinished(() => clock.mockRestore())

  const verdict = /Found the violated invariant.* The search goes on.* actions, ([6-9]\d|\d{3})\.\d s/
  await runWithProgram(pythonAdapter(context, forgets), "search --servers 2", exitCodes.failure, verdict)
})

describe("--keep-going", () => {
  test("finds the bugs that a shallow one hides in every schedule, and keeps a scene for each", async (context) => {
    const program = pythonAdapter(
      context,
      onVote("assert vote.epoch >= self.epoch"),
      inRaft("        if synced.ok:\n", "        1 / synced.ok\n        if synced.ok:\n"),
      inRaft("execute(self.history[self.decided][1])", "execute(self.history[max(0, self.decided - 1)][1])"),
    )

    const list = / 1\. Committed commands .* 2\. .*AssertionError.* 3\. .*ZeroDivisionError/
    const out = await runWithProgram(program, "search --keep-going --schedules 1", exitCodes.failure, list)

    const [checklist = "", fuzzer = ""] = out.split("Finding 1")
    expect(checklist).toContain("as above")
    for (const part of [checklist, fuzzer]) expect(new Set(part.match(/workshop lab \S+/g)).size).toBe(3)
    await expectSameInLab({ program }, out)
  })

  test("works for the course's Rafts too, and tells the worst first", async () => {
    const list = / 1\. Election Safety.* \d\. One vote per term/

    await expectFailure("search --keep-going --schedules 20 --bug vote-twice", list)
    await expectSuccess("search --keep-going --schedules 200 --subject reference", "200 schedules")
  })
})

test("a trace and its scene keep their commands if the bug depends on them", async (context) => {
  const program = pythonAdapter(
    context,
    inRaft("    def submit(self, command):\n", '    def submit(self, command):\n        assert command != "=5"\n'),
  )

  const out = await runWithProgram(program, "search --schedules 5", exitCodes.failure, /\d\. [^.]* 5 /)

  await expectSameInLab({ program }, out)
})
