/** What the game and the lab put around the board. The styles are in `frame.css`. */
import { html, type Markup } from "../markup.ts"

/** A button for the header, and the panel that it opens. */
export function panelView(name: string, content: Markup): Markup {
  const id = name.toLowerCase()
  return html`<button id="open-${id}" popovertarget="${id}">${name}</button>
    <div id="${id}" popover role="dialog" aria-label="${name}" tabindex="0">
      <button class="close" popovertarget="${id}" popovertargetaction="hide">Close</button>
      ${content}
    </div>`
}

/** On a wide screen, a board with more servers is drawn smaller, so that its moves stay in sight. */
export const makeRoomFor = (servers: number): void => document.body.style.setProperty("--servers", String(servers))

/** Focuses on the first of the selectors that matches anything. */
export function focusOn(...selectors: readonly string[]): void {
  const found = selectors.map((selector) => document.querySelector<HTMLElement>(selector))
  found.find((element) => element !== null)?.focus({ preventScroll: true })
}

/**
 * On a small screen, the dock may cover what was just said. Scrolls as far as needed, while the board stays in view.
 */
export function uncoverStory(): void {
  const [table, story, dock] = ["#table", "#story", "#dock"].map((selector) =>
    document.querySelector(selector)?.getBoundingClientRect(),
  )
  if (!table || !story || !dock || story.left >= dock.right) return
  const covered = Math.min(story.bottom - dock.top, table.top)
  if (covered > 1) scrollBy(0, covered)
}
