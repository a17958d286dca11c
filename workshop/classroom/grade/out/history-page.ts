/** Formats the instructor's page about one student: every submission, and the failures in the one that counts. */
import { titleOf } from "../../../course/stages.ts"
import { formatSome } from "../../../lib/text/style.ts"
import { html, type Markup } from "../../../web/markup.ts"
import { formatPerson } from "../../people/person.ts"
import type { Student } from "../../people/roster.ts"
import type { TestRecord } from "../run/test-records.ts"
import type { ExamScore, Gradebook, Row } from "../score/gradebook.ts"
import type { ProjectScore, Submission } from "../score/project-score.ts"
import type { Settings } from "../settings/settings.ts"
import { causesOf, type Cause } from "./causes.ts"
import { describeOutcome, describeSubmission } from "./history.ts"
import { formatPage, proseView, testView } from "./page.ts"
import { describeStanding, formatScore } from "./sentences.ts"

/** These paths are in `out/`. The pages are not in `students/`, since they show private tests. */
export const historyPath = ({ folderName }: Student): string => `history/${folderName}.html`
export const historyStylesPath = "history/styles.css"

export function formatHistoryPage({ settings, totalPoints }: Gradebook, row: Row): string {
  const feedback = `../students/${encodeURIComponent(row.student.folderName)}/feedback.md`
  const links = html`<a href="../report.html">The class</a> <a href="${feedback}">What the student gets</a>`

  const body = html`<p class="soft">
      Total: ${formatScore(row.total, totalPoints)}. This page shows your private tests, so it is not for the student.
    </p>
    ${row.projects.map((score) => projectView(score, settings))} ${row.exams.map(examView)}`

  return formatPage(formatPerson(row.student), body, { stylesheet: "styles.css", links })
}

function projectView(score: ProjectScore, settings: Settings): Markup {
  const { project, outcome, submissions, best, remarks } = score
  const explanation = describeOutcome(score)

  return html`<h2 id="project-${project.stage.n}">
      ${titleOf(project.stage)} <span>${formatScore(outcome.score, project.points)}</span>
    </h2>
    ${explanation !== undefined && html`<p>${explanation}</p>`}
    <ol class="timeline">
      ${submissions.map((submission) => submissionView(submission, score, settings))}
    </ol>
    ${remarks.map((remark) => html`<p class="question">${proseView(remark)}</p>`)}
    ${best && failuresView(best.verdict.tests)}`
}

function submissionView(submission: Submission, score: ProjectScore, settings: Settings): Markup {
  const counts = score.outcome.kind === "scored" && submission.id === score.best?.id

  return html`<li class="${counts ? "counts" : ""}">
    <p><code>${submission.id}</code> <b>${describeStanding(submission, score)}</b></p>
    <p class="soft">${describeSubmission(submission, settings).join(" ")}</p>
  </li>`
}

function failuresView(tests: readonly TestRecord[]): readonly Markup[] {
  return causesOf(tests).map((cause, i) => causeView(cause, i === 0))
}

function causeView([first, ...others]: Cause, isOpen: boolean): Markup {
  const isUnsafe = [first, ...others].some(({ unsafe }) => unsafe)

  return html`<details class="failure" ${isOpen && "open"}>
    <summary>${testView(isUnsafe ? { ...first, unsafe: true } : first)}</summary>
    <pre>${first.message}</pre>
    ${others.length > 0 && html`<p class="soft">Probably for the same reason: ${formatSome(others.map(({ id }) => id))}.</p>`}
  </details>`
}

function examView({ exam, outcome }: ExamScore): Markup {
  const score = outcome.kind === "missing" ? "no answers" : formatScore(outcome.score, exam.points)
  return html`<h2>${exam.name} <span>${score}</span></h2>
    ${outcome.kind === "set by hand" && html`<p>Set by hand: ${outcome.reason}</p>`}`
}
