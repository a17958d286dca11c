/** Formats what `workshop test` says when a project is done. */
import type { TestOutcome } from "../../test-runner/run/outcome.ts"
import { bold, cyan, green } from "../../lib/text/style.ts"
import { isStarted, stageAfter, wasDone } from "../../test-runner/progress/progress.ts"
import {
  consensusStage,
  planningStage,
  electionStage,
  raftStages,
  systemStage,
  type Stage,
} from "../../course/stages.ts"
import { formatOpenTicket } from "./challenges.ts"
import { formatCourseEnd } from "./course-end.ts"
import { hasReference } from "../../course/sealed/kit-info.ts"
import { readSpec } from "../../course/spec.ts"
import { exerciseTestedBy } from "../../course/exercises.ts"
import { formatOwnServerOffer, isOwnServerDue } from "./own-server.ts"
import { capstone } from "../../course/capstone.ts"
import { reviewOf } from "../../course/reviews.ts"
import { shownPath } from "../../lib/roots.ts"

/** Messages for projects that end with something students can demonstrate. */
const builtRaft = `${bold("You have built Raft.")} Things to try:
  ${cyan("npx workshop cluster")}  runs a database on it
  ${cyan("npx workshop lab")}      shows it step by step
  ${cyan("npx workshop search")}   tries to break it
To write it again from a blank file, read ${cyan(capstone.page)}
`
const builtDatabase = `${bold("You have built a distributed database.")} Start it with ${cyan("npx workshop cluster")}, and kill its leader.\n`
const wroteFeature = `${bold("Your roll call works.")} Watch it: ${cyan("npx workshop run docs/examples/03-roll-call.ts")}
What does it lack? Answer four questions in ${cyan("projects/03-planning/PLAN.md")}.
`
const electsLeaders = `${bold("Your code elects leaders.")} Watch it: ${cyan("npx workshop lab")}.\n`

const achievements: ReadonlyMap<Stage, string> = new Map([
  [planningStage, wroteFeature],
  [electionStage, electsLeaders],
  [systemStage, builtDatabase],
])

/** Raft is complete only if all its parts have passed. A student may have skipped some, or done project 7 before 6. */
function achievementFor(stage: Stage): string | undefined {
  const canBeLast = stage === consensusStage || stage === electionStage
  const otherParts = raftStages.filter((other) => other !== stage)
  return canBeLast && otherParts.every(wasDone) ? builtRaft : achievements.get(stage)
}

/** @param optional  the next optional test that does not pass yet, if any */
export function formatCompletion(stage: Stage, optional: TestOutcome | undefined): string {
  const nextStage = stageAfter(stage)
  const achievement = achievementFor(stage)

  let text = green(`Project ${stage.n} is done.`)
  const ticket = formatOpenTicket(stage).map((line) => `${line}\n`)
  const news = (achievement ?? "") + ticket.join("")
  text += news === "" ? " " : `\n${news}`
  if (!nextStage) {
    text += formatCourseEnd()
  } else if (isOwnServerDue(nextStage)) {
    text += formatOwnServerOffer(nextStage)
  } else {
    const verb = isStarted(nextStage) ? "test" : "start"
    text += "Next: " + cyan(`npx workshop ${verb} ${nextStage.n}`)
  }

  const optionalParts = optional && !exerciseTestedBy(optional) ? describeOptional(stage, optional) : ""
  return [text.trimEnd(), ...formatReview(stage)].join("\n") + optionalParts
}

/** The line that names a project's guided review, if the student has that file. */
export function formatReview(stage: Stage): readonly string[] {
  const review = reviewOf(stage)
  return review === undefined ? [] : [`Review your code with this guide: ${cyan(shownPath(review))}`]
}

function describeOptional(stage: Stage, test: TestOutcome): string {
  const { rules, path } = readSpec(stage)
  const page = rules.findLast(({ number }) => test.rules.includes(number))?.path ?? path

  const usesReference = test.failure?.kind === "not-written" && hasReference(stage)
  const note = usesReference ? " Until you write them, the reference solution is used." : ""
  return `\nTo go further, try ${test.id} and the other optional parts in ${page}.${note}`
}
