/**
 * Saves a book page's state when the reader follows a picture's link to the lab, and restores it on their return. The
 * state (the "bookmark") says which answers are unfolded, and which step each animated picture shows.
 */
import { currentStepIndex, showStep } from "./player.ts"

/**
 * The page's key in `sessionStorage`. `folder/` and `folder/index.html` are the same page, so they get the same key.
 */
const storageKey = (): string => `bookmark:${location.pathname.replace(/index\.html$/, "")}`

const answers = (): readonly HTMLDetailsElement[] => [...document.querySelectorAll("details")]
const players = (): readonly Element[] => [...document.querySelectorAll(".player")]

export function saveBookmarkBeforeLab(): void {
  document.addEventListener("click", ({ target }) => {
    const leadsToLab = target instanceof Element && target.matches(".picture .lab")
    if (!leadsToLab) return

    const bookmark = new URLSearchParams()
    for (const player of players()) bookmark.set(player.id, String(currentStepIndex(player)))
    for (const [i, { open }] of answers().entries()) {
      if (open) bookmark.append("open", String(i))
    }
    sessionStorage.setItem(storageKey(), bookmark.toString())
  })
}

/** Restores the page's bookmark, if there is one, and deletes it, so that a later visit begins with folded answers. */
export function restoreBookmark(): void {
  const saved = sessionStorage.getItem(storageKey())
  if (saved === null) return
  sessionStorage.removeItem(storageKey())

  const bookmark = new URLSearchParams(saved)
  for (const i of bookmark.getAll("open")) answers()[Number(i)]?.setAttribute("open", "")
  for (const player of players()) {
    const stepIndex = Number(bookmark.get(player.id))
    if (stepIndex > 0) showStep(player, stepIndex)
  }

  // Unfolding the answers has shifted the page, so scroll back to the picture that the URL's fragment names.
  document.getElementById(location.hash.slice(1))?.scrollIntoView()
}
