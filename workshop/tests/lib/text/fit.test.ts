/** Tests how blocks of text are shortened to fit a screen. */
import { stripVTControlCharacters } from "node:util"
import { expect, test } from "vitest"
import { block, fit, gap, linesOf, stepsBlock } from "../../../lib/text/fit.ts"

test("the longest block is shortened first, and a list of steps keeps its start and end", () => {
  const steps = Array.from({ length: 40 }, (_, i) => `step ${i + 1}`)
  const blocks = [
    block(["title"]),
    gap,
    stepsBlock(
      steps.map((step) => [step]),
      { weight: 3 },
    ),
    block(["a", "b"], { minLines: 1 }),
  ]
  const { lines, isShortened } = fit(blocks, 10)

  expect(lines.map((line) => stripVTControlCharacters(line))).toEqual([
    "title",
    "",
    "step 1",
    "… 35 more lines …",
    "step 37",
    "step 38",
    "step 39",
    "step 40",
    "a",
    "b",
  ])
  expect(isShortened).toBe(true)
  expect(linesOf("ab cd\x1b[2J efghijkl", 5)).toEqual(["ab cd", "efghi", "jkl"])
})

test("a list of steps loses whole steps, and another block gets the lines that this frees", () => {
  const steps = [["start"], ["a1", "a2", "a3"], ["b1", "b2", "b3"], ["last"]]
  const rule = block(["rule 1", "rule 2", "rule 3"], { minLines: 1, weight: 0.01 })
  const linesAt = (height: number) => fit([rule, stepsBlock(steps, {})], height).lines.map(stripVTControlCharacters)

  expect(linesAt(9)).toEqual(["rule 1 …", ...steps.flat()])
  expect(linesAt(7)).toEqual(["rule 1 …", "start", "… 1 more line …", "b1", "b2", "b3", "last"])
  expect(linesAt(6)).toEqual(["rule 1", "rule 2", "rule 3", "start", "… 2 more lines …", "last"])
})

test("a screen that is too small for every block's minimum keeps the fixed blocks and the last one", () => {
  const blocks = [
    block(["rule 1", "rule 2"], { minLines: 1, weight: 0.1 }),
    block(["event 1", "event 2"]),
    block(["got 1", "got 2", "got 3"], { minLines: 2 }),
    block(["next", "hint 1", "hint 2"], { minLines: 2, weight: 0.7 }),
  ]

  expect(fit(blocks, 4).lines.map(stripVTControlCharacters)).toEqual(["event 1", "event 2", "got 1 …", "next …"])
})
