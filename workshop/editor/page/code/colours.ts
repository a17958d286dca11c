/** The colours of code. They are the site's, so they follow its switch between light and dark. */
import { typescriptLanguage } from "@codemirror/lang-javascript"
import { HighlightStyle } from "@codemirror/language"
import { highlightCode, tags } from "@lezer/highlight"

export const colours = HighlightStyle.define([
  { tag: tags.comment, color: "var(--soft)" },
  { tag: tags.keyword, color: "var(--t4)" },
  { tag: tags.string, color: "var(--t3)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--t2)" },
  { tag: tags.typeName, color: "var(--t6)" },
  { tag: [tags.function(tags.variableName), tags.function(tags.propertyName)], color: "var(--t1)" },
])

export function createCodeBlock(code: string): HTMLElement {
  const block = document.createElement("pre")
  const addText = (textContent: string, className: string): void =>
    block.append(Object.assign(document.createElement("span"), { textContent, className }))

  highlightCode(code, typescriptLanguage.parser.parse(code), colours, addText, () => block.append("\n"))
  return block
}
