/**
 * Shows a graded answer on the board, one move at a time. Radio buttons choose the move, so that the page needs no
 * script.
 */
import { harmIn } from "../../game/harm.ts"
import { parseMoves } from "../../game/moves.ts"
import { GameBoard } from "../../game/game-state-view.tsx"
import { flaws } from "../bank/flaws.ts"
import { findItem } from "../bank/topics.ts"
import { playUntilDecided, initialStateOf, puzzleForFlaw } from "../break-question.ts"
import type { BreakQuestion, QuestionResult } from "../questions.ts"
import type { ExamRafts } from "../rafts.ts"

interface ReplayProps {
  readonly question: BreakQuestion
  /** The question's number. */
  readonly number: number
  readonly result: QuestionResult
  readonly rafts: ExamRafts
}

export function Replay({ question, number, result: { remarks }, rafts }: ReplayProps) {
  const flaw = findItem(flaws, question.flaw)
  const start = initialStateOf(question, rafts)
  const moves = remarks.flatMap(({ move = "" }) => parseMoves(move))
  const played = playUntilDecided(puzzleForFlaw(flaw, rafts), start, moves)

  const steps = played.map(({ before, after, failure }, i) => {
    const gameState = failure ? before : after
    const highlights = harmIn(gameState, flaw.goal)?.highlights ?? []
    const id = `move-${number}-${i + 1}`

    // `form=""` keeps these radio buttons out of the practice page's form, so they are not submitted with the answers.
    return (
      <>
        <input type="radio" form="" name={`move-${number}`} id={id} class="visually-hidden" checked={i === 0} />
        <label class="button" for={id}>
          Move {i + 1}
          {failure && " ✘"}
        </label>
        <div class="beside">
          <GameBoard
            gameState={gameState}
            highlights={highlights}
            hasGutters={start.held !== null}
            showsVotes={flaw.goal === "two leaders"}
          />
          <div>
            <code>{remarks[i]?.move}</code>
            <p>{remarks[i]?.text}</p>
          </div>
        </div>
      </>
    )
  })

  return (
    <div class="replay" role="group" aria-label="Your moves, one by one">
      {steps}
    </div>
  )
}
