/** The buttons for the moves of the chosen server. */
import { html, type Markup } from "../../web/markup.ts"
import { formatMove, type Move } from "../moves.ts"
import { writeName, type Position } from "../position.ts"

/** Moves with the same `row` share a line. */
interface Label {
  readonly row: string
  readonly button: string
}

function labelOf(move: Move, { writes }: Position): Label {
  switch (move.kind) {
    case "elect":
      return {
        row: `Elect ${move.server} with the ${move.voters.length > 1 ? "votes" : "vote"} of`,
        button: move.voters.join(" + "),
      }
    case "copy":
      return {
        row:
          move.hold === null
            ? "Copy its log to"
            : `Copy, but hold back the ${move.hold} ${move.hold === "reply" ? "from" : "to"}`,
        button: move.other,
      }
    case "ask":
      return {
        row:
          move.hold === null
            ? "Ask for the vote of"
            : `Ask, but hold back the ${move.hold} ${move.hold === "reply" ? "from" : "to"}`,
        button: move.other,
      }
    case "read":
      return {
        row: "Read from it while it is",
        button: move.reachable.length === 0 ? "cut off" : `with ${move.reachable.join(" + ")}`,
      }
    case "write":
      return { row: "", button: `Send ${move.server} a write (${writeName(writes)})` }
    case "timeout":
      return { row: "", button: "Time out: start an election" }
    case "restart":
      return { row: "", button: `Restart ${move.server}` }
    case "grow":
      return { row: "", button: "Add the new servers" }
    case "deliver":
      return { row: "", button: "Deliver the held message" }
  }
}

/** @param suggested  the move to highlight, in its written form */
export function controlsView(moves: readonly Move[], position: Position, suggested: string | null): Markup {
  const labelled = moves.map((move) => ({ ...labelOf(move, position), text: formatMove(move) }))
  const rows = [...new Set(["", ...labelled.map(({ row }) => row)])]
  return html`${rows.map((row) => {
    const buttons = labelled
      .filter((each) => each.row === row)
      .map(
        ({ button, text }) =>
          html`<button
            id="move-${text.replace(/\W+/g, "-")}"
            data-move="${text}"
            class="${text === suggested && "next"}"
            aria-label="${`${row} ${button}`.trim()}"
          >
            ${button}
          </button>`,
      )
    return (
      buttons.length > 0 &&
      html`<div class="moves">${row !== "" && html`<span aria-hidden="true">${row}</span>`}${buttons}</div>`
    )
  })}`
}

/** The dock's row of tools. It is there in play and after a win, so that Undo never moves. */
export const toolsView = (moves: number, more?: Markup | false): Markup =>
  html`<div class="tools">
    <button id="undo" data-do="undo" aria-disabled="${String(moves === 0)}">Undo</button>
    ${more}
  </div>`

export const skipView = html`<div class="moves"><button id="skip" data-do="skip">Skip ahead</button></div>`
