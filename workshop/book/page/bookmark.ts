/** Keeps a page's open answers, and the steps of its pictures, while the reader visits the lab. */
import { positionOf, showStep } from "./player.ts"

/** In the tab's storage. A project's page has two addresses. */
const storageKey = (): string => `bookmark:${location.pathname.replace(/index\.html$/, "")}`

const answers = (): readonly HTMLDetailsElement[] => [...document.querySelectorAll("details")]
const players = (): readonly Element[] => [...document.querySelectorAll(".player")]

export function saveBookmarkBeforeLab(): void {
  document.addEventListener("click", ({ target }) => {
    const leadsToLab = target instanceof Element && target.matches(".picture .lab")
    if (!leadsToLab) return

    const bookmark = new URLSearchParams()
    for (const player of players()) bookmark.set(player.id, String(positionOf(player)))
    for (const [i, { open }] of answers().entries()) {
      if (open) bookmark.append("open", String(i))
    }
    sessionStorage.setItem(storageKey(), bookmark.toString())
  })
}

/** A bookmark is used once, so that a later reading begins with closed answers. */
export function restoreBookmark(): void {
  const saved = sessionStorage.getItem(storageKey())
  if (saved === null) return
  sessionStorage.removeItem(storageKey())

  const bookmark = new URLSearchParams(saved)
  for (const i of bookmark.getAll("open")) answers()[Number(i)]?.setAttribute("open", "")
  for (const player of players()) {
    const position = Number(bookmark.get(player.id))
    if (position > 0) showStep(player, position)
  }

  // The open answers have moved the picture that the address names.
  document.getElementById(location.hash.slice(1))?.scrollIntoView()
}
