/**
 * Makes the HTML of an exam question. It is the same on paper, in practice and when graded. Only the fields for the
 * answers differ, so the caller supplies them.
 */
import type { ComponentChildren, VNode } from "preact"
import { count } from "../../lib/text/style.ts"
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
import { describeUndrawnFacts, Logs, StartingPosition } from "./cluster-view.tsx"

/** Makes the field in which a student answers. `lines` is its height. */
export type RenderField = (field: string, lines: number) => ComponentChildren

const linesForMoves = 7
const linesForExplanation = 11

export const titles: Readonly<Record<ExamQuestion["kind"], string>> = {
  break: "Break this Raft",
  logs: "Who can win, and what is safe?",
  changes: "Unsafe, slow or harmless?",
  explain: "Explain",
}

interface QuestionProps {
  readonly question: ExamQuestion
  readonly number: number
  readonly rafts: ExamRafts
  readonly renderField: RenderField
  /** What comes between the heading and the text. */
  readonly summary?: ComponentChildren
  /** What follows the question, such as its points. */
  readonly children?: ComponentChildren
}

export function Question({ question, number, rafts, renderField, summary, children }: QuestionProps) {
  const fields = answerFieldsOf(question, number)
  const fieldFor = (part: number, lines = 1): ComponentChildren => renderField(fields[part] ?? "", lines)

  return (
    <section class="question" id={`q${number}`}>
      <h2>
        {number}. {titles[question.kind]} <small>{count(pointsFor[question.kind], "point")}</small>
      </h2>
      {summary}
      <Task question={question} rafts={rafts} fieldFor={fieldFor} />
      {children}
    </section>
  )
}

interface TaskProps<Kind extends ExamQuestion> {
  readonly question: Kind
  /** Makes the field for a part of the question, counted from 0. */
  readonly fieldFor: (part: number, lines?: number) => ComponentChildren
}

function Task({ question, rafts, fieldFor }: TaskProps<ExamQuestion> & { readonly rafts: ExamRafts }) {
  switch (question.kind) {
    case "break":
      return <BreakTask question={question} rafts={rafts} fieldFor={fieldFor} />
    case "logs":
      return <LogsTask question={question} fieldFor={fieldFor} />
    case "changes":
      return <ChangesTask question={question} fieldFor={fieldFor} />
    case "explain":
      return (
        <>
          <p>{explanationIn(question).text}</p>
          <p class="soft">About six sentences are enough. You may draw logs.</p>
          {fieldFor(0, linesForExplanation)}
        </>
      )
  }
}

export const goalTexts: Readonly<Record<Flaw["goal"], string>> = {
  "lost write":
    "Lose a saved write: get a position in which a leader has said “saved” for a write, and a leader of a later term does not have it. These may happen in either order.",
  "two leaders": "Get two leaders in the same term.",
}

function BreakTask({ question, rafts, fieldFor }: TaskProps<BreakQuestion> & { readonly rafts: ExamRafts }) {
  const { text, goal, plan } = findItem(flaws, question.flaw)
  const gameState = initialStateOf(question, rafts)
  const { limit } = question
  const overLimitRule = `If you reach the goal in more than ${limit} moves, you earn only ${pointsOverMoveLimit} points`

  return (
    <>
      <p>
        <b>The flaw.</b> {text}
      </p>
      <p>
        <b>Your goal.</b> {goalTexts[goal]}
      </p>
      <div class="beside">
        <StartingPosition nodes={gameState.nodes} />
        <div>
          <b>Your moves: at most {limit} for full points</b> {fieldFor(0, linesForMoves)}
        </div>
      </div>
      {goal === "lost write" && <p>{describeUndrawnFacts(gameState)}</p>}
      <p class="soft">
        It can be done in {plan.length} moves. {overLimitRule}. Moves that bring the goal nearer earn up to{" "}
        {plan.length - 1} points, even if you do not reach it. Grading stops at a move that cannot be made.
      </p>
    </>
  )
}

function LogsTask({ question, fieldFor }: TaskProps<LogsQuestion>) {
  return (
    <>
      <p>
        This is real Raft, with no flaw. All servers have just restarted, and no message is on its way. Any message may
        be lost. A server may time out any number of times, so its current term does not matter.
      </p>
      <div class="beside">
        <Logs logs={question.logs} />
        <div>
          <p>
            <b>a)</b> Which servers could become the next leader? Name all of them.
          </p>
          {fieldFor(0)}
          <p>
            <b>b)</b> Which entries are safe? An entry is safe if every future leader will have it, whatever happens.
            Give the letter of every safe entry.
          </p>
          {fieldFor(1)}
        </div>
      </div>
      <p class="soft">
        Each part earns 3 points if it is right, and 1 point with one server or entry too many or too few.
      </p>
    </>
  )
}

function ChangesTask({ question, fieldFor }: TaskProps<ChangesQuestion>) {
  return (
    <>
      <p>Each line is one change to real Raft. Write one of three words beside it.</p>
      <p>
        <b>Unsafe:</b> some order of events now gives two leaders in a term, loses a saved write, or makes servers apply
        different writes. <b>Slow:</b> it is safe, but writes or elections can take longer, or never finish.{" "}
        <b>Harmless:</b> it is safe, and no slower. Extra messages or work alone do not make it slow.
      </p>
      {changesIn(question).map(({ text }, i) => (
        <div class="change">
          <b>{"abcd"[i]})</b>
          <p>{text}</p>
          {fieldFor(i)}
        </div>
      ))}
      <p class="soft">Four right answers earn 6 points, three earn 4, and two earn 2.</p>
    </>
  )
}

export function Rubric({ question }: { readonly question: ExplainQuestion }) {
  return (
    <>
      <p>A good answer says these three things, in any words. Each earns 2 points, or 1 if it is only partly there.</p>
      <ol class="rubric">
        {explanationIn(question).rubric.map((line) => (
          <li>{line}</li>
        ))}
      </ol>
    </>
  )
}

interface GradingProps {
  readonly question: ExamQuestion
  readonly result: QuestionResult
  /** A move-by-move replay. If it is given, the remarks on single moves are left out, since it has them. */
  readonly replay?: VNode | undefined
}

/** Shows the points for an answer, and the remarks that explain them. */
export function Grading({ question, result: { points, remarks }, replay }: GradingProps) {
  const maxPoints = pointsFor[question.kind]
  const shown = remarks.filter(({ move }) => !replay || move === undefined)

  return (
    <div class={points === maxPoints ? "graded full" : "graded"}>
      <h3>{points === null ? "Not graded yet" : `${points} of ${maxPoints} points`}</h3>
      {shown.map(({ move, isRight, text }) => (
        <p>
          {isRight !== undefined && <b class={isRight ? "good" : "bad"}>{isRight ? "✔" : "✘"}</b>}
          {move !== undefined && <code>{move}</code>} {text}
        </p>
      ))}
      {replay}
    </div>
  )
}

/** The other two kinds of question need no model answer, since the remarks of their grading state the right one. */
export function hasModelAnswer(question: ExamQuestion): question is BreakQuestion | ExplainQuestion {
  return question.kind === "break" || question.kind === "explain"
}

/** Shows one solution for "Break this Raft", or the rubric for an explanation. */
export function ModelAnswer({ question }: { readonly question: BreakQuestion | ExplainQuestion }) {
  if (question.kind === "explain") return <Rubric question={question} />
  return (
    <p>
      One answer that works: <code>{question.solution}</code>
    </p>
  )
}
