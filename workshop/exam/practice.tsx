/**
 * The page on which a student practises with a sample exam paper. It is an HTML form that sends its answers in the
 * URL's query, so the page works without a script.
 */
import { PageTitle } from "../web/page-title.tsx"
import { verdicts } from "./bank/changes/change.ts"
import { gradeQuestion } from "./grading.ts"
import { createPaperMaker, planExam, type ExamChoice } from "./exam-paper.ts"
import { answerFieldsOf, pointsFor, type ExamAnswers, type ExamQuestion, type QuestionResult } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { formatExamPage } from "./views/page.tsx"
import { Grading, hasModelAnswer, ModelAnswer, Question } from "./views/question-view.tsx"
import { Replay } from "./views/replay-view.tsx"
import { SheetOfMoves } from "./views/sheet.tsx"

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

interface ResultProps {
  readonly question: ExamQuestion
  readonly number: number
  readonly result: QuestionResult
}

/** Shows a summary of the result at the top of a question, which is where the page scrolls to after "Check". */
function ResultSummary({ question: { kind }, number, result: { points, remarks } }: ResultProps) {
  const maxPoints = pointsFor[kind]
  return (
    <p class="result">
      <b class={points === maxPoints ? "good" : "bad"}>
        You get {points} of {maxPoints}.
      </b>{" "}
      {kind === "break" && remarks.at(-1)?.text} <a href={`#check-${number}`}>See why</a>
    </p>
  )
}

function ResultDetails({ question, number, result, rafts }: ResultProps & { readonly rafts: ExamRafts }) {
  const replay =
    question.kind === "break" ? <Replay question={question} number={number} result={result} rafts={rafts} /> : undefined
  return <Grading question={question} result={result} replay={replay} />
}

const exampleMoves = `One move on each line, such as:
n1 times out
n1 asks n2
elect n1 with n2 n3
write to n1
n1 copies to n2
restart n1`

interface PracticeQuestionProps {
  readonly question: ExamQuestion
  readonly number: number
  readonly answers: ExamAnswers
  readonly rafts: ExamRafts
}

function Choice({ field, answer, label }: Readonly<Record<"field" | "answer" | "label", string>>) {
  return (
    <select name={field} aria-label={label}>
      <option value="">Choose …</option>
      {verdicts.map((verdict) => (
        <option selected={verdict === answer}>{verdict}</option>
      ))}
    </select>
  )
}

/** In a form, Enter presses the first button, which would show the answers of a question that is half done. */
const enterMovesOn = `document.querySelector("form").addEventListener("keydown", (event) => {
  if (event.key !== "Enter" || event.isComposing || !event.target.matches("input, select")) return
  event.preventDefault()

  const fields = [...event.currentTarget.querySelectorAll("input:not([type]), select, textarea, button")]
  fields.find((field) => event.target.compareDocumentPosition(field) & Node.DOCUMENT_POSITION_FOLLOWING)?.focus()
})`

function PracticeQuestion({ question, number, answers, rafts }: PracticeQuestionProps) {
  function renderField(field: string, lines: number) {
    const answer = answers[field] ?? ""
    const label = `Answer to ${field}`
    if (question.kind === "changes") return <Choice field={field} answer={answer} label={label} />
    if (lines === 1) {
      return <input name={field} value={answer} aria-label={label} autocomplete="off" enterkeyhint="next" />
    }

    // A browser drops a line break at the start of a <textarea>. It gets one to drop, so that the answer keeps its own.
    const placeholder = question.kind === "break" ? exampleMoves : undefined
    return <textarea name={field} rows={lines} placeholder={placeholder} aria-label={label} value={`\n${answer}`} />
  }

  const result = gradeIfAnswered(question, number, answers, rafts)
  const summary = result && <ResultSummary question={question} number={number} result={result} />
  const canCheck = question.kind !== "explain" // only a person can grade an explanation

  return (
    <Question question={question} number={number} rafts={rafts} renderField={renderField} summary={summary}>
      {canCheck && (
        <button id={`check-${number}`} class="next" formaction={`#q${number}`}>
          Check
        </button>
      )}
      {result && <ResultDetails question={question} number={number} result={result} rafts={rafts} />}
      {hasModelAnswer(question) && (
        <details>
          <summary>Show the answer</summary>
          <ModelAnswer question={question} />
        </details>
      )}
    </Question>
  )
}

export function formatPractice(
  number: number,
  questions: readonly ExamQuestion[],
  answers: ExamAnswers,
  examRafts: ExamRafts,
): string {
  const title = `Practice paper ${number}`
  return formatExamPage(
    title,
    <>
      <header id="head">
        <PageTitle title={title} above="The exam" />
      </header>
      <p>
        An exam has questions like these, on paper. Work each one out by hand, and only then press “Check”. Nothing is
        recorded.
      </p>
      <details>
        <summary>How to write moves, and the rules that the servers follow</summary>
        <SheetOfMoves />
      </details>
      <form>
        <input type="hidden" name="seed" value={number} />
        {questions.map((question, i) => (
          <PracticeQuestion question={question} number={i + 1} answers={answers} rafts={examRafts} />
        ))}
      </form>
      <script dangerouslySetInnerHTML={{ __html: enterMovesOn }} />
      <p>
        <a href={`?seed=${number + 1}`}>Another paper</a>
      </p>
    </>,
  )
}
