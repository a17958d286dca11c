/** Wraps long lines so that their later rows are indented a little further than the first. */
import { countColumn, type EditorState, type Extension, type Range } from "@codemirror/state"
import { Decoration, EditorView, type DecorationSet } from "@codemirror/view"

/** Gives each line its indentation as `--indent`. `code.css` makes a hanging indent of that. */
function markIndentation({ doc, tabSize }: EditorState): DecorationSet {
  const marks: Range<Decoration>[] = []

  for (let number = 1; number <= doc.lines; number++) {
    const { text, from } = doc.line(number)
    const columns = countColumn(text, tabSize, text.search(/\S|$/))
    if (columns > 0) marks.push(Decoration.line({ attributes: { style: `--indent: ${columns}ch` } }).range(from))
  }

  return Decoration.set(marks)
}

export const indentedWrapping: Extension = [
  EditorView.lineWrapping,
  EditorView.decorations.compute(["doc"], markIndentation),
]
