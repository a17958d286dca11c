/** Gives the book's highlighter, Shiki, the editor's colours. It knows the parts of code by their TextMate scopes. */
import type { ThemeOptions } from "vitepress"
import { codeColours } from "../../workshop/web/code-colours.ts"

const colour = (foreground: string, ...scope: string[]) => ({ scope, settings: { foreground } })

export const codeTheme: ThemeOptions = {
  name: "workshop",
  fg: codeColours.plain,
  bg: "transparent",
  settings: [
    colour(codeColours.comment, "comment"),
    colour(codeColours.keyword, "keyword", "storage", "keyword.operator.new", "keyword.operator.expression"),
    colour(codeColours.plain, "keyword.operator", "storage.type.function.arrow", "meta.template.expression"),
    colour(codeColours.string, "string"),
    colour(codeColours.constant, "constant.numeric", "constant.language"),
    colour(codeColours.type, "entity.name.type", "entity.other.inherited-class", "support.type"),
    colour(codeColours.function, "entity.name.function", "support.function", "entity.name.tag"),
    colour("var(--good)", "markup.inserted"),
    colour("var(--bad)", "markup.deleted"),
  ],
}
