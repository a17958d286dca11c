/** Tests how a spec's rules and hints are parsed, and how its tests are divided into required and optional ones. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { splitRequired } from "../../course/required.ts"
import { parseHints, parseRules, readSpec } from "../../course/spec.ts"
import { stages } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { exportsDeclaredBy, rulesOf } from "../../test-runner/compile/declared-exports.ts"
import { ruleProblems } from "../../teach/verify/judge.ts"
import { makeResults, makeRule } from "../helpers/outcomes.ts"

describe("specs", () => {
  const item = (number: number, text = "a") => `- ${text} <sub>rule ${number}</sub>`
  const marker = "<!-- step, tests 4a -->"

  test("rules may come in any order, but no number twice", () => {
    const problems = (...lines: readonly string[]) => {
      const rules = parseRules([marker, ...lines].join("\n"))
      const tests = makeResults({ id: "4a.1", rules: rules.map(({ number }) => number) })
      return ruleProblems({ rules }, tests, [])
    }

    expect(problems(item(1), item(2), item(4), "### 4b", item(3))).toEqual([])
    expect(problems(item(1), "### 4b", item(1))).toEqual([expect.stringContaining("rule 1 ")])
  })

  test("markers divide a page into steps, whatever its headings say", () => {
    const first = ["## Step 9: Rules for 7c (given)", "<!-- step 1, tests 4a -->", item(1), "### Try it", item(2)]
    const experiment = ["<!-- step 1, tests 4a, experiment -->", "_Optional_", "- Not a rule.", item(3)]
    const given = ["<!-- step, tests 4b -->", item(4), "<!-- step, tests 4a, given -->", item(5)]

    const inFirst = { group: "4a", lessonStep: 0, numberedStep: "1", isGiven: false, experimentLine: undefined }
    expect(parseRules([...first, ...experiment, ...given].join("\n"), "steps.md")).toMatchObject([
      { number: 1, path: "steps.md", line: 3, isOptional: false, ...inFirst },
      { number: 2, ...inFirst },
      { number: 3, lessonStep: 1, numberedStep: "1", isOptional: true, experimentLine: 6 },
      { number: 4, group: "4b", lessonStep: 2, numberedStep: undefined, isOptional: false },
      { number: 5, group: "4a", lessonStep: 0, isGiven: true },
    ])
  })

  test("a rule's fine print is kept apart from its text", () => {
    const folded = [
      "",
      "  <details><summary>Fine print</summary>",
      "",
      "  - [c](x.md)",
      "  - d",
      "",
      "  </details>",
      "",
    ]
    const page = [marker, item(7, "**Name.** a"), "  - b", ...folded, item(2, "**Other.** _Optional_ (in your `f`): e")]

    expect(parseRules([...page, "", "Not a rule."].join("\n"))).toMatchObject([
      { number: 7, name: "Name", text: "Name. a b", finePrint: "c d", isOptional: false },
      {
        number: 2,
        text: "Other. _Optional_ (in your `f`): e",
        finePrint: "",
        isOptional: true,
        isInRequiredFunction: true,
      },
    ])
  })

  test("a marker, not the wording, says which rule is about purity", () => {
    const page = [marker, item(1, "**Pure.** a"), item(2, "**Hands off.** b <!--purity-->")]

    expect(parseRules(page.join("\n"))).toMatchObject([
      { text: "Pure. a", isAboutPurity: false },
      { text: "Hands off. b", isAboutPurity: true },
    ])
  })

  test("hints are the collapsed sections of HINTS.md and are not in the README", () => {
    const file = "# Hints\n\n<details><summary>Hint 1 (rules 3 to 5 and 9): a</summary>\n\ntext\n\n</details>\n"

    expect(parseHints(file)).toEqual([{ title: "a", rules: [3, 4, 5, 9], body: "text" }])
    for (const stage of stages) {
      expect(readSpec(stage).hints.length).toBeGreaterThan(2)
      expect(readFileSync(join(courseRoot, readSpec(stage).path), "utf8")).not.toContain("<summary>Hint")
    }
  })
})

test("a test is required if all of its rules are; if students can choose a chapter, the most complete one counts", () => {
  const rules = [makeRule(1), makeRule(2), makeRule(3, { isOptional: true })]
  const tests = [
    { id: "1a.1", passed: false, rules: [1] },
    { id: "1b.1", passed: true, rules: [2] },
    { id: "1b.2", passed: true, rules: [2, 3] },
  ]

  const whole = splitRequired({ rules, hasChapters: false }, tests)
  expect(whole.required.map(({ id }) => id)).toEqual(["1a.1", "1b.1"])
  expect(whole.optional.map(({ id }) => id)).toEqual(["1b.2"])

  const chosen = splitRequired({ rules, hasChapters: true }, tests)
  expect(chosen.required.map(({ id }) => id)).toEqual(["1b.1"])
  expect(chosen.optional.map(({ id }) => id)).toEqual(["1a.1", "1b.2"])
})

test.each(stages.filter((stage) => !readSpec(stage).hasChapters))(
  "project $n: the stubs list each rule of an optional function, and no other rule of the optional page",
  async (stage) => {
    const { rules } = readSpec(stage)
    const exports = await exportsDeclaredBy(stage)
    const named = exports.flatMap(rulesOf)
    const namedByRequired = exports.filter(({ isOptional }) => !isOptional).flatMap(rulesOf)

    const ofOptionalFunctions = rules.filter((rule) => rule.isOptional && !rule.isInRequiredFunction)
    expect(ofOptionalFunctions.filter(({ number }) => !named.includes(number))).toEqual([])

    const onOptionalPage = rules.filter(({ path }) => path.endsWith("/optional.md"))
    expect(onOptionalPage.filter(({ number }) => namedByRequired.includes(number))).toEqual([])
  },
)
