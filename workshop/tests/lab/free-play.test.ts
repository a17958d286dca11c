/** Tests the lab while it runs by itself: the scheduler, the client's writes, and the four tasks. */
import { expect, test } from "vitest"
import { random } from "../../../projects/08-testing/given/random.ts"
import { taskProgress } from "../../lab/free-play/tasks.ts"
import { writesIn, writeTargets } from "../../lab/free-play/writes.ts"
import { findingsIn } from "../../lab/verdict/findings.ts"
import { loadFullRaft, loadMutantRaft, loadRaft } from "../../raft/loader/loader.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { raftMutants } from "../../test-runner/bundle/load-mutants.ts"
import { Run } from "./runs.ts"

const reference = await loadRaft(referenceSource)

const statuses = (run: Run) => writesIn(run.states).map(({ status }) => status)
const leadersIn = (run: Run) =>
  run.states
    .at(-1)
    ?.nodes.filter(({ role }) => role === "leader")
    .map(({ id }) => id)

test.each([2, 3, 4, 5, 6, 7])("%i servers elect a leader in the first term, commit x=1, and become idle", (servers) => {
  const run = new Run(reference, servers).play()

  expect(leadersIn(run)).toEqual(["n1"])
  expect(run.states.at(-1)?.nodes).toMatchObject(Array(servers).fill({ currentTerm: 1, commitIndex: 1 }))
})

const variants = raftMutants().flatMap(({ stage, variants }) => variants.map((variant) => ({ stage, variant })))

test.each(variants)(
  "$stage.n $variant.id: it commits, and another server takes over from the leader",
  async ({ stage, variant }) => {
    const run = new Run(await loadMutantRaft(stage, variant), 3).play()
    expect(statuses(run)).toEqual(["committed"])

    expect(leadersIn(run.act("x1").play())).toEqual(["n2"])
    expect(findingsIn(run.states)).toEqual({ mistake: null, violation: null })
  },
)

test("a Raft with project 11 runs too, and its two spare servers start no election", async () => {
  const run = new Run(await loadFullRaft(referenceSource), 5).play()

  expect(statuses(run)).toEqual(["committed"])
  expect(run.states.filter(({ action }) => action?.type === "timeout")).toHaveLength(1)
})

test("a server whose log is behind times out first and loses, and then the other one wins", () => {
  const run = new Run(reference, 3).play().act("i2 p1").play().act("x1 j2").play()
  expect(leadersIn(run)).toEqual(["n3"])
})

test("a cluster that can elect nobody becomes idle, and so does one whose servers are all stopped", () => {
  const run = new Run(reference, 3).play().act("x1 x2").play()
  expect(leadersIn(run)).toEqual([])
  expect(statuses(run.act("p3").play())).toEqual(["committed", "refused"])

  const { states } = run.act("x3").play()
  expect(writeTargets(states.at(-1) ?? expect.fail())).toEqual([])
})

test("a bad network loses and duplicates messages, and the reference Raft stays safe", () => {
  const next = random(1)
  const run = new Run(reference, 5)
  for (let round = 0; round < 4; round++) run.play(next)

  const types = run.states.map(({ action }) => action?.type)
  expect(types).toEqual(expect.arrayContaining(["drop", "duplicate"]))
  expect(findingsIn(run.states)).toEqual({ mistake: null, violation: null })
})

test("the four tasks lead from one to the next", () => {
  const run = new Run(reference, 3)
  const doneAfter = (actions: string) => taskProgress(run.act(actions).play().states).done

  expect(["", "x1", "x3", "p2", "u1 u3", "i2"].map(doneAfter)).toEqual([0, 1, 1, 2, 2, 2])
  expect(writeTargets(run.states.at(-1) ?? expect.fail())).toEqual(["n1", "n2"])
  expect(["p2", "j2", "p1"].map(doneAfter)).toEqual([3, 3, 4])

  expect(statuses(run)).toEqual(["committed", "committed", "overwritten", "committed"])
})

test("if the old leader is elected again, the last task says to write, and that finishes it", () => {
  const run = new Run(reference, 3)
  for (const actions of ["", "x1", "x3", "p2", "u1 u3", "i2", "p2", "j2", "t2"]) run.act(actions).play()

  expect(leadersIn(run)).toEqual(["n2"])
  expect(taskProgress(run.states).instruction).toMatch(/^n2 leads again\. Write/)
  expect(taskProgress(run.act("p2").play().states).done).toBe(4)
})

test.each([1, 2, 3, 4, 5, 6])("on a bad network, the lab waits until a failover is complete (seed %i)", (seed) => {
  const next = random(seed)
  const run = new Run(reference, 3).play().act("x1").play(next)

  const [first, second] = run.states.at(-1)?.nodes.slice(1) ?? []
  expect([first?.role, second?.role]).toContain("leader")
  expect(first?.currentTerm).toBe(second?.currentTerm)
})
