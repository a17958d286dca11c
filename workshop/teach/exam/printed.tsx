/** The pages that an instructor prints: the exam papers, and the answer key. */
import { flaws } from "../../exam/bank/flaws.ts"
import { findItem } from "../../exam/bank/topics.ts"
import { rightAnswers } from "../../exam/grading.ts"
import {
  changesIn,
  explanationIn,
  answerFieldsOf,
  pointsFor,
  totalPoints,
  type ExamQuestion,
} from "../../exam/questions.ts"
import type { ExamRafts } from "../../exam/rafts.ts"
import { formatExamPage } from "../../exam/views/page.tsx"
import { goalTexts, Question, Rubric, titles, type RenderField } from "../../exam/views/question-view.tsx"
import { SheetOfMoves } from "../../exam/views/sheet.tsx"
import { count } from "../../lib/text/style.ts"
import { formatPerson } from "../people/person.ts"
import type { Exam, ExamPaper } from "./exam.ts"

const ruledLines: RenderField = (_, lines) => Array.from({ length: lines }, () => <div class="line" />)

export const formatPapers = ({ title, papers }: Exam, rafts: ExamRafts): string =>
  formatExamPage(
    title,
    papers.map((paper) => <Paper paper={paper} title={title} rafts={rafts} />),
  )

const questionsPerPage = 2

/**
 * The number of pages in an exam paper: a cover page and the pages of questions. It is rounded up to an even number, so
 * that no sheet has two students' pages when it is printed on both sides.
 */
export function pageCount({ questions }: ExamPaper): number {
  const pages = 1 + Math.ceil(questions.length / questionsPerPage)
  return pages + (pages % 2)
}

interface PaperProps {
  readonly paper: ExamPaper
  readonly title: string
  readonly rafts: ExamRafts
}

function Paper({ paper, title, rafts }: PaperProps) {
  const { code, questions } = paper
  const allQuestions = questions.map((question, i) => (
    <Question question={question} number={i + 1} rafts={rafts} renderField={ruledLines} />
  ))

  const cover = (
    <>
      <h1>{title}</h1>
      <p>
        This paper is for <b>{formatPerson(paper)}</b>. It has {count(questions.length, "question")} and{" "}
        {totalPoints(questions)} points. All papers are different, so check that this one is yours.
      </p>
      <SheetOfMoves />
    </>
  )

  function contentOf(page: number) {
    if (page === 0) return cover

    const onPage = allQuestions.slice((page - 1) * questionsPerPage, page * questionsPerPage)
    return onPage.length > 0 ? onPage : <p class="soft">This page is for your notes. It is not graded.</p>
  }

  return Array.from({ length: pageCount(paper) }, (_, i) => (
    <div class="page">
      <header>
        <span>{formatPerson(paper)}</span>
        <span>
          Paper <b>{code}</b> · page {i + 1} of {pageCount(paper)}
        </span>
      </header>
      {contentOf(i)}
    </div>
  ))
}

/** The proposed changes to Raft that any exam paper asks about, each listed once. */
function changesAskedIn(papers: Exam["papers"]) {
  const questions = papers.flatMap((paper) => paper.questions)
  const asked = questions.filter((question) => question.kind === "changes").flatMap(changesIn)
  const byText = new Map(asked.map((change) => [change.text, change]))
  return [...byText.values()]
}

export function formatKey({ title, papers }: Exam): string {
  return formatExamPage(
    `${title}: the key`,
    <>
      <h1>{title}: the key</h1>
      <p>Keep this to yourself until everybody has sat the exam.</p>
      {papers[0].questions.map((question, i) => (
        <>
          <h2>
            {i + 1}. {titles[question.kind]} <small>{pointsFor[question.kind]} points</small>
          </h2>
          <CommonPart question={question} />
        </>
      ))}
      <h2>The answers</h2>
      <table class="list">
        {papers.map((paper) => (
          <AnswersRow paper={paper} />
        ))}
      </table>
      <Reasons papers={papers} />
    </>,
  )
}

function Reasons({ papers }: Pick<Exam, "papers">) {
  const changes = changesAskedIn(papers)
  if (changes.length === 0) return null

  return (
    <>
      <h2>The changes, and the reasons</h2>
      <table class="list">
        {changes.map(({ text, verdict, why }) => (
          <tr>
            <td>{text}</td>
            <td>
              <b>{verdict}</b>
            </td>
            <td>{why}</td>
          </tr>
        ))}
      </table>
    </>
  )
}

/** The part of the answer key that is the same for all papers. */
function CommonPart({ question }: { readonly question: ExamQuestion }) {
  switch (question.kind) {
    case "break": {
      const { text, goal, plan } = findItem(flaws, question.flaw)
      return (
        <>
          <p>
            {text} {goalTexts[goal]}
          </p>
          <p>
            Each paper has another position, whose shortest win has {plan.length} moves. The key gives one win. There
            are usually others, so let the program grade this question.
          </p>
        </>
      )
    }
    case "logs":
      return <p>Each paper has other logs. The answers follow from section 5.4.1 of the Raft paper.</p>
    case "changes":
      return <p>Each paper has its own draw of four changes. The reasons are at the end.</p>
    case "explain":
      return (
        <>
          <p>{explanationIn(question).text}</p>
          <Rubric question={question} />
        </>
      )
  }
}

function AnswersRow({ paper }: { readonly paper: ExamPaper }) {
  const lines = paper.questions.map((question, i) => {
    const fields = answerFieldsOf(question, i + 1)
    return (
      <div>
        {rightAnswers(question).map((answer, part) => (
          <>
            <b>{fields[part]}:</b> {answer} &ensp;
          </>
        ))}
      </div>
    )
  })

  return (
    <tr>
      <td>{formatPerson(paper)}</td>
      <td>
        <code>{paper.code}</code>
      </td>
      <td>{lines}</td>
    </tr>
  )
}
