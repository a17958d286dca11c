/**
 * Computes the whole class's scores from the facts, the roster and the settings. It reads no clock and remembers
 * nothing, so the same course folder gives the same gradebook on every machine, however it came about. This is the idea
 * of the replicated state machine, applied to grades: see docs/contributing/design.md#the-gradebook.
 */
import { stages } from "../../../course/stages.ts"
import type { Roster, Student } from "../../people/roster.ts"
import type { Collection, ExamMarking, Facts, MarkedPaper, Membership, RunId } from "../facts/facts.ts"
import type { Course } from "../settings/course-folder.ts"
import { defaultPoints, type Settings } from "../settings/settings.ts"
import { Authors } from "./authors.ts"
import { commentsByStudent, type Comments } from "./comments.ts"
import { Decisions } from "./decisions.ts"
import { rowsIn, usesOverrides, withMoodleTimes, worksheetFor } from "./moodle-worksheets.ts"
import { sumOf, type Outcome, type OutOf } from "./outcome.ts"
import { roundToHundredths } from "./points.ts"
import { scoreProject, type ProjectScore } from "./project-score.ts"
import type { GradedProject, OwnSighting } from "./submissions.ts"
import { isNotStarted, isUnbegun } from "./unbegun.ts"
import { unclaimedIn, type Unclaimed } from "./unclaimed.ts"

interface GradedExam {
  readonly name: string
  readonly points: number
  /** Every run of `exam mark` for it, oldest first. */
  readonly markings: readonly ExamMarking[]
}

export interface ExamScore {
  readonly exam: GradedExam
  /** `undefined` if no answers of this student have been marked. What that means is for the instructor to decide. */
  readonly outcome: Outcome | undefined
}

/** One student's scores, in the order of the gradebook's projects and exams. */
export interface Row {
  readonly student: Student
  readonly projects: readonly ProjectScore[]
  readonly exams: readonly ExamScore[]
  /** The sum of the projects' scores. */
  readonly total: OutOf
  readonly comments: Comments
}

export interface Gradebook {
  readonly settings: Settings
  readonly roster: Roster
  readonly authors: Authors
  readonly projects: readonly GradedProject[]
  readonly exams: readonly GradedExam[]
  /** The sum of the projects' points. */
  readonly totalPoints: number
  /** One for each student, in the roster's order. */
  readonly rows: readonly Row[]
  /** Every collection, oldest first, with the reason if it is void. */
  readonly collections: readonly (Collection & { readonly voidReason: string | undefined })[]
  /** The uploads that are nobody's yet, and are therefore not scored. */
  readonly unclaimed: readonly Unclaimed[]
  readonly exported: Facts["exported"]
  readonly pathOfUpload: Facts["pathOfUpload"]
  readonly openSubmission: Facts["openSubmission"]
}

/** @throws UsageError for a setting or a comment that does not fit the roster or the facts */
export function computeGradebook(course: Course, roster: Roster, stored: Facts): Gradebook {
  const { settings } = course
  const worksheets = [...stored.worksheets, roster.classList]
  const facts = { ...stored, worksheets, collections: withMoodleTimes(stored.collections, worksheets, settings) }

  const authors = new Authors(roster, settings, facts)
  const decisions = new Decisions(settings, roster, authors, facts)

  const projects = gradedProjects(course, roster, facts, decisions)
  const exams = gradedExams(facts)
  const unclaimed = unclaimedIn(authors, roster, projects)

  const columns = projects.map((project) => {
    const unknown = unclaimed.filter(({ upload }) => upload.collection?.project === project.stage.n)
    const candidates = new Set(unknown.flatMap((each) => each.candidates))
    const byStudent = sightingsByStudent(project, facts, authors)

    return (student: Student): ProjectScore => {
      const context = { course, facts, decisions, project, student, sightings: byStudent.get(student) ?? [] }
      if (unknown.length === 0) return scoreProject(context, "none")
      return scoreProject(context, candidates.has(student) ? "names them" : "anybody's")
    }
  })
  const examColumns = exams.map((exam) => ({ exam, points: pointsByStudent(exam, authors) }))
  const allComments = commentsByStudent(course.comments, { roster, authors, projects })

  const rows = roster.students.map((student): Row => {
    const scores = columns.map((scoreOf) => scoreOf(student))
    const examScores = examColumns.map(({ exam, points }) => scoreExam(exam, student, points.get(student), decisions))
    const comments = allComments.get(student) ?? new Map()
    return { student, projects: scores, exams: examScores, total: totalOf(scores), comments }
  })

  return {
    settings,
    roster,
    authors,
    projects,
    exams,
    totalPoints: roundToHundredths(projects.reduce((sum, { points }) => sum + points, 0)),
    rows,
    collections: facts.collections.map((each) => ({ ...each, voidReason: decisions.whyCollectionIsVoid(each) })),
    unclaimed,
    exported: facts.exported,
    pathOfUpload: facts.pathOfUpload,
    openSubmission: facts.openSubmission,
  }
}

/** A project counts once it has been collected, so nobody has to say which week it is. */
function gradedProjects(course: Course, roster: Roster, facts: Facts, decisions: Decisions): readonly GradedProject[] {
  const { settings } = course
  const valid = facts.collections.filter((collection) => decisions.whyCollectionIsVoid(collection) === undefined)

  return stages.flatMap((stage) => {
    const own = settings.projects[stage.n]
    const collections = valid.filter(({ project }) => project === stage.n)
    if (!own || collections.length === 0) return []

    const worksheet = worksheetFor(collections, facts.worksheets)
    const rows = worksheet ? rowsIn(worksheet, settings.timeZone, usesOverrides(collections)) : []
    const inMoodle = new Map(rows.map((row) => [roster.identify(row.person, false), row]))

    const points = own.points ?? defaultPoints(stage)
    const unbegun = collections.filter((collection) => isUnbegun(collection, stage, course, facts))
    const worksheetRowOf = (student: Student) => inMoodle.get(student)
    return [{ stage, points, settings: own, collections, unbegun, worksheetRowOf }]
  })
}

function sightingsByStudent(
  { stage }: GradedProject,
  facts: Facts,
  authors: Authors,
): ReadonlyMap<Student, readonly OwnSighting[]> {
  const byStudent = new Map<Student, OwnSighting[]>()

  for (const collection of facts.collections.filter(({ project }) => project === stage.n)) {
    for (const entry of collection.entries) {
      const students = [...new Set(entry.authors.flatMap((author) => authors.studentsOf(author) ?? []))]
      for (const student of students) {
        byStudent.set(student, [...(byStudent.get(student) ?? []), { collection, entry, students }])
      }
    }
  }

  return byStudent
}

export function totalOf(scores: readonly ProjectScore[]): OutOf {
  return sumOf(scores.map(({ outcome, project }) => ({ outcome, points: project.points })))
}

/** Groups the markings by exam. If an exam's folder was renamed, its latest name is used. */
function gradedExams(facts: Facts): readonly GradedExam[] {
  const latest = new Map(facts.markings.map((marking) => [marking.id, marking]))

  return [...latest.values()].map(({ id, name, maxPoints }) => {
    return { name, points: maxPoints, markings: facts.markings.filter((marking) => marking.id === id) }
  })
}

/** Each student's points in the latest marking that has their paper. An incomplete one does not replace a total. */
function pointsByStudent({ markings }: GradedExam, authors: Authors): ReadonlyMap<Student, MarkedPaper["points"]> {
  const byStudent = new Map<Student, MarkedPaper["points"]>()

  for (const { author, points } of markings.flatMap(({ papers }) => papers)) {
    for (const student of authors.studentsOf(author) ?? []) {
      const hasTotal = typeof byStudent.get(student) === "number"
      if (points !== "incomplete" || !hasTotal) byStudent.set(student, points)
    }
  }

  return byStudent
}

/** @param points  `undefined` if the student has no marked paper */
function scoreExam(
  exam: GradedExam,
  student: Student,
  points: MarkedPaper["points"] | undefined,
  decisions: Decisions,
): ExamScore {
  const decided = decisions.outcomeOf(student, exam.name, exam.points)
  if (decided || points === undefined || points === "withdrawn") return { exam, outcome: decided }
  if (points === "incomplete") return { exam, outcome: { kind: "pending", waitsFor: "decision" } }
  return { exam, outcome: { kind: "scored", score: points } }
}

/** The memberships to record. A team can still change freely in a project that none of its members has begun. */
export function newMemberships({ authors, rows }: Gradebook): readonly Membership[] {
  function isBegun({ project, members }: Membership): boolean {
    const scores = rows.filter(({ student }) => members.includes(student)).flatMap((row) => row.projects)
    return scores.some((score) => score.project.stage.n === project && score.best && !isNotStarted(score.best.verdict))
  }

  const begun = [...authors.aliases.unrecorded.values()].filter(isBegun)
  return [...begun, ...authors.unrecorded.values()]
}

/** The runs that the gradebook still needs. Students who have handed in the same files share one. */
export function missingRuns({ rows }: Gradebook): readonly RunId[] {
  const standings = rows.flatMap(({ projects }) =>
    projects.flatMap(({ submissions }) => submissions.map(({ standing }) => standing)),
  )
  const runs = standings.flatMap((standing) => (standing.kind === "not run" ? [standing.run] : []))
  return [...new Map(runs.map((run) => [run.submission, run])).values()]
}
