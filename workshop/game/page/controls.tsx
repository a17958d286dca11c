/** The buttons for the moves of the chosen server. */
import type { TargetedMouseEvent } from "preact"
import { formatMove, type Hold, type Move } from "../moves.ts"
import { writeName, type GameState } from "../game-state.ts"
import type { NarrationAnimator } from "./animator.ts"
import { ActionButton, useAct, type Action } from "./screen.tsx"

interface Label {
  /** The text in front of the button, which may be empty. Buttons with the same text share a row. */
  readonly row: string
  readonly button: string
}

const holdPhrases: Readonly<Record<Hold, string>> = {
  request: "hold back the request to",
  reply: "hold back the reply from",
}

function labelOf(move: Move, { writes }: GameState): Label {
  switch (move.kind) {
    case "elect":
      return {
        row: `Elect ${move.server} with the ${move.voters.length > 1 ? "votes" : "vote"} of`,
        button: move.voters.join(" + "),
      }
    case "replicate":
      return { row: move.hold ? `Copy, but ${holdPhrases[move.hold]}` : "Copy its log to", button: move.other }
    case "requestVote":
      return { row: move.hold ? `Ask, but ${holdPhrases[move.hold]}` : "Ask for the vote of", button: move.other }
    case "read":
      return {
        row: `Read from ${move.server} while it can reach`,
        button: move.reachable.length === 0 ? "nobody" : move.reachable.join(" + "),
      }
    case "write":
      return { row: "", button: `Send ${move.server} a write (${writeName(writes)})` }
    case "timeout":
      return { row: "", button: "Time out: start an election" }
    case "restart":
      return { row: "", button: `Restart ${move.server}` }
    case "addServers":
      return { row: "", button: "Add the new servers" }
    case "deliver":
      return { row: "", button: "Deliver the held message" }
  }
}

interface MoveButtonsProps {
  readonly moves: readonly Move[]
  readonly gameState: GameState
  /** The move to highlight. This and the argument of `onMove` are in their written form. */
  readonly suggested: string | null
  readonly onMove: (move: string) => Promise<void>
}

export function MoveButtons({ moves, gameState, suggested, onMove }: MoveButtonsProps) {
  const labelled = moves.map((move) => ({ move: formatMove(move), label: labelOf(move, gameState) }))
  const rows = new Set(["", ...labelled.map(({ label }) => label.row)]) // the row without a text comes first

  return [...rows].map((row) => {
    const inRow = labelled.filter(({ label }) => label.row === row)
    if (inRow.length === 0) return null

    return (
      <div key={row} class="moves">
        {row !== "" && <span aria-hidden="true">{row}</span>}
        {inRow.map(({ move, label }) => (
          <MoveButton key={move} move={move} label={label} isNext={move === suggested} action={() => onMove(move)} />
        ))}
      </div>
    )
  })
}

/** What was under the pointer at the last single click, or at the first click of a double click. */
let firstClicked: EventTarget | null = null

addEventListener(
  "click",
  ({ detail: clickCount, target }) => {
    if (clickCount <= 1) firstClicked = target
  },
  { capture: true },
)

interface MoveButtonProps {
  readonly move: string
  readonly label: Label
  readonly isNext: boolean
  readonly action: Action
}

function MoveButton({ move, label, isNext, action }: MoveButtonProps) {
  const act = useAct()

  // A button that has appeared under the pointer in the middle of a double click was not meant.
  function onClick({ target }: TargetedMouseEvent<HTMLButtonElement>): void {
    if (target === firstClicked) act(action)
  }

  const id = `move-${move.replace(/\W+/g, "-")}`
  const fullLabel = `${label.row} ${label.button}`.trim()
  return (
    <button id={id} class={isNext ? "move next" : "move"} aria-label={fullLabel} onClick={onClick}>
      {label.button}
    </button>
  )
}

export function SkipButton({ animator }: { readonly animator: NarrationAnimator }) {
  return (
    <div class="moves">
      <ActionButton id="skip" action={() => animator.skip()}>
        Skip ahead
      </ActionButton>
    </div>
  )
}
