/** Follows the links in the lessons, the lab and the game, so that a frame never leaves its page. */
import { gamePath, labPath, lessonStageOf } from "../../course/editor-projects.ts"
import type { EditorSession } from "./editor-session.ts"
import { pathOf, siteRoot } from "./loading/frames.ts"

/** A link that the editor has no place for opens a new tab. */
export function keepLinksInEditor(page: Document, session: EditorSession): void {
  page.onclick = (event) => {
    // `instanceof` would not work, because the element belongs to another window.
    const link = (event.target as Element).closest("a[href]:not([download])")
    if (!link || event.ctrlKey || event.metaKey) return

    const url = new URL(link.getAttribute("href") ?? "", link.baseURI).href
    const staysOnPage = pathOf(url) === pathOf(page.location.href) && !link.hasAttribute("target")
    if (staysOnPage && session.state.pane !== "lesson") {
      // The editor must know the address to return to it after a reload. The frame makes no steps in the history.
      event.preventDefault()
      session.showPane(session.state.pane, url.slice(siteRoot.length))
    }
    if (staysOnPage) return

    const isShown = url.startsWith(siteRoot) && showInEditor(url.slice(siteRoot.length), session)
    if (isShown) event.preventDefault()
    else link.setAttribute("target", "_blank")
  }
}

/** @returns false if the editor has no place for this address, which is relative to the front page */
function showInEditor(address: string, session: EditorSession): boolean {
  const path = pathOf(address)
  const source = /^docs\/source\/(.*)\.html$/.exec(path)?.[1]
  const lessonStage = lessonStageOf(path)

  if (source !== undefined && session.canShow({ file: source })) session.show({ file: source })
  else if (path === labPath) void session.openLab(undefined, address)
  else if (path === gamePath) session.showPane("game", address)
  else if (lessonStage === session.state.stage) session.showPane("lesson", address)
  else if (lessonStage) session.openProject(lessonStage, address)
  else return false

  return true
}
