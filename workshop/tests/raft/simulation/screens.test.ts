/** Pins what a hunt says about a nemesis that breaks the rules of fair play. */
import { expect, test } from "vitest"
import type { CreateNemesis } from "../../../../projects/09-simulation/contract.ts"
import type { Seen } from "../../../../projects/09-simulation/given/attack.ts"
import { loadHunting, loadRaft } from "../../../raft/loader/loader.ts"
import { withFairPlay } from "../../../raft/simulation/hunt/fair-play.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { refusalOf } from "../../helpers/refusal.ts"

const raft = await loadRaft(referenceSource)
const { hunt } = await loadHunting(raft)

function huntWith(cheat: (seen: Seen) => unknown): void {
  const nemesis = withFairPlay(() => cheat as ReturnType<CreateNemesis>) // what a student's types cannot prevent
  hunt({ seed: 1, servers: 3, raft, nemesis })
}

test.each<readonly [string, (seen: Seen) => unknown]>([
  ["returns nothing", () => undefined],
  ["makes up an attack", () => [{ kind: "wipe", server: "n1", for: 1 }]],
  ["attacks an unknown server", () => [{ kind: "crash", server: "n4", for: 1 }]],
  ["gives a duration that is no number", () => [{ kind: "hurry", server: "n1", for: Number.NaN }]],
  ["gives a negative delay", ({ sent }) => sent.map((message) => ({ kind: "delay", message, by: -5 }))],
  [
    "makes up a message",
    ({ sent }) => sent.map((message) => ({ kind: "duplicate", message: { ...message }, after: 0 })),
  ],
])("a nemesis that %s is stopped", async (_, cheat) => {
  expect(await refusalOf(() => huntWith(cheat), Error)).toMatchSnapshot()
})

test("a nemesis cannot modify a message", () => {
  expect(() => huntWith(({ sent }) => sent.map((message) => Object.assign(message, { term: 9 })))).toThrow("read only")
})
