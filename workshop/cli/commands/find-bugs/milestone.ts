/** What `search` and `simulate` say about a milestone of the capstone. */
import { capstone } from "../../../course/capstone.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, cyan, green, red, wrap } from "../../../lib/text/style.ts"
import { formatProgramChoice, type ProgramChoice } from "../../../raft/program/index.ts"
import { findMilestone, type Milestone } from "../../../raft/program/milestones.ts"

export const formatMilestone = ({ n, title }: Milestone): string => `Milestone ${n}: ${title}`

interface MilestoneResult {
  readonly passes: boolean
  /** The option with which the user has asked for fewer tries than the milestone needs, if they have. */
  readonly shortenedBy: string | undefined
}

/** Prints whether a milestone is reached, and what comes next. */
export function printMilestone(
  { n }: Milestone,
  { passes, shortenedBy }: MilestoneResult,
  choice: ProgramChoice,
): void {
  if (!passes) {
    print(`\n${bold(red(`Milestone ${n} is not reached yet.`))}`)
    return
  }
  if (shortenedBy !== undefined) {
    print(`\n${wrap(`Nothing has failed, but milestone ${n} needs more tries. Leave out ${shortenedBy}.`, 0)}`)
    return
  }

  print(`\n${bold(green(`Milestone ${n} is reached.`))}`)
  const next = findMilestone(n + 1)
  if (next) {
    const command = `npx workshop ${next.command}${formatProgramChoice({ ...choice, milestone: next.n })}`
    print(`Next: ${next.title.toLowerCase()}, and test it with ${cyan(command)}`)
  } else {
    print(`That was the last one. ${wrap(`Go on with "How much does that prove?" in ${capstone.page}`, 0)}`)
  }
}
