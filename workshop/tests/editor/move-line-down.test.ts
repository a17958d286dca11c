/** Tests Enter in front of a line's code. A bar stands for the cursor. */
import { EditorState } from "@codemirror/state"
import { expect, test } from "vitest"
import { moveLineDown } from "../../editor/page/code/move-line-down.ts"

test.each([
  ["    |return", "    \n    return"],
  ["|    return", "\n    return"],
  ["  return|", undefined],
  ["  |", undefined],
])("%j gives %j", (text, expected) => {
  const state = EditorState.create({ doc: text.replace("|", ""), selection: { anchor: text.indexOf("|") } })
  let result: string | undefined

  moveLineDown({ state, dispatch: ({ newDoc }) => (result = newDoc.toString()) })
  expect(result).toBe(expected)
})
