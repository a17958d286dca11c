import { describe, expect, test } from "vitest"
import { documents } from "../../../docs/.vitepress/pages.ts"
import { Clone } from "../helpers/clone.ts"
import { comparable, examplesIn, patternOf, run } from "./examples.ts"

const clone = new Clone()
const all = documents(clone.path)

/** Each command runs once, even if several documents show it. */
const results = new Map<string, ReturnType<typeof run>>()

// Each takes at most a few seconds; `maxConcurrency` in the configuration sets how many run at a time.
describe.concurrent("blocks marked <!-- run --> show the actual output", () => {
  test.each(all.flatMap(examplesIn))("$location", async ({ command, prints, code }) => {
    const printed: unknown = prints === "" ? expect.any(String) : expect.stringMatching(patternOf(prints))
    const result = results.get(command) ?? run(command, clone.path)
    results.set(command, result)
    expect(await result).toEqual({ code, printed })
  })
})

test.each([
  ["a\n…\nin 2 s", "a\nb\n\nc\nin 7.5 s", true],
  ["a …\n…\n", "a 1", true],
  ["a", "a\nb", false],
  ["a\n…\nc", "a\nb", false],
])("the document shows %j and the command prints %j", (shown, printed, matches) => {
  expect(patternOf(shown).test(comparable(printed))).toBe(matches)
})
