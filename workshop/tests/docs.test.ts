import { describe, expect, test } from "vitest"
import { parseDocument } from "../../docs/.vitepress/markdown.ts"
import { documents } from "../../docs/.vitepress/pages.ts"
import { commandProblems } from "./documents/commands.ts"
import { comparable, examplesIn, patternOf, run } from "./documents/examples.ts"
import { linkProblems } from "./documents/links.ts"

const all = documents()

test("every link and anchor exists", () => {
  expect(linkProblems(all)).toEqual([])
})

test("every command is valid, including its options and arguments", () => {
  expect(commandProblems(all)).toEqual([])
})

/** Each command runs once, even if several documents show it. */
const results = new Map<string, ReturnType<typeof run>>()

// Each takes at most a few seconds; `maxConcurrency` in the configuration sets how many run at a time.
describe.concurrent("blocks marked <!-- run --> show the actual output", () => {
  test.each(all.flatMap(examplesIn))("$location", async ({ command, prints, code }) => {
    const printed: unknown = prints === "" ? expect.any(String) : expect.stringMatching(patternOf(prints))
    const result = results.get(command) ?? run(command)
    results.set(command, result)
    expect(await result).toEqual({ code, printed })
  })
})

describe("errors in a document are reported with their line numbers", () => {
  test.each([
    ["[a](../README.md#credits) [b](#here) [c](https://raft.github.io/#x) [d](adr) `[e](nowhere.md)`", []],
    ["[a](nowhere.md)", ["docs/nowhere.md does not exist"]],
    ["![a](no.svg) <img src='x'> [ref](no.md 'no')", ["docs/no.md does not exist", "docs/no.svg does not exist"]],
    ["[a](../README.md#credts)", ["no heading #credts; it has #"]],
    ["[a](../../elsewhere)", ["points outside the repository"]],
    ["`npx workshop test 4 --subject DIR --on reference --json - | head -3`", []],
    ["`npx workshop tset 4`", ["unknown command 'tset'"]],
    ["`npx workshop test 4 --sujbect x`", ["unknown option '--sujbect'"]],
    ["`npm ci && npm run dcos`", ['package.json has no script "dcos"']],
  ])("%s", (text, expected) => {
    const document = parseDocument("docs/written.md", `# Here\n${text}`)
    const problems = [...linkProblems([...all, document]), ...commandProblems([document])]
    const reported = problems.filter((problem) => problem.startsWith("docs/written.md:2: "))
    expect(reported).toEqual(expected.map((each) => expect.stringContaining(each) as string))
  })

  test.each([
    ["a\n…\nin 2 s", "a\nb\n\nc\nin 7.5 s", true],
    ["a …\n…\n", "a 1", true],
    ["a", "a\nb", false],
    ["a\n…\nc", "a\nb", false],
  ])("the document shows %j and the command prints %j", (shown, printed, matches) => {
    expect(patternOf(shown).test(comparable(printed))).toBe(matches)
  })
})
