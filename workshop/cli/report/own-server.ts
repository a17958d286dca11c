/** What the overview and a finished suite say about project 7's optional exercise, a server of one's own. */
import { ownServer, pagePathOf } from "../../course/exercises.ts"
import { isInAnotherLanguage } from "../../course/project-files.ts"
import type { Stage } from "../../course/stages.ts"
import { bold, cyan, wrap } from "../../lib/text/style.ts"
import { chosenStage, isDone, isExerciseDone, isStarted } from "../../test-runner/progress/progress.ts"

/** Whether to offer the server before the student begins `next`. That is right after project 7. */
export function isOwnServerDue(next: Stage): boolean {
  const { stage } = ownServer
  const isRightTime = next.n === stage.n + 1
  const hasGoneOn = isStarted(next) || next === chosenStage()
  if (!isRightTime || hasGoneOn || isInAnotherLanguage(stage)) return false

  return isDone(stage) && !isExerciseDone(ownServer)
}

export function formatOwnServerOffer(next: Stage): string {
  const command = cyan(`npx workshop start ${ownServer.group}`)
  return `Next: write your own server, and kill it: ${command}\n${formatHowToSkip(next)}`
}

/** The line that tells the student how to skip the exercise and start the next project. */
export const formatHowToSkip = ({ n }: Stage): string =>
  `      It is optional. To skip it: ${cyan(`npx workshop start ${n}`)}`

export function formatOwnServerDone(): string {
  const command = cyan(`npx workshop run ${ownServer.group} --id n1`)
  return [
    `${bold("Your server passes its tests.")} Now run three, and kill the leader.`,
    wrap(
      `Next: ${command}, and n2 and n3 in two more terminals. Follow "Kill the leader" in ${pagePathOf(ownServer)}`,
      6,
    ),
  ].join("\n")
}
