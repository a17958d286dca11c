/** What Enter does in front of a line's code. */
import type { StateCommand } from "@codemirror/state"

/** Keeps the line's indentation. CodeMirror would work it out anew, and does not always get the same. */
export const moveLineDown: StateCommand = ({ state, dispatch }) => {
  const { main, ranges } = state.selection
  if (state.readOnly || !main.empty || ranges.length > 1) return false

  const line = state.doc.lineAt(main.head)
  const isBeforeCode = main.head - line.from <= line.text.search(/\S/)
  if (!isBeforeCode) return false

  const change = state.replaceSelection(state.lineBreak + state.sliceDoc(line.from, main.head))
  dispatch(state.update(change, { userEvent: "input", scrollIntoView: true }))
  return true
}
