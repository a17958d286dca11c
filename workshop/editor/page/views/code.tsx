/** The tabs of a project's files, and the code editor below them. */
import type { EditorState, StateEffect } from "@codemirror/state"
import { EditorView } from "@codemirror/view"
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks"
import { folder } from "../../../course/stages.ts"
import { isEditable } from "../../../course/editor-projects.ts"
import { createFileState, moveCursor, replaceText, startOfLine } from "../code/file-state.ts"
import { checkAgain } from "../code/types.ts"
import { data } from "../data.ts"
import type { SessionProps } from "../editor-session.ts"

/** How many files from elsewhere, such as project 3's contract, keep their tabs after a visit. */
const maxVisitedTabs = 2

export function Code({ session }: SessionProps) {
  const { stage, shown, jumps } = session.state

  const own = session.filesOf(stage)
  const visited = useMemo((): string[] => [], [stage])
  if (![...own, ...visited].includes(shown.file)) visited.push(shown.file)
  if (visited.length > maxVisitedTabs) visited.shift()

  const files = [...own, ...visited]
  const nameOf = (path: string): string =>
    path.replace(`${folder("projects", stage)}/`, "").replace(/^(projects|docs)\//, "")

  // Tab indents the code, so somebody who has used that key may need to know the way out.
  const [hasUsedTab, setHasUsedTab] = useState(false)
  const onKeyUp = ({ key }: KeyboardEvent): void => {
    if (key === "Tab") setHasUsedTab(true)
  }

  return (
    <section id="code" aria-label="Code" data-has-used-tab={hasUsedTab} onKeyUp={onKeyUp}>
      <div class="bar">
        <div class="tabs" translate={false}>
          {files.map((file) => (
            <button key={file} aria-pressed={file === shown.file} onClick={() => session.show({ file })}>
              {nameOf(file)}
            </button>
          ))}
        </div>
        {jumps.length > 0 && (
          <button class="link" title="Alt-Left" onClick={() => session.jumpBack()}>
            ← Back
          </button>
        )}
        <p id="editor-keys">Escape and then Tab leaves the code.</p>
        {isEditable(shown.file) ? <ResetButton session={session} /> : <span class="end">provided, read-only</span>}
      </div>
      <CodeMirror session={session} />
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

interface HiddenFile {
  readonly state: EditorState
  readonly scrollPosition: StateEffect<unknown>
  /** How often another tab had changed the file when this state was created. */
  readonly foreignChanges: number
}

function CodeMirror({ session }: SessionProps) {
  const { shown, isCodeInFront } = session.state
  const text = session.work.text(shown.file) ?? ""

  const holder = useRef<HTMLDivElement>(null)
  const view = useMemo(() => new EditorView(), [])

  // Each file keeps its cursor and its history while another one is shown. If another tab changes a file, its history
  // starts over, since a single undo would otherwise take back all the work that was done there.
  const hiddenFiles = useMemo(() => new Map<string, HiddenFile>(), [])
  const foreignChanges = session.foreignChanges.get(shown.file) ?? 0

  useLayoutEffect(() => holder.current?.append(view.dom), [])

  useLayoutEffect(() => {
    if (hiddenFiles.get(shown.file)?.foreignChanges !== foreignChanges) hiddenFiles.delete(shown.file)

    const hidden = hiddenFiles.get(shown.file)
    view.setState(hidden?.state ?? createFileState(shown.file, session))

    if (hidden) view.dispatch({ effects: hidden.scrollPosition })
    else moveCursor(view, view.state.selection.main.head)

    return () => {
      hiddenFiles.set(shown.file, { state: view.state, scrollPosition: view.scrollSnapshot(), foreignChanges })
    }
  }, [shown.file, foreignChanges])

  useLayoutEffect(() => view.dispatch({ effects: checkAgain.of(null) }), [session.types.isStarted])

  useLayoutEffect(() => replaceText(view, text), [shown.file, text])

  useLayoutEffect(() => {
    const offset = shown.line === undefined ? shown.offset : startOfLine(view, shown.line)
    if (offset !== undefined) moveCursor(view, offset)

    // On a phone, the focus would open the keyboard over the code that the student wants to see.
    if (isCodeInFront && !matchMedia("(pointer: coarse)").matches) view.focus()
  }, [shown])

  // If zooming leaves room for only one side, it should be the one in which the student was working.
  const onUse = (): void => {
    if (!isCodeInFront) session.set({ isCodeInFront: true })
  }

  return <div ref={holder} onKeyDown={onUse} onPointerDown={onUse} class="codemirror" translate={false} />
}
