/** Tests how a spec's rules and hints are parsed, and how its tests are divided into required and optional ones. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { splitRequired, formatProgress } from "../../course/required.ts"
import { parseHints, parseRules, readSpec } from "../../course/spec.ts"
import { stages } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { exportsDeclaredBy, rulesOf } from "../../run/compile/declared-exports.ts"
import { ruleProblems } from "../../verify/judge.ts"
import { makeResults, makeRule } from "../helpers/outcomes.ts"

describe("specs", () => {
  const item = (number: number, text = "a") => `- ${text} <sub>rule ${number}</sub>`

  test("rules may come in any order, but no number twice", () => {
    const problems = (...lines: readonly string[]) => {
      const rules = parseRules(["## Rules", ...lines].join("\n"))
      const tests = makeResults({ id: "4a.1", rules: rules.map(({ number }) => number) })
      return ruleProblems({ rules }, tests, [])
    }

    expect(problems(item(1), item(2), item(4), "### 4b", item(3))).toEqual([])
    expect(problems(item(1), "### 4b", item(1))).toEqual([expect.stringContaining("rule 1 appears twice")])
  })

  test("a page with lesson steps has rules in each step; other lists are not rules", () => {
    const steps = ["## One", item(1), "### Rules", item(8), "### Try it", item(2)]
    const more = ["## Two", "### Rules", "_Optional_", item(3), "## Three", "### Rules", item(4)]

    expect(parseRules([...steps, ...more].join("\n"), "steps.md")).toMatchObject([
      { number: 8, path: "steps.md", line: 4, lessonStep: 0, isOptional: false },
      { number: 3, lessonStep: 1, isOptional: true },
      { number: 4, isOptional: false },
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
    const page = [
      "## Rules",
      item(7, "**Name.** a"),
      "  - b",
      ...folded,
      item(2, "**Other.** _Optional_ (in your `f`): e"),
    ]

    expect(parseRules([...page, "", "Not a rule."].join("\n"))).toMatchObject([
      { number: 7, text: "Name. a b", finePrint: "c d", isOptional: false },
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
    const page = ["## Rules", item(1, "**Pure.** a"), item(2, "**Hands off.** b <!--purity-->")]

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
      expect(readFileSync(join(root, readSpec(stage).path), "utf8")).not.toContain("<summary>Hint")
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
  expect(formatProgress(whole)).toBe("required 1 of 2 tests · optional 1 of 1")

  const chosen = splitRequired({ rules, hasChapters: true }, tests)
  expect(chosen.required.map(({ id }) => id)).toEqual(["1b.1"])
  expect(formatProgress(chosen)).toBe("required done · optional 1 of 2")
})

test.each(stages.filter((stage) => !readSpec(stage).hasChapters))(
  "project $n: each optional rule is listed by a function in the skeleton",
  async (stage) => {
    const optional = readSpec(stage).rules.filter(({ isOptional }) => isOptional)
    const named = (await exportsDeclaredBy(stage)).flatMap(rulesOf)

    expect(optional.map(({ number }) => number).filter((rule) => !named.includes(rule))).toEqual([])
  },
)
