/** Formats the instructor's page about one student: every submission, and the failures in the one that counts. */
import { titleOf } from "../../../course/stages.ts"
import { formatSome } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Student } from "../../people/roster.ts"
import type { ExamScore, Gradebook, Row } from "../score/gradebook.ts"
import type { ProjectScore, Submission } from "../score/project-score.ts"
import type { Settings } from "../settings/settings.ts"
import { causesOf, type Cause } from "./causes.ts"
import { describeOutcome, describeSubmission } from "./history.ts"
import { Prose } from "../../../pages/shared/prose.tsx"
import { FailedTest, formatPage } from "./page.tsx"
import { describeStanding, formatScore } from "./sentences.ts"

/** These paths are in `out/`. The pages are not in `students/`, since they show private tests. */
export const historyPath = ({ folderName }: Student): string => `history/${folderName}.html`
export const historyStylesPath = "history/styles.css"

export function formatHistoryPage({ settings, totalPoints }: Gradebook, row: Row): string {
  const feedback = `../students/${encodeURIComponent(row.student.folderName)}/feedback.md`
  const links = (
    <>
      <a href="../report.html">The class</a> <a href={feedback}>What the student gets</a>
    </>
  )

  const content = (
    <>
      <p class="soft">
        Total: {formatScore(row.total, totalPoints)}. This page shows your private tests, so it is not for the student.
      </p>
      {row.projects.map((score) => (
        <ProjectHistory score={score} settings={settings} />
      ))}
      {row.exams.map((score) => (
        <ExamHistory score={score} />
      ))}
    </>
  )

  return formatPage(formatPerson(row.student), content, { stylesheet: "styles.css", links })
}

interface ProjectProps {
  readonly score: ProjectScore
  readonly settings: Settings
}

function ProjectHistory({ score, settings }: ProjectProps) {
  const { project, outcome, submissions, best, remarks } = score
  const explanation = describeOutcome(score)
  const causes = best ? causesOf(best.verdict.tests) : []

  return (
    <>
      <h2 id={`project-${project.stage.n}`}>
        {titleOf(project.stage)} <span>{formatScore(outcome.score, project.points)}</span>
      </h2>
      {explanation !== undefined && <p>{explanation}</p>}
      <ol class="timeline">
        {submissions.map((submission) => (
          <SubmissionItem submission={submission} score={score} settings={settings} />
        ))}
      </ol>
      {remarks.map((remark) => (
        <p class="question">
          <Prose text={remark} />
        </p>
      ))}
      {causes.map((cause, i) => (
        <Failure cause={cause} isOpen={i === 0} />
      ))}
    </>
  )
}

function SubmissionItem({ submission, score, settings }: ProjectProps & { readonly submission: Submission }) {
  const counts = score.outcome.kind === "scored" && submission.id === score.best?.id

  return (
    <li class={counts ? "counts" : undefined}>
      <p>
        <code>{submission.id}</code> <b>{describeStanding(submission, score)}</b>
      </p>
      <p class="soft">{describeSubmission(submission, settings).join(" ")}</p>
    </li>
  )
}

function Failure({ cause, isOpen }: { readonly cause: Cause; readonly isOpen: boolean }) {
  const [first, ...others] = cause
  const isUnsafe = cause.some(({ unsafe }) => unsafe)

  return (
    <details class="failure" open={isOpen}>
      <summary>
        <FailedTest test={isUnsafe ? { ...first, unsafe: true } : first} />
      </summary>
      <pre>{first.message}</pre>
      {others.length > 0 && <p class="soft">Probably for the same reason: {formatSome(others.map(({ id }) => id))}.</p>}
    </details>
  )
}

function ExamHistory({ score: { exam, outcome } }: { readonly score: ExamScore }) {
  const points = outcome.kind === "missing" ? "no answers" : formatScore(outcome.score, exam.points)
  return (
    <>
      <h2>
        {exam.name} <span>{points}</span>
      </h2>
      {outcome.kind === "set by hand" && <p>Set by hand: {outcome.reason}</p>}
    </>
  )
}
