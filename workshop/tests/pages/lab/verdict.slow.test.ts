/**
 * Tests which step the lab calls the mistake. `counterexamples.json` has a counterexample from `workshop search` for
 * each unsafe planted bug of projects 4 to 7 that it finds.
 */
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import * as z from "zod"
import type { RaftNode } from "../../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../../projects/08-testing/contract.ts"
import { explainStep } from "../../../pages/lab/trace/explanation.ts"
import { findingsIn } from "../../../pages/lab/verdict/findings.ts"
import { describeMistake, describeViolation } from "../../../pages/lab/verdict/wording.ts"
import { findBug } from "../../../raft/loader/changed-rafts.ts"
import { loadMutantRaft, loadRaft, loadResultShapes, loadTesting } from "../../../raft/loader/loader.ts"
import { withCheckedResults } from "../../../raft/scenes/check-results.ts"
import { loadLabRaft } from "../../../raft/scenes/load-raft.ts"
import { parseActions } from "../../../raft/scenes/notation.ts"
import { statesFromRecords, type ClusterState } from "../../../raft/scenes/replay.ts"
import { SceneReplayer } from "../../../raft/scenes/replayer.ts"
import { courseScenes } from "../../../raft/scenes/saved-scenes.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { raftMutants } from "../../../test-runner/bundle/load-mutants.ts"
import { randomActions, Run } from "./runs.ts"

const counterexamples = z
  .record(z.string(), z.object({ servers: z.number(), actions: z.string() }))
  .parse(JSON.parse(readFileSync(new URL("counterexamples.json", import.meta.url), "utf8")))

const shapes = (await loadResultShapes()) ?? expect.fail()
const reference = await loadRaft(referenceSource)
const testing = await loadTesting(referenceSource)

async function loadBug(id: string): Promise<Raft> {
  const { stage, bug } = findBug(id)
  return await loadMutantRaft(stage, bug)
}

function counterexampleOn(raft: Raft, id: string): readonly ClusterState[] {
  const { servers, actions } = counterexamples[id] ?? expect.fail(`no counterexample for ${id}`)
  return new Run(raft, servers).act(actions).states
}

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
  {
    id: "commit-old-term",
    mistake: "n3 commits x=1 too early.",
    violation: "n1 leads without x=1, which was committed.",
    reason: "that entry is from term 1, and n3 leads term 3",
  },
  {
    id: "log-truncate-always",
    mistake: "n2 removes x=2, although nothing conflicts.",
    violation: "n1 wrongly believes that n2 has x=2.",
    faultyFunction: "appendEntries",
    reason: "it must keep its later entries too",
  },
  {
    id: "ae-heartbeat-unchecked",
    mistake: "n1 accepts n2's message, which doesn't match its log.",
    violation: "n2 wrongly believes that n1 has x=1.",
    reason: "it has no entry 1",
  },
  {
    id: "count-old-votes",
    mistake: "n3 counts a vote from the stale term 1.",
    violation: "n3 and n1 both led in term 2.",
    reason: "n3 is already in term 2",
  },
])("$id is put into words, and a function is blamed only if it fails on its own", async (expected) => {
  const states = counterexampleOn(await loadBug(expected.id), expected.id)
  const { mistake, violation } = findingsIn(states)
  if (mistake?.kind !== "rule" || !violation) return expect.fail("something was not found")

  expect(describeMistake(states, mistake)).toBe(expected.mistake)
  expect(describeViolation(states, violation)).toBe(expected.violation)
  expect(
    explainStep(states, mistake.at)
      .reasons.map(({ text }) => text)
      .join(" "),
  ).toContain(expected.reason)
  expect(mistake.broken.functionName).toBe(expected.faultyFunction)
})

test("if the client has sent a command twice, its entry is named by its index", async () => {
  const raft = await loadBug("log-conflict-keeps-tail")
  const { states } = new Run(raft, 3).act("t2 V23 v32 A21 t1 p2 p2 p2 V13 v31 p1 A13 r1 A12 a21 t3 V32 v23")

  const violation = findingsIn(states).violation ?? expect.fail()
  expect(describeViolation(states, violation)).toBe("n3 leads without entry 2, which was committed.")
  expect(explainStep(states, 15).headline).toBe("n1 commits 2 entries.")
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
  { state: { log: undefined }, message: request, what: /`state.log` is undefined, but that must be/ },
  { state: {}, message: { ...request, type: "RequestVoteReply" }, what: /whose `type` is "AppendEntries" or/ },
  { state: {}, message: { ...request, to: undefined }, what: /message.to` is undefined/ },
  { state: {}, message: { ...request, to: "N2" }, what: /no server is called "N2"/ },
])("an invalid result is named, and is neither judged nor sent: $what", ({ state, message, what }) => {
  const faulty = alter(reference, (stepped) => ({
    ...stepped,
    state: { ...stepped.state, ...state },
    effects: [{ type: "send", message }],
  }))

  const { states } = new Run(withCheckedResults(faulty, shapes), 3).act("t1")
  const violation = findingsIn(states).violation ?? expect.fail()
  expect(describeViolation(states, violation)).toBe("n1's step returns an invalid result.")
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
