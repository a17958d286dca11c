/** Shows a function's parameters while the student types a call of it. */
import { StateEffect, StateField, type Extension } from "@codemirror/state"
import { EditorView, keymap, showTooltip, type Tooltip, type ViewUpdate } from "@codemirror/view"
import type { Call } from "../../protocol.ts"
import type { TypeChecker } from "../type-checker.ts"

const setTooltip = StateEffect.define<Tooltip | null>()

const tooltip = StateField.define<Tooltip | null>({
  create: () => null,
  update(shown, { effects, changes }) {
    for (const effect of effects) {
      if (effect.is(setTooltip)) return effect.value
    }
    return shown && { ...shown, pos: changes.mapPos(shown.pos) }
  },
  provide: (field) => showTooltip.from(field),
})

export function parameterHints(path: string, types: TypeChecker): Extension {
  /** Whether the student has begun an argument, and has not left the call since. */
  let isWanted = false

  function hide(view: EditorView): boolean {
    isWanted = false
    view.dispatch({ effects: setTooltip.of(null) })
    return false // Escape also closes whatever else is open
  }

  async function onUpdate({ view, state, docChanged, selectionSet }: ViewUpdate): Promise<void> {
    const { head } = state.selection.main
    if (docChanged && /[(,]/.test(state.sliceDoc(head - 1, head))) isWanted = true
    if (!isWanted || !(docChanged || selectionSet)) return

    const call = await types.ask("call", path, head)
    const isCurrent = view.state.doc === state.doc && view.state.selection.main.head === head
    if (!isCurrent || !isWanted) return

    const isInThisLine = call !== null && call.from >= state.doc.lineAt(head).from
    if (isInThisLine) view.dispatch({ effects: setTooltip.of(createTooltip(call)) })
    else hide(view)
  }

  return [
    tooltip,
    EditorView.updateListener.of((update) => void onUpdate(update)),
    keymap.of([{ key: "Escape", run: hide }]),
  ]
}

function createTooltip({ from, parameters, current }: Call): Tooltip {
  const dom = Object.assign(document.createElement("pre"), { className: "parameters" })
  for (const [i, textContent] of parameters.entries()) {
    if (i > 0) dom.append(", ")
    dom.append(Object.assign(document.createElement(i === current ? "b" : "span"), { textContent }))
  }

  return { pos: from, above: true, create: () => ({ dom }) }
}
