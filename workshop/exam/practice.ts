/**
 * The page on which a student practises with a sample exam paper. It is an HTML form that sends its answers in the
 * URL's query, so the page needs no script.
 */
import { html, titleView, type Markup } from "../web/markup.ts"
import { gradeQuestion } from "./grading.ts"
import { createPaperMaker, planExam, type ExamChoice } from "./exam-paper.ts"
import { answerFieldsOf, pointsFor, type ExamAnswers, type ExamQuestion, type QuestionResult } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { formatExamPage } from "./views/page.ts"
import { gradedView, modelAnswerView, examQuestionView, type AnswerFieldView } from "./views/question-view.ts"
import { replayView } from "./views/replay-view.ts"
import { sheetView } from "./views/sheet.ts"

/** Generates a practice paper. The same number gives everybody the same paper, so that students can talk about it. */
export function practicePaper(number: number, choice: ExamChoice, examRafts: ExamRafts): readonly ExamQuestion[] {
  const seed = `practice ${number}`
  return createPaperMaker(seed, planExam(seed, choice), examRafts)("")
}

function gradeIfAnswered(
  question: ExamQuestion,
  n: number,
  answers: ExamAnswers,
  examRafts: ExamRafts,
): QuestionResult | undefined {
  const isAnswered = answerFieldsOf(question, n).some((field) => (answers[field] ?? "").trim() !== "")
  return isAnswered && question.kind !== "explain" ? gradeQuestion(question, n, answers, examRafts) : undefined
}

/** Shows a summary of the result at the top of a question, which is where the page scrolls to after "Check". */
function resultView({ kind }: ExamQuestion, n: number, { points, remarks }: QuestionResult): Markup {
  const maxPoints = pointsFor[kind]
  return html`<p class="result">
    <b class="${points === maxPoints ? "good" : "bad"}">You get ${points} of ${maxPoints}.</b>
    ${kind === "break" && remarks.at(-1)?.text} <a href="#check-${n}">See why</a>
  </p>`
}

/** The "Check" button, and the points once the question has an answer. */
function checkView(
  question: ExamQuestion,
  n: number,
  graded: QuestionResult | undefined,
  examRafts: ExamRafts,
): Markup | false {
  if (question.kind === "explain") return false // only a person can grade it

  const replay = graded && question.kind === "break" ? replayView(question, n, graded, examRafts) : undefined
  return html`<button id="check-${n}" class="next" formaction="#q${n}">Check</button>
    ${graded && gradedView(question, graded, replay)}`
}

const exampleMoves = `One move on each line, such as:
n1 times out
n1 asks n2
elect n1 with n2 n3
write to n1
n1 copies to n2
restart n1`

function hiddenAnswerView(question: ExamQuestion): Markup | undefined {
  const model = modelAnswerView(question)
  if (!model) return undefined

  return html`<details>
    <summary>Show the answer</summary>
    ${model}
  </details>`
}

export function formatPractice(
  number: number,
  questions: readonly ExamQuestion[],
  answers: ExamAnswers,
  examRafts: ExamRafts,
): string {
  const fieldView: AnswerFieldView = (field, lines) =>
    lines === 1
      ? html`<input name="${field}" value="${answers[field]}" aria-label="Answer to ${field}" autocomplete="off" />`
      : html`<textarea
          name="${field}"
          rows="${lines}"
          placeholder="${questions[Number(field) - 1]?.kind === "break" && exampleMoves}"
          aria-label="Answer to ${field}"
        >
${answers[field]}</textarea>`

  const views = questions.map((question, i) => {
    const n = i + 1
    const graded = gradeIfAnswered(question, n, answers, examRafts)
    const footer = html`${checkView(question, n, graded, examRafts)} ${hiddenAnswerView(question)}`
    return examQuestionView(question, n, examRafts, fieldView, footer, graded && resultView(question, n, graded))
  })

  const title = `Practice paper ${number}`
  return formatExamPage(
    title,
    html`<header id="head">${titleView(title, "The exam")}</header>
      <p>
        An exam has questions like these, on paper. Work each one out by hand, and only then press “Check”. Nothing is
        recorded.
      </p>
      <details>
        <summary>How to write moves, and the rules that the servers follow</summary>
        ${sheetView()}
      </details>
      <form>
        <input type="hidden" name="seed" value="${number}" />
        ${views}
      </form>
      <p><a href="?seed=${number + 1}">Another paper</a></p>`,
  )
}
