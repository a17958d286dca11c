/**
 * Tests the board, which draws a row with each server's log in the lab and the game. Actions such as `t1` (n1 times
 * out) and `V12` (n2 gets n1's RequestVote) are explained in `workshop/raft/scenes/notation.ts`.
 */
import { h } from "preact"
import { renderToString } from "preact-render-to-string"
import { expect, test } from "vitest"
import { replayOnReference } from "../../../maintenance/pictures/pictures.ts"
import { firstViolation, violationOf } from "../../../raft/scenes/replay.ts"
import { findScene } from "../../../raft/scenes/saved-scenes.ts"
import { newScene, type Scene } from "../../../raft/scenes/scene.ts"
import { Board } from "../../../pages/shared/board/board.tsx"
import { highlightsAt } from "../../../pages/shared/board/highlights.ts"
import { columnsFor, drawRow, rowHeight, spanOf } from "../../../pages/shared/board/draw-row.ts"
import type { Row } from "../../../pages/shared/board/row.ts"
import { parseActions } from "../../../raft/scenes/notation.ts"

const scene = (raft: string, actions: string): Scene => ({ ...newScene(3), raft, actions: parseActions(actions) })

// Each highlight is written as its server, then the entry's index and the label, if it has them. So "n2 both counted
// its vote" is the label "both counted its vote" on n2's row: both leaders counted n2's vote.
test.each([
  {
    property: "Election Safety",
    played: findScene("forgotten-vote"),
    highlighted: ["n1 won term 1", "n3 also won term 1", "n2 both counted its vote"],
  },
  {
    property: "Election Safety",
    played: scene("vote-twice", "t1 V12 v21 c1 t3 V32 v23"),
    highlighted: ["n1 won term 1", "n3 also won term 1", "n2 both counted its vote"],
  },
  {
    property: "Leader Completeness",
    played: findScene("figure-8"),
    highlighted: ["n5 2 leads without x=2", "n1 2 x=2 was committed", "n2 2", "n3 2"],
  },
  {
    property: "Log Matching",
    played: scene("log-prev-term-ignored", "t1 V12 v21 p1 t2 V23 v32 p2 c2 t2 V23 v32 p2 h2 A21"),
    highlighted: ["n1 1 entry 1 differs", "n2 1 entry 1 differs"],
  },
  {
    property: "State Machine Safety",
    played: scene("apply-uncommitted", "t1 V12 v21 p1 t2 V23 v32 p2"),
    highlighted: ["n2 1 applied this, and not x=1", "n1 1"],
  },
  {
    property: "Fresh Reads",
    played: findScene("stale-read"),
    highlighted: ["n1 4 answered without x=2", "n2 4 x=2 was committed", "n3 4"],
  },
])("the board highlights where $property breaks, and nothing before", async ({ property, played, highlighted }) => {
  const { states } = await replayOnReference(played)
  const at = firstViolation(states)

  expect(violationOf(states[at])?.property).toBe(property)

  const highlights = highlightsAt(states, at).map(({ target, index, label }) =>
    [target, index, label].filter(Boolean).join(" "),
  )
  expect(highlights).toEqual(highlighted)
  expect(highlightsAt(states, at - 1)).toEqual([])
})

const withLog = (length: number, label = "A"): Row => ({
  id: "n1",
  log: { base: 0, entries: Array.from({ length }, () => ({ label, term: 1 })), commitIndex: 0 },
})

test.each([1, 4, 5, 12, 13, 500])(
  "a log of %i entries fits its row, and shows its end or its highlighted entry",
  (length) => {
    const columns = columnsFor([withLog(length)])
    const { x, width } = spanOf(columns, length)

    expect(columns.last).toEqual(length)
    expect(width).toBeGreaterThanOrEqual(14)
    expect(x + width).toBeLessThan(columns.width)

    const highlightedAtStart = { ...withLog(length), highlight: { target: "n1", index: 1 } }
    expect(columnsFor([highlightedAtStart]).first).toBe(1)
  },
)

test("words from a shared scene cannot become markup", () => {
  const rows = [{ ...withLog(1, '"><i>'), tag: "<i>", role: "<i>" }]
  expect(renderToString(h(Board, { rows }))).not.toContain("<i>")
})

test.for([0, 2, 4, 30])("a tag stays inside its row, and covers none of its %i entries", (length) => {
  const log = { base: 0, entries: Array.from({ length }, () => ({ term: 1 })), commitIndex: 0 }

  for (const tag of ["n1 is cut off", "x=2 was committed", "a label that is much too long for any row of the board"]) {
    const row: Row = { id: "n1", log, tag }
    const columns = columnsFor([row])
    const drawing = drawRow(row, columns)

    const rectangles = /<rect x="(\S+)" y="(\S+)" width="(\S+)" height="(\S+)" rx="\S+" class="(pill|box)"/g
    const boxes = [...drawing.matchAll(rectangles)].map((match) => {
      const [left = 0, top = 0, width = 0, height = 0] = match.slice(1).map(Number)
      return { left, top, right: left + width, bottom: top + height }
    })
    const pill = boxes.pop() ?? expect.fail("the tag is not drawn")
    const logMiddle = Number(/translate\(0 (\d+)\)/.exec(drawing)?.[1] ?? 0)

    expect(pill.top).toBeGreaterThanOrEqual(-rowHeight / 2)
    expect(pill.left).toBeGreaterThanOrEqual(columns.left)
    expect(boxes.filter(({ right, top }) => right > pill.left && logMiddle + top < pill.bottom)).toEqual([])
  }
})
