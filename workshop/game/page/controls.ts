/** The buttons for the moves of the chosen server. */
import { html, type Markup } from "../../web/markup.ts"
import { formatMove, type Hold, type Move } from "../moves.ts"
import { writeName, type GameState } from "../game-state.ts"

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

/** @param suggested  the move to highlight, in its written form */
export function moveButtonsView(moves: readonly Move[], gameState: GameState, suggested: string | null): Markup {
  const rows = new Map<string, readonly Markup[]>([["", []]]) // the row without a text comes first
  for (const move of moves) {
    const label = labelOf(move, gameState)
    const buttons = rows.get(label.row) ?? []
    rows.set(label.row, [...buttons, buttonView(formatMove(move), label, suggested)])
  }

  const views = [...rows].map(([text, buttons]) => buttonRowView(text, buttons))
  return html`${views}`
}

function buttonRowView(text: string, buttons: readonly Markup[]): Markup | false {
  if (buttons.length === 0) return false

  const heading = text !== "" && html`<span aria-hidden="true">${text}</span>`
  return html`<div class="moves">${heading}${buttons}</div>`
}

function buttonView(move: string, { row, button }: Label, suggested: string | null): Markup {
  const id = `move-${move.replace(/\W+/g, "-")}`
  const fullLabel = `${row} ${button}`.trim()
  return html`<button id="${id}" data-move="${move}" class="${move === suggested && "next"}" aria-label="${fullLabel}">
    ${button}
  </button>`
}

/**
 * The bottom row of buttons: Undo, followed by `more`. It is shown both during play and after a win, so that Undo never
 * moves.
 */
export const toolsView = (moves: number, more?: Markup | false): Markup =>
  html`<div class="tools">
    <button id="undo" data-do="undo" aria-disabled="${String(moves === 0)}">Undo</button>
    ${more}
  </div>`

export const skipView = html`<div class="moves"><button id="skip" data-do="skip">Skip ahead</button></div>`
