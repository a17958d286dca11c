/** Formats the instructor's page about one student: every submission, and the best one's failures and code. */
import type { ComponentChildren } from "preact"
import { titleOf } from "../../../course/stages.ts"
import { count, formatSome } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Student } from "../../people/roster.ts"
import type { ExamScore, Gradebook, Row } from "../score/gradebook.ts"
import type { ProjectScore } from "../score/project-score.ts"
import type { GradedProject, Submission } from "../score/submissions.ts"
import { commentsFolderOf } from "../settings/comments.ts"
import { causesOf, type Cause } from "./causes.ts"
import { Code } from "./code-view.tsx"
import { codeFolderOf, type CodeBySubmission } from "./code.ts"
import { describeOrigin, describeScoring } from "./history.ts"
import { Prose } from "../../../web/prose.tsx"
import { FailedTest, formatPage } from "./page.tsx"
import { describeOutcome, describeStanding, formatOutcome } from "./sentences.ts"

/** These paths are in `out/`. The pages are not in `students/`, since they show private tests. */
export const historyPath = ({ folderName }: Student): string => `history/${folderName}.html`
export const historyStylesPath = "history/styles.css"

const toAddress = (path: string): string => path.split("/").map(encodeURIComponent).join("/")

interface StudentLinkProps {
  readonly student: Student
  readonly project?: GradedProject
  /** By default, the student's name. */
  readonly children?: ComponentChildren
}

/** Links from the report to a student's page, or to one project on it. */
export function StudentLink({ student, project, children }: StudentLinkProps) {
  const anchor = project ? `#project-${project.stage.n}` : ""
  return <a href={toAddress(historyPath(student)) + anchor}>{children ?? formatPerson(student)}</a>
}

export function formatHistoryPage(gradebook: Gradebook, row: Row, code: CodeBySubmission): string {
  const feedback = toAddress(`../students/${row.student.folderName}/feedback.md`)
  const links = (
    <>
      <a href="../report.html">The class</a> <a href={feedback}>What the student gets</a>
    </>
  )

  const content = (
    <>
      <p class="soft">
        Total: {formatOutcome(row.total.outcome, row.total.points)}. This page is not for the student, since it would
        show them any private tests.
      </p>
      {row.projects.map((score) => (
        <ProjectHistory score={score} gradebook={gradebook} row={row} code={code} />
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
  readonly gradebook: Gradebook
  readonly row: Row
  readonly code: CodeBySubmission
}

function ProjectHistory(props: ProjectProps) {
  const { score, gradebook, row } = props
  const { project, outcome, submissions, best, remarks } = score
  const explanation = describeOutcome(score, gradebook.settings.timeZone)
  const causes = best ? causesOf(best.verdict.tests) : []

  return (
    <>
      <h2 id={`project-${project.stage.n}`}>
        {titleOf(project.stage)} <span>{formatOutcome(outcome, project.points)}</span>
      </h2>
      {explanation !== undefined && <p>{explanation}</p>}
      <ol class="timeline">
        {submissions.map((submission) => (
          <SubmissionItem submission={submission} {...props} />
        ))}
      </ol>
      {remarks.map((remark) => (
        <p class="question">
          <Prose text={remark} />
        </p>
      ))}
      {causes.length > 0 && <h3>{count(causes.flat().length, "failed test")}, grouped by their likely cause</h3>}
      {causes.map((cause, i) => (
        <Failure cause={cause} isOpen={i === 0} />
      ))}
      <Comment row={row} project={project} />
    </>
  )
}

function SubmissionItem({
  submission,
  score,
  gradebook,
  row,
  code,
}: ProjectProps & { readonly submission: Submission }) {
  const isBest = submission.id === score.best?.id
  const counts = isBest && score.outcome.kind === "scored"

  const path = codeFolderOf(row.student, score.project.stage)
  const folder = isBest ? { path, address: toAddress(`../${path}/`) } : undefined

  return (
    <li class={counts ? "counts" : undefined}>
      <p>
        <code>{submission.id}</code> <b>{describeStanding(submission, score)}</b>
      </p>
      <p class="soft">{describeOrigin(submission, gradebook).join(" ")}</p>
      <ul class="scoring">
        {describeScoring(submission, score.project, gradebook).map((sentence) => (
          <li>
            <Prose text={sentence} />
          </li>
        ))}
      </ul>
      {code.has(submission.id) && <Code files={code.get(submission.id)} folder={folder} />}
    </li>
  )
}

function Comment({ row, project: { stage } }: { readonly row: Row; readonly project: GradedProject }) {
  const comment = row.comments.get(stage)
  if (comment !== undefined) {
    return (
      <>
        <h3>Your comment</h3>
        <pre>{comment}</pre>
      </>
    )
  }

  return (
    <p class="soft">
      To comment, write <code>{`${commentsFolderOf(stage)}/${row.student.folderName}.md`}</code> in the course folder,
      and run <code>grade</code> again.
    </p>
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
  return (
    <>
      <h2>
        {exam.name} <span>{formatOutcome(outcome, exam.points)}</span>
      </h2>
      {outcome && "reason" in outcome && <p>Set by hand: {outcome.reason}</p>}
    </>
  )
}
