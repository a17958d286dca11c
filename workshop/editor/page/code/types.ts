/** Gives CodeMirror what TypeScript knows: errors, completions, descriptions of names, and their definitions. */
import { autocompletion, type CompletionSource } from "@codemirror/autocomplete"
import { syntaxTree } from "@codemirror/language"
import { linter } from "@codemirror/lint"
import { StateEffect, type Extension } from "@codemirror/state"
import { activateHover, closeHoverTooltips, EditorView, hasHoverTooltips, hoverTooltip, keymap } from "@codemirror/view"
import type { Description } from "../../protocol.ts"
import type { EditorSession } from "../editor-session.ts"
import { createCodeBlock } from "./colours.ts"

/** Asks for the type errors again although the text is the same, because TypeScript has now been loaded. */
export const checkAgain = StateEffect.define()

export function typeErrors(path: string, { types }: EditorSession): Extension {
  return linter(
    async () => {
      const problems = await types.ask("problems", path)
      return problems.map(({ from, to, message }) => ({ from, to, message, severity: "error" }))
    },
    { needsRefresh: ({ transactions }) => transactions.some(({ effects }) => effects.some((e) => e.is(checkAgain))) },
  )
}

export function completions(path: string, { types }: EditorSession): Extension {
  const source: CompletionSource = async (context) => {
    const isInText = /Comment|String/.test(syntaxTree(context.state).resolveInner(context.pos, -1).name)
    const hasBegun = context.matchBefore(/[A-Za-z_$][\w$]*|\./) !== null
    if (!context.explicit && (isInText || !hasBegun)) return null

    const from = context.matchBefore(/[\w$]*/)?.from ?? context.pos
    const entries = await types.ask("completions", path, context.pos)
    const options = entries.map(({ label, rank }) => ({ label, boost: -rank }))
    return { from, options, validFor: /^[\w$]*$/ }
  }

  // With fuzzy matching, Enter would turn a name that is not declared yet, such as `lo`, into `globalThis`.
  return autocompletion({ override: [source], filterStrict: true, icons: false, defaultKeymap: false })
}

export function descriptions(path: string, session: EditorSession): Extension {
  const goToDefinition = (offset: number): boolean => {
    void session.types.ask("description", path, offset).then((description) => {
      if (description?.definition) session.jump({ file: path, offset }, description.definition)
    })
    return true
  }

  const hover = hoverTooltip(
    async (_view, offset) => {
      const description = await session.types.ask("description", path, offset)
      if (!description) return null

      const dom = createDescription(description, () => goToDefinition(offset))
      return { pos: description.from, end: description.to, create: () => ({ dom }) }
    },
    { hideOnChange: true },
  )

  const byKey = keymap.of([
    { key: "F12", run: ({ state }) => goToDefinition(state.selection.main.head) },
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
