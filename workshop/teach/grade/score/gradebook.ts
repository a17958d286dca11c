/**
 * Computes the whole class's scores from the facts, the roster and the settings. It reads no clock and remembers
 * nothing, so the same course folder gives the same gradebook on every machine, however it came about. This is the idea
 * of the replicated state machine, applied to grades: see ADR 19.
 */
import { stages } from "../../../course/stages.ts"
import { formatPerson, type Person } from "../../people/person.ts"
import type { Roster, Student } from "../../people/roster.ts"
import type { Collection, ExamMarking, Facts, MarkedPaper, RunId } from "../facts/facts.ts"
import type { Course } from "../settings/course-folder.ts"
import { defaultPoints, type Settings } from "../settings/settings.ts"
import { Authors } from "./authors.ts"
import { Decisions } from "./decisions.ts"
import { roundToHundredths, scoreFor } from "./points.ts"
import { scoreProject, type GradedProject, type Outcome, type OwnSighting, type ProjectScore } from "./project-score.ts"

interface GradedExam {
  readonly name: string
  readonly points: number
  /** Every run of `exam mark` for it, oldest first. */
  readonly markings: readonly ExamMarking[]
}

export interface ExamScore {
  readonly exam: GradedExam
  /** `missing` means that no answers of this student have been marked. */
  readonly outcome: Outcome
}

/** One student's scores, in the order of the gradebook's projects and exams. */
export interface Row {
  readonly student: Student
  readonly projects: readonly ProjectScore[]
  readonly exams: readonly ExamScore[]
  /** The sum of the projects' scores. `undefined` while one is pending, since a sum would count it as 0. */
  readonly total: number | undefined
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
  /** The authors who are not on the roster, and whose work is therefore not scored. */
  readonly unknownAuthors: readonly Person[]
}

/** @throws UsageError with the line of a setting that does not fit the roster or the facts */
export function computeGradebook(course: Course, roster: Roster, facts: Facts): Gradebook {
  const { settings } = course
  const authors = new Authors(roster, settings, facts)
  const decisions = new Decisions(settings, authors, facts)

  const projects = gradedProjects(settings, facts, decisions)
  const exams = gradedExams(facts)
  const isUnknown = (author: Person): boolean => authors.studentsOf(author) === undefined

  const columns = projects.map((project) => {
    const hasUnknownAuthors = authorsIn(project).some(isUnknown)
    const sightings = sightingsByStudent(project, facts, authors)
    return { context: { course, facts, decisions, project, hasUnknownAuthors }, sightings }
  })
  const examColumns = exams.map((exam) => ({ exam, points: pointsByStudent(exam, authors) }))

  const rows = roster.students.map((student): Row => {
    const scores = columns.map(({ context, sightings }) => scoreProject(context, student, sightings.get(student) ?? []))
    const examScores = examColumns.map(({ exam, points }) => scoreExam(exam, student, points.get(student), decisions))
    return { student, projects: scores, exams: examScores, total: totalOf(scores) }
  })

  const examAuthors = facts.markings.flatMap(({ papers }) => papers.map(({ author }) => author))
  const unknown = [...projects.flatMap(authorsIn), ...examAuthors].filter(isUnknown)

  return {
    settings,
    roster,
    authors,
    projects,
    exams,
    totalPoints: roundToHundredths(projects.reduce((sum, { points }) => sum + points, 0)),
    rows,
    collections: facts.collections.map((each) => ({ ...each, voidReason: decisions.whyCollectionIsVoid(each) })),
    unknownAuthors: [...new Map(unknown.map((author) => [formatPerson(author), author])).values()],
  }
}

/** A project counts once it has been collected, so nobody has to say which week it is. */
function gradedProjects(settings: Settings, facts: Facts, decisions: Decisions): readonly GradedProject[] {
  const valid = facts.collections.filter((collection) => decisions.whyCollectionIsVoid(collection) === undefined)

  return stages.flatMap((stage) => {
    const own = settings.projects[stage.n]
    const collections = valid.filter(({ project }) => project === stage.n)
    if (!own || collections.length === 0) return []
    return [{ stage, points: own.points ?? defaultPoints(stage), settings: own, collections }]
  })
}

/** The authors who have handed in something for a project. */
function authorsIn({ collections }: GradedProject): readonly Person[] {
  const entries = collections.flatMap((collection) => collection.entries)
  return entries.filter(({ submission }) => submission !== null).flatMap(({ authors }) => authors)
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

export function totalOf(scores: readonly ProjectScore[]): number | undefined {
  let total = 0
  for (const { outcome } of scores) {
    if (outcome.score === undefined) return undefined
    total += outcome.score
  }
  return roundToHundredths(total)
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
  const hand = decisions.handScoreOf(student, exam.name)
  if (hand) {
    return { exam, outcome: { kind: "set by hand", score: scoreFor(hand.score, exam.points), reason: hand.reason } }
  }

  if (points === undefined || points === "withdrawn") return { exam, outcome: { kind: "missing", score: 0 } }
  return { exam, outcome: points === "incomplete" ? { kind: "pending" } : { kind: "scored", score: points } }
}

/** The runs that the gradebook still needs. Students who have handed in the same files share one. */
export function missingRuns({ rows }: Gradebook): readonly RunId[] {
  const standings = rows.flatMap(({ projects }) =>
    projects.flatMap(({ submissions }) => submissions.map(({ standing }) => standing)),
  )
  const runs = standings.flatMap((standing) => (standing.kind === "not run" ? [standing.run] : []))
  return [...new Map(runs.map((run) => [run.submission, run])).values()]
}
