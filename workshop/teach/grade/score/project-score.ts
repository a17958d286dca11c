/**
 * Decides the outcome for one student in one project. The best score after the late penalty counts, but only once
 * nothing else that they have handed in could be better.
 */
import { isComplete } from "../../../course/required.ts"
import type { Student } from "../../people/roster.ts"
import { formatAuthors } from "../collect/source.ts"
import { isFailedFetch, type Collection } from "../facts/facts.ts"
import { isFormat1 } from "../facts/format-1.ts"
import { requiredAndOptionalIn } from "../run/test-records.ts"
import { scoreAt, type Deadline } from "./lateness.ts"
import type { Outcome } from "./outcome.ts"
import { scoreFor } from "./points.ts"
import {
  deadlineFor,
  judgeSubmissions,
  type GradedProject,
  type GradedSubmission,
  type ScoringContext,
  type Submission,
  type Verdict,
} from "./submissions.ts"
import { isNotStarted } from "./unbegun.ts"

export interface ProjectScore {
  readonly project: GradedProject
  readonly outcome: Outcome
  /** The student's deadline, or that of the pair in their latest submission. */
  readonly deadline: Deadline
  /** All of the student's submissions, oldest first. */
  readonly submissions: readonly Submission[]
  /** The best submission that has been graded. It is what counts if the outcome is `scored`. */
  readonly best: GradedSubmission | undefined
  /** The submissions that keep the score pending. */
  readonly open: readonly Submission[]
  /** Those of the student and their partners who have an extension whose date the instructor must give. */
  readonly unknownExtensions: readonly Student[]
  /** The notes on the files that the student handed in last. */
  readonly remarks: readonly string[]
}

/** @param unclaimed  whether the project has work by an unknown author, and if so, whether its name fits the student */
export function scoreProject(context: ScoringContext, unclaimed: "names them" | "anybody's" | "none"): ProjectScore {
  const { project, decisions, student, sightings } = context
  const submissions = judgeSubmissions(context)
  const best = bestOf(submissions)

  const decided = decisions.outcomeOf(student, project.stage.n, project.points)
  const open = decided ? [] : submissions.filter((each) => couldBeBetter(context, each, best, submissions))

  const latest = sightings.findLast(
    ({ collection, entry }) => project.collections.includes(collection) && entry.branch === undefined,
  )
  const deadline = deadlineFor(context, latest?.students ?? [student])
  const unknownExtensions = decided ? [] : authorsWithUnknownExtension(context)

  function outcome(): Outcome {
    if (open.some(({ standing }) => standing.kind === "not run")) return { kind: "pending", waitsFor: "run" }

    if (unknownExtensions.length > 0) return { kind: "pending", waitsFor: "extension" }

    // A repository has every skeleton from the first day, so a skeleton is no sign that the student has handed in.
    const isAbsent = !best || isNotStarted(best.verdict)
    const mayOwnUnclaimed = unclaimed === "names them" || (unclaimed === "anybody's" && isAbsent)
    if (open.length > 0 || mayOwnUnclaimed) return { kind: "pending", waitsFor: "decision" }

    if (lacksBetterFromGradescope(context, best, deadline)) return { kind: "pending", waitsFor: "export" }

    const isLastUnbegun = project.unbegun.some((collection) => collection === project.collections.at(-1))
    if (isAbsent && isLastUnbegun) return { kind: "pending", waitsFor: "confirmation" }

    const isInMoodle = project.worksheetRowOf(student)?.hasSubmission === true
    if (isInMoodle && submissions.length === 0) return { kind: "pending", waitsFor: "download" }

    const due = deadline.due ?? deadline.closes
    if (isAbsent && due !== undefined && !hasLookedSince(context, due)) return { kind: "not due", due }

    return best ? { kind: "scored", score: best.verdict.score } : { kind: "missing", score: 0 }
  }

  const remarks = latest?.entry.remarks ?? []
  return { project, outcome: decided ?? outcome(), deadline, submissions, best, open, unknownExtensions, remarks }
}

/** If we cannot read an extension in Moodle, one in `course.yaml` takes its place, provided that it names projects. */
function authorsWithUnknownExtension({ project, decisions, student, sightings }: ScoringContext): readonly Student[] {
  const { due, closes } = project.settings
  if (due === undefined && closes === undefined) return []

  const isAnswered = (author: Student): boolean =>
    decisions.extensionsOf([author], project.stage.n).some(({ projects }) => projects !== undefined)

  const authors = new Set([student, ...sightings.flatMap(({ students }) => students)])
  return [...authors].filter((author) => project.worksheetRowOf(author)?.hasUnreadableExtension && !isAnswered(author))
}

/** Whether Gradescope has shown the student a better submission than any that we have. */
function lacksBetterFromGradescope(
  context: ScoringContext,
  best: GradedSubmission | undefined,
  deadline: Deadline,
): boolean {
  const { course, project, sightings } = context
  const valid = sightings.filter(({ collection }) => project.collections.includes(collection))

  return valid
    .flatMap(({ entry }) => entry.earlier ?? [])
    .filter(
      ({ submission, time }) => !sightings.some(({ entry }) => entry.submission === submission || entry.time === time),
    )
    .some((earlier) => scoreAt(earlier, project.points, deadline, course.settings) > (best?.verdict.score ?? 0))
}

/**
 * Whether a collection since a time would have found the student's work. That is what matters, and not what time it is
 * now. A folder with a few late or repaired uploads says nothing about the students who are not in it.
 */
function hasLookedSince({ project: { collections, unbegun }, sightings }: ScoringContext, time: number): boolean {
  const later = collections.filter((collection) => collection.time >= time && !unbegun.includes(collection))
  if (later.length === 0) return false
  if (sightings.some(({ collection }) => later.includes(collection))) return true

  const sizeOf = ({ entries }: Collection): number => new Set(entries.map(formatAuthors)).size
  const largestSize = Math.max(...collections.map(sizeOf))
  return later.some((collection) => sizeOf(collection) > largestSize / 2)
}

/** A bonus can make up for the points of a required test, but not for its failure. */
export const isDone = ({ tests }: Verdict): boolean => isComplete(requiredAndOptionalIn(tests).required)

function couldBeBetter(
  context: ScoringContext,
  submission: Submission,
  best: GradedSubmission | undefined,
  all: readonly Submission[],
): boolean {
  const { standing, lateness } = submission
  const bestScore = best?.verdict.score ?? 0

  switch (standing.kind) {
    case "not run":
      return true
    case "in doubt":
      return standing.verdict.score > bestScore
    case "unreadable": {
      // What we cannot read may have the optional work too.
      const hasBonusLeft = best?.verdict.tests.some(({ isOptional, passed }) => isOptional && !passed) === true
      const mayEarnBonus = hasBonusLeft && !isFormat1(submission.sighting.collection)
      const fullShare = 1 + (mayEarnBonus ? context.course.settings.bonusPercent / 100 : 0)

      const fullScore = scoreFor(fullShare, context.project.points, lateness.penaltyPercent)
      const isMatched = best !== undefined && isDone(best.verdict) && bestScore >= fullScore
      return !isMatched && !all.some((other) => repairs(context, other, submission) || asksAgain(other, submission))
    }
    case "graded":
    case "closed":
    case "void":
      return false
  }
}

/** A failed fetch, and an upload of which format 1 has no copy, give way to a later question about the same. */
function asksAgain({ sighting: later }: Submission, { sighting }: Submission): boolean {
  if (later.entry.unreadable === undefined || later.collection.time <= sighting.collection.time) return false
  if (isFailedFetch(sighting)) return isFailedFetch(later)
  return sighting.entry.upload === undefined && later.collection.source === sighting.collection.source
}

/** Whether a submission takes the place of something that we could not read. */
function repairs({ decisions }: ScoringContext, submission: Submission, unreadable: Submission): boolean {
  const { id, standing, sighting, foundIn, lateness } = submission
  if (standing.kind !== "graded") return false

  // The instructor has repaired the upload if they collect work afterwards, and say that this work had come by then.
  const firstSeen = unreadable.sighting.collection.time
  const isBackdated = (decisions.ownTimeOf(sighting.students, id) ?? Infinity) <= firstSeen
  if (isBackdated && sighting.collection.time > firstSeen) return true

  // The student has repaired it if a later look finds their repository in order, and the delay costs them nothing.
  const { repository } = unreadable.sighting.entry
  const lastSeen = unreadable.foundIn.at(-1)?.time ?? firstSeen
  const isFetchedLater = foundIn.some(({ time, fetched }) => time > lastSeen && fetched.includes(repository ?? ""))
  return isFetchedLater && lateness.penaltyPercent <= unreadable.lateness.penaltyPercent
}

/** Of equal scores, the one with the smaller penalty wins, and then the newer one, whose feedback is more useful. */
function bestOf(submissions: readonly Submission[]): GradedSubmission | undefined {
  const graded = submissions.flatMap((submission) =>
    submission.standing.kind === "graded" ? [{ ...submission, verdict: submission.standing.verdict }] : [],
  )

  const worstFirst = graded.toSorted(
    (a, b) => a.verdict.score - b.verdict.score || b.lateness.penaltyPercent - a.lateness.penaltyPercent,
  )
  return worstFirst.at(-1)
}
