/** The colours of code. They are the book's, so a lesson's code looks the same when the student has typed it. */
import { typescriptLanguage } from "@codemirror/lang-javascript"
import { HighlightStyle } from "@codemirror/language"
import { highlightCode, tags } from "@lezer/highlight"
import { codeColours } from "../../../web/code-colours.ts"

export const colours = HighlightStyle.define([
  { tag: tags.comment, color: codeColours.comment },
  { tag: tags.keyword, color: codeColours.keyword },
  { tag: tags.string, color: codeColours.string },
  { tag: [tags.number, tags.bool, tags.null], color: codeColours.constant },
  { tag: tags.typeName, color: codeColours.type },
  { tag: [tags.function(tags.variableName), tags.function(tags.propertyName)], color: codeColours.function },
])

export function createCodeBlock(code: string): HTMLElement {
  const block = document.createElement("pre")
  const addText = (textContent: string, className: string): void =>
    block.append(Object.assign(document.createElement("span"), { textContent, className }))

  highlightCode(code, typescriptLanguage.parser.parse(code), colours, addText, () => block.append("\n"))
  return block
}
