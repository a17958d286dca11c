import { inBrowser, onContentUpdated, type Theme } from "vitepress"
import DefaultTheme from "vitepress/theme"
import { restoreBookmark, saveBookmarkBeforeLab } from "../../../workshop/book/page/bookmark.ts"
import { enablePlayers } from "../../../workshop/book/page/player.ts"
import { surroundingEditor } from "../../../workshop/web/page/editor-frame.ts"
import "../../../workshop/book/page/player.css"
import "../../../workshop/web/page/colours.css"
import "../../../workshop/web/page/drawing.css"
import "./site.css"

if (inBrowser) {
  enablePlayers()
  saveBookmarkBeforeLab()
}

function onPageShown(): void {
  const editor = surroundingEditor()
  if (editor) editor.adoptLesson(document)
  else restoreBookmark()
}

/** The default VitePress theme, plus a layout for the front page, pictures that play, and tables for a phone. */
export default { extends: DefaultTheme, setup: () => onContentUpdated(onPageShown) } satisfies Theme
