/**
 * Keeps the reader's place in the book. The address names the section that they are in, the history's entry has the
 * exact position, and the tab remembers which answers are unfolded and which step each picture shows.
 */
import { currentHeading } from "./current-section.ts"
import { offerToContinue, rememberSection } from "./last-section.ts"
import { currentStepIndex, showStep } from "./player.ts"
import { readStored, store } from "./storage.ts"

/** `folder/` and `folder/index.html` are the same page. */
const pageOf = (path: string): string => path.replace(/index\.html$/, "")

const answers = (): readonly HTMLDetailsElement[] => [
  ...document.querySelectorAll<HTMLDetailsElement>(".vp-doc details"),
]
const players = (): readonly Element[] => [...document.querySelectorAll(".player")]

/** The page whose text is in the window. While another one loads, the address is already that one's. */
let shownPage: string | undefined

/** A browser limits how often a page may change its address. */
const saveDelayMs = 200

export function keepBookmark(frontPage: () => string): void {
  const save = (): void => saveBookmark(frontPage())
  let timer = 0

  addEventListener("scroll", () => {
    clearTimeout(timer)
    timer = window.setTimeout(save, saveDelayMs)
  })

  // A click may leave the page at once. `toggle` does not bubble.
  for (const event of ["click", "toggle"]) addEventListener(event, save, { capture: true })
}

function saveBookmark(frontPage: string): void {
  if (shownPage !== pageOf(location.pathname)) return

  const bookmark = new URLSearchParams()
  for (const player of players()) bookmark.set(player.id, String(currentStepIndex(player)))
  for (const [i, { open }] of answers().entries()) {
    if (open) bookmark.append("open", String(i))
  }
  store("sessionStorage", `bookmark:${shownPage}`, bookmark.toString())

  // VitePress scrolls to `scrollPosition` when the reader goes back or forward within the book.
  const heading = currentHeading(document, "h2[id]")
  history.replaceState({ scrollPosition: scrollY }, "", location.pathname + location.search + fragmentFor(heading))

  if (heading && shownPage !== frontPage) rememberSection(heading, [shownPage, frontPage])
}

/** A fragment that names something in sight, such as a rule, is more exact than the section's. */
function fragmentFor(heading: Element | undefined): string {
  const { top = -Infinity, bottom = -Infinity } = linkedElement()?.getBoundingClientRect() ?? {}
  if (bottom > 0 && top < innerHeight) return location.hash
  return heading ? `#${heading.id}` : ""
}

const linkedElement = (): Element | null => document.getElementById(decodeURIComponent(location.hash.slice(1)))

/** Call this whenever a page has been put into the window. */
export function restoreBookmark(): void {
  const page = pageOf(location.pathname)
  if (page === shownPage) return

  const isFirstPage = shownPage === undefined
  shownPage = page

  const bookmark = new URLSearchParams(readStored("sessionStorage", `bookmark:${page}`))
  for (const i of bookmark.getAll("open")) answers()[Number(i)]?.setAttribute("open", "")
  for (const player of players()) {
    const stepIndex = Number(bookmark.get(player.id))
    if (stepIndex > 0) showStep(player, stepIndex)
  }

  const state: unknown = history.state
  const position = state instanceof Object && "scrollPosition" in state ? Number(state.scrollPosition) : undefined
  offerToContinue(page)

  // The browser has scrolled the first page before its answers were unfolded. VitePress scrolls the others after this.
  if (!isFirstPage) return
  if (position === undefined) linkedElement()?.scrollIntoView()
  else scrollTo(0, position)
}
