/**
 * What keeps a gradebook from being complete, and what the instructor can do about each thing. The terminal and the
 * report show the same list.
 */
import { count } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Student } from "../../people/roster.ts"
import type { RunProblem } from "../run/run-missing.ts"
import type { Gradebook } from "../score/gradebook.ts"
import type { ProjectScore, Submission } from "../score/project-score.ts"
import { doubtDescriptions } from "./sentences.ts"

export interface OpenQuestion {
  /** What is the matter, and what to do. */
  readonly text: string
  /** A line for each case. Where a setting is the answer, it is a line for `course.yaml`. */
  readonly cases: readonly string[]
}

interface StudentsSubmission extends Submission {
  readonly student: Student
  readonly score: ProjectScore
}

function allSubmissions({ rows }: Gradebook): readonly StudentsSubmission[] {
  return rows.flatMap(({ student, projects }) =>
    projects.flatMap((score) => score.submissions.map((submission) => ({ ...submission, student, score }))),
  )
}

const describeWhose = ({ student, score }: StudentsSubmission): string =>
  `${formatPerson(student)}, project ${score.project.stage.n}`

/** Names a student for `course.yaml`. JSON's quotes are also YAML's. */
const quoteStudent = ({ student, id, email }: Student): string => JSON.stringify(email ?? id ?? student)

export function openQuestions(gradebook: Gradebook, problems: readonly RunProblem[]): readonly OpenQuestion[] {
  const questions = [
    aboutUnknownAuthors(gradebook),
    aboutDoubts(gradebook),
    ...describeProblems(gradebook, problems),
    aboutUntried(gradebook, problems),
    aboutExams(gradebook),
  ]
  return questions.filter(({ cases }) => cases.length > 0)
}

export function aboutUnknownAuthors({ unknownAuthors }: Gradebook): OpenQuestion {
  return {
    text: 'The work of these authors is kept but not scored, because roster.csv does not say who they are. Add them there, or copy these names to "aliases" or "ignored" in course.yaml. Until then, students who seem to have handed in nothing are pending.',
    cases: unknownAuthors.map((author) => JSON.stringify(formatPerson(author))),
  }
}

function aboutDoubts(gradebook: Gradebook): OpenQuestion {
  const cases = allSubmissions(gradebook).flatMap(({ id, student, sighting, standing, score }) => {
    if (standing.kind !== "in doubt" || score.outcome.kind !== "pending") return []
    if (standing.verdict.score <= (score.best?.verdict.score ?? 0)) return []

    const why = `collection ${sighting.collection.id}: ${doubtDescriptions[standing.doubt]}`
    return `- { submission: ${id}, student: ${quoteStudent(student)}, … } # ${why}`
  })

  return {
    text: 'These submissions would raise a score, and wait for your decision. In course.yaml, put each one under "times", with the time at which it came, or under "void", with a reason. If the same goes for all that is new in its collection, name that instead.',
    cases,
  }
}

function aboutExams({ rows }: Gradebook): OpenQuestion {
  const cases = rows.flatMap(({ student, exams }) =>
    exams
      .filter(({ outcome }) => outcome.kind === "pending")
      .map(({ exam }) => `${formatPerson(student)}, ${exam.name}`),
  )
  return {
    text: "These exam papers have an answer that a person must grade. Then run `npx workshop exam mark` again.",
    cases,
  }
}

/** The submissions that a score is waiting for. One that is overruled by a score set by hand holds up nothing. */
function awaited(gradebook: Gradebook): readonly StudentsSubmission[] {
  return allSubmissions(gradebook).filter(
    ({ standing, score }) => standing.kind === "not run" && score.outcome.kind === "pending",
  )
}

/** Says why some of the submissions that this run tried have no result. */
export function describeProblems(gradebook: Gradebook, problems: readonly RunProblem[]): readonly OpenQuestion[] {
  const problemOf = new Map(problems.map((problem) => [problem.run.submission, problem]))
  const withProblem = (kind: RunProblem["kind"]) =>
    awaited(gradebook).filter(({ id }) => problemOf.get(id)?.kind === kind)

  const questions = [
    {
      text: 'Python and Go cannot run in the sandbox. Read these submissions, whose archives are in submissions/, and list them under "trusted" in course.yaml. They then run with all your permissions.',
      cases: withProblem("needs trust").map((submission) => `- ${submission.id} # ${describeWhose(submission)}`),
    },
    {
      text: "These could not be graded, which may not be the student's fault. The next run tries again.",
      cases: withProblem("failed").map(
        (submission) => `${describeWhose(submission)}: ${problemOf.get(submission.id)?.reason ?? ""}`,
      ),
    },
    {
      text: problems.find(({ kind }) => kind === "other suites")?.reason ?? "",
      cases: countByProject(withProblem("other suites")),
    },
  ]
  return questions.filter(({ cases }) => cases.length > 0)
}

function aboutUntried(gradebook: Gradebook, problems: readonly RunProblem[]): OpenQuestion {
  const tried = new Set(problems.map(({ run }) => run.submission))
  return {
    text: "Some submissions have not been run yet. `npx workshop grade` runs them.",
    cases: countByProject(awaited(gradebook).filter(({ id }) => !tried.has(id))),
  }
}

function countByProject(submissions: readonly StudentsSubmission[]): readonly string[] {
  const projects = submissions.map(({ score }) => score.project.stage.n).toSorted((a, b) => a - b)
  return [...new Set(projects)].map(
    (n) => `project ${n}: ${count(projects.filter((each) => each === n).length, "submission")}`,
  )
}

/** Names the submissions for which two runs gave different verdicts. They have a score, so nothing waits for them. */
export function aboutInconsistent(gradebook: Gradebook): OpenQuestion {
  const isInconsistent = ({ standing }: Submission): boolean =>
    standing.kind === "graded" && standing.verdict.isInconsistent
  return {
    text: "Two runs gave different verdicts for these submissions. The better one is used.",
    cases: allSubmissions(gradebook).filter(isInconsistent).map(describeWhose),
  }
}
