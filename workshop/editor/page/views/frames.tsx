/** The pane with the lesson, the lab or the game. */
import { useLayoutEffect, useRef } from "preact/hooks"
import { updateFirstTask } from "../adopt-lesson.tsx"
import type { SessionProps } from "../editor-session.ts"

export function FramesView({ session }: SessionProps) {
  const { state, frames, tests } = session
  const { pane } = state
  const holder = useRef<HTMLDivElement>(null)

  useLayoutEffect(() => holder.current?.append(frames.element), [])
  useLayoutEffect(() => void session.showFrame(), [state[pane]])

  useLayoutEffect(() => {
    for (const { contentDocument } of frames.element.querySelectorAll("iframe")) {
      if (contentDocument) updateFirstTask(contentDocument, session)
    }
  }, [state.stage, tests.mostDoneIn(state.stage)])

  return (
    <div id="frames">
      <p class="placeholder">Loading the {pane} …</p>
      <div ref={holder} />
      {pane !== "lesson" && tests.isOutdated && (
        <p class="out-of-date" title={`The ${pane} runs your code as it was last tested.`}>
          Out of date
        </p>
      )}
    </div>
  )
}
