/**
 * Pins the labels on the board. Actions such as `t1` (n1 times out) and `V12` (n2 gets n1's
 * RequestVote) are explained in `workshop/raft/scenes/notation.ts`.
 */
import { expect, test } from "vitest"
import { replayOnReference } from "../../maintenance/pictures/pictures.ts"
import { highlightsAt } from "../../web/board/highlights.ts"
import { parseActions } from "../../raft/scenes/notation.ts"
import { firstViolation, violationOf } from "../../raft/scenes/replay.ts"
import { findScene } from "../../raft/scenes/saved-scenes.ts"
import { newScene, type Scene } from "../../raft/scenes/scene.ts"
import { screen } from "../helpers/text.ts"

const scene = (raft: string, actions: string): Scene => ({ ...newScene(3), raft, actions: parseActions(actions) })

// Each highlight is written as its server, and then the entry's index if it has one.
test.each([
  {
    property: "Election Safety",
    played: findScene("forgotten-vote"),
    highlighted: ["n1", "n3", "n2"],
  },
  {
    property: "Election Safety",
    played: scene("vote-twice", "t1 V12 v21 c1 t3 V32 v23"),
    highlighted: ["n1", "n3", "n2"],
  },
  {
    property: "Leader Completeness",
    played: findScene("figure-8"),
    highlighted: ["n5 2", "n1 2", "n2 2", "n3 2"],
  },
  {
    property: "Log Matching",
    played: scene("log-prev-term-ignored", "t1 V12 v21 p1 t2 V23 v32 p2 c2 t2 V23 v32 p2 h2 A21"),
    highlighted: ["n1 1", "n2 1"],
  },
  {
    property: "State Machine Safety",
    played: scene("apply-uncommitted", "t1 V12 v21 p1 t2 V23 v32 p2"),
    highlighted: ["n2 1", "n1 1"],
  },
  {
    property: "Fresh Reads",
    played: findScene("stale-read"),
    highlighted: ["n1 4", "n2 4", "n3 4"],
  },
])("the board highlights where $property breaks, and nothing before", async ({ property, played, highlighted }) => {
  const { states } = await replayOnReference(played)
  const at = firstViolation(states)

  expect(violationOf(states[at])?.property).toBe(property)

  const highlights = highlightsAt(states, at)
  expect(highlights.map(({ target, index }) => [target, index].join(" ").trim())).toEqual(highlighted)
  expect(screen(highlights.map(({ target, label = "" }) => `${target} ${label}`.trim()))).toMatchSnapshot()
  expect(highlightsAt(states, at - 1)).toEqual([])
})
