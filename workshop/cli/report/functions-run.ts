/** Says which of the student's own functions ran on the way to a failure. */
import { basename } from "#host/files"
import { prefer } from "../../lib/prefer.ts"
import type { StudentFunction } from "../../test-runner/coverage/instrumented-project.ts"
import { coverageScoresIn, functionsRunIn, isPart, wasIdleIn } from "../../test-runner/diagnosis/spectrum.ts"
import type { SuiteOutcome, TestOutcome } from "../../test-runner/run/outcome.ts"

interface ReportLine {
  readonly text: string
  /** Whether even a small screen must show it. */
  readonly isEssential: boolean
}

/** A longer list would crowd out the scenario. It comes from many calls, so its order would say little anyway. */
const maxInOrder = 10

/**
 * Lists the functions that ran, in order, and apart from them the guards, handlers and triggers that ran but returned
 * nothing. Further lines name the functions that can never run, and the parts of other projects that acted in the step.
 */
export function describeFunctionsRun(outcome: SuiteOutcome, test: TestOutcome): readonly ReportLine[] {
  const ran = functionsRunIn(test)
  const idle = ran.filter((each) => wasIdleIn(test, each))
  const active = ran.filter((each) => !idle.includes(each))

  // In project 11, a student may have begun several chapters. An unused function of another one would only mislead.
  const isNearby = ({ location }: StudentFunction): boolean => ran.some((each) => each.location.file === location.file)
  const unused = prefer(test.coverage?.functions ?? [], isNearby).filter(({ isUnused }) => isUnused)

  const lines: ReportLine[] = []
  const add = (label: string, functions: readonly StudentFunction[]): void => {
    if (functions.length > 0) lines.push({ text: label + formatFunctions(functions), isEssential: true })
  }

  if (active.length <= maxInOrder) {
    add("", active)
  } else {
    const scoreOf = coverageScoresIn(outcome, test)
    const ranked = active.toSorted((a, b) => scoreOf(b) - scoreOf(a))
    add(`the most suspicious of ${active.length}: `, ranked.slice(0, maxInOrder))
  }
  add("returned nothing: ", idle)
  add("never runs, as nothing calls or registers it: ", unused)

  const { acted = [] } = test.failure?.callTrace ?? {}
  const otherParts = acted.filter((part) => !ran.some((each) => isPart(each, part)))
  if (otherParts.length > 0 && test.failure?.event !== undefined) {
    const isOnlyLine = lines.length === 0
    lines.push({ text: `${isOnlyLine ? "" : "other parts: "}${otherParts.join(", ")}`, isEssential: isOnlyLine })
  }
  return lines
}

/** Lists functions with their lines. A file is named only if the functions are in several files. */
function formatFunctions(functions: readonly StudentFunction[]): string {
  const files = [...new Set(functions.map(({ location }) => location.file))]

  const lists = files.map((file) => {
    const inFile = functions.filter(({ location }) => location.file === file)
    const list = inFile.map(({ name, location }) => `${name}:${location.line ?? 1}`).join(", ")
    return files.length > 1 ? `${list} in ${basename(file)}` : list
  })
  return lists.join("; ")
}
