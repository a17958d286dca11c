/**
 * Formats the lines about tickets and challenges, for the overview and for a suite that passes. A challenge is a level
 * of the game that concludes a project or a chapter.
 */
import { groupOf } from "../../course/required.ts"
import { isAvailable } from "../../course/sealed/kit-commands.ts"
import { finalTickets } from "../../course/tickets.ts"
import { kit } from "../../course/sealed/kit-info.ts"
import type { Stage } from "../../course/stages.ts"
import { cyan, yellow } from "../../lib/text/style.ts"
import type { Level } from "../../game/level.ts"
import { levels } from "../../game/levels/index.ts"
import type { SuiteOutcome } from "../../test-runner/run/outcome.ts"
import { passingMilestones, wonLevels } from "../../test-runner/progress/saved-results.ts"

const challengesOf = ({ n }: Stage): readonly Level[] => levels.filter(({ challenge }) => challenge?.project === n)

const ticketsOf = (stage: Stage) => finalTickets.filter((ticket) => ticket.stage === stage)

const isWon = ({ id }: { readonly id: string }): boolean => wonLevels().includes(id)

/**
 * Says how many of a project's challenges the student has won, for its row in the overview. Empty if they have won
 * none.
 */
export function formatChallengesWon(stage: Stage): string {
  const won = challengesOf(stage).filter(isWon).length
  const challenges = won === 1 ? "challenge" : `${won} challenges`

  const all = [
    ...ticketsOf(stage)
      .filter(isWon)
      .map(() => "ticket"),
    ...(won === 0 ? [] : [challenges]),
  ]
  return all.length === 0 ? "" : yellow(`★ ${all.join(" and ")} won`)
}

/** The line that offers the ticket with which a project ends, unless it has none, or that is won. */
export function formatOpenTicket(stage: Stage): readonly string[] {
  const command = `npx workshop hunt ${stage.n}`
  const open = ticketsOf(stage).filter((ticket) => !isWon(ticket) && isAvailable(command))
  return open.map(({ task }) => `Now ${task}: ${cyan(command)}`)
}

/**
 * After a run that leaves nothing to fix: a line for each challenge that is due and not won yet.
 * @param isWhole  whether the whole suite ran. A chapter's challenge is also due after a run of its group
 */
export function formatOpenChallenges({ stage, tests }: SuiteOutcome, isWhole: boolean): readonly string[] {
  if (kit?.suites === false) return [] // such a kit has no game

  const isDue = ({ challenge }: Level): boolean => {
    if (challenge?.chapter === undefined) return isWhole

    const group = `${stage.n}${"abcdefgh".charAt(challenge.chapter - 1)}` // chapter 3 of project 11 is group 11c
    const hasRun = tests.some((test) => groupOf(test) === group)
    return hasRun && passingMilestones(stage).some(({ name }) => name === group)
  }

  return challengesOf(stage)
    .filter((level) => !isWon(level) && isDue(level))
    .map(({ id, challenge }) => {
      const which = challenge?.chapter === undefined ? "" : ` for chapter ${challenge.chapter}`
      return `Optional challenge${which}: ` + cyan(`npx workshop play ${id}`)
    })
}
