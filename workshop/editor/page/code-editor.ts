/** Sets up CodeMirror for one of the student's files, with TypeScript's errors, completions and descriptions. */
import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  type CompletionSource,
} from "@codemirror/autocomplete"
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands"
import { javascript } from "@codemirror/lang-javascript"
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting, syntaxTree } from "@codemirror/language"
import { linter, lintKeymap } from "@codemirror/lint"
import { searchKeymap } from "@codemirror/search"
import { Annotation, EditorState, Prec, type Extension } from "@codemirror/state"
import { EditorView, highlightActiveLine, hoverTooltip, keymap, lineNumbers } from "@codemirror/view"
import { tags } from "@lezer/highlight"
import { isEditable } from "../projects.ts"
import { data } from "./data.ts"
import type { TypeChecker } from "./type-checker.ts"

/** The colours are the site's, so they follow its switch between light and dark. */
const colours = HighlightStyle.define([
  { tag: tags.comment, color: "var(--soft)" },
  { tag: tags.keyword, color: "var(--t4)" },
  { tag: tags.string, color: "var(--t3)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--t2)" },
  { tag: tags.typeName, color: "var(--t6)" },
  { tag: [tags.function(tags.variableName), tags.function(tags.propertyName)], color: "var(--t1)" },
])

/**
 * After Escape, Tab moves the focus. CodeMirror does that by itself, but only if Escape had no selection to remove and
 * nothing to close, and only for two seconds. Any other key ends this mode.
 */
const escapeFreesTab = Prec.highest(
  EditorView.domEventHandlers({
    keydown({ key }, view) {
      if (key === "Escape") view.setTabFocusMode(60_000)
    },
  }),
)

/**
 * Dictation and some on-screen keyboards insert several lines at once, without pasting. CodeMirror 6.44 then reads the
 * text back from the page, and loses the line break above the first line that it has drawn. So we insert them
 * ourselves.
 */
const insertSeveralLines = EditorView.domEventHandlers({
  beforeinput({ inputType, data: text }, view) {
    if (inputType !== "insertText" || !text?.includes("\n")) return false

    view.dispatch(view.state.replaceSelection(text), { userEvent: "input", scrollIntoView: true })
    return true
  },
})

/** The note about Tab covers the editor's bottom edge, so the cursor stays above it. */
const roomForNote = EditorView.scrollMargins.of(() => ({ bottom: 24 }))

const keys = keymap.of([
  ...closeBracketsKeymap,
  ...defaultKeymap,
  ...historyKeymap,
  ...searchKeymap,
  ...lintKeymap,
  { key: "Tab", run: acceptCompletion },
  indentWithTab,
])

/** Marks a change that the student has not typed here. It is stored already. */
const isFromOutside = Annotation.define<boolean>()

interface FileOptions {
  readonly path: string
  readonly text: string
  readonly types: TypeChecker
  readonly onEdit: (text: string) => void
}

export function createFileState({ path, text, types, onEdit }: FileOptions): EditorState {
  const onUpdate = EditorView.updateListener.of(({ docChanged, transactions, state }) => {
    if (docChanged && !transactions.some((each) => each.annotation(isFromOutside))) onEdit(state.doc.toString())
  })
  const editing = [
    history(),
    indentOnInput(),
    closeBrackets(),
    insertSeveralLines,
    completions(path, types),
    typeErrors(path, types),
    onUpdate,
  ]

  return EditorState.create({
    doc: text,
    extensions: [
      [lineNumbers(), highlightActiveLine(), bracketMatching(), EditorView.lineWrapping, roomForNote],
      [escapeFreesTab, keys],
      [javascript({ typescript: true }), syntaxHighlighting(colours), descriptions(path, types)],
      EditorView.contentAttributes.of({ "aria-label": path, "aria-describedby": "editor-keys", tabindex: "0" }),
      isEditable(path) ? editing : EditorState.readOnly.of(true),
    ],
  })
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

/** Moves the cursor to the first character of a line, and scrolls there. */
export function goToLine(view: EditorView, number: number): void {
  const { doc } = view.state
  const line = doc.line(Math.min(number, doc.lines))
  const anchor = line.from + Math.max(0, line.text.search(/\S/))
  view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: "center" }) })
}

function typeErrors(path: string, types: TypeChecker): Extension {
  return linter(async ({ state }) => {
    // A skeleton has no errors. So a new visitor's first verdict does not have to wait while TypeScript loads.
    if (state.doc.toString() === data.skeletons[path]) return []

    const problems = await types.ask("problems", path)
    return problems.map(({ from, to, message }) => ({ from, to, message, severity: "error" }))
  })
}

function completions(path: string, types: TypeChecker): Extension {
  const source: CompletionSource = async (context) => {
    const isInText = /Comment|String/.test(syntaxTree(context.state).resolveInner(context.pos, -1).name)
    const hasBegun = context.matchBefore(/[A-Za-z_$][\w$]*|\./) !== null
    if (!context.explicit && (isInText || !hasBegun)) return null

    const from = context.matchBefore(/[\w$]*/)?.from ?? context.pos
    const entries = await types.ask("completions", path, context.pos)
    const options = entries.map(({ label, rank }) => ({ label, boost: -rank }))
    return { from, options, validFor: /^[\w$]*$/ }
  }

  return autocompletion({ override: [source], icons: false })
}

function descriptions(path: string, types: TypeChecker): Extension {
  return hoverTooltip(async (_view, position) => {
    const description = await types.ask("description", path, position)
    if (!description) return null

    const dom = Object.assign(document.createElement("div"), { className: "description" })
    dom.append(
      Object.assign(document.createElement("pre"), { textContent: description.signature }),
      description.comment,
    )
    return { pos: position, create: () => ({ dom }) }
  })
}
