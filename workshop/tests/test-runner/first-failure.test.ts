/** Tests which failure a student is shown, and which line it points to. */
import { describe, expect, test } from "vitest"
import { parseStage } from "../../course/stages.ts"
import { subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { nextToFix, type TestOutcome, type SuiteOutcome } from "../../test-runner/run/outcome.ts"
import { locationToFix } from "../../test-runner/diagnosis/location-to-fix.ts"
import { defaultTestOptions, type Failure } from "../../test-runner/suite/protocol.ts"

const stage = parseStage("7")

function testOf(id: string, rules: readonly number[], failure?: Partial<Failure>): TestOutcome {
  const whole: Failure | undefined = failure && { kind: "wrong-result", summary: "", ...failure }
  return { ...defaultTestOptions, id, title: "", group: "", rules, failure: whole }
}

const outcomeOf = (tests: readonly TestOutcome[]): SuiteOutcome => ({ stage, subject: "mine", tests })

describe("the failure that is shown", () => {
  const shownOf = (...tests: readonly TestOutcome[]) => nextToFix(outcomeOf(tests))?.id
  const longRun = "a step\n".repeat(20)

  test.each<[string, readonly number[], Partial<Failure>]>([
    ["a timeout", [14], { kind: "wait-timeout" }],
    ["a long run", [14], { scenario: longRun, rules: [14] }],
    ["a generated scenario", [14], { isGenerated: true }],
    ["a test about another rule", [15], { rules: [14] }],
    ["a failure of many rules", [9, 14, 15], {}],
  ])("a plain wrong value comes before %s", (_, rules, failure) => {
    expect(shownOf(testOf("7d.1", rules, failure), testOf("7d.2", [14], {}))).toBe("7d.2")
  })

  test("but not before a failure in an earlier step of the page", () => {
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

  /**
   * A student's project 7 in which no function has the skeleton's name, except the handlers, which are named for their
   * events.
   */
  const renamed = `export const election = {
  name: "voting",
  guards: {
    stepDown: (node, event) => undefined,
    dropOld(node, event) {
    },
  },
  handlers: {
    RequestVote: answerCandidate,
    RequestVoteResponse: (node, message) => undefined,
  },
  triggers: { win },
}
function answerCandidate(node, message) {
}
const win = (node) => undefined`

  const { sourceRoot } = subjectFromFiles("mine", stage, new Map([[file, renamed]]))

  const passing = [
    { ...testOf("7a.1", [1]), acted: ["voting.stepDown"] },
    { ...testOf("7a.5", [3]), acted: ["voting.dropOld"] },
    { ...testOf("7c.1", [10]), acted: ["voting.RequestVoteResponse", "voting.win"] },
  ]

  /** The line that is named for a failure of `rule`, in a step with this event in which these parts acted. */
  function lineFor(rule: number, event: string, ...parts: readonly string[]): string | undefined {
    const callTrace = { called: ["step"], events: [event], acted: parts.map((part) => `voting.${part}`), probes: [] }
    const failed = testOf("7h.1", [rule], { callTrace })
    const { file: named, line } = locationToFix(outcomeOf([...passing, failed]), failed, sourceRoot)

    expect(named).toBe(file)
    return line === undefined ? undefined : renamed.split("\n")[line - 1]
  }

  test("is the function behind a handler, although a guard has acted too", () => {
    expect(lineFor(14, "RequestVote", "stepDown", "RequestVote")).toContain("function answerCandidate")
  })

  test("is the guard that keeps the rule in other tests, if none has acted", () => {
    expect(lineFor(1, "RequestVote", "RequestVote")).toContain("stepDown")
    expect(lineFor(3, "RequestVote", "RequestVote")).toContain("dropOld")
  })

  test("is the trigger that should have followed the handler", () => {
    expect(lineFor(10, "RequestVoteResponse", "RequestVoteResponse")).toContain("const win")
  })

  test("is the event's handler, for a rule that is no function's job", () => {
    expect(lineFor(22, "RequestVoteResponse")).toContain("RequestVoteResponse:")
  })

  test("is only the file, if two functions may be at fault", () => {
    expect(lineFor(10, "RequestVoteResponse")).toBeUndefined()
    expect(lineFor(14, "RequestVote", "stepDown")).toBeUndefined()
  })
})
