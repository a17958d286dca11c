/** The command `workshop hint`, which shows the hints from a project's `HINTS.md` one at a time. */
import { recordHintShown, savedResult } from "../../../test-runner/progress/saved-results.ts"
import { namedStage } from "../../../test-runner/progress/progress.ts"
import { formatLocation } from "../../../lib/location.ts"
import { hintsFor } from "../../../course/page-order.ts"
import { groupOf } from "../../../course/required.ts"
import { isAvailable } from "../../../course/sealed/kit-commands.ts"
import { hintsPath, readSpec } from "../../../course/spec.ts"
import { type Stage, titleOf } from "../../../course/stages.ts"
import { capitalize } from "../../../lib/text/capitalize.ts"
import { bold, dim, wrap } from "../../../lib/text/style.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"
import { isTestOrGroup, rulesTestedBy } from "./named-tests.ts"
import { formatNumbered } from "../../../lib/text/list.ts"

type FailingTest = Pick<TestInfo, "id" | "rules">

const doesNotLoad = "Your files do not load, so no hint can help yet. Fix the error that the test shows first."

/** @param target  a project, one of its files, a test or a group of tests */
export async function hint(target: string | undefined): Promise<string> {
  const stage = namedStage(target)
  const text = target !== undefined && isTestOrGroup(target) ? await hintForTests(stage, target) : hintForLastRun(stage)
  return `${dim(titleOf(stage))}\n\n${text}`
}

async function hintForTests(stage: Stage, id: string): Promise<string> {
  const command = `npx workshop hint ${id}`

  // A failure may know which of its test's rules are broken.
  const failure = savedResult(stage)?.shownFailure
  if (failure?.doesNotLoad) return nextHint(stage, "load", command)
  if (failure && [failure.id, groupOf(failure)].includes(id)) return nextHint(stage, failure, command)

  const rules = await rulesTestedBy(stage, id)
  return nextHint(stage, { id, rules: rules.map(({ number }) => number) }, command)
}

function hintForLastRun(stage: Stage): string {
  const result = savedResult(stage)
  const failure = result?.shownFailure
  const text = nextHint(stage, failure?.doesNotLoad ? "load" : failure, `npx workshop hint ${stage.n}`)
  if (failure && !result.isEdited) return text

  // The student may be elsewhere by now, for example in an experiment, which runs no test.
  const basis = failure
    ? "This is for your last test run, and your code has changed since."
    : "No failing test is on record, so the hints come in order."
  const advice = `For a particular step, name its tests, as in: npx workshop hint ${stage.n}b`
  return `${text}\n${dim(wrap(`${basis} ${advice}`, 0))}`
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
  const title = bold(capitalize(hint.title))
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
