/** How `search` and `exhaust` print what they have found, or that they have found nothing. */
import type { Found, Project as Testing, Violation } from "../../../../projects/08-testing/contract.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, icon, red, wrap } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import type { ChosenRaft } from "../../../raft/under-test/choose.ts"
import type { ToolChoice } from "../../../raft/under-test/with-raft.ts"
import { isDeterministic, type SceneLabels } from "../../../raft/scenes/saved-scenes.ts"
import { printNothingFound, printWarning, type TryCount } from "./effort.ts"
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
 * The situation that a search must reach at least once. Without a leader nothing is committed, so finding no violation
 * means nothing.
 */
export const leaderElected = "a leader is elected"

/**
 * Prints that no violation was found, and which situations were never tested.
 * @param never  the situations that did not occur in any schedule
 * @param tried  for a random search
 * @returns whether the search tested anything
 */
export function printNoViolation(text: string, never: readonly string[], tried?: TryCount): boolean {
  if (never.includes(leaderElected)) {
    const why =
      "no leader was ever elected. Does any server become a candidate, and do the others reply? Or are the bounds too small for an election?"
    print(`${icon.fail} ${wrap(text, 2)}`)
    print("  " + wrap(`${red("But nothing was tested:")} ${why}`, 2))
    return false
  }

  if (tried) printNothingFound(text, tried)
  else print(`${icon.pass} ${wrap(text, 2)}`)

  if (never.length > 0) printWarning(`These cases never occurred, so they were not tested: ${never.join("; ")}.`)
  return true
}
