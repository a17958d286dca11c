/** The sentences about scores and submissions that the feedback, the report and the terminal share. */
import type { Stage } from "../../../course/stages.ts"
import { count } from "../../../lib/text/style.ts"
import { loadErrorIn } from "../run/test-records.ts"
import { graceMinutes, type Arrival } from "../score/arrival.ts"
import type { ReasonToDecide } from "../score/doubt.ts"
import type { Outcome } from "../score/outcome.ts"
import { isDone, type ProjectScore } from "../score/project-score.ts"
import { isNotStarted } from "../score/unbegun.ts"
import type { GradedProject, Submission } from "../score/submissions.ts"
import { formatTime } from "../settings/times.ts"

export const formatProjectHeading = ({ n, title }: Stage): string => `${n} ${title}`

export const formatScore = (score: number, points: number): string => `${score} of ${points}`

/** Formats an outcome as `8 of 10`, or names its state if it has no number. Only an exam can lack an outcome. */
export function formatOutcome(outcome: Outcome | undefined, points: number): string {
  if (!outcome) return "no answers"
  return outcome.score === undefined ? outcome.kind : formatScore(outcome.score, points)
}

/** The outcomes as the summaries list them, with the scored ones divided by how far the work has got. */
export const states = [
  "done",
  "unfinished",
  "unsafe",
  "does not load",
  "nothing",
  "too late",
  "by hand",
  "not due",
  "excused",
  "pending",
] as const

export type State = (typeof states)[number]

export function stateOf({ outcome, best, submissions }: ProjectScore): State {
  if (outcome.score === undefined) return outcome.kind
  if (outcome.kind === "set by hand") return "by hand"

  if (!best) return submissions.some(({ standing }) => standing.kind === "closed") ? "too late" : "nothing"
  if (isNotStarted(best.verdict)) return "nothing"
  if (loadErrorIn(best.verdict.tests) !== undefined) return "does not load"
  if (best.verdict.tests.some(({ unsafe }) => unsafe)) return "unsafe"
  return isDone(best.verdict) ? "done" : "unfinished"
}

/** Explains an outcome to the student or to the instructor. A scored one is explained by its arithmetic instead. */
export function describeOutcome(score: ProjectScore, timeZone: string): string | undefined {
  const { outcome, submissions, project, open } = score

  switch (outcome.kind) {
    case "scored":
      return undefined
    case "set by hand":
      return `The instructor has set this score by hand: ${outcome.reason}`
    case "excused":
      return `This project is excused, and is left out of the total: ${outcome.reason}`
    case "not due":
      return `Nothing that counts had come when this project was last collected, which was before the deadline of ${formatTime(outcome.due, timeZone)} (${timeZone}).`
    case "missing": {
      const hasHandedIn = submissions.some(({ foundIn }) => foundIn.length > 0)
      return `Nothing${hasHandedIn ? " that counts" : ""} was handed in for project ${project.stage.n}.`
    }
    case "pending": {
      if (outcome.waitsFor === "extension") {
        return "There is no score yet, because the date of an extension in Moodle could not be read."
      }
      if (outcome.waitsFor === "download") {
        return "There is no score yet, because the work in Moodle has not been collected."
      }
      if (outcome.waitsFor === "export") {
        return "There is no score yet, because an earlier submission in Gradescope has not been collected."
      }
      if (outcome.waitsFor === "confirmation") {
        return "There is no score yet, because the work that was collected may be that of another week."
      }

      const reasons =
        open.length > 0 ? new Set(open.map(describeUndecided)) : ["an upload has not been matched to a student yet"]
      return `There is no score yet, because ${[...reasons].join(", and ")}.`
    }
  }
}

/** Says why a submission keeps a score pending. */
export function describeUndecided({ standing, sighting }: Submission): string {
  if (standing.kind === "unreadable") return standing.reason
  if (standing.kind !== "in doubt") return "a submission has not been run yet"

  const { branch = "", misplaced = "" } = sighting.entry
  const descriptions: Readonly<Record<ReasonToDecide, string>> = {
    "never pushed": "the clone has work that was never pushed",
    "shared repository": "another student's clone is of the same repository",
    "other branch": `there is work on the branch "${branch}", which is not merged`,
    "misplaced file": misplaced,
    "voided before": "the work has the same code as a submission that was set aside",
    "marked late": "Canvas says that the work was late, but not how late",
    "late in Moodle":
      "the work seems late in Moodle's worksheet, but its time and its status there do not both fit the course's deadline",
    "no time": "the work was first collected after its deadline, and it is not known when it was handed in",
    "runs disagree": "two runs of the same work gave different scores",
  }
  return descriptions[standing.doubt]
}

function describeArrival({ by, earliest, latest }: Arrival, timeZone: string): string {
  switch (by) {
    case "platform":
      return `Handed in at ${formatTime(latest, timeZone)}.`
    case "instructor":
      return `Handed in at ${formatTime(latest, timeZone)}, by the instructor's record.`
    case "fetches":
      return `Pushed after ${formatTime(earliest - 1, timeZone)}, when the repository did not have it yet.`
    case "collection":
      return `Handed in by ${formatTime(latest, timeZone)}, when it was collected.`
  }
}

/** Says why work counts as on time. */
function describePunctuality({ arrival, timing }: Submission, timeZone: string): string {
  if (timing.basis === "Canvas") return "Canvas has not marked it as late."
  if (timing.basis === "--on-time") return "Handed in by the deadline, by the instructor's record."
  if (timing.basis === "assumption") return "It is not known when this was handed in."
  return describeArrival(arrival.by === "fetches" ? { ...arrival, by: "collection" } : arrival, timeZone)
}

/** Says when a submission came and what that costs. Empty if the project has no deadline, or if we do not know. */
export function describeTiming(submission: Submission, timeZone: string): string {
  const { arrival, timing, deadline, lateness, standing } = submission
  const extended = deadline.isExtended ? ", with the extension," : ""
  const formatInZone = (time: number): string => `${formatTime(time, timeZone)} (${timeZone})`

  if (standing.kind === "closed" && deadline.closes !== undefined) {
    return `${describeArrival(arrival, timeZone)} The project${extended} closed at ${formatInZone(deadline.closes)}.`
  }
  if (deadline.due === undefined || timing.doubt) return ""

  const due = `The deadline${extended} was ${formatInZone(deadline.due)}`
  if (lateness.days === 0) {
    const isInGrace = timing.basis === "arrival" && arrival.latest > deadline.due
    const grace = isInGrace ? `, with ${graceMinutes} minutes' grace` : ""
    return `${describePunctuality(submission, timeZone)} ${due}${grace}, and this counts as on time.`
  }

  const days = `${arrival.by === "fetches" ? "at least " : ""}${count(lateness.days, "day")} late`
  const cost =
    lateness.penaltyPercent === 0 ? "There is no penalty." : `That costs ${lateness.penaltyPercent}% of the score.`
  return `${describeArrival(arrival, timeZone)} ${due}, so this is ${days}. ${cost}`
}

/** Tells a student about a submission that does not count. Why one is void may name a classmate, so it is left out. */
export function describeOtherSubmission(submission: Submission, { points }: GradedProject, timeZone: string): string {
  const { sighting, standing, lateness } = submission
  const { commit, unreadable } = sighting.entry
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
    case "unreadable":
      return `${name} could not be graded in full.`
    case "closed":
      return `${name} came too late. ${describeTiming(submission, timeZone)}`
    case "void":
      return `${name} was set aside by your instructor${unreadable === undefined ? "" : `: ${unreadable}`}.`
  }
}

/** Tells the instructor what became of a submission, and why. */
export function describeStanding(submission: Submission, { outcome, best, project, open }: ProjectScore): string {
  const { id, standing } = submission
  const need = open.includes(submission) ? "waits for your decision" : "needs no decision"

  switch (standing.kind) {
    case "unreadable":
      return `could not be graded, and ${need}: ${standing.reason}`
    case "void":
      return `void: ${standing.reason}`
    case "closed":
      return "does not count: it came after the project closed"
    case "not run":
      return "has not been run yet"
    case "in doubt":
      return `would get ${formatScore(standing.verdict.score, project.points)}, and ${need}: ${describeUndecided(submission)}`
    case "graded":
      break
  }

  const score = formatScore(standing.verdict.score, project.points)
  if (outcome.kind === "set by hand") return `${score}, but the score set by hand counts`
  if (outcome.kind === "excused") return `${score}, but the student is excused`
  if (outcome.kind === "not due") return "not started"
  if (id !== best?.id) return `${score}, which is no better than ${best?.id ?? ""}`
  return outcome.kind === "pending"
    ? `${score}, the best so far`
    : `${score}, which counts: it is the best after any late penalty`
}

/** Says in a few words what a score comes from, as in `unsafe, 2 days late`. */
export function describeBriefly(score: ProjectScore): string {
  const { outcome, best, deadline } = score
  if (outcome.score === undefined) return ""
  if (outcome.kind === "missing" && score.submissions.length > 0) return "nothing that counts"
  if (outcome.kind !== "scored" || !best || deadline.due === undefined) return stateOf(score)

  const { days } = best.lateness
  return `${stateOf(score)}, ${days === 0 ? "no late penalty" : `${count(days, "day")} late`}`
}
