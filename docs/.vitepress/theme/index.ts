import { inBrowser, onContentUpdated, withBase, type EnhanceAppContext, type Theme } from "vitepress"
import DefaultTheme from "vitepress/theme"
import { keepBookmark, restoreBookmark } from "../../../workshop/book/page/bookmark.ts"
import { showCurrentSection } from "../../../workshop/book/page/current-section.ts"
import { enablePlayers } from "../../../workshop/book/page/player.ts"
import { surroundingEditor } from "../../../workshop/web/page/editor-frame.ts"
import "../../../workshop/book/page/player.css"
import "../../../workshop/web/page/colours.css"
import "../../../workshop/web/page/drawing.css"
import "./text.css"
import "./lesson.css"
import "./site.css"
import "./front-page.css"

if (inBrowser) {
  enablePlayers()
  keepBookmark(() => withBase("/"))
  addEventListener("scroll", showCurrentSection)
}

function onPageShown(): void {
  requestAnimationFrame(showCurrentSection) // by then, VitePress has made the outline

  const editor = surroundingEditor()
  if (editor) editor.adoptLesson(document)
  else restoreBookmark()
}

/** Whether this page was built without the others. `config.ts` defines it. */
declare const IS_SINGLE_PAGE: boolean

/** The router knows only the pages of its own build, so a single page leaves its links to the browser. */
function enhanceApp({ router }: EnhanceAppContext): void {
  if (!inBrowser || !IS_SINGLE_PAGE) return

  const pageOf = (address: string): string => new URL(address, location.href).pathname.replace(/index\.html$/, "")
  router.onBeforeRouteChange = (address) => {
    if (pageOf(address) === pageOf(location.href)) return true

    location.assign(address)
    return false
  }
}

/** The default VitePress theme, plus the parts of a lesson, a front page, and pictures that play. */
export default { extends: DefaultTheme, enhanceApp, setup: () => onContentUpdated(onPageShown) } satisfies Theme
