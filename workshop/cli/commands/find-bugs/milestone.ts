/** What `search` and `simulate` say about a milestone of the capstone. */
import { capstone } from "../../../course/capstone.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, cyan, green, red, wrap } from "../../../lib/text/style.ts"
import { formatProgramChoice, type ProgramChoice } from "../../../raft/program/index.ts"
import { findMilestone, type Milestone } from "../../../raft/program/milestones.ts"

export const formatMilestone = ({ n, title }: Milestone): string => `Milestone ${n}: ${title}`

/** Prints whether a milestone is reached, and what comes next. */
export function printMilestone({ n }: Milestone, passes: boolean, choice: ProgramChoice): void {
  if (!passes) {
    print(`\n${bold(red(`Milestone ${n} is not reached yet.`))}`)
    return
  }

  print(`\n${bold(green(`Milestone ${n} is reached.`))}`)
  const next = findMilestone(n + 1)
  if (next) {
    const command = `npx workshop ${next.command}${formatProgramChoice({ ...choice, milestone: next.n })}`
    print(`Next: ${next.title.toLowerCase()}, and test it with ${cyan(command)}`)
  } else {
    print(formatLastMilestone({ ...choice, milestone: n }))
  }
}

function formatLastMilestone(choice: ProgramChoice): string {
  const evidence =
    "It has stayed safe through crashes, network partitions and a nemesis's attacks, " +
    "and in no run could its clients tell it from a single server."

  return [
    bold("You have built a Raft of your own design."),
    wrap(evidence, 0),
    "",
    `Watch it, and try to break it: ${cyan(`npx workshop lab${formatProgramChoice(choice)}`)}`,
    "Next: plant a bug in it, and then run it as three processes and kill the leader.",
    `      Go on with ${cyan(capstone.page)}`,
  ].join("\n")
}
