import { expect, test } from "vitest"
import { findBug } from "../run/load-mutants.ts"
import { reference } from "../run/code-source.ts"
import { linkMutant, linkRaft, linkTesting } from "../raft/link/link.ts"
import { withFrozenInput } from "../raft/link/wrap-raft.ts"
import { advise } from "../raft/lab/advice.ts"
import { loadRaft } from "../raft/lab/load-raft.ts"
import { applyFrames, SceneReplayer, isNotable, type ClusterState } from "../raft/lab/replay.ts"
import { fromLink, parseScene, toLink, formatScene, formatSchedule, type Scene } from "../raft/lab/scene.ts"
import { firstDifference } from "../raft/lab/story.ts"
import { courseScenes } from "../raft/lab/saved-scenes.ts"
import { currentBranch, addAction, createTree } from "../raft/lab/action-tree.ts"

const testing = await linkTesting(reference)
const raft = await linkRaft(reference)
const mutant = async (id: string) => await linkMutant(findBug(id).stage, findBug(id).bug)
const wrong = await mutant("commit-old-term")

/** Searches for a violation. @returns its schedule in scene notation */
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
    const [servers, actions] = [3 + (seed % 3), [] as string[]]
    while (actions.length < seed) actions.push(replayer.respond({ servers, actions, seed }).next)
    expect(replayer.play(servers, follow(actions, servers)).every(({ possible }) => possible)).toBe(true)
  }
})

test("all actions in the course's scenes are possible; only two scenes violate a property, each at the expected step", async () => {
  for (const [name, { servers, actions, notes, ...scene }] of Object.entries(courseScenes())) {
    const { frames } = (await loadRaft(scene.raft)).replay({ servers, actions, seed: 0 })
    expect([name, frames.filter(({ possible }) => !possible)]).toEqual([name, []])
    const broken = frames.findIndex(({ broken }) => broken) + 1
    expect([name, broken]).toEqual([name, { "figure-8": 46, "forgotten-vote": 7 }[name] ?? 0])
    expect(notes.every(({ at }) => at <= actions.length)).toBe(true)
  }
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
