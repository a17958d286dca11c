import DefaultTheme from "vitepress/theme"
import "../../../workshop/web/page/colours.css"
import "../../../workshop/web/page/drawing.css"
import "./site.css"

/** The default VitePress theme, plus a layout for the front page and tables that are readable on a phone. */
export default DefaultTheme
