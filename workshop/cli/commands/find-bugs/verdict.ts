/** How `search`, `exhaust` and `simulate` print what they have found, or that they have found nothing. */
import type { Found, Project as Testing, Violation } from "../../../../projects/08-testing/contract.ts"
import { formatProjects } from "../../../course/stages.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, count, icon, red, wrap } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import type { ChosenRaft } from "../../../raft/under-test/choose.ts"
import {
  describeTooLittle,
  enoughTries,
  isStuck,
  isTooFew,
  type Tested,
  type Tries,
} from "../../../raft/under-test/enough-tested.ts"
import type { ToolChoice } from "../../../raft/under-test/with-raft.ts"
import { isDeterministic, type SceneLabels } from "../../../raft/scenes/saved-scenes.ts"
import { printWarning } from "./effort.ts"
import { printTrace } from "./print-trace.ts"

/**
 * Shrinks and prints a schedule that violates a property.
 * @returns the violation in the shrunk schedule
 */
export function printFound(
  chosen: ChosenRaft,
  testing: Testing,
  found: Omit<Found, "seed">,
  options: ToolChoice,
  labels?: SceneLabels,
): Violation {
  const { raft, program } = chosen
  const { property, what } = found.violation
  if (isDeterministic(testing, raft, found.schedule)) {
    return printTrace(testing, chosen, found.schedule, options, labels) ?? found.violation
  }

  if (program) {
    throw new UsageError(
      `the adapter is at fault, not the Raft: it is not deterministic. This happened only once: ${what}`,
    )
  }

  print(`\n${bold(property + ":")} ${what}\n`)
  const why = "`step` does not always return the same result for the same input. It must depend only on its input."
  print(wrap(`Replaying the same actions causes no violation: ${why}`, 0))
  return found.violation
}

/**
 * Prints the verdict of a tool that has found no violation, which is a pass only if enough was tested.
 * @param text  says what was tried, and that nothing was found
 * @param whyStuck  a cause that only this tool can have, if no leader was elected or no entry committed
 * @returns whether it is a pass
 */
export function printNoViolation(text: string, tested: Tested, chosen: ChosenRaft, whyStuck?: string): boolean {
  const tooLittle = describeTooLittle(tested)
  if (tooLittle === undefined) {
    print(`${icon.pass} ${wrap(text, 2)}`)
    printUntested("These cases", tested.never)
    return true
  }

  const { tries } = tested
  const causes = isStuck(tested) ? [describeUnfinished(chosen), whyStuck] : []
  const paragraphs = [text, ...causes, tries && isTooFew(tries) ? describeHowToTryMore(tries) : undefined]

  print(`${icon.fail} ${wrap(`${red("Too little was tested:")} ${tooLittle}.`, 2)}`)
  for (const paragraph of paragraphs) {
    if (paragraph !== undefined) print(`  ${wrap(paragraph, 2)}`)
  }
  return false
}

/** @param which  the beginning of the sentence, such as "These cases" */
export function printUntested(which: string, never: readonly string[]): void {
  if (never.length > 0) printWarning(`${which} never occurred, so they were not tested: ${never.join("; ")}.`)
}

function describeUnfinished({ unfinished = [] }: ChosenRaft): string | undefined {
  const latest = unfinished.at(-1)
  if (!latest) return undefined

  const [have, their] = unfinished.length === 1 ? ["has", "its"] : ["have", "their"]
  return (
    `Your ${formatProjects(unfinished)} ${have} not passed ${their} tests yet, and a part that is half written can ` +
    `stop the whole cluster. To see what is missing: npx workshop test ${latest.n}`
  )
}

function describeHowToTryMore({ unit }: Tries): string {
  const enough = enoughTries[unit]
  const option = unit === "schedule" ? "--schedules" : "--seeds"
  return `Even a well-known bug may need ${count(enough, unit)}. With ${option} ${enough}, that many are tried, however long it takes.`
}
