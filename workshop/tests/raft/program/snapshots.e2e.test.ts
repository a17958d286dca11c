/**
 * Tests `--program` on a Raft with snapshots (`compacting.py`), as it is and with planted bugs. Each bug comes with a
 * seed that finds it at once.
 */
import { expect, test } from "vitest"
import {
  expectNothingFound,
  actionsIn,
  expectFinding,
  inAdapter,
  inRaft,
  pythonAdapter,
  runWithProgram,
  untestedIn,
  withSnapshots,
  type Edit,
} from "./adapters.ts"
import { exitCodes } from "../../helpers/run-here.ts"

const inCompacting = (find: string, replace: string): Edit => ["compacting.py", find, replace]
const conflicts = "if len(self.history) < image.length or self.epoch_before(image.length) != image.last:"
const savesNoCommands = inCompacting('store("image", self.image)', 'store("image", [length, last, []])')

const bugs = [
  {
    behaviour: "installs an older snapshot over newer state",
    seed: 13,
    property: "never goes back",
    edits: [inCompacting("if image.length > self.decided + 1:", "if True:")],
  },
  {
    behaviour: "keeps a log that conflicts with a snapshot",
    seed: 17,
    property: "Entries after a snapshot",
    edits: [inCompacting(conflicts, "if False:")],
  },
  {
    behaviour: "deletes a log that agrees with a snapshot",
    seed: 59,
    property: "Entries after a snapshot",
    edits: [inCompacting(conflicts, "if True:")],
  },
  {
    behaviour: "does not restore its state machine after a restart",
    seed: 2,
    property: "applied in order",
    edits: [
      inCompacting(
        'stored["image"])\n            self.restore()',
        'stored["image"])\n            self.decided = self.base - 1',
      ),
    ],
  },
  {
    behaviour: "saves a snapshot without its contents",
    seed: 2,
    property: "A snapshot stands for",
    edits: [savesNoCommands],
  },
  {
    behaviour: "sends its current state as an older snapshot",
    seed: 2,
    property: "A snapshot stands for",
    edits: [inCompacting("Image(self.epoch, *self.image)", "Image(self.epoch, *self.image[:2], self.commands)")],
  },
  {
    behaviour: "gives a snapshot the current term",
    seed: 1,
    property: "A snapshot stands for",
    edits: [inCompacting("self.epoch_before(self.decided + 1), self.commands", "self.epoch, self.commands")],
  },
  {
    behaviour: "discards entries that are not committed",
    seed: 2,
    property: "A snapshot stands for",
    edits: [
      inCompacting(
        "self.discard(self.decided + 1, self.epoch_before(self.decided + 1)",
        "self.discard(len(self.history), self.newest()[0]",
      ),
    ],
  },
  {
    behaviour: "votes as if a log that is all in a snapshot were empty",
    seed: 18,
    property: "Leader Completeness",
    edits: [
      inRaft("ballot.newest >= self.newest()", "(len(self.history) == self.base or ballot.newest >= self.newest())"),
    ],
  },
]

for (const { behaviour, seed, property, edits } of bugs) {
  test(`finds a Raft that ${behaviour}, and the lab shows the same`, async (context) => {
    const program = pythonAdapter(context, ...withSnapshots, ...edits)
    await expectFinding(program, `search --schedules 1 --seed ${seed}`, property)
  })
}

test("a search names each invariant that it saw broken, and puts a forgotten vote before Figure 13", async (context) => {
  // The checklist would find a vote that is never saved, but it takes no snapshots.
  const savesNoVote = inRaft('"promise", [epoch, backed])', '"promise", [epoch, None if self.base else backed])')
  const program = pythonAdapter(context, ...withSnapshots, inCompacting(conflicts, "if False:"), savesNoVote)
  const search = "search --seed 17 --schedules 4"

  const out = await expectFinding(program, search, "A vote is never forgotten")
  expect(out).toMatch(/^! .*Entries after a [^]*^! .*A vote is /m)

  const list = / 1\. A vote is never forgotten .* 2\. Entries after a snapshot/
  await runWithProgram(program, `${search} --keep-going`, exitCodes.failure, list)
})

test("a correct Raft raises no alarm, even if it gives no term and no index", async (context) => {
  const out = await expectNothingFound(pythonAdapter(context, ...withSnapshots), "search --schedules 8", "8 schedules")

  expect(untestedIn(out).filter((item) => item.includes("snapshot"))).toEqual([])

  const terse = [inCompacting(', "term": peer.epoch_before(peer.base)', ""), inCompacting('"index": length, ', "")]
  await expectNothingFound(pythonAdapter(context, ...withSnapshots, ...terse), "search --schedules 5", "5 schedules")
})

const compactsAtOnce = inCompacting(
  "        super().decide(last)\n",
  "        super().decide(last)\n        self.decided >= self.base and self.compact()\n",
)

/**
 * An edit that lets a follower commit an entry of the leader's term before the leader does. That is safe with three
 * servers, since the two of them are a majority.
 */
const followerCommits = inRaft(
  "min(sync.decided, length - 1)",
  "length - 1 if self.epoch_before(length) == self.epoch else min(sync.decided, length - 1)",
)

const handlesMessagesInPairs = inAdapter(
  'self.peer.on_message(call["from"], getattr(raft, name)(**fields))',
  `self.inbox = [*getattr(self, "inbox", []), (call["from"], getattr(raft, name)(**fields))]
            if len(self.inbox) == 2: [self.peer.on_message(*each) for each in vars(self).pop("inbox")]`,
)

const noOpFirst = inRaft(
  "    def submit(self, command):\n",
  "    def submit(self, command):\n        self.write(len(self.history), [self.epoch, None])\n",
)

const busyServers = [
  { behaviour: "is alone, and appends two entries", servers: 1, edits: [noOpFirst] },
  {
    behaviour: "handles two messages, and commits before its leader",
    servers: 3,
    edits: [handlesMessagesInPairs, followerCommits],
  },
]

for (const { behaviour, servers, edits } of busyServers) {
  test(`no alarm for a server that ${behaviour} in the call in which it compacts`, async (context) => {
    const program = pythonAdapter(context, ...withSnapshots, compactsAtOnce, ...edits)
    await expectNothingFound(program, `search --schedules 6 --servers ${servers}`, "6 schedules")
  })
}

test("simulate asks for snapshots too, and a hunt's trace has them", async (context) => {
  const program = pythonAdapter(context, ...withSnapshots, savesNoCommands)
  const words = "simulate --faults nemesis --servers 3 --seed 3"
  const trace = actionsIn(
    await runWithProgram(program, words, exitCodes.failure, "npx workshop lab a-snapshot-stands-for"),
  )

  expect(trace).toContain("snapshot")
  expect(trace).toMatchSnapshot()
})
