/** What the three tickets print in the same way. */
import type { FinalTicket } from "../../../../course/tickets.ts"
import { print } from "../../../../lib/text/output.ts"
import { bold, cyan, dim, green, icon, red, wrap } from "../../../../lib/text/style.ts"
import type { Mystery } from "../../../../raft/loader/secrets.ts"
import { recordHintShown, saveWin } from "../../../../test-runner/progress/saved-results.ts"

export interface TicketOptions {
  readonly hint?: boolean
  readonly servers?: number
}

export function printHeading({ stage }: FinalTicket): void {
  print(`${bold(`Hunt · project ${stage.n}'s ticket`)}\n`)
}

/**
 * Says that a ticket is open, and offers or shows the next hint.
 * @param next  what the student should find next, under a name by which its hints are counted
 */
export function printOpen(
  { stage }: FinalTicket,
  why: string,
  next: { readonly name: string } & Pick<Mystery, "hints">,
  { hint }: TicketOptions,
): false {
  print(`\n${icon.fail} ` + wrap(`${red("The ticket is still open:")} ${why}`, 2))

  if (hint) {
    const shown = Math.min(recordHintShown(stage, `ticket: ${next.name}`) + 1, next.hints.length)
    print(wrap(`${bold(`Hint ${shown} of ${next.hints.length}:`)} ${next.hints[shown - 1] ?? ""}`, 2))
  } else {
    print(`${dim("For a hint, add")} ${cyan("--hint")}`)
  }
  return false
}

export function printWin({ id }: FinalTicket, answers: readonly string[]): true {
  saveWin(id)
  print(`\n${icon.pass} ${green("The ticket is won.")}`)
  for (const answer of answers) print(`\n- ${wrap(answer, 2)}`)
  return true
}
