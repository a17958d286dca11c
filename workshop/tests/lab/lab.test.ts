/**
 * Tests the lab without a browser: replaying scenes, outages and links. Actions such as `t1` (n1 times out)
 * and `V12` (n2 gets n1's RequestVote) are explained in `workshop/raft/scenes/notation.ts`.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { describeViolation } from "../../lab/verdict/wording.ts"
import { courseRoot } from "../../lib/roots.ts"
import { findBug, changedRafts, findChangedRaft } from "../../raft/loader/changed-rafts.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { loadFullRaft, loadMutantRaft, loadRaft, loadTesting } from "../../raft/loader/loader.ts"
import { withFrozenInput } from "../../raft/wrappers/wrap-raft.ts"
import { loadLabRaft } from "../../raft/scenes/load-raft.ts"
import { statesFromRecords, type ClusterState } from "../../raft/scenes/replay.ts"
import { SceneReplayer } from "../../raft/scenes/replayer.ts"
import { fromLink, parseScene, toLink, formatScene, type Scene } from "../../raft/scenes/scene.ts"
import { courseScenes } from "../../raft/scenes/saved-scenes.ts"
import { toSceneAction, toSceneActions, type SceneAction } from "../../raft/scenes/scene-action.ts"
import { formatAction, parseActions } from "../../raft/scenes/notation.ts"
import { randomActions } from "./runs.ts"

const testing = await loadTesting(referenceSource)
const raft = await loadRaft(referenceSource)
const { stage, bug } = findBug("commit-old-term")
const buggyRaft = await loadMutantRaft(stage, bug)

/**
 * Searches for a violation.
 * @returns its schedule as a scene's actions
 */
function findCounterexample(): readonly SceneAction[] {
  const { found } = testing.search({ raft: buggyRaft, servers: 3, seed: 1 })
  const shrunk = testing.shrink(buggyRaft, found?.schedule ?? { servers: 3, actions: [] })
  return toSceneActions(testing, buggyRaft, shrunk)
}

const figure8 = findCounterexample()

const play = (replayer: SceneReplayer, actions: readonly SceneAction[], servers = 3): readonly ClusterState[] =>
  statesFromRecords(testing.begin(raft, servers).nodes, replayer.play(servers, actions), actions)

test("a counterexample saved as a scene violates the same property; pages reconstruct the same states", () => {
  const replayer = new SceneReplayer(testing, buggyRaft)
  const states = play(replayer, figure8)

  expect(states.findIndex(({ stepRecord }) => stepRecord?.broken)).toBe(figure8.length)
  expect(states.at(-1)?.stepRecord?.broken?.property).toBe("Leader Completeness")

  for (const [at, { nodes, inFlight }] of states.entries()) {
    const world = replayer.world(at)
    expect(nodes).toEqual(world.nodes)
    expect(inFlight).toEqual(world.inFlight)
  }
})

test("all actions in the course's scenes are possible; only four scenes violate a property, each at the expected step", async () => {
  const violatingSteps: Readonly<Record<string, number>> = {
    "figure-8": 46,
    "figure-8-three": 23,
    "forgotten-vote": 7,
    "stale-read": 24,
  }

  for (const [name, { servers, actions, notes, ...scene }] of Object.entries(courseScenes())) {
    const { replay } = await loadLabRaft(scene.raft)
    const { stepRecords } = replay({ servers, actions })

    const impossible = stepRecords.filter(({ possible }) => !possible)
    expect(impossible, name).toEqual([])

    const violatingStep = stepRecords.findIndex(({ broken }) => broken) + 1
    expect(violatingStep, name).toBe(violatingSteps[name] ?? 0)

    // Play leads from note to note, so a later step would be left over.
    expect(Math.max(...notes.map(({ at }) => at)), name).toBe(actions.length)
  }
})

/** n1 is elected, and commits a write. */
const elected = "t1 V12 v21 A12 a21 A13 a31 p1 A12 a21"

/** n2 is elected, and n1 does not hear of it. */
const deposed = "t2 V23 v32"

/** The same, and n2 then commits a write. */
const newWrite = `${deposed} A23 a32 A23 a32 p2 A23 a32`

/**
 * A handwritten counterexample for each planted bug of project 11 that the lab lists, since no search runs those Rafts.
 * The last action violates `property`.
 */
const counterexamples: Readonly<Record<string, { servers: number; actions: string; property: string }>> = {
  "cfg-jump": {
    servers: 5,
    actions: `t1 V12 v21 h1 A12 a21 m1 h1 A14 a41 A14 a41 A15 a51 A15 a51 h1 A14 a41 A15 a51 ${deposed}`,
    property: "Leader Completeness",
  },
  "read-no-quorum": { servers: 3, actions: `${elected} ${newWrite} g1`, property: "Fresh Reads" },
  "read-no-own-commit": { servers: 3, actions: `${elected} ${deposed} g2 Q23 q32`, property: "Fresh Reads" },
  "read-before-apply": { servers: 3, actions: `${elected} ${deposed} g2 Q23 q32`, property: "Fresh Reads" },
  "read-reused-ack": { servers: 3, actions: `${elected} g1 Q12 Q13 q21 ${newWrite} g1 q31`, property: "Fresh Reads" },
}

test.each(changedRafts().filter(({ isFull }) => isFull))(
  "$id violates safety where the reference project 11 does not",
  async ({ id }) => {
    const { servers, actions, property } = counterexamples[id] ?? expect.fail("add actions that show the violation")

    /** For each action, the property that it violates, if any. */
    async function violationsOn(name: string) {
      const { replay } = await loadLabRaft(name)
      const { stepRecords } = replay({ servers, actions: parseActions(actions) })
      return stepRecords.map(({ broken }) => broken?.property)
    }

    const raftWithBug = await violationsOn(id)
    expect(raftWithBug.filter(Boolean)).toHaveLength(1)
    expect(raftWithBug.at(-1)).toBe(property)

    const withoutBug = await violationsOn("reference-11")
    expect(withoutBug.filter(Boolean)).toEqual([])
  },
)

test("the lab also runs bugs that it does not list, unless they are in a part of project 11 that it lacks", () => {
  expect(findChangedRaft("read-local")).toMatchObject({ isFull: true, isSafe: false })
  expect(() => findChangedRaft("read-anyway")).toThrow("--cluster")
})

test("a read may miss what is committed while it waits", async () => {
  const replayer = new SceneReplayer(testing, await loadFullRaft(referenceSource))
  const stateAfter = (actions: string) => play(replayer, parseActions(actions)).at(-1) ?? expect.fail()
  const answered = { type: "answered", read: 1, upTo: 2, command: "x=1" }

  expect(stateAfter(`${elected} g1 Q12 ${newWrite} q21`).stepRecord).toMatchObject({ broken: null, reads: [answered] })
  expect(stateAfter(`${elected} g1 g2`).stepRecord?.reads).toEqual([{ type: "refused", read: 2, leader: "n1" }])

  for (const text of ["g1", "m1", "k1", "p1"]) {
    const action = stateAfter(`${elected} ${text}`).action ?? expect.fail()
    expect(formatAction(toSceneAction(action, { inFlight: [] }))).toBe(text)
  }
})

test("a missing copy is blamed on the right follower, even if the leader has compacted another's last entry", async () => {
  const full = await loadFullRaft(referenceSource)
  const step: typeof full.step = (node, event) => {
    const stepped = full.step(node, event)
    if (!("lastIncludedTerm" in event)) return stepped
    return { ...stepped, state: { ...stepped.state, log: { base: { index: 1, term: 1 }, entries: [] } } }
  }

  const actions = parseActions("t3 V31 v13 h3 A31 a13 p3 k3 A32 a23 S32")
  const states = play(new SceneReplayer(testing, { ...full, step }), actions)
  const broken = states.at(-1)?.stepRecord?.broken ?? expect.fail("no property is broken")

  expect(describeViolation(states, { ...broken, at: actions.length })).toBe("n3 wrongly believes that n2 has x=1.")
})

test("random play on the reference project 11 answers reads, and raises no alarm", async () => {
  const replayer = new SceneReplayer(testing, await loadFullRaft(referenceSource))
  let answered = 0

  for (let seed = 0; seed < 20; seed++) {
    const servers = 3 + (seed % 3)
    const actions = randomActions(replayer, { servers, seed: seed * 1_000, length: 300 })
    const stepRecords = replayer.play(servers, actions)

    const violations = stepRecords.filter(({ broken }) => broken)
    expect(violations, `seed ${seed}`).toEqual([])

    answered += stepRecords.flatMap(({ reads }) => reads).filter(({ type }) => type === "answered").length
  }

  expect(answered).toBeGreaterThan(10)
})

test("a scene without reads does not need chapter 5 of project 11", async () => {
  const path = "solutions/11-the-rest-of-raft/reads.ts"
  const stubs = `const fail = () => { throw new Error("not written") }
    export const reads = () => ({ name: "reads", triggers: { fail } })
    export const leaseFor = fail`

  const edit = { find: readFileSync(join(courseRoot, path), "utf8"), replace: stubs }
  const unwritten = await loadFullRaft({ ...referenceSource, edits: { [path]: [edit] } })
  const stepRecords = new SceneReplayer(testing, unwritten).play(3, parseActions(`${elected} h1 k1 g1`))

  expect(stepRecords.findIndex(({ broken }) => broken)).toBe(stepRecords.length - 1)
})

test("only new actions are computed; impossible actions and invalid results are reported", () => {
  const taken: string[] = []
  const step: typeof raft.step = (node, event) => {
    taken.push(event.type)
    return raft.step(node, event)
  }

  const replayer = new SceneReplayer(testing, { ...raft, step })
  replayer.play(3, parseActions("t1 V12"))
  const stepRecords = replayer.play(3, parseActions("t1 V13 A12 v31"))

  expect(taken).toEqual(["electionTimeout", "RequestVote", "RequestVote", "RequestVoteResponse"])
  expect(stepRecords.map(({ possible }) => possible)).toEqual([true, true, false, true])

  const malformed = { ...raft, step: (node: RaftNode) => ({ state: node }) } as unknown as typeof raft
  const [stepRecord] = new SceneReplayer(testing, withFrozenInput(malformed)).play(3, parseActions("t1"))
  expect(stepRecord?.broken?.what).toContain("{ state, effects, because }")
})

test("while a server is stopped or cut off, its messages are lost, and a stopped server takes no step", () => {
  const replayer = new SceneReplayer(testing, raft)
  const actions = parseActions("t1 i2 V12 V13 v31 x1 h1 u1 j2 t2 V21")
  const states = play(replayer, actions)

  const impossible = actions.filter((_, i) => states[i + 1]?.stepRecord?.possible === false)
  expect(impossible.map(formatAction)).toEqual(["V12", "h1"])
  expect(states[5]?.inFlight.map(({ to }) => to)).toEqual(["n3"])
  expect(states[6]).toMatchObject({ inFlight: [], outages: { stopped: ["n1"], partitioned: ["n2"] } })
  expect(states.at(-1)?.nodes[0]).toMatchObject({ role: "follower", currentTerm: 1, votedFor: "n1" })

  for (const [at, { inFlight }] of states.entries()) expect(inFlight).toEqual(replayer.world(at).inFlight)
})

test("scenes can be saved to files and short links; damaged files and links are reported", async () => {
  const replayer = new SceneReplayer(testing, raft)
  const actions = randomActions(replayer, { servers: 5, seed: 1, length: 200 })
  const scene: Scene = { title: "Ünüsual", servers: 5, raft: "mine", actions, notes: [{ at: 3, text: "Look." }] }

  expect(parseScene(formatScene(scene))).toEqual(scene)

  const link = await toLink(scene)
  expect(link.length).toBeLessThan(1_900)
  expect(await fromLink(link)).toEqual(scene)
  await expect(fromLink(link.slice(0, 100))).rejects.toThrow("incomplete")

  const text = formatScene(scene)
  expect(() => parseScene(text.replace('"servers": 5', '"servers": 50'))).toThrow("at servers")
  expect(() => parseScene(text.replace('"actions": "', '"actions": "x '))).toThrow("unknown action x")
})
