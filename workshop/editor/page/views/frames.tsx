/** The pane with the lesson, the lab or the game. */
import { useLayoutEffect, useRef } from "preact/hooks"
import { Prose } from "../../../web/prose.tsx"
import { stepsOf } from "../data.ts"
import type { SessionProps } from "../editor-session.ts"
import { LocationLink } from "./linked-text.tsx"

export function FramesView({ session }: SessionProps) {
  const { state, frames, tests } = session
  const { pane } = state
  const holder = useRef<HTMLDivElement>(null)

  useLayoutEffect(() => holder.current?.append(frames.element), [])
  useLayoutEffect(() => void frames.show(pane, state[pane]), [state[pane]])

  return (
    <div id="frames">
      {pane === "lesson" && <StepBar session={session} />}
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

/** The student may be reading when their step changes, so the lesson goes there only if they click. */
function StepBar({ session }: SessionProps) {
  const { stage } = session.state
  const step = session.tests.stepIn(stage)
  if (!step) return null

  const isDone = session.tests.state.doneProjects.includes(stage.n)

  return (
    <p id="step" class="bar">
      {isDone ? <span class="good">The tests passed.</span> : <span>You're at</span>}
      <LocationLink session={session} location={step}>
        <Prose text={`Step ${step.number} of ${stepsOf(stage).length}: ${step.title}`} />
      </LocationLink>
    </p>
  )
}
