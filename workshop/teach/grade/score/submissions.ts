/** Works out, for each thing that a student has handed in for a project, when it came and what it would earn. */
import type { Stage } from "../../../course/stages.ts"
import type { Student } from "../../people/roster.ts"
import type { Collection, Facts, Result, RunId, Sighting } from "../facts/facts.ts"
import { isFormat1 } from "../facts/format-1.ts"
import { runIdFor } from "../run/run-id.ts"
import type { Course } from "../settings/course-folder.ts"
import type { ProjectSettings, Settings } from "../settings/settings.ts"
import { arrivalOf, isProvedAfter, type Arrival } from "./arrival.ts"
import type { Decisions } from "./decisions.ts"
import { doubtAboutPlace, timingOf, type ReasonToDecide, type Timing } from "./doubt.ts"
import { deadlineWith, latenessOf, type Deadline, type Lateness } from "./lateness.ts"
import type { WorksheetRow } from "./moodle-worksheets.ts"
import { pointsFor, type Points } from "../run/share.ts"
import { scoreFor } from "./points.ts"
import { haveSameCode } from "./same-code.ts"

/** A project that has been collected, and so has a column in the gradebook. */
export interface GradedProject {
  readonly stage: Stage
  readonly points: number
  readonly settings: ProjectSettings
  /** Its collections that are not void, oldest first. */
  readonly collections: readonly Collection[]
  /** Those of them in which few have begun the project. They may be of another week, and so give nobody 0. */
  readonly unbegun: readonly Collection[]
  /** What the worksheet of its assignment in Moodle says about a student, if we have that worksheet. */
  readonly worksheetRowOf: (student: Student) => WorksheetRow | undefined
}

/** A sighting, with the students that its authors stand for. */
export interface OwnSighting extends Sighting {
  readonly students: readonly Student[]
}

/** What a submission has earned by its tests. Those that the instructor has dropped are left out. */
export interface Verdict extends Points, Result {
  /** Whether two runs gave different verdicts. This is the better one. */
  readonly isInconsistent: boolean
  /** The score, after the late penalty. */
  readonly score: number
}

/** Whether the run used the student's own earlier projects, and not the reference solutions to them. */
export function ranOnOwnEarlierProjects({ isOnOwnEarlierProjects }: Result, { earlierProjects }: Settings): boolean {
  return isOnOwnEarlierProjects === true || earlierProjects === "mine"
}

type Standing =
  | { readonly kind: "graded"; readonly verdict: Verdict }
  | { readonly kind: "not run"; readonly run: RunId }
  /** It counts once the instructor has given it a time. */
  | { readonly kind: "in doubt"; readonly verdict: Verdict; readonly doubt: ReasonToDecide }
  | { readonly kind: "unreadable"; readonly reason: string }
  | { readonly kind: "closed" }
  | { readonly kind: "void"; readonly reason: string }

/** One version of a student's project, or something in their upload that could be one. */
export interface Submission {
  readonly id: string
  /** The first collection that had it. */
  readonly sighting: OwnSighting
  /** All collections that have it and are not void. */
  readonly foundIn: readonly Collection[]
  /** The files that came with it, apart from those that are still the same as ours. */
  readonly files: readonly string[]
  readonly arrival: Arrival
  readonly timing: Timing
  readonly deadline: Deadline
  readonly lateness: Lateness
  /** Whether it cannot count without a decision, whatever its standing is. */
  readonly isDoubtful: boolean
  readonly standing: Standing
}

export type GradedSubmission = Submission & { readonly verdict: Verdict }

export interface ScoringContext {
  readonly course: Course
  readonly facts: Facts
  readonly decisions: Decisions
  readonly project: GradedProject
  readonly student: Student
  /** The student's entries in all collections of the project, including void ones, oldest first. */
  readonly sightings: readonly OwnSighting[]
}

/** Returns the student's submissions, oldest first. */
export function judgeSubmissions(context: ScoringContext): readonly Submission[] {
  const submissions: Submission[] = []

  for (const sighting of context.sightings) {
    const id = sighting.entry.submission
    const isNew = id !== null && !submissions.some((known) => known.id === id)
    if (isNew) submissions.push(judgeSubmission(context, id, sighting, submissions))
  }

  return submissions.map((each) => ({ ...each, standing: standingAfterVoids(context, each, submissions) }))
}

export function deadlineFor({ course, decisions, project }: ScoringContext, authors: readonly Student[]): Deadline {
  const inMoodle = authors.flatMap((student) => project.worksheetRowOf(student) ?? [])
  const ownDates = inMoodle.flatMap(({ extendedUntil, due }) => extendedUntil ?? due ?? [])
  const extensions = [...decisions.extensionsOf(authors, project.stage.n), ...ownDates.map((until) => ({ until }))]

  const deadline = deadlineWith(project.settings, extensions, course.settings.timeZone)
  const cutOffs = inMoodle.flatMap(({ laterCutOff }) => laterCutOff ?? [])
  return deadline.closes === undefined ? deadline : { ...deadline, closes: Math.max(deadline.closes, ...cutOffs) }
}

function judgeSubmission(
  context: ScoringContext,
  id: string,
  first: OwnSighting,
  earlier: readonly Submission[],
): Submission {
  const { course, decisions, facts, project } = context
  const isValid = ({ collection }: Sighting): boolean => project.collections.includes(collection)
  const later = context.sightings.filter((each) => each !== first && each.entry.submission === id)

  // A submission that only void collections have is still listed.
  const sightings = [first, ...later].filter(isValid)
  const [sighting = first, ...others] = sightings
  const foundIn = sightings.map(({ collection }) => collection)

  // A partner is often added after the first upload, and their extension counts all the same.
  const authors = [sighting, ...sightings].flatMap(({ students }) => students)

  const run = runIdFor(course, project.stage, id)
  const runs = scoreRuns(context, facts.resultsOf(run))
  const earned = bestOf(runs)

  // What a look has proved about a time stays true, even if the work that it found is void.
  const time = decisions.timeOf(authors, id, foundIn) ?? timeOfSameCode(context, id, earned, earlier)
  const arrival = arrivalOf([first, ...later], facts.collections, time)

  const deadline = deadlineFor(context, authors)
  const lateness = latenessOf(arrival, deadline, course.settings)
  const evidence = { sightings: [sighting, ...others], arrival, deadline } as const
  const timing = timingOf(evidence, context.sightings.filter(isValid), project.collections)

  // The time of a whole collection does not say that each thing in it is meant to count.
  const isApproved = (isFormat1(sighting.collection) ? time : decisions.ownTimeOf(authors, id)) !== undefined
  const placeDoubt = isApproved ? undefined : doubtAboutPlace(evidence.sightings)

  // Work that earns nothing gets 0 whenever it came, and its student needs the feedback.
  const timeDoubt = earned?.share === 0 ? undefined : timing.doubt
  const doubt = placeDoubt ?? timeDoubt ?? (disagree(runs) ? "runs disagree" : undefined)

  function standing(): Standing {
    const reason = decisions.whyCollectionIsVoid(sighting.collection)
    if (reason !== undefined) return { kind: "void", reason }
    if (isProvedAfter(arrival, deadline.closes ?? Infinity)) return { kind: "closed" }
    if (sighting.entry.unreadable !== undefined) return { kind: "unreadable", reason: sighting.entry.unreadable }
    if (!earned) return { kind: "not run", run }

    const verdict = { ...earned, score: scoreFor(earned.share, project.points, lateness.penaltyPercent) }
    return doubt ? { kind: "in doubt", verdict, doubt } : { kind: "graded", verdict }
  }

  const files = [...new Set(evidence.sightings.flatMap(({ entry }) => entry.files ?? []))]
  const isDoubtful = (placeDoubt ?? timing.doubt) !== undefined
  return { id, sighting, foundIn, files, arrival, timing, deadline, lateness, isDoubtful, standing: standing() }
}

/**
 * Void code stays void under any id. But a doubtful submission, such as one on another branch, may have been rejected
 * for its code or only for its place. So that leaves the earlier proper ones alone, and a later one needs a decision.
 */
function standingAfterVoids(
  { decisions, facts, project, student }: ScoringContext,
  submission: Submission,
  all: readonly Submission[],
): Standing {
  const { id, isDoubtful, arrival, standing } = submission
  const voids = decisions.voidSubmissionsOf(student).flatMap(({ submission: named, reason }) => {
    const voided = all.find((each) => each.id === named)
    return voided && haveSameCode(facts, project.stage, named, id) ? [{ voided, reason }] : []
  })

  const applying = voids.find(({ voided }) => isDoubtful || !voided.isDoubtful)
  if (applying) return { kind: "void", reason: applying.reason }

  const hasReturned = voids.some(({ voided }) => all.indexOf(voided) < all.indexOf(submission))
  const isApproved = arrival.by === "instructor"
  if (standing.kind !== "graded" || !hasReturned || isApproved) return standing
  return { kind: "in doubt", verdict: standing.verdict, doubt: "voided before" }
}

/** The time that the instructor has given the same code under another id, unless the new one earns more after all. */
function timeOfSameCode(
  { facts, project }: ScoringContext,
  id: string,
  earned: Points | undefined,
  earlier: readonly Submission[],
): number | undefined {
  for (const { id: other, arrival, standing } of earlier) {
    if (arrival.by !== "instructor") continue

    const isNoBetter = standing.kind === "graded" && earned !== undefined && earned.share <= standing.verdict.share
    if ((isNoBetter || standing.kind === "closed") && haveSameCode(facts, project.stage, other, id)) {
      return arrival.latest
    }
  }

  return undefined
}

type ScoredRun = Points & Result

function scoreRuns({ course, project }: ScoringContext, results: readonly Result[]): readonly ScoredRun[] {
  return results.map((result) => {
    const tests = result.tests.filter(({ id }) => !project.settings.dropped.includes(id))
    return { ...result, tests, ...pointsFor(tests, course.settings) }
  })
}

/** Results of format 1, which have no `isolation`, keep the benefit of the doubt. */
function disagree(runs: readonly ScoredRun[]): boolean {
  return runs.some(({ isolation }) => isolation !== undefined) && new Set(runs.map(({ share }) => share)).size > 1
}

function bestOf(runs: readonly ScoredRun[]): Omit<Verdict, "score"> | undefined {
  const [best, ...others] = runs.toSorted((a, b) => b.share - a.share)
  return best && { ...best, isInconsistent: others.some(({ share }) => share !== best.share) }
}
