/** Gives CodeMirror what TypeScript knows: errors, descriptions of names, and their definitions. */
import { linter, type Action } from "@codemirror/lint"
import { StateEffect, type Extension, type Text } from "@codemirror/state"
import {
  activateHover,
  closeHoverTooltips,
  EditorView,
  hasHoverTooltips,
  hoverTooltip,
  keymap,
  type Tooltip,
} from "@codemirror/view"
import type { Description, ImportFix } from "../../protocol.ts"
import type { EditorSession } from "../editor-session.ts"
import { createCodeBlock } from "./colours.ts"

/** Asks for the type errors again although the text is the same, because TypeScript has now been loaded. */
export const checkAgain = StateEffect.define()

export function typeErrors(path: string, { types }: EditorSession): Extension {
  return linter(
    async ({ state: { doc } }) => {
      const problems = await types.ask("problems", path)
      return problems.map(({ from, to, message, fix }) => ({
        from,
        to,
        message,
        severity: "error",
        actions: fix ? [toAction(fix, doc)] : [],
      }))
    },
    { needsRefresh: ({ transactions }) => transactions.some(({ effects }) => effects.some((e) => e.is(checkAgain))) },
  )
}

/** @param doc  the text that the fix's offsets are about */
function toAction({ description, changes }: ImportFix, doc: Text): Action {
  const apply = (view: EditorView): void => {
    if (view.state.doc === doc) view.dispatch({ changes })
  }
  return { name: description, apply }
}

export function descriptions(path: string, session: EditorSession): Extension {
  const goToDefinition = (offset: number): boolean => {
    void session.types.ask("description", path, offset).then((description) => {
      if (description?.definition) session.jump({ file: path, offset }, description.definition)
    })
    return true
  }

  const hover = hoverTooltip(
    async (view, offset) => {
      if (!session.types.isStarted) return sayNotLoaded(view, offset)

      const description = await session.types.ask("description", path, offset)
      if (!description) return null

      const dom = createDescription(description, () => goToDefinition(offset))
      return { pos: description.from, end: description.to, create: () => ({ dom }) }
    },
    { hideOnChange: true },
  )

  const byKey = keymap.of([
    {
      key: "F12",
      run: (view) =>
        session.types.isStarted ? goToDefinition(view.state.selection.main.head) : describeAtCursor(view),
    },
    { key: "Mod-k Mod-i", run: describeAtCursor },
    { key: "Escape", run: closeDescription },
  ])

  const byMouse = EditorView.domEventHandlers({
    mousedown(event, view) {
      const offset = view.posAtCoords(event)
      return (event.ctrlKey || event.metaKey) && event.button === 0 && offset !== null && goToDefinition(offset)
    },
  })

  return [hover, byKey, byMouse]
}

function sayNotLoaded({ state }: EditorView, offset: number): Tooltip | null {
  const word = state.wordAt(offset)
  if (!word) return null

  const dom = Object.assign(document.createElement("div"), { className: "description" })
  dom.appendChild(document.createElement("div")).append("TypeScript is still loading …")
  return { pos: word.from, end: word.to, create: () => ({ dom }) }
}

function describeAtCursor(view: EditorView): boolean {
  activateHover(view, view.state.selection.main.head, 1, {
    until: ({ docChanged, selection }) => docChanged || selection !== undefined,
  })
  return true
}

function closeDescription(view: EditorView): boolean {
  if (!hasHoverTooltips(view.state)) return false

  view.dispatch({ effects: closeHoverTooltips })
  return true
}

function createDescription({ signature, comment, types, definition }: Description, onGo: () => void): HTMLElement {
  const text = document.createElement("div")
  if (signature !== "") text.append(createCodeBlock(signature))
  if (comment !== "") text.append(Object.assign(document.createElement("p"), { textContent: comment }))
  text.append(...types.map(createCodeBlock))

  const button = document.createElement("button")
  Object.assign(button, { className: "link", textContent: "Go to definition (F12)", onclick: onGo })

  const element = Object.assign(document.createElement("div"), { className: "description" })
  element.append(text)
  if (definition) element.append(button)
  return element
}
