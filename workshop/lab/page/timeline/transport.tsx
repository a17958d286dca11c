/** The bottom of the lab: the buttons that move through the run, and the timeline. */
import type { LabProps } from "../lab-session.ts"
import { Timeline } from "./timeline.tsx"

const speeds = [1, 2, 0.5]

export function Transport(props: LabProps) {
  const { view, session } = props
  const { at, playback, speed, replay } = view
  const last = replay.states.length - 1
  const isPlaying = playback === "playing"
  const nextSpeed = speeds[(speeds.indexOf(speed) + 1) % speeds.length] ?? 1

  return (
    <section id="transport" aria-label="Timeline">
      <div class="buttons">
        <button aria-label="Step backward" aria-disabled={at === 0} onClick={() => session.goTo(at - 1)}>
          ‹
        </button>
        <button id="play" class="next" onClick={() => (isPlaying ? session.pause() : void session.play())}>
          <svg viewBox="0 0 12 12" aria-hidden="true">
            <path d={isPlaying ? "M1 0h4v12H1zM7 0h4v12H7z" : "M1 0l11 6-11 6z"} />
          </svg>
          {isPlaying ? "Pause" : "Play"}
        </button>
        <button
          aria-label="Step forward"
          aria-disabled={view.mode === "test" && at === last}
          onClick={() => void session.stepForward()}
        >
          ›
        </button>
        <p class="position soft">
          <span>
            step {at} of {last}
          </span>
          <button
            class="link"
            aria-label={`Speed: ${speed} times normal`}
            onClick={() => session.set({ speed: nextSpeed })}
          >
            {speed}×
          </button>
        </p>
      </div>
      <Timeline {...props} />
    </section>
  )
}
