/** A paper to practise on. It is a form, and its address holds the answers, so the page needs no script. */
import { html, titleView, type Markup } from "../web/markup.ts"
import { markQuestion } from "./marking.ts"
import { paperMaker, planExam, type Choice } from "./paper.ts"
import { fieldsOf, type Answers, type Question } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { formatExamPage } from "./views/page.ts"
import { markedView, modelAnswerView, questionView, type Blank } from "./views/question-view.ts"
import { replayView } from "./views/replay-view.ts"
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
      : html`<textarea
          name="${field}"
          rows="${lines}"
          placeholder="${questions[Number(field) - 1]?.kind === "break" && "One move on each line, such as: restart n1"}"
          aria-label="Answer to ${field}"
        >
${answers[field]}</textarea>`
  const checkView = (question: Question, n: number): Markup => {
    const isAnswered = fieldsOf(question, n).some((field) => (answers[field] ?? "").trim() !== "")
    const marked = isAnswered && markQuestion(question, n, answers, rafts)
    const replay = marked && question.kind === "break" ? replayView(question, n, marked, rafts) : undefined
    const model = modelAnswerView(question)
    return html`${
      question.kind !== "explain" &&
      html`<button id="check-${n}" class="next" formaction="#check-${n}">Check</button>
        ${marked && markedView(question, marked, replay)}`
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
        ${questions.map((question, i) => questionView(question, i + 1, rafts, blank, checkView(question, i + 1)))}
      </form>
      <p><a href="?seed=${number + 1}">Another paper</a></p>`,
  )
}
