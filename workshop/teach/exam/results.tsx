/** Grades a class's exam papers, and formats the files that show the scores. */
import type { Files } from "../../lib/files.ts"
import { formatList } from "../../lib/text/style.ts"
import { gradeQuestion } from "../../exam/grading.ts"
import {
  answerFieldsOf,
  pointsField,
  totalPoints,
  type QuestionResult,
  type ExamQuestion,
} from "../../exam/questions.ts"
import type { ExamRafts } from "../../exam/rafts.ts"
import { formatExamPage } from "../../exam/views/page.tsx"
import { Grading, hasModelAnswer, ModelAnswer, Question } from "../../exam/views/question-view.tsx"
import { SheetOfMoves } from "../../exam/views/sheet.tsx"
import { formatSpreadsheet } from "../csv.ts"
import { roundToHundredths } from "../grade/score/points.ts"
import { formatPerson, takeName, type Person } from "../people/person.ts"
import type { Exam } from "./exam.ts"
import type { AnsweredPaper } from "./match-answers.ts"

interface GradedQuestion extends QuestionResult {
  readonly question: ExamQuestion
  readonly number: number
  /** The fields without which it cannot be graded, if the answer sheet lacks any. */
  readonly lacking?: readonly string[]
}

export interface ExamResult extends AnsweredPaper {
  readonly person: Person
  readonly graded: readonly GradedQuestion[]
}

/**
 * Grades each of a student's answers.
 * @param rafts  the Raft implementations on which the moves in an answer are replayed
 */
export function gradeAnsweredPaper(person: Person, answeredPaper: AnsweredPaper, rafts: ExamRafts): ExamResult {
  const { paper, answers, missing } = answeredPaper

  const graded = paper.questions.map((question, i): GradedQuestion => {
    const number = i + 1
    const lacking = answerFieldsOf(question, number).filter((field) => missing.includes(field))
    if (lacking.length === 0 || pointsField(number) in answers) {
      return { ...gradeQuestion(question, number, answers, rafts), question, number }
    }

    const note = `The answer sheet has no column or line for ${formatList(lacking.map((field) => `"${field}"`))}. Correct its heading, or add it, even if it is empty.`
    return { points: null, remarks: [], reviewNotes: [note], question, number, lacking }
  })

  return { ...answeredPaper, person, graded }
}

/**
 * Returns a student's total points, or an empty string if they handed in no answers. While any question is still
 * ungraded, the result is "not graded", because a sum would count that question as 0.
 */
export function examTotalOf(result: ExamResult | undefined): number | "not graded" | "" {
  if (!result) return ""
  if (result.graded.some(({ points }) => points === null)) return "not graded"
  return roundToHundredths(result.graded.reduce((sum, { points }) => sum + (points ?? 0), 0))
}

/** Returns a line for each answer that the instructor should look at, with the reason. */
export const describeReviewNotes = ({ graded }: ExamResult): readonly string[] =>
  graded
    .filter(({ reviewNotes }) => reviewNotes.length > 0)
    .map(({ number, reviewNotes }) => `question ${number}: ${reviewNotes.join(" ")}`)

export const feedbackFolder = "feedback"

/** The files with the results: `scores.csv` and `review.html` for the instructor, and a page for each student. */
export function resultFiles(exam: Exam, results: readonly ExamResult[], rafts: ExamRafts): Files {
  const files: Files = new Map([
    ["scores.csv", formatScores(exam, results)],
    ["review.html", formatReview(exam, results, rafts)],
  ])

  const taken = new Set<string>()
  for (const result of results) {
    const name = takeName(result.person, taken)
    files.set(`${feedbackFolder}/${name}.html`, formatFeedback(exam, result, rafts))
  }

  return files
}

function formatScores({ papers }: Exam, results: readonly ExamResult[]): string {
  const { questions } = papers[0]
  const questionColumns = questions.map((_, i) => `question ${i + 1}`)
  const head = ["student", "id", "email", "paper", ...questionColumns, "total", "of", "look at"]

  // The papers also serve as the class list: each has the name, id and email of the student that it was made for.
  const rows = papers.map((ownPaper) => {
    const { student: name, id, email } = ownPaper
    const result = results.find(({ person }) => person === ownPaper)
    const points = result?.graded.map(({ points }) => points ?? "not graded") ?? questions.map(() => "")
    const identityCells = [name, id ?? "", email ?? "", result?.paper.code ?? ""]
    const reviewNotes = result ? describeReviewNotes(result).join(" ") : ""
    return [...identityCells, ...points, examTotalOf(result), totalPoints(questions), reviewNotes]
  })

  return formatSpreadsheet([head, ...rows])
}

interface AnswerProps {
  readonly result: ExamResult
  readonly graded: GradedQuestion
  readonly rafts: ExamRafts
}

function AnsweredQuestion({ result: { answers }, graded, rafts }: AnswerProps) {
  const { question, number } = graded

  function renderField(field: string) {
    const isOnlyOnPaper = question.kind === "explain" && !(field in answers)
    return !isOnlyOnPaper && <div class="written">{answers[field]}</div>
  }

  return (
    <Question question={question} number={number} rafts={rafts} renderField={renderField}>
      <Grading question={question} result={graded} />
      {hasModelAnswer(question) && <ModelAnswer question={question} />}
    </Question>
  )
}

function formatFeedback({ title }: Exam, result: ExamResult, rafts: ExamRafts): string {
  const { person, paper } = result
  const total = examTotalOf(result)
  const score = total === "not graded" ? "not yet fully graded" : `${total} of ${totalPoints(paper.questions)} points`

  return formatExamPage(
    title,
    <>
      <h1>
        {title}: {score}
      </h1>
      <p>
        {formatPerson(person)}, paper {paper.code}. The boxes show your answers as they were typed in.
      </p>
      <details>
        <summary>The sheet of moves</summary>
        <SheetOfMoves />
      </details>
      {result.graded.map((graded) => (
        <AnsweredQuestion result={result} graded={graded} rafts={rafts} />
      ))}
    </>,
  )
}

function AnswerToReview({ result, graded, rafts }: AnswerProps) {
  return (
    <div class="page">
      <h2>
        {formatPerson(result.person)}, paper {result.paper.code}, question {graded.number}
      </h2>
      <p class="bad">{graded.reviewNotes.join(" ")}</p>
      <details>
        <summary>The question, the answer and its points</summary>
        <AnsweredQuestion result={result} graded={graded} rafts={rafts} />
      </details>
    </div>
  )
}

function formatReview({ title }: Exam, results: readonly ExamResult[], rafts: ExamRafts): string {
  const cases = results.flatMap((result) => {
    const toReview = result.graded.filter(({ reviewNotes }) => reviewNotes.length > 0)
    return toReview.map((graded) => <AnswerToReview result={result} graded={graded} rafts={rafts} />)
  })

  return formatExamPage(
    `${title}: answers to look at`,
    <>
      <h1>{title}: answers to look at</h1>
      <p>
        Each of these has a move that cannot be made, or text that cannot be read or may mean two things. That may be a
        slip of the pen, a typing error, or a real mistake. Compare it with the paper. You can correct the answer, give
        points in a column such as “{pointsField(1)}”, or let the program's points stand. Then grade again.
      </p>
      {cases.length > 0 ? (
        cases
      ) : (
        <p>
          <b>There are none.</b>
        </p>
      )}
    </>,
  )
}
