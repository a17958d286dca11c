/** Sums up a project for the whole class. */
import { commonFailureOf, loadErrorIn } from "../run/test-records.ts"
import type { Gradebook } from "../score/gradebook.ts"
import { roundToHundredths } from "../score/points.ts"
import type { ProjectScore } from "../score/project-score.ts"
import type { GradedProject } from "../score/submissions.ts"
import type { Student } from "../../people/roster.ts"
import { causesOf, isCrash } from "./causes.ts"
import { stateOf, type State } from "./sentences.ts"
import type { TestRecord } from "../facts/test-record.ts"

interface ProjectSummary {
  readonly project: GradedProject
  readonly studentsIn: (state: State) => number
  readonly late: number
  /** The mean of the scores that are known, or `undefined` if there are none. */
  readonly mean: number | undefined
}

function scoresIn(
  { rows }: Gradebook,
  project: GradedProject,
): readonly (ProjectScore & { readonly student: Student })[] {
  return rows.flatMap(({ student, projects }) =>
    projects.filter((score) => score.project === project).map((score) => ({ ...score, student })),
  )
}

export function summarize(gradebook: Gradebook, project: GradedProject): ProjectSummary {
  const scores = scoresIn(gradebook, project)
  const allStates = scores.map(stateOf)
  const known = scores.flatMap(({ outcome }) => outcome.score ?? [])
  const sum = known.reduce((total, score) => total + score, 0)

  return {
    project,
    studentsIn: (state) => allStates.filter((each) => each === state).length,
    late: scores.filter(({ outcome, best }) => outcome.kind === "scored" && (best?.lateness.days ?? 0) > 0).length,
    mean: known.length === 0 ? undefined : roundToHundredths(sum / known.length),
  }
}

/** A required test, and the students who are stuck on it. */
export interface Obstacle {
  readonly test: TestRecord
  readonly students: readonly Student[]
}

/**
 * Finds where the class is stuck, with the most common obstacle first. One mistake fails many tests, so a student
 * counts only for the first test of each cause. Code that is not written is no obstacle, and code that does not load,
 * throws or loops is stuck on no rule in particular: see `loadErrorsIn` and `crashesIn`.
 */
export function obstaclesIn(gradebook: Gradebook, project: GradedProject): readonly Obstacle[] {
  const byTest = new Map<string, { test: TestRecord; students: Student[] }>()

  for (const { student, best } of scoresIn(gradebook, project)) {
    const tests = best?.verdict.tests ?? []
    if (commonFailureOf(tests) !== undefined) continue

    for (const cause of requiredCausesOf(tests)) {
      const [first] = cause
      if (isCrash(first)) continue

      const obstacle = byTest.get(first.id) ?? { test: first, students: [] }
      obstacle.students.push(student)
      if (cause.some(({ unsafe }) => unsafe)) obstacle.test = { ...first, unsafe: true }
      byTest.set(first.id, obstacle)
    }
  }

  return [...byTest.values()].toSorted((a, b) => b.students.length - a.students.length)
}

const requiredCausesOf = (tests: readonly TestRecord[]) => causesOf(tests.filter(({ isOptional }) => !isOptional))

/** What keeps one student's code from giving a result. */
export interface StudentError {
  readonly student: Student
  readonly error: string
}

/** Finds the students whose project does not load. */
export function loadErrorsIn(gradebook: Gradebook, project: GradedProject): readonly StudentError[] {
  return scoresIn(gradebook, project).flatMap(({ student, best }) => {
    const error = loadErrorIn(best?.verdict.tests ?? [])
    return error === undefined ? [] : [{ student, error }]
  })
}

/** Finds the students whose code throws or does not return in a required test, each with the first such failure. */
export function crashesIn(gradebook: Gradebook, project: GradedProject): readonly StudentError[] {
  return scoresIn(gradebook, project).flatMap(({ student, best }) => {
    const tests = best?.verdict.tests ?? []
    if (loadErrorIn(tests) !== undefined) return []

    const crashed = requiredCausesOf(tests).find(([first]) => isCrash(first))?.[0]
    return crashed ? [{ student, error: `${crashed.blame?.crash ?? ""} (test ${crashed.id})` }] : []
  })
}
