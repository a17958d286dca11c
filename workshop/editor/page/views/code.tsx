/** The tabs of a project's files, and the code editor below them. */
import type { EditorState } from "@codemirror/state"
import { EditorView } from "@codemirror/view"
import { useLayoutEffect, useMemo, useRef } from "preact/hooks"
import { folder } from "../../../course/stages.ts"
import { isEditable } from "../../projects.ts"
import { createFileState, goToLine, replaceText } from "../code-editor.ts"
import { data } from "../data.ts"
import type { SessionProps } from "../editor-session.ts"

export function Code({ session }: SessionProps) {
  const { stage, shown } = session.state
  const files = [...new Set([...session.filesOf(stage), shown.file])]
  const nameOf = (path: string): string =>
    path.replace(`${folder("projects", stage)}/`, "").replace(/^(projects|docs)\//, "")

  return (
    <section id="code" aria-label="Code">
      <div class="tabs">
        {files.map((file) => (
          <button key={file} aria-pressed={file === shown.file} onClick={() => session.show({ file })}>
            {nameOf(file)}
          </button>
        ))}
        {isEditable(shown.file) ? <ResetButton session={session} /> : <span class="soft end">provided, read-only</span>}
      </div>
      <CodeMirror session={session} />
      <p id="editor-keys">Tab indents. To leave the editor, press Escape and then Tab.</p>
    </section>
  )
}

function ResetButton({ session }: SessionProps) {
  const { file } = session.state.shown
  const skeleton = data.skeletons[file] ?? ""
  if (session.work.text(file) === skeleton) return null

  const reset = (): void => {
    if (confirm(`Replace your ${file} with the skeleton? On a keyboard, Ctrl-Z brings it back.`)) {
      session.edit({ [file]: skeleton })
      session.showCode()
    }
  }

  return (
    <button class="end" onClick={reset}>
      Reset
    </button>
  )
}

function CodeMirror({ session }: SessionProps) {
  const { shown, isCodeInFront } = session.state
  const text = session.work.text(shown.file) ?? ""

  const holder = useRef<HTMLDivElement>(null)
  const view = useMemo(() => new EditorView(), [])

  // Each file keeps its cursor and its history while another one is shown. After a change in another tab, the histories
  // start over, since a single undo would otherwise take back all the work that was done there.
  const states = useMemo(() => new Map<string, EditorState>(), [session.foreignChanges])

  useLayoutEffect(() => holder.current?.append(view.dom), [])

  useLayoutEffect(() => {
    const path = shown.file
    const onEdit = (edited: string): void => session.edit({ [path]: edited })

    view.setState(states.get(path) ?? createFileState({ path, text, types: session.types, onEdit }))
    view.dispatch({ effects: EditorView.scrollIntoView(view.state.selection.main.head, { y: "center" }) })
    return () => void states.set(path, view.state)
  }, [shown.file, states])

  useLayoutEffect(() => replaceText(view, text), [shown.file, text])

  useLayoutEffect(() => {
    if (shown.line !== undefined) goToLine(view, shown.line)

    // On a phone, the focus would open the keyboard over the code that the student wants to see.
    if (isCodeInFront && matchMedia("(pointer: fine)").matches) view.focus()
  }, [shown])

  return <div ref={holder} class="codemirror" onPointerUp={() => session.set({ areResultsLarge: false })} />
}
