/** The sentences about scores and submissions that the feedback, the report and the terminal share. */
import { isComplete } from "../../../course/required.ts"
import type { Stage } from "../../../course/stages.ts"
import { count } from "../../../lib/text/style.ts"
import { requiredAndOptionalIn } from "../run/test-records.ts"
import type { ReasonToDecide } from "../score/doubt.ts"
import type { Arrival } from "../score/lateness.ts"
import type { GradedProject, ProjectScore, Submission } from "../score/project-score.ts"
import { formatTime } from "../settings/times.ts"

export const formatProjectHeading = ({ n, title }: Stage): string => `${n} ${title}`

/** Formats a score as `8 of 10`, or says that it is pending. */
export function formatScore(score: number | undefined, points: number): string {
  return score === undefined ? "pending" : `${score} of ${points}`
}

/** How far a student is with a project, in the order in which the summaries list them. */
export const states = ["done", "unfinished", "unsafe", "nothing", "by hand", "pending"] as const

export type State = (typeof states)[number]

export function stateOf({ outcome, best }: ProjectScore): State {
  if (outcome.kind === "pending") return "pending"
  if (outcome.kind === "set by hand") return "by hand"

  const tests = best?.verdict.tests ?? []
  if (tests.every(({ unwritten }) => unwritten)) return "nothing"
  if (tests.some(({ unsafe }) => unsafe)) return "unsafe"

  // A bonus can make up for the points of a required test, but not for its failure.
  return isComplete(requiredAndOptionalIn(tests).required) ? "done" : "unfinished"
}

function describeArrival(arrival: Arrival, timeZone: string): string {
  switch (arrival.kind) {
    case "exact":
      return `Handed in at ${formatTime(arrival.time, timeZone)}${arrival.by === "instructor" ? ", by the instructor's record" : ""}.`
    case "after":
      return `Pushed after ${formatTime(arrival.time, timeZone)}, when the repository did not have it yet.`
    case "unknown":
      return "It is not known when this was handed in."
  }
}

/** Says when a submission came and what that costs. Empty if the project has no deadline. */
export function describeTiming({ arrival, deadline, lateness, standing }: Submission, timeZone: string): string {
  const extended = deadline.isExtended ? ", with the extension," : ""
  const formatInZone = (time: number): string => `${formatTime(time, timeZone)} (${timeZone})`

  if (standing.kind === "closed" && deadline.closes !== undefined) {
    return `${describeArrival(arrival, timeZone)} The project${extended} closed at ${formatInZone(deadline.closes)}.`
  }
  if (deadline.due === undefined) return ""

  const due = `The deadline${extended} was ${formatInZone(deadline.due)}`
  if (lateness.days === 0) {
    const when = arrival.kind === "exact" ? `${describeArrival(arrival, timeZone)} ` : ""
    return `${when}${due}, and this counts as on time.`
  }

  const days = `${arrival.kind === "after" ? "at least " : ""}${count(lateness.days, "day")} late`
  const cost =
    lateness.penaltyPercent === 0 ? "There is no penalty." : `That costs ${lateness.penaltyPercent}% of the score.`
  return `${describeArrival(arrival, timeZone)} ${due}, so this is ${days}. ${cost}`
}

/** Tells a student about a submission that does not count. Why one is void may name a classmate, so it is left out. */
export function describeOtherSubmission(submission: Submission, { points }: GradedProject, timeZone: string): string {
  const { sighting, standing, lateness } = submission
  const { commit } = sighting.entry
  const name =
    commit === null
      ? `The one collected at ${formatTime(sighting.collection.time, timeZone)}`
      : `Commit ${commit.slice(0, 12)}`

  switch (standing.kind) {
    case "graded":
    case "in doubt":
      return `${name} would get ${formatScore(standing.verdict.score, points)}${lateness.penaltyPercent > 0 ? " after its late penalty" : ""}.`
    case "not run":
      return `${name} has not been graded.`
    case "closed":
      return `${name} came too late. ${describeTiming(submission, timeZone)}`
    case "void":
      return `${name} was set aside by your instructor.`
  }
}

export const doubtDescriptions: Readonly<Record<ReasonToDecide, string>> = {
  "never pushed": "it is in the clone, but was never pushed",
  "shared repository": "another student's clone is of the same repository",
  "marked late": "Canvas says that it was late, but not how late",
  "after the deadline": "it has no time, and was not there when you collected after the deadline",
}

/** Tells the instructor what became of a submission, and why. */
export function describeStanding({ id, standing }: Submission, { outcome, best, project }: ProjectScore): string {
  switch (standing.kind) {
    case "void":
      return `void: ${standing.reason}`
    case "closed":
      return "does not count: it came after the project closed"
    case "not run":
      return "has not been run yet"
    case "in doubt":
      return `would get ${formatScore(standing.verdict.score, project.points)}, but waits for your decision: ${doubtDescriptions[standing.doubt]}`
    case "graded":
      break
  }

  const score = formatScore(standing.verdict.score, project.points)
  if (outcome.kind === "set by hand") return `${score}, but the score set by hand counts`
  if (id !== best?.id) return `${score}, which is no better than ${best?.id ?? ""}`
  return outcome.kind === "pending"
    ? `${score}, the best so far`
    : `${score}, which counts: it is the best after any late penalty`
}

/** Says in a few words what a score comes from, as in `unsafe, 2 days late`. */
export function describeBriefly(score: ProjectScore): string {
  const { outcome, best, deadline } = score
  if (outcome.kind !== "scored" || !best || deadline.due === undefined) return stateOf(score)

  const { days } = best.lateness
  return `${stateOf(score)}, ${days === 0 ? "no late penalty" : `${count(days, "day")} late`}`
}
