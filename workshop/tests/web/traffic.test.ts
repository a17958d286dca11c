/**
 * Tests how the board lays out messages in flight. A "gutter" is the strip below a server's row in which one message is
 * drawn.
 */
import { expect, test } from "vitest"
import { columnsFor } from "../../web/board/draw-row.ts"
import type { ShownMessage } from "../../web/board/message.ts"
import { layOutTraffic } from "../../web/board/traffic.ts"

function layOut(servers: number, ...messages: readonly ShownMessage[]) {
  const rows = Array.from({ length: servers }, (_, i) => ({ id: `n${i + 1}` }))
  return layOutTraffic(rows, messages, columnsFor(rows))
}

const message = (from: string, to: string): ShownMessage => ({ from, to, words: ["<Hello>"] })
const messages = [
  message("n1", "n2"),
  message("n1", "n2"),
  message("n1", "n3"),
  message("n2", "n1"),
  message("n3", "n1"),
]

test("each gutter shows its first message", () => {
  const { drawn } = layOut(3, ...messages)

  expect(drawn).toEqual([message("n1", "n2"), message("n1", "n3")])
})

test("five servers share one gutter", () => {
  const { drawn } = layOut(5, ...messages)

  expect(drawn).toEqual([message("n1", "n2")])
})

test.each([3, 5])("no message moves any of %i servers", (servers) => {
  const { gap, height } = layOut(servers)
  expect(layOut(servers, ...messages)).toMatchObject({ gap, height })
})

test("a heartbeat names the entry that it checks", () => {
  const { drawing } = layOut(3, {
    ...message("n1", "n2"),
    carries: { prevIndex: 2, prevTerm: 1, entries: [] },
  })
  expect(drawing).toMatch(/entry 2, term 1/)
})

test("a bubble names its sender if it lies beside another server", () => {
  expect(layOut(3, message("n3", "n1")).drawing).toContain("from n3")
  expect(layOut(3, message("n2", "n1")).drawing).not.toContain("from n2")
})

test("entries are drawn if the board has columns for them, and otherwise the words, escaped", () => {
  const drawingAfter = (prevIndex: number): string =>
    layOut(3, { ...message("n1", "n2"), carries: { prevIndex, entries: [{ label: "x=1" }] } }).drawing

  expect(drawingAfter(3)).toContain("x=1")
  expect(drawingAfter(4)).toContain("&#60;Hello")
  expect(drawingAfter(-1)).toContain("&#60;Hello")
})
