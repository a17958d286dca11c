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
    "step 2",
    "… 35 lines …",
    "step 38",
    "step 39",
    "step 40",
    "a",
    "b",
  ])
  expect(isShortened).toBe(true)
  expect(linesOf("ab cd\x1b[2J efghijkl", 5)).toEqual(["ab cd", "efghi", "jkl"])
})
