/** The lab's board, with the client's line above it and the controls that lie on its rows. */
import { useState } from "preact/hooks"
import { isNewProposal } from "../../../raft/scenes/scene-action.ts"
import { Board, Indexes } from "../../../web/board/board.tsx"
import { badgeX } from "../../../web/board/draw-row.ts"
import { onFirstClick } from "../../../web/page/common.ts"
import { timersIn, type Timers } from "../../free-play/timers.ts"
import { writesIn, writeTargets } from "../../free-play/writes.ts"
import type { LabProps } from "../lab-session.ts"
import { useSize } from "../use-size.ts"
import { InFlight } from "./in-flight.tsx"
import { layOutBoard, messagesOf, rowsOf, type Screen } from "./rows.ts"
import { outageActionsFor, ServerMenu } from "./server-menu.tsx"

function currentScreen(): Screen {
  if (matchMedia("(width >= 56rem)").matches) return "wide"
  return matchMedia("(width >= 35rem) and (height < 30rem)").matches ? "sideways" : "one column"
}

/** On a phone, a row's button is as wide as a finger, and a longer word takes two lines. */
const withHyphen = (label: string) => label.split(/(?<=^Parti|^Recon)/).map((part) => <span key={part}>{part}</span>)

export function Cluster(props: LabProps) {
  const { view, session } = props
  const [ref, size] = useSize()
  const [chosen, setChosen] = useState<string | null>(null)
  if (size.width === 0) return <div id="cluster" ref={ref} />

  const screen = currentScreen()
  const height = screen === "one column" ? document.documentElement.clientHeight : size.height
  const layout = layOutBoard(view, { ...size, height }, screen)
  const rows = rowsOf(view, layout.showsFields)
  const columns = layout.columns(rows)
  const timers = view.mode === "free play" ? timersIn(view.states.slice(0, view.at + 1)) : undefined

  function choose(id: string): void {
    if (view.playback === "playing") session.pause()
    setChosen(id)
  }

  const above = (
    <>
      <Client {...props} />
      <div class="index-line">
        <Indexes columns={columns} />
        {view.mode !== "test" && <InFlight {...props} />}
      </div>
    </>
  )

  return (
    <div id="cluster" ref={ref} style={`--badge:${(100 * badgeX) / columns.width}%`}>
      <Board
        rows={rows}
        columns={columns}
        above={above}
        messages={messagesOf(view)}
        selection={{ chosen, suggested: null, onChoose: choose }}
        controlsFor={({ id }) => timers && <RowControls {...props} id={id} timers={timers} />}
      />
      <ServerMenu {...props} id={chosen} onClose={() => setChosen(null)} />
    </div>
  )
}

const statusWords = {
  refused: "was refused",
  waiting: "is waiting",
  committed: "is committed",
  overwritten: "was overwritten",
}

function Client({ view, session }: LabProps) {
  const { replay, at, now, mode } = view
  const writes = writesIn(replay.states.slice(0, at + 1))
  if (mode === "test") {
    return <div class="client soft">The test sends every message, and makes up the commands.</div>
  }

  const command = `x=${replay.actions.slice(0, at).filter(isNewProposal).length + 1}`
  const targets = mode === "run" ? [] : writeTargets(now) // in a counterexample, a server's dialog offers it
  const latest = writes.slice(targets.length > 1 && currentScreen() !== "wide" ? -1 : -2)
  const statuses = latest.map((write) => `${write.command} ${statusWords[write.status]}`)

  // The buttons are keyed by position, so that the last one keeps the focus when the leader changes.
  return (
    <div class="client">
      <p>
        <b>Client</b> <span class="soft">{statuses.join(" · ") || "has written nothing yet"}</span>
      </p>
      {targets.map((server, i) => (
        <button key={targets.length - i} onClick={() => void session.disturb({ type: "propose", server })}>
          {targets.length === 1 ? `Write ${command}` : `Write to ${server}`}
        </button>
      ))}
    </div>
  )
}

/** The ring around a server's badge, which is its election timer, and the buttons that stop or partition it. */
function RowControls({ view, session, id, timers }: LabProps & { readonly id: string; readonly timers: Timers }) {
  const timer = timers.running.find(({ server, type }) => server === id && type === "timeout")
  const now = timers.times.at(-1) ?? 0
  const shareLeft = timer ? Math.max(0, timer.deadline - now) / (timer.deadline - timer.started) : 0

  return (
    <>
      {timer && (
        <button
          class="timer"
          aria-label={`Time out ${id}`}
          title={`The election timer. Click to make ${id} time out now.`}
          onClick={() => void session.disturb({ type: "timeout", server: id })}
        >
          <svg viewBox="-22 -22 44 44" aria-hidden="true">
            <circle r="19.5" pathLength={1} style={`stroke-dasharray:${shareLeft} 1`} />
          </svg>
        </button>
      )}
      <div class="row-buttons">
        {outageActionsFor(id, view.now).map(({ label, action }, position) => (
          <button key={position} aria-label={`${label} ${id}`} onClick={onFirstClick(() => session.disturb(action))}>
            {withHyphen(label)}
          </button>
        ))}
      </div>
    </>
  )
}
