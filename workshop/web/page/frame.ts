/**
 * Helpers for the layout around the board in the game and the lab: panels, focus and scrolling. The styles are in
 * `frame.css`.
 */
import { countGutters } from "../board/traffic.ts"
import { html, type Markup } from "../markup.ts"

/** A button, and the panel that it opens. */
export function panelView(name: string, content: Markup): Markup {
  const id = name.toLowerCase().replaceAll(" ", "-")
  return html`<button id="open-${id}" popovertarget="${id}">${name}</button>
    <div id="${id}" popover role="dialog" aria-label="${name}" tabindex="0">
      <button class="close" popovertarget="${id}" popovertargetaction="hide">Close</button>
      ${content}
    </div>`
}

/**
 * Tells the stylesheet how many servers and gutters the board has. On a wide screen, a board with more of them is drawn
 * smaller, so that its buttons stay in sight.
 */
export function makeRoomFor(servers: number, { gutters = countGutters(servers) } = {}): void {
  document.body.style.setProperty("--servers", String(servers))
  document.body.style.setProperty("--rows", String(servers + gutters))
}

/** Focuses on the first of the selectors that matches anything. */
export function focusFirst(...selectors: readonly string[]): void {
  const found = selectors.map((selector) => document.querySelector<HTMLElement>(selector))
  found.find((element) => element !== null)?.focus({ preventScroll: true })
}

/** The position and size of the first element that matches a selector. */
const boundsOf = (selector: string): DOMRect | undefined => document.querySelector(selector)?.getBoundingClientRect()

/**
 * On a small screen, the buttons (`#controls`) may cover the latest text (`#narration`). Scrolls as far as needed,
 * while the board (`#board-area`) stays in view.
 */
export function uncoverNarration(): void {
  const board = boundsOf("#board-area")
  const narration = boundsOf("#narration")
  const controls = boundsOf("#controls")
  if (!board || !narration || !controls) return

  const isSideBySide = narration.left >= controls.right
  if (isSideBySide) return

  const coveredHeight = narration.bottom - controls.top
  const distance = Math.min(coveredHeight, board.top)
  if (distance > 1) scrollBy(0, distance)
}
