/** The pages that a teacher prints: the papers, and the key. */
import { flaws } from "../../exam/bank/flaws.ts"
import { findItem } from "../../exam/bank/topics.ts"
import { rightAnswers } from "../../exam/marking.ts"
import { changesIn, explanationIn, fieldsOf, pointsFor, totalPoints, type Question } from "../../exam/questions.ts"
import type { ExamRafts } from "../../exam/rafts.ts"
import { formatExamPage } from "../../exam/views/page.ts"
import { goalTexts, questionView, rubricView, titles, type Blank } from "../../exam/views/question-view.ts"
import { sheetView } from "../../exam/views/sheet.ts"
import { html, type Markup } from "../../web/markup.ts"
import { count } from "../../lib/text/style.ts"
import { formatPerson } from "../grade/person.ts"
import type { Exam, Paper } from "./exam.ts"

const ruled: Blank = (_, lines) => html`${Array.from({ length: lines }, () => html`<div class="line"></div>`)}`

export const formatPapers = ({ title, papers }: Exam, rafts: ExamRafts): string =>
  formatExamPage(
    title,
    papers.flatMap((paper) => pagesOf(paper, title, rafts)),
  )

/** The first page and two questions on each other. The count is even, so that no sheet has two students' pages. */
export const pageCount = ({ questions }: Paper): number => 2 * Math.ceil((1 + Math.ceil(questions.length / 2)) / 2)

function pagesOf(paper: Paper, title: string, rafts: ExamRafts): readonly Markup[] {
  const { code, questions } = paper
  const views = questions.map((question, i) => questionView(question, i + 1, rafts, ruled))
  const first = html`<h1>${title}</h1>
    <p>
      This paper is for <b>${formatPerson(paper)}</b>. It has ${count(questions.length, "question")} and
      ${totalPoints(questions)} points. All papers are different, so check that this one is yours.
    </p>
    ${sheetView()}`
  return Array.from({ length: pageCount(paper) }, (_, i) => {
    const two = views.slice(2 * i - 2, 2 * i)
    return html`<div class="page">
      <header>
        <span>${formatPerson(paper)}</span><span>Paper <b>${code}</b> · page ${i + 1} of ${pageCount(paper)}</span>
      </header>
      ${i === 0 ? first : two.length > 0 ? two : html`<p class="soft">This page is for your notes. It is not marked.</p>`}
    </div>`
  })
}

export function formatKey({ title, papers }: Exam): string {
  const asked = papers.flatMap(({ questions }) =>
    questions.flatMap((each) => ("changes" in each ? changesIn(each) : [])),
  )
  const reasons = [...new Map(asked.map((change) => [change.text, change])).values()]
  return formatExamPage(
    `${title}: the key`,
    html`<h1>${title}: the key</h1>
      <p>Keep this to yourself until everybody has sat the exam.</p>
      ${papers[0].questions.map(
        (question, i) =>
          html`<h2>${i + 1}. ${titles[question.kind]} <small>${pointsFor[question.kind]} points</small></h2>
            ${commonPartView(question)}`,
      )}
      <h2>The answers</h2>
      <table class="list">
        ${papers.map(answersRow)}
      </table>
      ${
        reasons.length > 0 &&
        html`<h2>The changes, and the reasons</h2>
          <table class="list">
            ${reasons.map(
              ({ text, verdict, why }) =>
                html`<tr>
                  <td>${text}</td>
                  <td><b>${verdict}</b></td>
                  <td>${why}</td>
                </tr>`,
            )}
          </table>`
      }`,
  )
}

function commonPartView(question: Question): Markup {
  switch (question.kind) {
    case "break": {
      const { text, goal, plan } = findItem(flaws, question.flaw)
      return html`<p>${text} ${goalTexts[goal]}</p>
        <p>
          Each paper has another position, whose shortest win has ${plan.length} moves. The key gives one win. There are
          usually others, so let the program mark this question.
        </p>`
    }
    case "logs":
      return html`<p>Each paper has other logs. The answers follow from section 5.4.1 of the Raft paper.</p>`
    case "changes":
      return html`<p>Each paper has its own draw of four changes. The reasons are at the end.</p>`
    case "explain":
      return html`<p>${explanationIn(question).text}</p>
        ${rubricView(question)}`
  }
}

function answersRow(paper: Paper): Markup {
  const lines = paper.questions.map((question, i) => {
    const fields = fieldsOf(question, i + 1)
    return html`<div>
      ${rightAnswers(question).map((answer, part) => html`<b>${fields[part]}:</b> ${answer} &ensp;`)}
    </div>`
  })
  return html`<tr>
    <td>${formatPerson(paper)}</td>
    <td><code>${paper.code}</code></td>
    <td>${lines}</td>
  </tr>`
}
