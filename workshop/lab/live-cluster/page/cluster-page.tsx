/* The live cluster page. Everything on it is derived from the latest `ClusterData`. */
import { render, type TargetedSubmitEvent } from "preact"
import { useEffect, useRef, useState } from "preact/hooks"
import { Board, TextRow, type ServerSelection } from "../../../web/board/board.tsx"
import { columnsFor } from "../../../web/board/draw-row.ts"
import { highlightTwoLeaders } from "../../../web/board/highlights.ts"
import type { Highlight, Row } from "../../../web/board/row.ts"
import { PageTitle } from "../../../web/page-title.tsx"
import { clearPage, messageOf, onFirstClick, post } from "../../../web/page/common.ts"
import { Frame } from "../../../web/page/frame.tsx"
import type { ClusterCommand, ClusterData, ServerData } from "../cluster-data.ts"
import { History } from "./cluster-timeline.tsx"

/** Sends a command to the backend, whose effect comes with the next data. If that fails, it shows why. */
type Send = (command: ClusterCommand) => Promise<void>

function ClusterPage() {
  const [cluster, setCluster] = useState<ClusterData | null>(null)
  const [chosen, setChosen] = useState<string | null>(null)
  const [message, setMessage] = useState<string | null>(null)

  useEffect(() => {
    const events = new EventSource("events")
    events.onmessage = ({ data }: MessageEvent<string>) => {
      const update = JSON.parse(data) as ClusterData | { readonly problem: string }
      if ("problem" in update) setMessage(update.problem)
      else setCluster(update)
    }
    events.onerror = () => setMessage("The cluster has stopped. To start a new one, run npx workshop lab --cluster.")
    events.onopen = () => setMessage(null)
    return () => events.close()
  }, [])

  const send: Send = async (command) => {
    setMessage(null)
    try {
      await post(command)
    } catch (error) {
      setMessage(messageOf(error))
    }
  }

  const head = <PageTitle title="The live cluster" above={cluster?.label ?? ""} />
  if (!cluster) return <Frame head={head} message={message} narration={<p>Loading …</p>} />

  return (
    <Frame
      head={head}
      message={message}
      board={<Servers cluster={cluster} selection={{ chosen, suggested: null, onChoose: setChosen }} />}
      rows={cluster.servers.length}
      controls={<Controls cluster={cluster} chosen={chosen} send={send} />}
      narration={<Summary cluster={cluster} />}
    >
      <History cluster={cluster} />
      <CommandForm cluster={cluster} send={send} />
    </Frame>
  )
}

interface ClusterProps {
  readonly cluster: ClusterData
}

function Summary({ cluster: { end, servers } }: ClusterProps) {
  if (typeof end === "object") {
    return (
      <>
        <b class="bad">This must never happen:</b>
        <pre>{end.violation}</pre>
      </>
    )
  }

  const notes = {
    working: "These servers are processes on this machine: kill some, and watch what four clients notice.",
    checking: "The clients have stopped. Their last operations are being checked, which needs a working cluster.",
    passed: "All operations are linearizable: nothing was lost or applied twice.",
  }

  const stopped = servers.filter(({ lastLines }) => lastLines.length > 0)
  return (
    <>
      <p class="note">{notes[end]}</p>
      {stopped.map(({ id, lastLines }) => (
        <pre key={id}>
          {id}: {lastLines.join("\n")}
        </pre>
      ))}
    </>
  )
}

/** How many entries a row shows. Each has its index in it, since a server does not report its commands. */
const shownEntries = 4

function Servers({ cluster, selection }: ClusterProps & { readonly selection: ServerSelection }) {
  const { servers, end, answered, checked } = cluster
  const highlights = twoLeadersIn(servers)
  const rows = servers.map((server) => ({
    ...rowOf(server),
    highlight: highlights.find(({ target }) => target === server.id),
  }))

  const hasViolation = typeof end === "object"
  const progress = checked === answered ? "all are checked" : `${checked.toLocaleString("en")} are checked so far`
  const clients = (
    <TextRow name="Clients" hasViolation={hasViolation}>
      {hasViolation ? (
        <b>✘ got answers that failed the check</b>
      ) : (
        `got ${answered.toLocaleString("en")} answers; ${progress}`
      )}
    </TextRow>
  )

  return <Board rows={rows} columns={columnsFor(rows, { most: shownEntries })} selection={selection} above={clients} />
}

function twoLeadersIn(servers: readonly ServerData[]): readonly Highlight[] {
  const winners = servers.flatMap(({ id, periods }) =>
    periods.filter(({ role }) => role === "leader").map(({ term }) => ({ id, term })),
  )

  const highlights: Highlight[] = []
  for (const { id, term } of winners) {
    // Requiring the larger id keeps each pair of leaders from being found twice.
    const rivals = winners.filter((winner) => winner.term === term && winner.id > id)
    for (const rival of rivals) highlights.push(...highlightTwoLeaders({ id }, rival, term))
  }
  return highlights
}

function rowOf({ id, port, lastIndex, lastTerms, commitIndex, periods }: ServerData): Row {
  const { health = "stopped", isPartitioned = false, role = null, term } = periods.at(-1) ?? {}
  const row = { id, detail: `port ${port}`, tag: isPartitioned ? `${id} is cut off` : undefined }
  if (health !== "running") return { ...row, role: health, isUnreachable: true }
  if (role === null) return { ...row, role: "no reply", isUnreachable: true }

  const count = Math.min(lastIndex, shownEntries)
  const base = lastIndex - count
  const entries = Array.from({ length: count }, (_, i) => ({
    label: `#${base + i + 1}`,
    term: lastTerms.at(i - count), // counted from the end
  }))
  return { ...row, role, term, isUnreachable: isPartitioned, log: { base, entries, commitIndex } }
}

interface SendProps {
  readonly send: Send
}

function Controls({ cluster, chosen, send }: ClusterProps & SendProps & { readonly chosen: string | null }) {
  const { servers, end } = cluster
  const server = servers.find(({ id }) => id === chosen)

  return (
    <>
      {server ? (
        <ServerControls server={server} send={send} />
      ) : (
        <p class="prompt">Tap a server to kill it, pause it or cut it off.</p>
      )}
      <div class="tools">
        <CommandButton command="heal" label="Heal all" send={send} />
        {end === "working" && (
          <CommandButton key="check" command="check" label="Stop the clients and check" send={send} />
        )}
        {end === "passed" && (
          <CommandButton key="resume" command="resume" label="Start the clients again" send={send} />
        )}
      </div>
    </>
  )
}

function ServerControls({ server: { id, periods }, send }: SendProps & { readonly server: ServerData }) {
  const { health, isPartitioned } = periods.at(-1) ?? {}
  const isAlive = health === "running" || health === "paused"
  const startLabel = health === "paused" ? "Resume" : "Start"

  // With its command as the key, a button that has the focus never turns into another one.
  const button = (command: ClusterCommand["command"], label: string) => (
    <CommandButton key={command} command={command} argument={id} label={`${label} ${id}`} send={send} />
  )

  return (
    <div class="moves">
      {isAlive && button("kill", "Kill")}
      {health === "running" ? button("pause", "Pause") : button("start", startLabel)}
      {isPartitioned ? button("connect", "Connect") : button("cut off", "Cut off")}
    </div>
  )
}

interface CommandButtonProps extends SendProps {
  readonly command: ClusterCommand["command"]
  readonly argument?: string
  readonly label: string
}

function CommandButton({ command, argument = "", label, send }: CommandButtonProps) {
  return <button onClick={onFirstClick(() => send({ command, argument }))}>{label}</button>
}

function CommandForm({ cluster: { exchanges }, send }: ClusterProps & SendProps) {
  const input = useRef<HTMLInputElement>(null)

  function submit(event: TargetedSubmitEvent<HTMLFormElement>): void {
    event.preventDefault()
    input.current?.select()
    void send({ command: "send", argument: input.current?.value ?? "" })
  }

  return (
    <section>
      <h2>Try a command</h2>
      <form onSubmit={submit}>
        <input
          ref={input}
          id="command"
          aria-label="A command"
          placeholder="SET x 1"
          autocomplete="off"
          spellcheck={false}
        />{" "}
        <button>Send</button>
      </form>
      <ul id="answers">
        {exchanges.map(({ line, answer }, i) => (
          <li key={i}>
            <code>{line}</code> {answer ?? "is waiting for a reply …"}
          </li>
        ))}
      </ul>
    </section>
  )
}

render(<ClusterPage />, clearPage())
