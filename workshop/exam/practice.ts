/** A paper to practise on. It is a form, and its address holds the answers, so the page needs no script. */
import { html, type Markup } from "../web/markup.ts"
import { markQuestion } from "./marking.ts"
import { paperMaker, planExam, type Choice } from "./paper.ts"
import { fieldsOf, type Answers, type Question } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { formatExamPage } from "./views/page.ts"
import { markedView, modelAnswerView, questionView, type Blank } from "./views/question-view.ts"
import { sheetView } from "./views/sheet.ts"

/** The same number gives everybody the same paper, so that students can talk about it. */
export function practicePaper(number: number, choice: Choice, rafts: ExamRafts): readonly Question[] {
  const seed = `practice ${number}`
  return paperMaker(seed, planExam(seed, choice), rafts)("")
}

export function formatPractice(
  number: number,
  questions: readonly Question[],
  answers: Answers,
  rafts: ExamRafts,
): string {
  const blank: Blank = (field, lines) =>
    lines === 1
      ? html`<input name="${field}" value="${answers[field]}" aria-label="Answer to ${field}" autocomplete="off" />`
      : html`<textarea name="${field}" rows="${lines}" aria-label="Answer to ${field}">${answers[field]}</textarea>`
  const checkView = (question: Question, n: number): Markup => {
    const isAnswered = fieldsOf(question, n).some((field) => (answers[field] ?? "").trim() !== "")
    const model = modelAnswerView(question)
    return html`${
      question.kind !== "explain" &&
      html`<button class="next" formaction="#q${n}">Check</button>
        ${isAnswered && markedView(question, markQuestion(question, n, answers, rafts))}`
    }
    ${
      model &&
      html`<details>
        <summary>Show the answer</summary>
        ${model}
      </details>`
    }`
  }
  const title = `Practice paper ${number}`
  return formatExamPage(
    title,
    html`<h1>${title}</h1>
      <p>
        An exam has questions like these, on paper. Work each one out by hand, and only then press “Check”. Nothing is
        recorded.
      </p>
      ${sheetView()}
      <form>
        <input type="hidden" name="seed" value="${number}" />
        ${questions.map((question, i) => questionView(question, i + 1, rafts, blank, checkView(question, i + 1)))}
      </form>
      <p><a href="?seed=${number + 1}">Another paper</a></p>`,
  )
}
