import { inBrowser } from "vitepress"
import DefaultTheme from "vitepress/theme"
import { redirectOldLinks } from "../../../workshop/book/page/old-links.ts"
import "../../../workshop/web/page/colours.css"
import "../../../workshop/web/page/drawing.css"
import "./site.css"

if (inBrowser) {
  redirectOldLinks()
}

/** The default VitePress theme, plus a layout for the front page and tables that are readable on a phone. */
export default DefaultTheme
