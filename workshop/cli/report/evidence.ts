/** Says what a failed test has called, and which of the student's own functions have run. */
import { functionsRunIn, isPart, formatFunctions } from "../../test-runner/diagnosis/functions-run.ts"
import { isWrong, type TestOutcome } from "../../test-runner/run/outcome.ts"
import { detailsOf, type Detail } from "../../test-runner/suite/protocol.ts"

/** A failure's details, followed by those about the student's code. */
export function evidenceOf(test: TestOutcome): readonly Detail[] {
  const { failure } = test
  if (!failure) return []

  const details = detailsOf(failure).filter(([label]) => label !== "acted") // `ran` has more to say about that
  if (!isWrong(test)) return details

  // A failure that has an event is about one call of `step`, and shows its arguments already.
  const called = failure.event === undefined ? (failure.callTrace?.called ?? []) : []
  const aboutCode: readonly Detail[] = [
    ["called", called.join(", ")],
    ["ran", describeFunctionsRun(test).join("\n")],
    ["unused", describeUnused(test)],
  ]
  return [...details, ...aboutCode.filter(([, text]) => text !== "")]
}

function describeFunctionsRun(test: TestOutcome): readonly string[] {
  const { active, idle, elsewhere } = functionsRunIn(test)
  const ran = [...active, ...idle]

  // These come from other projects, or from a project in Python or Go, which has no probes.
  const acted = test.failure?.event === undefined ? [] : (test.failure.callTrace?.acted ?? [])
  const otherParts = acted.filter((part) => !ran.some((each) => isPart(each, part)))

  const lines = [
    ["", formatFunctions(active)],
    ["returned nothing: ", formatFunctions(idle)],
    [ran.length > 0 ? "other parts: " : "", otherParts.join(", ")],
    ["at other times: ", formatFunctions(elsewhere)],
  ] as const
  return lines.filter(([, list]) => list !== "").map(([label, list]) => label + list)
}

function describeUnused(test: TestOutcome): string {
  const { unused } = functionsRunIn(test)
  return unused.length === 0 ? "" : `${formatFunctions(unused)}, which nothing calls or registers`
}
