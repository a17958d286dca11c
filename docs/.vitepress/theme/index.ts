import type { Theme } from "vitepress"
import DefaultTheme from "vitepress/theme"
import FigureEight from "./FigureEight.vue"
import "./site.css"

/** The default VitePress theme, plus a live figure for the front page and tables that are readable on a phone. */
export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => {
    app.component("FigureEight", FigureEight)
  },
} satisfies Theme
