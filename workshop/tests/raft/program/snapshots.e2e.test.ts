import { expect, test } from "vitest"
import { expectSameInLab, inRaft, python, withProgram, withSnapshots, type Edit } from "./adapters.ts"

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
    /but the committed entry \d is from term/,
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

test("a correct Raft raises no alarm, even alone, or if it gives no term and no index", async (context) => {
  const out = await withProgram(python(context, ...withSnapshots), "search --schedules 8", 0, /Tested: .* snapshots\./)
  expect(out).not.toMatch(/(sending|saving) snapshots/)
  const terse = [edit(', "term": peer.epoch_before(peer.base)', ""), edit('"index": length, ', "")]
  await withProgram(python(context, ...withSnapshots, ...terse), "search --schedules 5", 0, "no violation")
  const eager = edit(
    "        super().decide(last)\n",
    "        super().decide(last)\n        self.decided >= self.base and self.compact()\n",
  )
  for (const servers of [1, 3])
    await withProgram(
      python(context, ...withSnapshots, eager),
      `search --schedules 2 --servers ${servers}`,
      0,
      "no violation",
    )
})

test("simulate asks for snapshots too, and a hunt's story has them", async (context) => {
  const program = python(context, ...withSnapshots, savesNoCommands)
  const story = /A snapshot stands for .* Shrunk from .* is asked to take a snapshot/
  await withProgram(program, "simulate --faults nemesis --servers 3 --seed 3", 1, story)
})
