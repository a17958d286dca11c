/**
 * Replays the course's scenes on correct Rafts other than the reference. Every note that the lab shows must be true.
 */
import { expect, test } from "vitest"
import { raftMutants } from "../../test-runner/bundle/load-mutants.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { loadMutantRaft, loadRaft, loadTesting } from "../../raft/loader/loader.ts"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { changedRafts } from "../../raft/loader/changed-rafts.ts"
import { loadLabRaft } from "../../raft/scenes/load-raft.ts"
import { statesFromRecords, firstViolation, type ClusterState, type Replay } from "../../raft/scenes/replay.ts"
import { SceneReplayer } from "../../raft/scenes/replayer.ts"
import { courseScenes } from "../../raft/scenes/saved-scenes.ts"
import type { Scene } from "../../raft/scenes/scene.ts"
import { firstDifference, notesBefore } from "../../lab/replay-difference.ts"
import { lastExplainedProject } from "../../lab/notes.ts"
import { explainStep } from "../../lab/trace/explanation.ts"

const testing = await loadTesting(referenceSource)

/** The scenes that a student's projects 4 to 7 can play, each with its replay on the Raft that its notes describe. */
const annotatedScenes: { readonly name: string; readonly scene: Scene; readonly annotated: Replay }[] = []

for (const [name, scene] of Object.entries(courseScenes())) {
  const needsProject11 =
    scene.raft === "reference-11" || changedRafts().some(({ id, isFull }) => id === scene.raft && isFull)
  if (needsProject11) continue

  const { servers, actions } = scene
  const { initial, stepRecords } = (await loadLabRaft(scene.raft)).replay({ servers, actions })
  annotatedScenes.push({
    name,
    scene,
    annotated: { actions, states: statesFromRecords(initial, stepRecords, actions) },
  })
}

function play(raft: Raft, { servers, actions }: Scene): Replay {
  const replayer = new SceneReplayer(testing, raft)
  const stepRecords = replayer.play(servers, actions)
  return { actions, states: statesFromRecords(replayer.world(0).nodes, stepRecords, actions) }
}

const leadersIn = ({ nodes }: ClusterState) => nodes.filter(({ role }) => role === "leader")

interface Claim {
  readonly phrase: RegExp
  readonly isTrue: (state: ClusterState, groups: readonly string[]) => boolean
}

/**
 * Phrases in the notes whose truth a test can check directly against the cluster's state. This tests `firstDifference`
 * independently of how it compares replays.
 */
const claims: readonly Claim[] = [
  {
    phrase: /(n\d) leads term (\d)/,
    isTrue: (state, [id, term]) =>
      leadersIn(state).some((leader) => leader.id === id && leader.currentTerm === Number(term)),
  },
  {
    phrase: /nextIndex (?:is|goes back to) (\d)/,
    isTrue: (state, [index]) =>
      leadersIn(state).some(({ nextIndex }) => Object.values(nextIndex).includes(Number(index))),
  },
  {
    phrase: /matchIndex (?:is|for n2 is|jumps from 0 to) (\d)/,
    isTrue: (state, [index]) =>
      leadersIn(state).some(({ matchIndex }) => Object.values(matchIndex).includes(Number(index))),
  },
  {
    phrase: /commitIndex is still 0/,
    isTrue: (state) => leadersIn(state).every(({ commitIndex }) => commitIndex === 0),
  },
  {
    phrase: /sends a client's command to both followers/,
    isTrue: ({ stepRecord }) => {
      const sent = stepRecord?.sent ?? []
      const withEntries = sent.filter((message) => "entries" in message && message.entries.length > 0)
      return withEntries.length >= 2
    },
  },
  {
    phrase: /replies with matchIndex (\d)/,
    isTrue: ({ action }, [index]) =>
      action?.type === "deliver" && "matchIndex" in action.message && action.message.matchIndex === Number(index),
  },
]

function falseClaims(text: string, state: ClusterState): readonly Claim[] {
  return claims.filter(({ phrase, isTrue }) => {
    const match = phrase.exec(text)
    return match !== null && !isTrue(state, match.slice(1))
  })
}

const variants = raftMutants().flatMap(({ stage, variants }) => variants.map((variant) => ({ stage, variant })))

test.each(variants)("$stage.n $variant.id: no scene tells what did not happen", async ({ stage, variant }) => {
  const raft = await loadMutantRaft(stage, variant)
  for (const { name, scene, annotated } of annotatedScenes) {
    const replay = play(raft, scene)
    const { states } = replay
    expect(firstViolation(states), name).toBe(-1)

    const difference = firstDifference(annotated, replay, scene.notes)
    for (const { at, text } of notesBefore(scene.notes, difference)) {
      const skipped = states.slice(0, at + 1).filter(({ stepRecord }) => stepRecord?.possible === false)
      expect(skipped, `${name}, ${text}`).toEqual([])
      expect(falseClaims(text, states[at] ?? expect.fail()), `${name}, ${text}`).toEqual([])
    }
  }
})

test("the reference Raft keeps every note of the scenes that were written for it, and each phrase that is tested occurs", async () => {
  const raft = await loadRaft(referenceSource)
  for (const { name, scene, annotated } of annotatedScenes.filter(({ scene }) => scene.raft === "reference")) {
    expect(firstDifference(annotated, play(raft, scene), scene.notes), name).toBe(null)
  }

  const texts = annotatedScenes.flatMap(({ scene }) => scene.notes.map(({ text }) => text)).join("\n")
  for (const { phrase } of claims) expect(texts).toMatch(phrase)
})

test.each([
  ["repair", false],
  ["what-is-proved", false],
  ["figure-8", true],
])("whether %s explains the commit rule or the election restriction: %s", (wanted, expected) => {
  const { scene, annotated } = annotatedScenes.find(({ name }) => name === wanted) ?? expect.fail()
  const lastProject = lastExplainedProject(scene, courseScenes())
  const reasons = annotated.states.flatMap((_, at) => explainStep(annotated.states, at, lastProject).reasons)

  expect(reasons.some(({ text }) => /counts only the copies|up to date/.test(text))).toBe(expected)
})
