import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { isDangerous, setLamp, switchedOff } from "../../commands/see/light.ts"
import { splitCore, formatProgress } from "../../course/core.ts"
import { parseHints, parseRules, readSpec } from "../../course/spec.ts"
import { stages } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { findBug } from "../../raft/link/changed-rafts.ts"
import { promisedBy, rulesOf } from "../../run/compile/promises.ts"
import { withCatchers } from "../../verify/catchers.ts"
import { harnessProblems, ruleProblems, skeletonProblems, whySurvived } from "../../verify/judge.ts"
import type { Bug } from "../../suite/mutants.ts"
import { usualOptions, type Failure } from "../../suite/protocol.ts"

const broken: Failure = { kind: "broken", summary: "expected 1, got 2" }
const harness: Failure = { kind: "harness", summary: "oops" }
const notWritten: Failure = { kind: "not-written", summary: "`f` is not written yet" }

function results(...checks: readonly (readonly [id: string, rules: readonly number[], failure?: Failure])[]) {
  return checks.map(([id, rules, failure]) => ({ ...usualOptions, id, rules, failure, title: id, group: "4a A" }))
}

const rule = (number: number, isFurther = false) => ({
  number,
  text: "",
  finePrint: "",
  group: "",
  step: 0,
  path: "README.md",
  line: 1,
  isFurther,
  isInCore: false,
})

const bug: Bug = { id: "b", what: "", why: "", breaks: [3], edit: [] }

describe("verify", () => {
  test("a planted bug counts as caught only if a failing check covers a rule that the bug breaks", () => {
    const planted = withCatchers(bug, { rules: [rule(2), rule(3)], isChoice: false })
    expect(whySurvived(results(["4a.1", [3], broken]), planted)).toBeUndefined()
    expect(whySurvived(results(["4a.1", [3]]), planted)).toBe("survives: no check for rule 3 fails")
    expect(whySurvived(results(["4a.1", [2], broken]), planted)).toMatch(
      /none of the failing checks .* is a check for rule 3/,
    )
    expect(whySurvived(results(["4a.1", [3], harness]), planted)).toMatch(/^survives: no check for rule 3 fails except/)
  })

  test("a bug in a core rule must fail a core check that cites such a rule", () => {
    const spec = { rules: [rule(2), rule(3), rule(4, true)], isChoice: false }
    const why = (breaks: readonly number[], cited: readonly number[]) =>
      whySurvived(results(["4a.1", cited, broken]), withCatchers({ ...bug, breaks }, spec))
    expect(why([3, 4], [2, 3])).toBeUndefined()
    expect(why([4], [3, 4])).toBeUndefined()
    for (const cited of [[3, 4], [4], [2]]) expect(why([3, 4], cited)).toMatch(/is a core check for rule 3$/)
  })

  test("if the core is one chapter, a bug must fail a check in the chapter of its rule", () => {
    const planted = withCatchers(bug, { rules: [{ ...rule(3), group: "11b" }], isChoice: true })
    expect(whySurvived(results(["11b.1", [3], broken]), planted)).toBeUndefined()
    expect(whySurvived(results(["11c.1", [3], broken]), planted)).toMatch(/is a core check for rule 3$/)
  })

  test("a bug that was merged with another one is still found by its old id", () => {
    expect(findBug("vote-current-term").bug.id).toBe("vote-both")
    expect(findBug("7/vote-current-term").bug.id).toBe("vote-both")
  })

  test("an error in the suite itself is reported", () => {
    expect(harnessProblems("x", results(["4a.1", [1], harness], ["4a.2", [1], broken]))).toHaveLength(1)
  })

  test("on a skeleton, every check must fail with NotImplemented", () => {
    expect(skeletonProblems(results(["4a.1", [1], notWritten]))).toEqual([])
    expect(skeletonProblems(results(["4a.1", [1]], ["4a.2", [1], broken]))).toHaveLength(2)
  })

  test("every rule must have a check, and checks must refer to existing rules", () => {
    const spec = { rules: [rule(1), rule(2)] }
    const checks = results(["4a.1", [1]], ["4a.2", [3]])
    expect(ruleProblems(spec, checks, [])).toEqual([
      "README.md: no check covers rule 2",
      "check 4a.2 refers to rule 3, which is not in the spec",
    ])
    expect(ruleProblems(spec, results(["4a.1", [1, 2]]), [bug])).toEqual([
      "bug b breaks rule 3, which is not in the spec",
    ])
    expect(ruleProblems(spec, results(["4b.1", [1, 2]]), [])).toEqual(['check 4b.1 is in group "4a A"'])
  })
})

describe("specs", () => {
  const item = (number: number, text = "a") => `- ${text} <sub>rule ${number}</sub>`

  test("rules may come in any order, but no number twice", () => {
    const problems = (...lines: readonly string[]) => {
      const rules = parseRules(["## Rules", ...lines].join("\n"))
      const checks = results(["4a.1", rules.map(({ number }) => number)])
      return ruleProblems({ rules }, checks, [])
    }
    expect(problems(item(1), item(2), item(4), "### 4b", item(3))).toEqual([])
    expect(problems(item(1), "### 4b", item(1))).toEqual([expect.stringContaining("rule 1 appears twice")])
  })

  test("a page told in steps has rules in each step; other lists are not rules", () => {
    const steps = ["## One", item(1), "### Rules", item(8), "### Try it", item(2)]
    const more = ["## Two", "### Rules", "_Further_", item(3), "## Three", "### Rules", item(4)]
    expect(parseRules([...steps, ...more].join("\n"), "steps.md")).toMatchObject([
      { number: 8, path: "steps.md", line: 4, step: 0, isFurther: false },
      { number: 3, step: 1, isFurther: true },
      { number: 4, isFurther: false },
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
      item(2, "**Other.** _Further_ (in your `f`): e"),
    ]
    expect(parseRules([...page, "", "Not a rule."].join("\n"))).toMatchObject([
      { number: 7, text: "Name. a b", finePrint: "c d", isFurther: false },
      { number: 2, text: "Other. _Further_ (in your `f`): e", finePrint: "", isFurther: true, isInCore: true },
    ])
  })

  test("a page of version 2, which a student has kept for their notes, still has its rules", () => {
    const page = ["## Rules", "1. **Name.** a", "   b", "", "<!-- -->", "", "41. _Further_ (in your `f`): c"]
    expect(parseRules(page.join("\n"))).toMatchObject([
      { number: 1, text: "Name. a b", isFurther: false },
      { number: 41, isInCore: true },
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

describe("the light", () => {
  test("valid datagrams set lamps, and other text does not", () => {
    expect(setLamp(switchedOff, "NS-G")).toEqual({ NS: "G", EW: "off" })
    for (const other of ["", "EW-B", "NS-X", "ns-g", "NS-G\n", "NS-GG", "\u0000"])
      expect(setLamp(switchedOff, other)).toBe(undefined)
  })

  test("a state is dangerous if neither direction is red", () => {
    expect(isDangerous({ NS: "G", EW: "Y" })).toBe(true)
    expect(isDangerous({ NS: "G", EW: "R" })).toBe(false)
    expect(isDangerous({ NS: "G", EW: "off" })).toBe(false)
  })
})

test("a module that VitePress loads twice runs the right code within its time limit", async () => {
  const again = "../../suite/time-limit.ts?again"
  const first = await import("../../suite/time-limit.ts")
  expect(await import(again)).not.toBe(first)
  expect(first.runWithin(() => "first", 1000)).toEqual({ value: "first" })
})

test("a check is in the core if all of its rules are; if students can choose a chapter, the most complete one counts", () => {
  const check = (id: string, passed: boolean, ...rules: readonly number[]) => ({ id, passed, rules })
  const rules = [rule(1), rule(2), rule(3, true)]
  const checks = [check("1a.1", false, 1), check("1b.1", true, 2), check("1b.2", true, 2, 3)]
  const whole = splitCore({ rules, isChoice: false }, checks)
  expect(whole.core.map(({ id }) => id)).toEqual(["1a.1", "1b.1"])
  expect(formatProgress(whole)).toBe("core 1 of 2 checks · further 1 of 1")
  const chosen = splitCore({ rules, isChoice: true }, checks)
  expect(chosen.core.map(({ id }) => id)).toEqual(["1b.1"])
  expect(formatProgress(chosen)).toBe("core done · further 1 of 2")
})

test.each(stages.filter((stage) => !readSpec(stage).isChoice))(
  "project $n: each optional rule is listed by a function in the skeleton",
  async (stage) => {
    const further = readSpec(stage).rules.filter(({ isFurther }) => isFurther)
    const named = (await promisedBy(stage)).flatMap(rulesOf)
    expect(further.map(({ number }) => number).filter((rule) => !named.includes(rule))).toEqual([])
  },
)
