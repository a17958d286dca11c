/** Tests the board, which draws a row with each server's log in the lab and the game. */
import { h } from "preact"
import { renderToString } from "preact-render-to-string"
import { expect, test } from "vitest"
import { Board } from "../../web/board/board.tsx"
import { columnsFor, drawRow, rowHeight, spanOf } from "../../web/board/draw-row.ts"
import type { Row } from "../../web/board/row.ts"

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
