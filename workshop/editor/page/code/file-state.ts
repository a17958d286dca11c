/** Sets up CodeMirror for one of the student's files. */
import { closeBrackets } from "@codemirror/autocomplete"
import { history } from "@codemirror/commands"
import { typescriptLanguage } from "@codemirror/lang-javascript"
import {
  bracketMatching,
  delimitedIndent,
  indentNodeProp,
  indentOnInput,
  syntaxHighlighting,
} from "@codemirror/language"
import { Annotation, EditorState, Prec } from "@codemirror/state"
import { drawSelection, EditorView, highlightActiveLine, lineNumbers, type ViewUpdate } from "@codemirror/view"
import { isEditable } from "../../../course/editor-projects.ts"
import type { EditorSession } from "../editor-session.ts"
import { colours } from "./colours.ts"
import { completions } from "./completions.ts"
import { keys } from "./keys.ts"
import { parameterHints } from "./parameters.ts"
import { descriptions, typeErrors } from "./types.ts"
import { indentedWrapping } from "./wrapping.ts"

/**
 * Dictation and some on-screen keyboards insert several lines at once, without pasting. CodeMirror 6.44 then reads the
 * text back from the page, and loses the line break above the first line that it has drawn. So we insert them
 * ourselves.
 */
const insertSeveralLines = EditorView.domEventHandlers({
  beforeinput({ inputType, data: text }, view) {
    if (inputType !== "insertText" || !text?.includes("\n")) return false

    view.dispatch(view.state.replaceSelection(text), { userEvent: "input.paste", scrollIntoView: true })
    return true
  },
})

/** CodeMirror's default does not close a bracket before a comma, which is where the body of every handler begins. */
const bracketOptions = { brackets: ["(", "[", "{", "'", '"', "`"], before: ")]}:;>," }
const closingBrackets = [
  closeBrackets(),
  Prec.high(EditorState.languageData.of(() => [{ closeBrackets: bracketOptions }])),
]

/** CodeMirror would align a list's next line with its first item, which leaves little room in half a window. */
const indentByOneLevel = indentNodeProp.add({
  "ArgList ParamList ParenthesizedExpression": delimitedIndent({ closing: ")", align: false }),
  ArrayExpression: delimitedIndent({ closing: "]", align: false }),
  ObjectExpression: delimitedIndent({ closing: "}", align: false }),
})
const language = typescriptLanguage.configure({ props: [indentByOneLevel] })

/** Keeps two lines in view above and below the cursor. */
const roomAroundCursor = EditorView.cursorScrollMargin.of({ x: 5, y: 36 })

/** Ctrl-D and Alt-click add a cursor. CodeMirror's default is Ctrl-click, which goes to a definition here. */
const severalCursors = [
  EditorState.allowMultipleSelections.of(true),
  EditorView.clickAddsSelectionRange.of(({ altKey }) => altKey),
  drawSelection(),
]

/** Marks a change that the student has not typed here. It is stored already. */
const isFromOutside = Annotation.define<boolean>()

const cursorPath = (file: string): string => `.workshop/cursors/${file}`

export function createFileState(path: string, session: EditorSession): EditorState {
  const editing = [
    [history(), indentOnInput(), closingBrackets, insertSeveralLines],
    // The change must be stored before anything asks TypeScript about it.
    Prec.highest(EditorView.updateListener.of((update) => reportUpdate(update, path, session))),
    [completions(path, session.types), Prec.high(parameterHints(path, session.types)), typeErrors(path, session)],
  ]

  const state = EditorState.create({
    doc: session.work.text(path) ?? "",
    extensions: [
      [lineNumbers(), highlightActiveLine(), bracketMatching(), indentedWrapping, severalCursors, roomAroundCursor],
      [keys(session), descriptions(path, session)],
      [language, syntaxHighlighting(colours)],
      EditorView.contentAttributes.of({ "aria-label": path, "aria-describedby": "editor-keys", tabindex: "0" }),
      isEditable(path) ? editing : EditorState.readOnly.of(true),
    ],
  })

  const cursor = Number(session.work.text(cursorPath(path))) || 0
  return state.update({ selection: { anchor: Math.min(cursor, state.doc.length) } }).state
}

function reportUpdate(update: ViewUpdate, file: string, session: EditorSession): void {
  const { docChanged, selectionSet, transactions, state } = update
  if (!docChanged && !selectionSet) return
  if (transactions.some((each) => each.annotation(isFromOutside))) return

  const { head } = state.selection.main
  const cursor = { file, line: state.doc.lineAt(head).number }
  session.work.write(cursorPath(file), String(head))

  const isPasted = transactions.some((each) => each.isUserEvent("input.paste"))
  if (docChanged) session.edit({ [file]: state.doc.toString() }, isPasted ? undefined : cursor)
  else session.tests.onCursorMoved(cursor)
}

/** Shows a text that has come from an archive, or from a reset. The student can undo that like any other change. */
export function replaceText(view: EditorView, text: string): void {
  const { doc, selection } = view.state
  if (doc.toString() === text) return

  view.dispatch({
    changes: { from: 0, to: doc.length, insert: text },
    selection: { anchor: Math.min(selection.main.head, text.length) },
    annotations: isFromOutside.of(true),
  })
}

/** The offset of a line's first character that is not a space. */
export function startOfLine({ state: { doc } }: EditorView, number: number): number {
  const line = doc.line(Math.min(number, doc.lines))
  return line.from + Math.max(0, line.text.search(/\S/))
}

/** Moves the cursor, and scrolls so that it is in the upper third, since what follows it usually matters more. */
export function moveCursor(view: EditorView, offset: number): void {
  const anchor = Math.min(offset, view.state.doc.length)
  const scroll = EditorView.scrollIntoView(anchor, { y: "start", yMargin: view.scrollDOM.clientHeight / 4 })
  view.dispatch({ selection: { anchor }, effects: scroll, annotations: isFromOutside.of(true) })
}
