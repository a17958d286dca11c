import { expect, test } from "vitest"
import { findBug, changedRafts, findChangedRaft } from "../../raft/link/changed-rafts.ts"
import { reference } from "../../run/code-source.ts"
import { linkFull, linkMutant, linkRaft, linkTesting } from "../../raft/link/link.ts"
import { withFrozenInput } from "../../raft/link/wrap-raft.ts"
import { advise } from "../../lab/advice.ts"
import { loadRaft } from "../../raft/scenes/load-raft.ts"
import { applyFrames, SceneReplayer, isNotable, type ClusterState } from "../../raft/scenes/replay.ts"
import {
  formatAction,
  fromLink,
  parseScene,
  toLink,
  formatScene,
  formatSchedule,
  type Scene,
} from "../../raft/scenes/scene.ts"
import { firstDifference } from "../../lab/story.ts"
import { courseScenes } from "../../raft/scenes/saved-scenes.ts"
import { currentBranch, addAction, createTree } from "../../raft/scenes/action-tree.ts"

const testing = await linkTesting(reference)
const raft = await linkRaft(reference)
const mutant = async (id: string) => await linkMutant(findBug(id).stage, findBug(id).bug)
const wrong = await mutant("commit-old-term")

/**
 * Searches for a violation.
 * @returns its schedule in scene notation
 */
function found(): readonly string[] {
  const { found } = testing.search({ raft: wrong, servers: 3, seed: 1 })
  return formatSchedule(testing, wrong, testing.shrink(wrong, found?.schedule ?? { servers: 3, actions: [] }))
}

const figure8 = found()
const play = (replayer: SceneReplayer, actions: readonly string[], servers = 3): readonly ClusterState[] =>
  applyFrames(testing.begin(raft, servers).nodes, replayer.play(servers, actions), actions)

test("a counterexample saved as a scene violates the same property; pages reconstruct the same states", () => {
  const replayer = new SceneReplayer(testing, wrong)
  const states = play(replayer, figure8)
  expect(states.findIndex(({ frame }) => frame?.broken)).toBe(figure8.length)
  expect(states.at(-1)?.frame?.broken?.property).toBe("Leader Completeness")
  for (const [at, { nodes, inFlight }] of states.entries()) {
    const world = replayer.world(at)
    expect({ nodes, inFlight }).toEqual({ nodes: world.nodes, inFlight: world.inFlight })
  }
})

test("when a scene is replayed against different code, the first difference is found", () => {
  const on = (each: typeof raft) => ({ actions: figure8, states: play(new SceneReplayer(testing, each), figure8) })
  const difference = firstDifference(on(wrong), on(raft))
  expect(difference?.old.frame?.after?.commitIndex).toBeGreaterThan(difference?.now.frame?.after?.commitIndex ?? 9)
  expect(firstDifference(on(wrong), on(wrong))).toBeNull()
})

test("following the advice leads to a committed command: in six steps from the start, and also from any other state", () => {
  const replayer = new SceneReplayer(testing, raft)
  const follow = (actions: readonly string[], servers: number): readonly string[] => {
    while (actions.length < 150) {
      const { action } = advise(play(replayer, actions, servers).at(-1) ?? expect.fail())
      if (action === null) return actions
      actions = [...actions, action]
    }
    throw new Error(`following the advice did not lead to a commit: ${actions.join(" ")}`)
  }
  expect(follow([], 3)).toEqual(["t1", "V12", "v21", "p1", "A12", "a21"])
  for (let seed = 0; seed < 60; seed++) {
    const servers = 3 + (seed % 3)
    const actions = [] as string[]
    while (actions.length < seed) actions.push(replayer.respond({ servers, actions, seed }).next)
    expect(replayer.play(servers, follow(actions, servers)).every(({ possible }) => possible)).toBe(true)
  }
})

test("all actions in the course's scenes are possible; only three scenes violate a property, each at the expected step", async () => {
  for (const [name, { servers, actions, notes, ...scene }] of Object.entries(courseScenes())) {
    const { frames } = (await loadRaft(scene.raft)).replay({ servers, actions, seed: 0 })
    expect([name, frames.filter(({ possible }) => !possible)]).toEqual([name, []])
    const broken = frames.findIndex(({ broken }) => broken) + 1
    expect([name, broken]).toEqual([name, { "figure-8": 46, "forgotten-vote": 7, "stale-read": 24 }[name] ?? 0])
    // “Next” leads from note to note, so a later step would be left over.
    expect(Math.max(...notes.map(({ at }) => at)), name).toBe(actions.length)
  }
})

const elected = "t1 V12 v21 A12 a21 A13 a31 p1 A12 a21"
const deposed = "t2 V23 v32"
const newWrite = `${deposed} A23 a32 A23 a32 p2 A23 a32`

/**
 * For each listed Raft that no search examines: the servers, the actions, and the property that the last one violates.
 */
const harms: Readonly<Record<string, readonly [number, string, string]>> = {
  "cfg-jump": [
    5,
    `t1 V12 v21 A12 a21 m1 h1 A14 a41 A14 a41 A15 a51 A15 a51 A14 a41 A15 a51 ${deposed}`,
    "Leader Completeness",
  ],
  "read-no-quorum": [3, `${elected} ${newWrite} g1`, "Fresh Reads"],
  "read-no-own-commit": [3, `${elected} ${deposed} g2 Q23 q32`, "Fresh Reads"],
  "read-before-apply": [3, `${elected} ${deposed} g2 Q23 q32`, "Fresh Reads"],
  "read-reused-ack": [3, `${elected} g1 Q12 Q13 q21 ${newWrite} g1 q31`, "Fresh Reads"],
}

test.each(changedRafts().filter(({ isFull }) => isFull))(
  "$id does harm where our project 11 does none",
  async ({ id }) => {
    const [servers, actions, property] = harms[id] ?? expect.fail("add actions that show the harm")
    const brokenOn = async (name: string) => {
      const { frames } = (await loadRaft(name)).replay({ servers, actions: actions.split(" "), seed: 0 })
      return frames.flatMap(({ broken }, at) => (broken ? [[frames.length - at, broken.property]] : []))
    }
    expect([await brokenOn(id), await brokenOn("solutions-11")]).toEqual([[[1, property]], []])
  },
)

test("the lab also runs bugs that it does not list, unless they are in a part of project 11 that it lacks", () => {
  expect(findChangedRaft("read-local")).toMatchObject({ isFull: true, isSafe: false })
  expect(() => findChangedRaft("read-anyway")).toThrow("--cluster")
})

test("a read may miss what is committed while it waits; the advice leads to its answer", async () => {
  const replayer = new SceneReplayer(testing, await linkFull(reference))
  const lastOf = (actions: string) => play(replayer, actions.split(" ")).at(-1) ?? expect.fail()
  const answered = { type: "answered", read: 1, upTo: 2, command: "x=1" }
  expect(lastOf(`${elected} g1 Q12 ${newWrite} q21`).frame).toMatchObject({ broken: null, reads: [answered] })
  expect(lastOf(`${elected} g1 g2`).frame?.reads).toEqual([{ type: "refused", read: 2, leader: "n1" }])
  const advice = ["g1", "g1 Q13", "g1 Q13 q31", "g1 Q12- Q13-"].map(
    (more) => advise(lastOf(`${elected} ${more}`)).action,
  )
  expect(advice).toEqual(["Q13", "q31", null, "h1"])
  for (const text of ["g1", "m1", "k1", "p1"]) {
    expect(formatAction(lastOf(`${elected} ${text}`).action ?? expect.fail(), { inFlight: [] })).toBe(text)
  }
})

test("random play on our project 11 answers reads, and raises no alarm", async () => {
  const replayer = new SceneReplayer(testing, await linkFull(reference))
  let answered = 0
  for (let seed = 0; seed < 20; seed++) {
    const servers = 3 + (seed % 3)
    let actions: readonly string[] = []
    while (actions.length < 300) actions = [...actions, replayer.respond({ servers, actions, seed: seed * 1_000 }).next]
    const frames = replayer.play(servers, actions)
    expect([seed, frames.filter(({ broken }) => broken)]).toEqual([seed, []])
    answered += frames.flatMap(({ reads }) => reads).filter(({ type }) => type === "answered").length
  }
  expect(answered).toBeGreaterThan(10)
})

test("a scene without reads does not need chapter 5 of project 11", async () => {
  const edit = { find: "const { waiting, round, leaseUntil } = reading", replace: 'throw new Error("not written")' }
  const unwritten = await linkFull({ ...reference, edits: { "solutions/11-the-rest-of-raft/reads.ts": [edit] } })
  const frames = new SceneReplayer(testing, unwritten).play(3, `${elected} h1 k1 g1`.split(" "))
  expect(frames.findIndex(({ broken }) => broken)).toBe(frames.length - 1)
})

test("only new actions are computed; impossible actions and invalid results are reported", () => {
  const taken: string[] = []
  const step: typeof raft.step = (node, event) => {
    taken.push(event.type)
    return raft.step(node, event)
  }
  const replayer = new SceneReplayer(testing, { ...raft, step })
  replayer.play(3, ["t1", "V12"])
  const frames = replayer.play(3, ["t1", "V13", "A12", "v31"])
  expect(taken).toEqual(["electionTimeout", "RequestVote", "RequestVote", "RequestVoteResponse"])
  expect(frames.map(({ possible }) => possible)).toEqual([true, true, false, true])
  const states = play(replayer, ["t1", "V13", "v31"])
  expect(states.map((_, i) => isNotable(states.slice(0, i + 1)))).toEqual([false, false, false, true])
  const malformed = { ...raft, step: (node: (typeof states)[0]["nodes"][0]) => ({ state: node }) }
  const broken = new SceneReplayer(testing, withFrozenInput(malformed as unknown as typeof raft)).play(3, ["t1"])[0]
    ?.broken
  expect(broken?.what).toContain("must return { state, effects, because }")
})

test("continuing from the middle of a branch creates a new branch and keeps the old one", () => {
  const first = ["t1", "V12", "v21"].reduce(addAction, createTree([]))
  const second = addAction({ ...first, at: 1 }, "V13")
  expect([second.branches, currentBranch(second), second.at]).toEqual([
    [currentBranch(first), ["t1", "V13"]],
    ["t1", "V13"],
    2,
  ])
  expect(addAction({ ...second, at: 1 }, "V12")).toMatchObject({ current: 0, at: 2 })
})

test("scenes can be saved to files and short links; damaged files and links are reported", async () => {
  const replayer = new SceneReplayer(testing, raft)
  const actions: string[] = []
  while (actions.length < 200) actions.push(replayer.respond({ servers: 5, actions, seed: 1 }).next)
  const scene: Scene = { title: "Ünüsual", servers: 5, raft: "projects", actions, notes: [{ at: 3, text: "Look." }] }
  expect(parseScene(formatScene(scene))).toEqual(scene)
  const link = await toLink(scene)
  expect(link.length).toBeLessThan(1_900)
  expect(await fromLink(link)).toEqual(scene)
  await expect(fromLink(link.slice(0, 100))).rejects.toThrow("incomplete")
  const text = formatScene(scene)
  expect(() => parseScene(text.replace('"servers": 5', '"servers": 50'))).toThrow("at servers")
  expect(() => parseScene(text.replace('"actions": "', '"actions": "x '))).toThrow("unknown action x")
})
