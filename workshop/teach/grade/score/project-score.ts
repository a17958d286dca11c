/**
 * Picks the submission that counts for one student in one project. The rule is that the best score after the late
 * penalty counts, unless the instructor has set a score by hand.
 */
import type { Stage } from "../../../course/stages.ts"
import type { Student } from "../../people/roster.ts"
import type { Collection, Facts, Result, RunId } from "../facts/facts.ts"
import { runIdFor } from "../run/run-id.ts"
import type { Course } from "../settings/course-folder.ts"
import type { ProjectSettings } from "../settings/settings.ts"
import type { Decisions } from "./decisions.ts"
import { doubtAbout, type ReasonToDecide } from "./doubt.ts"
import {
  arrivalOf,
  cameAfterClosing,
  deadlineWith,
  latenessOf,
  type Arrival,
  type Deadline,
  type Lateness,
  type Sighting,
} from "./lateness.ts"
import { pointsFor, scoreFor, type Points } from "./points.ts"
import type { TestRecord } from "../facts/test-record.ts"

/** A project that has been collected, and so has a column in the gradebook. */
export interface GradedProject {
  readonly stage: Stage
  readonly points: number
  readonly settings: ProjectSettings
  /** Its collections that are not void, oldest first. */
  readonly collections: readonly Collection[]
}

/** A sighting, with the students that its authors stand for. */
export interface OwnSighting extends Sighting {
  readonly students: readonly Student[]
}

/** What a submission has earned by its tests. */
export interface Verdict extends Points {
  /** The tests that count: those that the instructor has dropped are left out. */
  readonly tests: readonly TestRecord[]
  readonly hasSecrets: boolean
  /** Whether two runs gave different verdicts. The better one is used. */
  readonly isInconsistent: boolean
  /** The score, after the late penalty. */
  readonly score: number
}

type Standing =
  | { readonly kind: "graded"; readonly verdict: Verdict }
  | { readonly kind: "not run"; readonly run: RunId }
  /** It counts once the instructor has given it a time. */
  | { readonly kind: "in doubt"; readonly verdict: Verdict; readonly doubt: ReasonToDecide }
  | { readonly kind: "closed" }
  | { readonly kind: "void"; readonly reason: string }

/** One version of a student's project. */
export interface Submission {
  readonly id: string
  /** The first collection that had it. */
  readonly sighting: OwnSighting
  /** All collections that have it and are not void. */
  readonly foundIn: readonly Collection[]
  readonly arrival: Arrival
  readonly deadline: Deadline
  readonly lateness: Lateness
  readonly standing: Standing
}

export type GradedSubmission = Submission & { readonly verdict: Verdict }

export type Outcome =
  | { readonly kind: "scored"; readonly score: number }
  | { readonly kind: "set by hand"; readonly score: number; readonly reason: string }
  /** Nothing that counts was handed in, so the score is 0. */
  | { readonly kind: "missing"; readonly score: 0 }
  /** The score cannot be known yet. It is never shown as a lower one. */
  | { readonly kind: "pending"; readonly score?: undefined }

export interface ProjectScore {
  readonly project: GradedProject
  readonly outcome: Outcome
  /** The student's deadline, or that of the pair in their latest submission. */
  readonly deadline: Deadline
  /** All of the student's submissions, oldest first. */
  readonly submissions: readonly Submission[]
  /** The best submission that has been graded. It is what counts if the outcome is `scored`. */
  readonly best: GradedSubmission | undefined
  /** The notes on the files that the student handed in last. */
  readonly remarks: readonly string[]
}

interface ScoringContext {
  readonly course: Course
  readonly facts: Facts
  readonly decisions: Decisions
  readonly project: GradedProject
  /** Whether the project has work whose author is not known. It could be that of a student who seems to have none. */
  readonly hasUnknownAuthors: boolean
}

/** @param sightings  the student's entries in all collections of the project, including void ones, oldest first */
export function scoreProject(
  context: ScoringContext,
  student: Student,
  sightings: readonly OwnSighting[],
): ProjectScore {
  const { project, decisions } = context
  const valid = sightings.filter(({ collection }) => project.collections.includes(collection))

  const ids = new Set(sightings.flatMap(({ entry }) => entry.submission ?? []))
  const submissions = [...ids].flatMap((id) => judgeSubmission(context, student, id, sightings) ?? [])
  const best = bestOf(submissions)

  const hand = decisions.handScoreOf(student, project.stage.n)
  const outcome: Outcome = hand
    ? { kind: "set by hand", score: scoreFor(hand.score, project.points), reason: hand.reason }
    : outcomeOf(context, submissions, best?.verdict.score)

  const latest = valid.at(-1)
  const deadline = deadlineFor(context, latest?.students ?? [student])
  return { project, outcome, deadline, submissions, best, remarks: latest?.entry.remarks ?? [] }
}

function deadlineFor({ course, decisions, project }: ScoringContext, authors: readonly Student[]): Deadline {
  return deadlineWith(project.settings, decisions.extensionsOf(authors, project.stage.n), course.settings.timeZone)
}

function outcomeOf(
  context: ScoringContext,
  submissions: readonly Submission[],
  bestScore: number | undefined,
): Outcome {
  const mayBeBetter = ({ standing }: Submission): boolean =>
    standing.kind === "not run" || (standing.kind === "in doubt" && standing.verdict.score > (bestScore ?? 0))

  if (submissions.some(mayBeBetter)) return { kind: "pending" }
  if (bestScore !== undefined) return { kind: "scored", score: bestScore }
  return context.hasUnknownAuthors ? { kind: "pending" } : { kind: "missing", score: 0 }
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

function judgeSubmission(
  context: ScoringContext,
  student: Student,
  id: string,
  all: readonly OwnSighting[],
): Submission | undefined {
  const { course, decisions, project } = context
  const isValid = ({ collection }: Sighting): boolean => project.collections.includes(collection)

  const [first, ...later] = all.filter(({ entry }) => entry.submission === id)
  if (!first) return undefined

  // A submission that only void collections have is still listed.
  const sightings = [first, ...later].filter(isValid)
  const [sighting = first] = sightings

  // A partner is often added after the first upload, and their extension counts all the same.
  const authors = [sighting, ...sightings].flatMap(({ students }) => students)

  const foundIn = sightings.map(({ collection }) => collection)
  const time = decisions.timeOf(authors, id, foundIn)

  // What a look has proved about a time stays true, even if the work that it found is void.
  const arrival: Arrival =
    time === undefined
      ? arrivalOf([first, ...later], context.facts.collections)
      : { kind: "exact", time, by: "instructor" }

  const deadline = deadlineFor(context, authors)
  const lateness = latenessOf(arrival, deadline, course.settings)
  const submission = { id, sighting, foundIn, arrival, deadline, lateness }

  const reason = decisions.whySubmissionIsVoid(student, id) ?? decisions.whyCollectionIsVoid(sighting.collection)
  if (reason !== undefined) return { ...submission, standing: { kind: "void", reason } }
  if (cameAfterClosing(arrival, deadline)) return { ...submission, standing: { kind: "closed" } }

  const run = runIdFor(course, project.stage, id)
  const verdict = verdictOf(context, context.facts.resultsOf(run), lateness)
  if (!verdict) return { ...submission, standing: { kind: "not run", run } }

  const doubt = doubtAbout(submission, all.filter(isValid), project.collections)
  return { ...submission, standing: doubt ? { kind: "in doubt", verdict, doubt } : { kind: "graded", verdict } }
}

/** Scores a submission by its results. If two runs disagree, the student gets the benefit of the doubt. */
function verdictOf(
  { course, project }: ScoringContext,
  results: readonly Result[],
  { penaltyPercent }: Lateness,
): Verdict | undefined {
  const scored = results.map(({ tests: all, hasSecrets }) => {
    const tests = all.filter(({ id }) => !project.settings.dropped.includes(id))
    return { tests, hasSecrets, ...pointsFor(tests, course.settings) }
  })

  const [best, ...others] = scored.toSorted((a, b) => b.share - a.share)
  if (!best) return undefined

  const failedIn = ({ tests }: Pick<Verdict, "tests">): string =>
    tests
      .filter(({ passed }) => !passed)
      .map(({ id }) => id)
      .join()
  const isInconsistent = others.some((other) => failedIn(other) !== failedIn(best))
  return { ...best, isInconsistent, score: scoreFor(best.share, project.points, penaltyPercent) }
}
