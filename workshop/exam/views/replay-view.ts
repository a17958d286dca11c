/**
 * Shows a graded answer on the board, one move at a time. Radio buttons choose the move, so that the page needs no
 * script.
 */
import { harmIn } from "../../game/harm.ts"
import { parseMoves } from "../../game/moves.ts"
import { gameStateView } from "../../game/game-state-view.ts"
import { html, type Markup } from "../../web/markup.ts"
import { flaws } from "../bank/flaws.ts"
import { findItem } from "../bank/topics.ts"
import { playUntilDecided, initialStateOf, puzzleForFlaw } from "../break-question.ts"
import type { BreakQuestion, QuestionResult } from "../questions.ts"
import type { ExamRafts } from "../rafts.ts"

/** @param number  the question's number */
export function replayView(
  question: BreakQuestion,
  number: number,
  { remarks }: QuestionResult,
  examRafts: ExamRafts,
): Markup {
  const flaw = findItem(flaws, question.flaw)
  const start = initialStateOf(question, examRafts)
  const moves = remarks.flatMap(({ move = "" }) => parseMoves(move))
  const played = playUntilDecided(puzzleForFlaw(flaw, examRafts), start, moves)

  const steps = played.map(({ before, after, failure }, i) => {
    const gameState = failure ? before : after
    const highlights = harmIn(gameState, flaw.goal)?.highlights ?? []
    const id = `move-${number}-${i + 1}`

    // `form=""` keeps these radio buttons out of the practice page's form, so they are not submitted with the answers.
    return html`<input
        type="radio"
        form=""
        name="move-${number}"
        id="${id}"
        class="visually-hidden"
        ${i === 0 && "checked"}
      />
      <label class="button" for="${id}">Move ${i + 1}${failure && " ✘"}</label>
      <div class="beside">
        ${gameStateView(gameState, { highlights, hasGutters: start.held !== null, showsVotes: flaw.goal === "two leaders" })}
        <div>
          <code>${remarks[i]?.move}</code>
          <p>${remarks[i]?.text}</p>
        </div>
      </div>`
  })

  return html`<div class="replay" role="group" aria-label="Your moves, one by one">${steps}</div>`
}
