import { expect, test } from "vitest"
import { expectSameInLab, inAdapter, inRaft, python, withProgram, withSnapshots, type Edit } from "./adapters.ts"

/** `--program` with snapshots. Each planted bug has a seed that finds it at once. */

const edit = (find: string, replace: string): Edit => ["compacting.py", find, replace]
const conflicts = "if len(self.history) < image.length or self.epoch_before(image.length) != image.last:"
const savesNoCommands = edit('store("image", self.image)', 'store("image", [length, last, []])')

const bugs: readonly (readonly [what: string, seed: number, story: RegExp, ...Edit[]])[] = [
  [
    "installs an older snapshot over newer state",
    13,
    /never goes back .*: broken.* is asked to take a snapshot.* receives Image .* lets its commit index fall from/,
    edit("if image.length > self.decided + 1:", "if True:"),
  ],
  [
    "keeps a log that conflicts with a snapshot",
    17,
    /keeps the entries after that one.* \| \(2\) 1 follower/,
    edit(conflicts, "if False:"),
  ],
  ["deletes a log that agrees with a snapshot", 59, /deletes the entries after it/, edit(conflicts, "if True:")],
  [
    "does not restore its state machine after a restart",
    2,
    /which only its snapshot has.* crashes and restarts/,
    edit('stored["image"])\n            self.restore()', 'stored["image"])\n            self.decided = self.base - 1'),
  ],
  ["saves a snapshot without its contents", 2, /It holds no commands, but .* have x=1/, savesNoCommands],
  [
    "sends its current state as an older snapshot",
    2,
    /It holds x=1, x=2.*, but the committed entries up to/,
    edit("Image(self.epoch, *self.image)", "Image(self.epoch, *self.image[:2], self.commands)"),
  ],
  [
    "gives a snapshot the current term",
    1,
    /but the committed entry \d is from term 1.* n1 \| \(3\)/,
    edit("self.epoch_before(self.decided + 1), self.commands", "self.epoch, self.commands"),
  ],
  [
    "discards entries that are not committed",
    2,
    /but no server has committed entry/,
    edit(
      "self.discard(self.decided + 1, self.epoch_before(self.decided + 1)",
      "self.discard(len(self.history), self.newest()[0]",
    ),
  ],
  [
    "votes as if a log that is all in a snapshot were empty",
    18,
    /Leader Completeness: broken.* is asked to take a snapshot/,
    inRaft("ballot.newest >= self.newest()", "(len(self.history) == self.base or ballot.newest >= self.newest())"),
  ],
]

test.for(bugs)("finds a Raft that %s, and the lab shows the same", async ([, seed, story, ...edits], context) => {
  const program = python(context, ...withSnapshots, ...edits)
  await expectSameInLab({ program }, await withProgram(program, `search --schedules 1 --seed ${seed}`, 1, story))
})

test("a correct Raft raises no alarm, even if it gives no term and no index", async (context) => {
  const out = await withProgram(python(context, ...withSnapshots), "search --schedules 8", 0, /Tested: .* snapshots\./)

  expect(out).not.toMatch(/(sending|saving) snapshots/)

  const terse = [edit(', "term": peer.epoch_before(peer.base)', ""), edit('"index": length, ', "")]
  await withProgram(python(context, ...withSnapshots, ...terse), "search --schedules 5", 0, "no violation")
})

const eager = edit(
  "        super().decide(last)\n",
  "        super().decide(last)\n        self.decided >= self.base and self.compact()\n",
)

/** A follower that has an entry of the leader's own term knows that two of three servers have it. */
const followerCommits = inRaft(
  "min(sync.decided, length - 1)",
  "length - 1 if self.epoch_before(length) == self.epoch else min(sync.decided, length - 1)",
)

const inPairs = inAdapter(
  'self.peer.on_message(call["from"], getattr(raft, name)(**fields))',
  `self.inbox = [*getattr(self, "inbox", []), (call["from"], getattr(raft, name)(**fields))]
            if len(self.inbox) == 2: [self.peer.on_message(*each) for each in vars(self).pop("inbox")]`,
)

const blankFirst = inRaft(
  "    def submit(self, command):\n",
  "    def submit(self, command):\n        self.write(len(self.history), [self.epoch, None])\n",
)

test.for<readonly [string, number, ...Edit[]]>([
  ["is alone, and appends two entries", 1, blankFirst],
  ["handles two messages, and commits before its leader", 3, inPairs, followerCommits],
])("no alarm for a server that %s in the call in which it compacts", async ([, servers, ...edits], context) => {
  const program = python(context, ...withSnapshots, eager, ...edits)
  await withProgram(program, `search --schedules 6 --servers ${servers}`, 0, "no violation")
})

test("simulate asks for snapshots too, and a hunt's story has them", async (context) => {
  const program = python(context, ...withSnapshots, savesNoCommands)
  const story = /A snapshot stands for .* Shrunk from .* is asked to take a snapshot/
  await withProgram(program, "simulate --faults nemesis --servers 3 --seed 3", 1, story)
})
