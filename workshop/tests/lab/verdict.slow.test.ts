/** Tests which step the lab calls the mistake. */
import { expect, test } from "vitest"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { explainStep } from "../../lab/trace/explanation.ts"
import { findingsIn } from "../../lab/verdict/findings.ts"
import { describeViolation } from "../../lab/verdict/wording.ts"
import { findBug } from "../../raft/loader/changed-rafts.ts"
import { loadMutantRaft, loadRaft, loadResultShapes, loadTesting } from "../../raft/loader/loader.ts"
import { withCheckedResults } from "../../raft/scenes/check-results.ts"
import { loadLabRaft } from "../../raft/scenes/load-raft.ts"
import { parseActions } from "../../raft/scenes/notation.ts"
import { statesFromRecords } from "../../raft/scenes/replay.ts"
import { SceneReplayer } from "../../raft/scenes/replayer.ts"
import { courseScenes } from "../../raft/scenes/saved-scenes.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { raftMutants } from "../../test-runner/bundle/load-mutants.ts"
import { counterexampleOn, counterexamples, loadBug, randomActions, Run } from "./runs.ts"

const shapes = (await loadResultShapes()) ?? expect.fail()
const reference = await loadRaft(referenceSource)
const testing = await loadTesting(referenceSource)

/** In these counterexamples, the wrong step breaks a neighbour of the rule that `bugs.diff` lists for the bug. */
const otherRules: Readonly<Record<string, string>> = {
  "log-dup-append": "4.10",
  "forgets-vote": "7.20",
  "lead-clears-vote": "7.20",
  "apply-uncommitted": "6.6",
  "leader-gives-up": "7.20",
}

test.each(Object.keys(counterexamples))(
  "%s: the mistake is a step that the bug has changed, and has its rule",
  async (id) => {
    const { stage, bug } = findBug(id)
    const buggy = await loadBug(id)

    const changedStates = new Set<unknown>()
    const step: Raft["step"] = (node, event) => {
      const stepped = buggy.step(node, event)
      const { state, effects } = reference.step(node, event)
      if (JSON.stringify([state, effects]) !== JSON.stringify([stepped.state, stepped.effects])) {
        changedStates.add(stepped.state)
      }
      return stepped
    }

    const states = counterexampleOn({ ...buggy, step }, id)
    const { mistake } = findingsIn(states)
    if (mistake?.kind !== "rule") return expect.fail("no rule is named")

    expect(changedStates.has(states[mistake.at]?.stepRecord?.after)).toBe(true)

    const listed = "breaks" in bug ? bug.breaks.map((rule) => `${stage.n}.${rule}`) : []
    const named = mistake.broken.rules.map((rule) => `${mistake.broken.project}.${rule}`)
    expect(named.filter((rule) => listed.includes(rule) || rule === otherRules[id])).not.toEqual([])
  },
)

test.each([
  { id: "commit-old-term", faultyFunction: undefined },
  { id: "log-truncate-always", faultyFunction: "appendEntries" },
  { id: "ae-heartbeat-unchecked", faultyFunction: undefined },
  { id: "count-old-votes", faultyFunction: undefined },
])("$id: a function is blamed only if it fails on its own", async ({ id, faultyFunction }) => {
  const { mistake } = findingsIn(counterexampleOn(await loadBug(id), id))
  if (mistake?.kind !== "rule") return expect.fail("no rule is named")

  expect(mistake.broken.functionName).toBe(faultyFunction)
})

test("if the client has sent a command twice, its entry is named by its index and term", async () => {
  const raft = await loadBug("log-conflict-keeps-tail")
  const { states } = new Run(raft, 3).act("t2 V23 v32 A21 t1 p2 p2 p2 V13 v31 p1 A13 r1 A12 a21 t3 V32 v23")

  const violation = findingsIn(states).violation ?? expect.fail()
  expect(describeViolation(states, violation)).toContain("entry 2 of term 2")
  expect(explainStep(states, 15).headline).toContain("2 entries")
})

/** The reference Raft, except that `change` alters what each step returns. */
function alter(raft: Raft, change: (stepped: ReturnType<Raft["step"]>, before: RaftNode) => unknown): Raft {
  return { ...raft, step: (node, event) => change(raft.step(node, event), node) as ReturnType<Raft["step"]> }
}

test.each(["commitIndex", "lastApplied"] as const)("a %s that never changes breaks a rule of project 6", (field) => {
  const lazy = alter(reference, ({ state, effects, because }, before) => ({
    state: { ...state, lastApplied: 0, [field]: before[field] },
    effects: effects.filter(({ type }) => type !== "apply"),
    because: because.filter((part) => !part.startsWith("commitment.")),
  }))

  const { states } = new Run(lazy, 3).act("t1 V12 v21 A12 a21 p1 A12 a21")
  const { mistake } = findingsIn(states)
  if (mistake?.kind !== "rule") return expect.fail("no mistake was found")
  expect(mistake.broken.project).toBe(6)
})

const request = { type: "RequestVote", from: "n1", to: "n2", term: 1, lastLogIndex: 0, lastLogTerm: 0 }

test.each([
  { state: { log: undefined }, message: request, what: /`state.log` .*undefined/ },
  { state: {}, message: { ...request, type: "RequestVoteReply" }, what: /`type` .*"AppendEntries"/ },
  { state: {}, message: { ...request, to: undefined }, what: /message.to` .*undefined/ },
  { state: {}, message: { ...request, to: "N2" }, what: /"N2"/ },
])("an invalid result is named, and is neither judged nor sent: $what", ({ state, message, what }) => {
  const faulty = alter(reference, (stepped) => ({
    ...stepped,
    state: { ...stepped.state, ...state },
    effects: [{ type: "send", message }],
  }))

  const { states } = new Run(withCheckedResults(faulty, shapes), 3).act("t1")
  const violation = findingsIn(states).violation ?? expect.fail()
  expect(describeViolation(states, violation)).toMatch(/^n1.* invalid/)
  expect(violation.what).toMatch(what)
  expect(states.at(-1)?.inFlight).toEqual([])
})

const variants = raftMutants().flatMap(({ stage, variants }) => variants.map((variant) => ({ stage, variant })))

test.each(variants)(
  "$stage.n $variant.id: a correct Raft is never told that it made a mistake",
  async ({ stage, variant }) => {
    const raft = withCheckedResults(await loadMutantRaft(stage, variant), shapes)
    const random = [3, 5].map((servers) => ({
      servers,
      actions: randomActions(new SceneReplayer(testing, raft), { servers, seed: servers, length: 120 }),
    }))

    // The longer counterexamples lead into rare situations, which a short random run does not reach.
    const rare = Object.values(counterexamples).filter(({ actions }) => actions.split(" ").length > 15)

    for (const { servers, actions } of [...rare, ...random]) {
      expect(findingsIn(new Run(raft, servers).act(actions).states)).toEqual({ mistake: null, violation: null })
    }
  },
)

test("a harmless mistake is named only if the run has no dangerous one", async () => {
  const buggy = await loadBug("commit-old-term")
  const forgetsLeader = (raft: Raft): Raft => ({
    ...raft,
    step: (node, event) => {
      const stepped = raft.step(node, event)
      return event.type === "AppendEntries" ? { ...stepped, state: { ...stepped.state, leader: null } } : stepped
    },
  })
  const mistakeOf = (raft: Raft) => findingsIn(counterexampleOn(forgetsLeader(raft), "commit-old-term")).mistake?.broken

  expect(mistakeOf(reference)).toMatchObject({ project: 5, rules: [17] })
  expect(mistakeOf(buggy)).toMatchObject({ project: 6, rules: [9] })
})

test("without the suites' rules, or with project 11, only a broken invariant is a mistake", async () => {
  async function findingsOfScene(name: string) {
    const { raft, servers, actions } = courseScenes()[name] ?? expect.fail()
    const { initial, stepRecords } = (await loadLabRaft(raft)).replay({ servers, actions })
    return findingsIn(statesFromRecords(initial, stepRecords, actions))
  }

  expect(await findingsOfScene("stale-read")).toMatchObject({ mistake: null, violation: { at: 24 } })
  expect(await findingsOfScene("forgotten-vote")).toMatchObject({ mistake: { kind: "invariant", at: 4 } })

  const actions = parseActions(counterexamples["commit-old-term"]?.actions ?? "")
  const { initial, stepRecords } = new SceneReplayer(testing, await loadBug("commit-old-term")).respond({
    servers: 3,
    actions,
  })
  expect(findingsIn(statesFromRecords(initial, stepRecords, actions))).toMatchObject({
    mistake: null,
    violation: { at: 20 },
  })
})

test("searching again finds a planted bug, and the scene that it returns shows it", async () => {
  const { search, replay } = await loadLabRaft("vote-twice")
  const result = search(3, 1)
  if (result.kind !== "found") return expect.fail("nothing was found")

  const { stepRecords } = replay({ servers: 3, actions: parseActions(result.actions) })
  expect(stepRecords.at(-1)?.broken?.property).toBe(result.title)
})
