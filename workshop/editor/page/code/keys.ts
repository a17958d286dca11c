/** The editor's keys. Where CodeMirror's defaults differ from what most editors do, these follow VS Code. */
import { acceptCompletion, closeBracketsKeymap, completionKeymap, selectedCompletion } from "@codemirror/autocomplete"
import { defaultKeymap, historyKeymap, indentWithTab, redo, undo } from "@codemirror/commands"
import { indentRange, indentUnit } from "@codemirror/language"
import { lintKeymap, nextDiagnostic, previousDiagnostic } from "@codemirror/lint"
import { gotoLine, openSearchPanel, searchKeymap } from "@codemirror/search"
import { Prec, type Extension } from "@codemirror/state"
import { EditorView, keymap, runScopeHandlers, type Command, type KeyBinding } from "@codemirror/view"
import type { EditorSession } from "../editor-session.ts"
import { moveLineDown } from "./move-line-down.ts"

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

/** Somebody who has typed a name in full, and presses Enter, wants a new line. */
const completeUnfinishedName: Command = (view) => {
  const { state } = view
  const { head } = state.selection.main
  const typed = state.sliceDoc(state.wordAt(head)?.from ?? head, head)

  return selectedCompletion(state)?.label !== typed && acceptCompletion(view)
}

/** Without a selection, Tab inserts spaces at the cursor instead of shifting the whole line. */
const insertSpaces: Command = (view) => {
  const { state } = view
  if (state.readOnly || !state.selection.main.empty) return false

  view.dispatch(state.replaceSelection(state.facet(indentUnit)), { userEvent: "input", scrollIntoView: true })
  return true
}

const reindent: Command = (view) => {
  const { state } = view
  if (!state.readOnly) view.dispatch({ changes: indentRange(state, 0, state.doc.length) })
  return true
}

/** The scope of the keys that act on the code even if the focus is in the lesson, or on a button. */
const anywhere = "anywhere"

export function keys(session: EditorSession): Extension {
  // The key counts as handled even without a jump, because one press too many would otherwise leave the editor.
  const jumpBack = (): boolean => {
    session.jumpBack()
    return true
  }

  const sharedKeys: readonly KeyBinding[] = [
    { key: "Mod-z", run: undo },
    { key: "Mod-Shift-z", run: redo },
    { key: "Ctrl-y", mac: "Cmd-Shift-z", run: redo },
    { key: "F8", run: nextDiagnostic, shift: previousDiagnostic },
  ]

  const bindings: readonly KeyBinding[] = [
    ...completionKeymap.filter(({ key }) => key !== "Enter"),
    { key: "Enter", run: completeUnfinishedName },
    { key: "Enter", run: moveLineDown },
    { key: "Tab", run: acceptCompletion },
    { key: "Tab", run: insertSpaces },
    indentWithTab,
    { key: "Alt-ArrowLeft", mac: "Ctrl--", run: jumpBack },
    { key: "Shift-Alt-f", run: reindent },
    { key: "Ctrl-g", run: gotoLine },
    { key: "Ctrl-h", mac: "Cmd-Alt-f", run: openSearchPanel },
    ...sharedKeys.map((binding) => ({ ...binding, scope: `editor ${anywhere}` })),
    ...closeBracketsKeymap,
    ...defaultKeymap,
    ...historyKeymap,
    ...searchKeymap,
    ...lintKeymap,
  ]
  return [escapeFreesTab, keymap.of(bindings)]
}

/** Handles a key that was pressed on the editor's page or in one of its frames. */
export function handleKeyAnywhere(event: KeyboardEvent, session: EditorSession): void {
  // The code is saved already, and the browser would offer to save the page. On Windows, AltGr counts as Ctrl and Alt.
  const isSave = event.key.toLowerCase() === "s" && (event.ctrlKey || event.metaKey) && !event.altKey
  if (isSave) {
    event.preventDefault()
    void session.tests.run()
    return
  }

  const view = EditorView.findFromDOM(document.body)
  const isCodeInView = view !== null && getComputedStyle(view.dom).visibility === "visible"
  const isInText = event.view?.document.activeElement?.matches("input, textarea, .cm-content") === true

  // Whoever presses Ctrl-Z in the game or the lab wants to take back a move, and not their code.
  const isPlaying = event.view !== window && session.state.pane !== "lesson"
  if (!isCodeInView || isInText || isPlaying || !runScopeHandlers(view, event, anywhere)) return

  event.preventDefault()
  view.focus()
}
