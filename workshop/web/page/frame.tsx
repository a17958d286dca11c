/** The layout of the game, the traffic light and the live cluster. Its styles are in `frame.css`. */
import type { ComponentChildren } from "preact"
import { useLayoutEffect } from "preact/hooks"

export interface FrameProps {
  /**
   * Where a wide screen has the controls. By default they are below the board. The game has them beside it, and brings
   * its own styles for that.
   */
  readonly layout?: "controls-below" | "controls-beside"
  /** The site's header. A page that is served without the book has none. */
  readonly navigation?: ComponentChildren
  /** The page's title, and the buttons beside it. */
  readonly head: ComponentChildren
  /** An error, which is shown at the top of the page. */
  readonly message: string | null
  /** The task or the setting. */
  readonly brief?: ComponentChildren
  readonly board?: ComponentChildren
  /**
   * How many rows the board has, counting those for messages. On a wide screen, a board with more of them is drawn
   * smaller, so that it fits the window with its buttons.
   */
  readonly rows?: number
  readonly controls?: ComponentChildren
  /** What has just happened. A screen reader reads it out whenever it changes. */
  readonly narration?: ComponentChildren
  /** Further details. */
  readonly children?: ComponentChildren
}

export function Frame({
  layout = "controls-below",
  navigation,
  head,
  message,
  brief,
  board,
  rows = 3,
  controls,
  narration,
  children,
}: FrameProps) {
  useFocusOnNextAction()

  return (
    <>
      <header>
        {navigation}
        <div id="head">{head}</div>
      </header>
      <main class={layout} style={{ "--rows": rows }}>
        <div id="message" role="alert">
          {message !== null && <p class="bad">{message}</p>}
        </div>
        <div id="brief">{brief}</div>
        <div class="column">
          <div id="board-area">
            <div id="board">{board}</div>
          </div>
          <div id="controls" tabindex={-1}>
            {controls}
          </div>
        </div>
        <div class="column">
          <div id="narration" aria-live="polite" aria-atomic="true">
            {narration}
          </div>
          <div id="rest">{children}</div>
        </div>
      </main>
    </>
  )
}

/**
 * When the button with the focus goes away, the highlighted action gets the focus. While there is none, as during an
 * animation, the focus waits on `#controls`. It never goes to whatever took the button's place, because one more Enter
 * could then kill a server.
 */
function useFocusOnNextAction(): void {
  const focused = document.activeElement // before this render changes the page
  const isByKeyboard = focused?.matches(":focus-visible") ?? false

  useLayoutEffect(() => {
    const isGone = focused?.isConnected === false
    if (!isGone && focused?.id !== "controls") return

    const next = document.querySelector<HTMLElement>(".next, .suggested") ?? document.getElementById("controls")
    next?.focus({ preventScroll: !(isGone && isByKeyboard) })
  })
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

  const coveredHeight = narration.bottom - controls.top
  const distance = Math.min(coveredHeight, board.top)
  if (distance > 1) scrollBy(0, distance)
}
