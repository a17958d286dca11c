/** The command `workshop hint`, which shows the hints from a project's `HINTS.md` one at a time. */
import { recordHintShown, savedResult } from "../../../test-runner/progress/saved-results.ts"
import { namedStage } from "../../../test-runner/progress/progress.ts"
import { formatLocation } from "../../../lib/location.ts"
import { hintsFor } from "../../../course/page-order.ts"
import { groupOf } from "../../../course/required.ts"
import { isAvailable } from "../../../course/sealed/kit-commands.ts"
import { hintsPath, readSpec } from "../../../course/spec.ts"
import { type Stage, titleOf } from "../../../course/stages.ts"
import { bold, dim, wrap } from "../../../lib/text/style.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"
import { prefer } from "../../../lib/prefer.ts"
import { formatNumbered } from "../../../lib/text/list.ts"

type FailingTest = Pick<TestInfo, "id" | "rules">

const doesNotLoad = "Your files do not load, so no hint can help yet. Fix the error that the test shows first."

export function hint(projectArgument: string | undefined): string {
  const stage = namedStage(projectArgument)
  const shownFailure = savedResult(stage)?.shownFailure
  const group = groupNamed(stage, projectArgument)

  const isOfOtherGroup = group && shownFailure && groupOf(shownFailure) !== group.id
  const subject = isOfOtherGroup ? group : (shownFailure ?? group)
  const failing = shownFailure?.doesNotLoad ? "load" : subject
  const text = nextHint(stage, failing, `npx workshop hint ${group?.id ?? stage.n}`)
  return `${dim(titleOf(stage))}\n\n${text}`
}

/** If the command's argument names a group of tests, such as `7j`, returns that group with its rules. */
function groupNamed(stage: Stage, id = ""): FailingTest | undefined {
  const rules = readSpec(stage).rules.filter(({ group }) => group === id)
  if (id === "" || rules.length === 0) return undefined

  // With an optional rule among them, `hintsFor` would ignore the required ones.
  return { id, rules: prefer(rules, ({ isOptional }) => !isOptional).map(({ number }) => number) }
}

/**
 * Returns a hint for the rules of the failing test, or says that there is none. If no test fails, any hint will do.
 * After the last hint, the first is shown again.
 * @param howToGetNext  what the student types to get the next hint
 */
export function nextHint(stage: Stage, failing: FailingTest | "load" | undefined, howToGetNext: string): string {
  if (failing === "load") return wrap(doesNotLoad, 0)

  const spec = readSpec(stage)
  const fitting = failing ? hintsFor(spec, failing) : spec.hints
  const shownBefore = recordHintShown(stage, failing?.id)
  const at = shownBefore % fitting.length
  const hint = fitting[at]
  if (!hint) return failing ? describeNoHint(stage, failing) : `The project ${stage.n} spec has no hints.`

  const forTest = failing ? ` for ${failing.id}` : ""
  const counter = `(hint ${at + 1} of ${fitting.length}${forTest})`
  const title = bold(hint.title.charAt(0).toUpperCase() + hint.title.slice(1))
  const paragraphs = hint.body.split(/\n{2,}/).map((paragraph) => wrap(paragraph.replaceAll("\n", " "), 0))

  const last = failing ? "There is no other hint for this test." : "That was the last one."
  const more = at + 1 < fitting.length ? `For the next one: ${howToGetNext}.` : last
  const footer = dim(wrap(`${more} All hints are in ${hintsPath(stage)}`, 0))
  return [`${title} ${dim(counter)}`, ...paragraphs, footer].join("\n\n")
}

function describeNoHint(stage: Stage, { id, rules }: FailingTest): string {
  const cited = readSpec(stage).rules.filter(({ number }) => rules.includes(number))
  if (!cited[0]) {
    return wrap(
      `There is no hint for this failure of ${id}. The test's own message says what is wrong. All hints are in ${hintsPath(stage)}`,
      0,
    )
  }

  const numbers = cited.map(({ number }) => String(number))
  const names = formatNumbered("rule", numbers)
  const { path, line } = cited[0]
  const command = `npx workshop test ${id}`
  const advice = isAvailable(command) ? ` Work through its scenario on paper, with the rule beside you: ${command}` : ""
  return wrap(`There is no hint for ${id}. It checks ${names}, at ${formatLocation({ file: path, line })}.${advice}`, 0)
}
