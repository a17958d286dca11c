/** Formats the HTML pages that `grade` writes: `report.html` for the instructor, and `wall.html` for the class. */
import { isComplete, formatProgress } from "../../../course/required.ts"
import { formatFeedback, formatTotal, requiredAndOptionalOf, formatProjectHeading } from "./feedback.ts"
import { formatPerson } from "../../people/person.ts"
import { commonFailureOf, isGraded, notGradedIn, type StageRecord, type StudentRecord } from "../run/test-records.ts"
import { describeLimits, formatLimit } from "./safety.ts"
import { count } from "../../../lib/text/style.ts"
import { formatDocument, html, Markup } from "../../../web/markup.ts"

const hues = { red: 0, orange: 40, green: 130 }

const maxCommonFailures = 5

/** Formats the class report as a single file, with a row for each student and a column for each project. */
export function formatReportPage(
  students: readonly StudentRecord[],
  graded: readonly number[],
  isLive = false,
): string {
  const columns = graded.map((n) => ({ title: formatProjectHeading(n), records: recordsOf(students, n) }))

  const means = columns.map(({ records }) => {
    if (records.length === 0) return html`<td>–</td>`
    const sum = records.reduce((total, { points, maxPoints }) => total + points / maxPoints, 0)
    return formatCell(sum / records.length, `${records.length} graded`)
  })

  const rows = students.map((student) => {
    const name = html`<a href="#${anchor(student)}">${formatPerson(student)}</a>`
    return html`<tr>
      <th>${name}</th>
      ${formatCells(student, graded)}
      <td>${formatTotal(student)}</td>
    </tr>`
  })

  return formatPage(
    count(students.length, "student"),
    html`<p>
        <strong>Keep this page to yourself.</strong> It shows everyone's scores, and any private tests and seeds. The
        students' feedback is in <code>students/</code>.
      </p>
      ${formatNotGraded(students)}
      <p>
        ✔: all of the project's required tests pass. The number is the percentage of the project's points earned, minus
        the late penalty; optional tests can add to it. Click a name to see what failed.
      </p>
      <div class="scroll">
        <table>
          <tr>
            <th>student</th>
            ${formatHeadings(graded)}
            <th>total</th>
          </tr>
          ${rows}
          <tr>
            <th>mean</th>
            ${means}
            <td></td>
          </tr>
        </table>
      </div>
      ${formatLimits(students)}
      <h2>Where the class is stuck</h2>
      ${columns.map(({ title, records }) => formatCommonFailures(title, records))}
      <h2>Individual results</h2>
      ${students.map((student) => html`<pre id="${anchor(student)}">${formatFeedback(student)}</pre>`)}`,
    isLive,
  )
}

/** Formats each student's progress in large type, without failure details, for a screen that everyone can see. */
export function formatWallPage(students: readonly StudentRecord[], graded: readonly number[]): string {
  const rows = students.map(
    (record) =>
      html`<tr>
        <th>${record.student}</th>
        ${formatCells(record, graded)}
      </tr>`,
  )

  const table = html`<table class="wall">
    <tr>
      <th></th>
      ${formatHeadings(graded)}
    </tr>
    ${rows}
  </table>`
  return formatPage("Class progress", table, true)
}

const formatHeadings = (graded: readonly number[]): readonly Markup[] =>
  graded.map((n) => html`<th>${formatProjectHeading(n)}</th>`)

export function formatPage(title: string, body: Markup, isLive = false): string {
  const refresh = isLive && html`<meta http-equiv="refresh" content="10" />`
  const styleElement = new Markup(`<style>${style}</style>`)
  const head = html`${refresh}${styleElement}`
  return formatDocument(`Raft workshop: ${title}`, head, [html`<h1>${title}</h1>`, body])
}

const recordsOf = (students: readonly StudentRecord[], n: number): readonly StageRecord[] =>
  students.flatMap(({ stages }) => stages.filter(isGraded).filter(({ stage }) => stage === n))

function formatNotGraded(students: readonly StudentRecord[]): Markup {
  const lines = students.flatMap((student) =>
    notGradedIn(student).map(({ stage, notGraded }) => `${formatPerson(student)}, project ${stage}: ${notGraded}`),
  )
  if (lines.length === 0) return html``

  const items = lines.map((line) => html`<li>${line}</li>`)
  return html`<div class="not-graded">
    <h2>Not graded</h2>
    <p>These projects have no score. The next run tries again.</p>
    <ul>
      ${items}
    </ul>
  </div>`
}

function formatLimits(students: readonly StudentRecord[]): Markup {
  const lines = students.flatMap((student) =>
    describeLimits(student.stages).map((line) => `${formatPerson(student)}: ${line}`),
  )
  if (lines.length === 0) return html``

  return html`<h2>Scores capped for safety</h2>
    <ul>
      ${lines.map((line) => html`<li>${line}</li>`)}
    </ul>`
}

function formatCells(student: StudentRecord, graded: readonly number[]): readonly Markup[] {
  return graded.map((n) => {
    const record = student.stages.find(({ stage }) => stage === n)
    if (!record) return html`<td>–</td>`
    if (!isGraded(record)) return html`<td class="not-graded">not graded</td>`
    if (record.checks.every(({ unwritten }) => unwritten)) return html`<td>not started</td>`

    const share = record.worth === 0 ? record.points / record.maxPoints : record.mark / record.worth
    const parts = requiredAndOptionalOf(record)
    const limit = formatLimit(record)
    if (limit !== undefined) {
      const hue = record.checks.some(({ unsafe }) => unsafe) ? hues.red : hues.orange // however high the score cap is
      return html`<td style="--hue:${hue}" title="${formatProgress(parts)}">
        ${Math.round(share * 100)}<small>${limit}</small>
      </td>`
    }

    return formatCell(share, formatProgress(parts), isComplete(parts.required))
  })
}

/** Formats a cell, coloured on a scale from red to green. The number conveys the same information without colour. */
function formatCell(share: number, title: string, isDone = false): Markup {
  const hue = String(Math.round(share * hues.green))
  return html`<td style="--hue:${hue}" title="${title}">${isDone ? "✔ " : ""}${Math.round(share * 100)}</td>`
}

/** Lists the required tests that the most students fail. Tests of unwritten functions do not count. */
function formatCommonFailures(title: string, records: readonly StageRecord[]): Markup {
  const counts = new Map<string, number>()
  for (const record of records) {
    if (commonFailureOf(record) !== undefined) continue

    const failed = requiredAndOptionalOf(record).required.filter(({ passed, unwritten }) => !passed && !unwritten)
    for (const test of failed) {
      const label = `${test.id} ${test.title}`
      counts.set(label, (counts.get(label) ?? 0) + 1)
    }
  }

  const worst = [...counts].toSorted(([, a], [, b]) => b - a).slice(0, maxCommonFailures)
  if (worst.length === 0) return html``

  const items = worst.map(([what, n]) => html`<li>${what}: ${n} of ${records.length}</li>`)
  return html`<h3>Project ${title}</h3>
    <ul>
      ${items}
    </ul>`
}

const anchor = ({ folderName }: StudentRecord): string => `student-${Buffer.from(folderName).toString("hex")}`

const style = `
:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
body { margin: 2rem auto; max-width: 75rem; padding: 0 1rem; }
.scroll { overflow-x: auto; }
th { font-weight: 500; text-align: left; vertical-align: bottom; padding: .3rem .6rem; }
td { text-align: right; white-space: nowrap; padding: .3rem .6rem; border-radius: 4px; }
td[style*="hue"] { background: light-dark(hsl(var(--hue) 65% 80%), hsl(var(--hue) 45% 28%)); }
td small { display: block; white-space: normal; }
.not-graded { outline: 3px solid light-dark(#b45309, #fbbf24); outline-offset: -3px; font-weight: 600; }
div.not-graded { padding: .2rem 1.2rem; font-weight: 400; }
.wall { font-size: 1.8rem; }
.wall td:not([style*="hue"]) { text-align: left; }
.sentences :is(th, td) { text-align: left; vertical-align: top; white-space: normal; overflow-wrap: anywhere; }
.sentences th { width: 25%; }
pre { white-space: pre-wrap; overflow-wrap: anywhere; font-size: .85rem; border-top: 1px solid; padding-top: 1rem; }
`
