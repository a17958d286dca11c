/**
 * Formats the lines about challenges, for the overview and for a suite that passes. A challenge is a level of the game
 * that concludes a project or a chapter.
 */
import { groupOf } from "../../course/required.ts"
import { kit } from "../../course/sealed/kit-info.ts"
import type { Stage } from "../../course/stages.ts"
import { cyan, yellow } from "../../lib/text/style.ts"
import type { Level } from "../../game/level.ts"
import { levels } from "../../game/levels/index.ts"
import type { SuiteOutcome } from "../../test-runner/run/outcome.ts"
import { passingMilestones, wonLevels } from "../../test-runner/progress/saved-results.ts"

const challengesOf = ({ n }: Stage): readonly Level[] => levels.filter(({ challenge }) => challenge?.project === n)

const isWon = ({ id }: Level): boolean => wonLevels().includes(id)

/**
 * Says how many of a project's challenges the student has won, for its row in the overview. Empty if they have won
 * none.
 */
export function formatChallengesWon(stage: Stage): string {
  const won = challengesOf(stage).filter(isWon).length
  if (won === 0) return ""
  return yellow(won === 1 ? "★ challenge won" : `★ ${won} challenges won`)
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
