/** Tests which failure a student is shown, and which line it points to. */
import { describe, expect, test } from "vitest"
import { fullStage, parseStage } from "../../course/stages.ts"
import { subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { brokenRules, nextToFix, type TestOutcome, type SuiteOutcome } from "../../test-runner/run/outcome.ts"
import { locationToFix } from "../../test-runner/diagnosis/location-to-fix.ts"
import { withCitations } from "../../test-runner/suite/citations.ts"
import { defaultTestOptions, type Failure } from "../../test-runner/suite/protocol.ts"

const stage = parseStage("7")

function testOf(id: string, rules: readonly number[], failure?: Partial<Failure>): TestOutcome {
  const whole: Failure | undefined = failure && { kind: "wrong-result", summary: "", ...failure }
  return { ...defaultTestOptions, id, title: "", group: "", rules, failure: whole }
}

const outcomeOf = (tests: readonly TestOutcome[]): SuiteOutcome => ({ stage, subject: "mine", tests })

describe("the failure that is shown", () => {
  const shownOf = (...tests: readonly TestOutcome[]) => nextToFix(outcomeOf(tests))?.id

  test.each<[string, readonly number[], Partial<Failure>]>([
    ["a generated scenario", [14], { isGenerated: true }],
    ["a test about another rule", [15], { rules: [14] }],
    ["a whole cluster's run", [14], { scenario: "n1 receives electionTimeout\n".repeat(25) }],
  ])("a plain wrong value comes before %s", (_, rules, failure) => {
    expect(shownOf(testOf("7d.1", rules, failure), testOf("7d.2", [14], {}))).toBe("7d.2")
  })

  test.each<[string, readonly number[], Partial<Failure>]>([
    ["times out", [14], { kind: "wait-timeout" }],
    ["cites many rules", [9, 14, 15], {}],
  ])("the step's first test comes before a corner case, even if it %s", (_, rules, failure) => {
    expect(shownOf(testOf("7d.1", rules, failure), testOf("7d.2", [14], {}))).toBe("7d.1")
  })

  test("a skipped test is never shown, even before the result that caused the skip has arrived", () => {
    expect(shownOf(testOf("7g.16", [23], { kind: "skipped", isCutShort: true }))).toBeUndefined()
  })

  test("a modified argument belongs to the step of its test, and not to that of its rule", () => {
    const tests = [testOf("2a.1", [1], { kind: "mutated" }), testOf("2b.1", [6], {})]
    expect(nextToFix({ stage: parseStage("2"), subject: "mine", tests })?.id).toBe("2a.1")
  })

  test("an earlier step of the page comes first", () => {
    expect(shownOf(testOf("7a.1", [1], { kind: "wait-timeout" }), testOf("7d.2", [14], {}))).toBe("7a.1")
  })

  test("a late test that has seen an early rule broken is about that rule's step", () => {
    expect(shownOf(testOf("7b.1", [5], {}), testOf("7g.16", [23], { rules: [3] }))).toBe("7g.16")
  })

  test("unless its scenario is generated", () => {
    expect(shownOf(testOf("7b.1", [5], {}), testOf("7g.16", [23], { rules: [3], isGenerated: true }))).toBe("7b.1")
  })

  test("what is not written yet stays in the order of the page", () => {
    expect(shownOf(testOf("7d.1", [9, 14, 15], { kind: "not-written" }), testOf("7d.2", [14], {}))).toBe("7d.1")
  })
})

describe("the location", () => {
  const file = "projects/07-leader-election/index.ts"
  const text = `export const election = { name: "voting", triggers: { win, lose } }
function win(node) {
  return node.votes.length
}
function lose(node) {
  throw new Error("somebody else has made a mistake")
}`

  const { sourceRoot } = subjectFromFiles("mine", stage, new Map([[file, text]]))

  function locationOf(failure: Partial<Failure>) {
    const failed = testOf("7c.1", [10], failure)
    return locationToFix(outcomeOf([failed]), failed, sourceRoot)
  }

  test.each<[string, Partial<Failure>, number]>([
    ["an error", { kind: "threw", location: { file, line: 3 } }, 3],
    ["a trigger that never stops firing", { kind: "cpu-timeout", faultyParts: ["voting.lose"] }, 5],
  ])("has the line of %s", (_, failure, line) => {
    expect(locationOf(failure)).toEqual({ file, line })
  })

  test.each<[string, Partial<Failure>]>([
    ["a wrong result", { callTrace: { called: ["step"], events: [], acted: ["voting.win"], probes: [] } }],
    ["a `throw` statement", { kind: "threw", location: { file, line: 6 } }],
    ["an error in an earlier project", { kind: "threw", location: { file: "projects/04-the-log/index.ts", line: 3 } }],
    ["two triggers that fire each other", { kind: "cpu-timeout", faultyParts: ["voting.win", "voting.lose"] }],
  ])("is only the step's file for %s", (_, failure) => {
    expect(locationOf(failure)).toEqual({ file })
  })
})

test("a failure that names a rule is about that rule, whichever its test cites", () => {
  function rulesNamedBy(expected: string) {
    const failure = withCitations({ kind: "wrong-result", summary: "", expected }, fullStage.n)
    return brokenRules({ stage: fullStage, tests: [] }, testOf("11c.60", [11, 13], failure))
  }

  expect(rulesNamedBy("no change (rules 15 and 16)")).toEqual([15, 16])
  expect(rulesNamedBy("a reply (project 5, rules 10)")).toEqual([11, 13])
  expect(rulesNamedBy("8")).toEqual([11, 13])
})
