/** Formats `report.html`, which shows the instructor the whole class, and `wall.html`, which the class may see. */
import { specOf } from "../../../course/spec.ts"
import { titleOf } from "../../../course/stages.ts"
import { count } from "../../../lib/text/style.ts"
import { html, type Markup } from "../../../web/markup.ts"
import { formatPerson } from "../../people/person.ts"
import type { Student } from "../../people/roster.ts"
import type { RunProblem } from "../run/run-missing.ts"
import type { ExamScore, Gradebook, Row } from "../score/gradebook.ts"
import type { GradedProject, ProjectScore } from "../score/project-score.ts"
import { formatTime } from "../settings/times.ts"
import { rulesBrokenIn } from "./causes.ts"
import { historyPath } from "./history-page.ts"
import { aboutInconsistent, openQuestions } from "./open-questions.ts"
import { formatPage, proseView, testView } from "./page.ts"
import { formatCap } from "./safety.ts"
import { formatProjectHeading, formatScore, stateOf, states, type State } from "./sentences.ts"
import { obstaclesIn, summarize, type Obstacle, type ProjectSummary } from "./statistics.ts"

const maxObstacles = 5

export function formatReportPage(gradebook: Gradebook, problems: readonly RunProblem[], isLive: boolean): string {
  const { rows, projects, exams } = gradebook
  const graded = [count(projects.length, "project"), ...(exams.length > 0 ? [count(exams.length, "exam")] : [])]

  const links = html`<a href="#glance">At a glance</a> <a href="#stuck">Where it is stuck</a>
    <a href="#scores">Scores</a> <a href="#collections">Collections</a>`

  const body = html`<p class="soft">
      ${count(rows.length, "student")}, ${graded.join(" and ")}. Keep this page to yourself, since it shows everyone's
      scores and your private tests.
    </p>
    ${questionsView(gradebook, problems)}
    <h2 id="glance">At a glance</h2>
    <div class="cards">${projects.map((project) => summaryView(summarize(gradebook, project), gradebook))}</div>
    <h2 id="stuck">Where the class is stuck</h2>
    ${stuckView(gradebook)}
    <h2 id="scores">Scores</h2>
    <p class="soft">Click a name to see that student's submissions, and why one of them counts.</p>
    ${scoresView(gradebook)}
    <h2 id="collections">Collections</h2>
    ${collectionsView(gradebook)}`

  return formatPage("Your class", body, { isLive, links })
}

function questionsView(gradebook: Gradebook, problems: readonly RunProblem[]): readonly Markup[] {
  const all = [...openQuestions(gradebook, problems), aboutInconsistent(gradebook)].filter(
    ({ cases }) => cases.length > 0,
  )
  return all.map(
    ({ text, cases }) =>
      html`<div class="question">
        <p>${proseView(text)}</p>
        <pre tabindex="0">${cases.join("\n")}</pre>
      </div>`,
  )
}

const classOf = (state: State): string => state.replace(" ", "-")

function summaryView({ project, studentsIn, late, mean }: ProjectSummary, { settings }: Gradebook): Markup {
  const present = states.filter((state) => studentsIn(state) > 0)
  const { due } = project.settings
  const notes = [due !== undefined && `due ${formatTime(due, settings.timeZone)}`, late > 0 && `${late} late`]

  return html`<section class="card">
    <h3>${titleOf(project.stage)}</h3>
    <p><b class="mean">${mean ?? "–"}</b> <span class="soft">of ${project.points} on average</span></p>
    <div class="bar" aria-hidden="true">
      ${present.map((state) => html`<span class="${classOf(state)}" style="flex: ${studentsIn(state)}"></span>`)}
    </div>
    <ul class="legend">
      ${present.map((state) => html`<li class="${classOf(state)}">${studentsIn(state)} ${state}</li>`)}
    </ul>
    <p class="soft">${notes.filter(Boolean).join(" · ")}</p>
  </section>`
}

/** The newest project comes first, since that is what the next lecture is about. */
function stuckView(gradebook: Gradebook): Markup {
  const sections = gradebook.projects.toReversed().flatMap((project) => {
    const obstacles = obstaclesIn(gradebook, project).slice(0, maxObstacles)
    if (obstacles.length === 0) return []

    return html`<h3>${titleOf(project.stage)}</h3>
      ${obstacles.map((obstacle) => obstacleView(obstacle, project, gradebook.rows.length))}`
  })
  if (sections.length === 0) return html`<p>Nobody fails a required test in code that they have written.</p>`

  return html`<p class="soft">
      Failures that break the same rule are counted once, under the first test that shows them. Open a line to see the
      rule and the students.
    </p>
    ${sections}`
}

function obstacleView({ test, students }: Obstacle, { stage }: GradedProject, classSize: number): Markup {
  const broken = rulesBrokenIn(test)
  const rules = specOf(stage.n).rules.filter(({ number }) => broken.includes(number))

  return html`<details class="obstacle">
    <summary>
      <span class="share" style="--share: ${(100 * students.length) / classSize}%">${students.length}</span>
      <span> ${testView(test)} </span>
    </summary>
    ${rules.map(({ number, text }) => html`<p class="rule"><b>Rule ${number}.</b> ${proseView(text)}</p>`)}
    <p>${students.map((student, i) => html`${i > 0 && ", "}${studentLink(student, `#project-${stage.n}`)}`)}</p>
  </details>`
}

function studentLink(student: Student, anchor = ""): Markup {
  const address = historyPath(student).split("/").map(encodeURIComponent).join("/")
  return html`<a href="${address}${anchor}">${formatPerson(student)}</a>`
}

function scoresView({ projects, exams, rows, totalPoints }: Gradebook): Markup {
  const rowView = (row: Row): Markup =>
    html`<tr>
      <th scope="row">${studentLink(row.student)}</th>
      <td><b>${row.total ?? "pending"}</b></td>
      ${row.projects.map(cellView)} ${row.exams.map(examCellView)}
    </tr>`

  return html`<div class="scroll" tabindex="0" role="region" aria-labelledby="scores">
    <table class="scores">
      <tr>
        <th>Student</th>
        <th>Total<small>of ${totalPoints}</small></th>
        ${projects.map(({ stage, points }) => html`<th title="${stage.title}">Project ${stage.n}<small>of ${points}</small></th>`)}
        ${exams.map(({ name, points }) => html`<th>${name}<small>of ${points}</small></th>`)}
      </tr>
      ${rows.map(rowView)}
    </table>
  </div>`
}

/** The words in a cell say the same as its colour. */
function cellView(score: ProjectScore): Markup {
  const state = stateOf(score)
  if (state === "pending") return html`<td class="pending">pending</td>`

  const isLate = state !== "by hand" && (score.best?.lateness.days ?? 0) > 0
  const notes = [state !== "done" && state !== "unfinished" && state, isLate && "late"].filter(Boolean)
  return html`<td class="${classOf(state)}">
    ${state === "done" && "✔ "}${score.outcome.score}${notes.length > 0 && html`<small>${notes.join(", ")}</small>`}
  </td>`
}

function examCellView({ outcome }: ExamScore): Markup {
  if (outcome.kind === "missing") return html`<td>–</td>`
  if (outcome.kind === "pending") return html`<td class="pending">pending</td>`
  return outcome.kind === "scored"
    ? html`<td>${outcome.score}</td>`
    : html`<td class="by-hand">${outcome.score}<small>by hand</small></td>`
}

function collectionsView({ collections, settings }: Gradebook): Markup {
  const rows = collections.toReversed().map(
    ({ id, time, source, entries, voidReason }) =>
      html`<tr>
        <td><code>${id}</code></td>
        <td>${formatTime(time, settings.timeZone)}</td>
        <td>${source}</td>
        <td>${entries.filter(({ submission }) => submission !== null).length}</td>
        <td>${voidReason !== undefined && `void: ${voidReason}`}</td>
      </tr>`,
  )

  return html`<p class="soft">
      A collection is one look at a source, for one project. Its id begins with the project's number, and is the same
      whenever the same work is found.
    </p>
    <div class="scroll" tabindex="0" role="region" aria-labelledby="collections">
      <table class="list">
        <tr>
          <th>Id</th>
          <th>Time (${settings.timeZone})</th>
          <th>Source</th>
          <th>Submissions</th>
          <th>Note</th>
        </tr>
        ${rows}
      </table>
    </div>`
}

/** Formats each student's progress in large type, without ids or failed tests, for a screen that everyone can see. */
export function formatWallPage({ projects, rows }: Gradebook): string {
  function wallCellView(score: ProjectScore): Markup {
    const cap = score.best && formatCap(score.best.verdict)
    const state = stateOf(score)
    return html`<td class="${classOf(state)}">
      ${state === "done" && "✔ "}${formatScore(score.outcome.score, score.project.points)}
      ${cap !== undefined && html`<small>${cap}</small>`}
    </td>`
  }

  const table = html`<table class="scores wall">
    <tr>
      <th>Student</th>
      ${projects.map(({ stage }) => html`<th>${formatProjectHeading(stage)}</th>`)}
    </tr>
    ${rows.map(
      (row) =>
        html`<tr>
          <th scope="row">${row.student.student}</th>
          ${row.projects.map(wallCellView)}
        </tr>`,
    )}
  </table>`
  return formatPage("Class progress", table, { isLive: true })
}
