/** Says which of the student's own functions ran on the way to a failure. */
import { basename } from "node:path"
import type { StudentFunction } from "../../run/coverage/instrumented-project.ts"
import { functionsRunIn } from "../../run/diagnosis/spectrum.ts"
import type { TestOutcome } from "../../run/outcome.ts"

interface ReportLine {
  readonly text: string
  /** Whether even a small screen must show it. */
  readonly isEssential: boolean
}

/**
 * Returns up to three lines: the functions that ran, in order; the guards, handlers and triggers that ran but returned
 * nothing; and the parts of other projects that acted in the step.
 */
export function describeFunctionsRun(test: TestOutcome): readonly ReportLine[] {
  const { acted = [] } = test.failure?.callTrace ?? {}
  const ran = functionsRunIn(test)

  // If a test calls a part directly, or the step is interrupted, there is no `because` that says what has acted.
  const hasSteps = (test.failure?.callTrace?.events.length ?? 0) > 0
  const idle = ran.filter(({ part }) => hasSteps && part !== undefined && !acted.includes(part))
  const active = ran.filter((each) => !idle.includes(each))
  const otherParts = acted.filter((part) => !ran.some((each) => each.part === part))

  const lines: ReportLine[] = []
  if (active.length > 0) lines.push({ text: formatFunctions(active), isEssential: true })
  if (idle.length > 0) lines.push({ text: `returned nothing: ${formatFunctions(idle)}`, isEssential: true })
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

/** Points out a function that cannot run, because nothing refers to it. */
export function describeUnused({ name }: StudentFunction): string {
  return `\`${name}\` never runs: nothing calls it, and it is not registered among a feature's guards, handlers or triggers.`
}
