/**
 * Makes the HTML of an exam question. It is the same on paper, in practice and when graded. Only the fields for the
 * answers differ, so the caller supplies them.
 */
import { count } from "../../lib/text/style.ts"
import { html, type Markup } from "../../web/markup.ts"
import { flaws, type Flaw } from "../bank/flaws.ts"
import { findItem } from "../bank/topics.ts"
import { initialStateOf } from "../break-question.ts"
import {
  changesIn,
  explanationIn,
  answerFieldsOf,
  pointsFor,
  pointsOverMoveLimit,
  type BreakQuestion,
  type ChangesQuestion,
  type ExplainQuestion,
  type LogsQuestion,
  type QuestionResult,
  type ExamQuestion,
} from "../questions.ts"
import type { ExamRafts } from "../rafts.ts"
import { describeUndrawnFacts, logsView, startView } from "./cluster-view.ts"

/** Makes the field in which a student answers. `lines` is its height. */
export type AnswerFieldView = (field: string, lines: number) => Markup

const linesForMoves = 7
const linesForExplanation = 11

export const titles: Readonly<Record<ExamQuestion["kind"], string>> = {
  break: "Break this Raft",
  logs: "Who can win, and what is safe?",
  changes: "Unsafe, slow or harmless?",
  explain: "Explain",
}

/**
 * @param after  what follows the question, such as its points
 * @param before  what comes between its heading and its text
 */
export function examQuestionView(
  question: ExamQuestion,
  number: number,
  examRafts: ExamRafts,
  fieldView: AnswerFieldView,
  after?: Markup,
  before?: Markup,
): Markup {
  const fields = answerFieldsOf(question, number)
  const partFieldView = (part: number, lines = 1): Markup => fieldView(fields[part] ?? "", lines)

  return html`<section class="question" id="q${number}">
    <h2>${number}. ${titles[question.kind]} <small>${count(pointsFor[question.kind], "point")}</small></h2>
    ${before} ${bodyView(question, examRafts, partFieldView)} ${after}
  </section>`
}

type PartFieldView = (part: number, lines?: number) => Markup

function bodyView(question: ExamQuestion, examRafts: ExamRafts, fieldView: PartFieldView): Markup {
  switch (question.kind) {
    case "break":
      return breakView(question, examRafts, fieldView)
    case "logs":
      return logsQuestionView(question, fieldView)
    case "changes":
      return changesView(question, fieldView)
    case "explain":
      return html`<p>${explanationIn(question).text}</p>
        <p class="soft">About six sentences are enough. You may draw logs.</p>
        ${fieldView(0, linesForExplanation)}`
  }
}

export const goalTexts: Readonly<Record<Flaw["goal"], string>> = {
  "lost write":
    "Lose a saved write: get a position in which a leader has said “saved” for a write, and a leader of a later term does not have it. These may happen in either order.",
  "two leaders": "Get two leaders in the same term.",
}

function breakView(question: BreakQuestion, examRafts: ExamRafts, fieldView: PartFieldView): Markup {
  const { text, goal, plan } = findItem(flaws, question.flaw)
  const gameState = initialStateOf(question, examRafts)
  const { limit } = question
  const overLimitRule = `If you reach the goal in more than ${limit} moves, you earn only ${pointsOverMoveLimit} points`

  return html`<p><b>The flaw.</b> ${text}</p>
    <p><b>Your goal.</b> ${goalTexts[goal]}</p>
    <div class="beside">
      ${startView(gameState)}
      <div><b>Your moves: at most ${limit} for full points</b> ${fieldView(0, linesForMoves)}</div>
    </div>
    ${goal === "lost write" && html`<p>${describeUndrawnFacts(gameState)}</p>`}
    <p class="soft">
      It can be done in ${plan.length} moves. ${overLimitRule}. Moves that bring the goal nearer earn up to
      ${plan.length - 1} points, even if you do not reach it. Grading stops at a move that cannot be made.
    </p>`
}

const logsQuestionView = ({ logs }: LogsQuestion, fieldView: PartFieldView): Markup =>
  html`<p>
      This is real Raft, with no flaw. All servers have just restarted, and no message is on its way. Any message may be
      lost. A server may time out any number of times, so its current term does not matter.
    </p>
    <div class="beside">
      ${logsView(logs)}
      <div>
        <p><b>a)</b> Which servers could become the next leader? Name all of them.</p>
        ${fieldView(0)}
        <p>
          <b>b)</b> Which entries are safe? An entry is safe if every future leader will have it, whatever happens. Give
          the letter of every safe entry.
        </p>
        ${fieldView(1)}
      </div>
    </div>
    <p class="soft">
      Each part earns 3 points if it is right, and 1 point with one server or entry too many or too few.
    </p>`

const changesView = (question: ChangesQuestion, fieldView: PartFieldView): Markup =>
  html`<p>Each line is one change to real Raft. Write one of three words beside it.</p>
    <p>
      <b>Unsafe:</b> some order of events now gives two leaders in a term, loses a saved write, or makes servers apply
      different writes. <b>Slow:</b> it is safe, but writes or elections can take longer, or never finish.
      <b>Harmless:</b> it is safe, and no slower. Extra messages or work alone do not make it slow.
    </p>
    ${changesIn(question).map(
      ({ text }, i) =>
        html`<div class="change">
          <b>${"abcd"[i]})</b>
          <p>${text}</p>
          ${fieldView(i)}
        </div>`,
    )}
    <p class="soft">Four right answers earn 6 points, three earn 4, and two earn 2.</p>`

export const rubricView = (question: ExplainQuestion): Markup =>
  html`<p>A good answer says these three things, in any words. Each earns 2 points, or 1 if it is only partly there.</p>
    <ol class="rubric">
      ${explanationIn(question).rubric.map((line) => html`<li>${line}</li>`)}
    </ol>`

/**
 * Shows the points for an answer, and the remarks that explain them.
 * @param replay  a move-by-move replay. If it is given, the remarks on single moves are left out, since it has them
 */
export function gradedView(question: ExamQuestion, { points, remarks }: QuestionResult, replay?: Markup): Markup {
  const maxPoints = pointsFor[question.kind]
  const shown = remarks.filter(({ move }) => !replay || move === undefined)
  const paragraphs = shown.map(({ move, text }) => {
    const code = move !== undefined && html`<code>${move}</code>`
    return html`<p>${code} ${text}</p>`
  })
  const heading = points === null ? "Not graded yet" : `${points} of ${maxPoints} points`

  return html`<div class="graded ${points === maxPoints ? "full" : ""}">
    <h3>${heading}</h3>
    ${paragraphs} ${replay}
  </div>`
}

/**
 * Shows a model answer: one solution for "Break this Raft", or the rubric for an explanation. The other two kinds of
 * question need none, since the remarks of their grading state the right answer.
 */
export function modelAnswerView(question: ExamQuestion): Markup | undefined {
  if (question.kind === "explain") return rubricView(question)
  return question.kind === "break" ? html`<p>One answer that works: <code>${question.solution}</code></p>` : undefined
}
