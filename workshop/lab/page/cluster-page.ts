/* The live cluster page. Everything on it is derived from the latest `ClusterData`. */
import type { ClusterCommand, ClusterData, ServerData } from "../cluster-data.ts"
import { boardView, textRowView } from "../../web/board/board-view.ts"
import { highlightTwoLeaders } from "../../web/board/highlights.ts"
import { columnsFor } from "../../web/board/draw-row.ts"
import type { Highlight, Row } from "../../web/board/row.ts"
import { makeRoomFor } from "../../web/page/frame.ts"
import { html, titleView, type Markup } from "../../web/markup.ts"
import { show } from "../../web/page/show.ts"
import { runAndShowErrors, onClick, post, showMessage } from "../../web/page/common.ts"
import { historyView } from "./cluster-timeline.ts"

const maxAnswers = 5

/** The last commands typed by the reader, with their replies, newest first. */
let answers: readonly Markup[] = []
let latest: ClusterData | null = null
let chosen: string | null = null

show(
  "rest",
  html`<section id="history"></section>
    <section>
      <h2>Try a command</h2>
      <form>
        <input id="command" aria-label="A command" placeholder="SET x 1" autocomplete="off" spellcheck="false" />
        <button>Send</button>
      </form>
      <ul id="answers"></ul>
    </section>`,
)

function draw(cluster: ClusterData): void {
  latest = cluster

  makeRoomFor(cluster.servers.length, { gutters: 0 })
  show("head", titleView("The live cluster", cluster.label))
  show("board", serversView(cluster))
  show("narration", summaryView(cluster))
  show("history", historyView(cluster))
  show("controls", controlBarView(cluster))
}

function controlBarView({ servers, end }: ClusterData): Markup {
  const server = servers.find(({ id }) => id === chosen)
  const controls = server
    ? controlsView(server)
    : html`<p class="prompt">Tap a server to kill it, pause it or cut it off.</p>`
  const heal = button("heal", "", "Heal all")
  const check = end === "working" && button("check", "", "Stop the clients and check")
  const resume = end === "passed" && button("resume", "", "Start the clients again")

  return html`${controls}
    <div class="tools">${heal}${check}${resume}</div>`
}

function summaryView({ end, servers }: ClusterData): Markup {
  if (typeof end === "object") {
    return html`<b class="bad">This must never happen:</b>
      <pre>${end.violation}</pre>`
  }

  const notes = {
    working: "These servers are processes on this machine: kill some, and watch what four clients notice.",
    checking: "The clients have stopped. Their last operations are being checked, which needs a working cluster.",
    passed: "All operations are linearizable: nothing was lost or applied twice.",
  }

  const stopped = servers.filter(({ lastLines }) => lastLines.length > 0)
  const outputs = stopped.map(({ id, lastLines }) => html`<pre>${id}: ${lastLines.join("\n")}</pre>`)
  return html`<p class="note">${notes[end]}</p>
    ${outputs}`
}

/** How many entries a row shows. Each has its index in it, since a server does not report its commands. */
const shownEntries = 4

function serversView({ servers, end, answered, checked }: ClusterData): Markup {
  const highlights = twoLeadersIn(servers)
  const rows = servers.map((server) => ({
    ...rowOf(server),
    highlight: highlights.find(({ target }) => target === server.id),
  }))

  const hasViolation = typeof end === "object"
  const progress = checked === answered ? "all are checked" : `${checked.toLocaleString("en")} are checked so far`
  const words = hasViolation
    ? html`<b>✘ got answers that failed the check</b>`
    : html`got ${answered.toLocaleString("en")} answers; ${progress}`

  return boardView(rows, {
    columns: columnsFor(rows, { most: shownEntries }),
    selection: { chosen, suggested: null },
    above: textRowView("Clients", words, { hasViolation }),
  })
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

const button = (command: ClusterCommand["command"], argument: string, label: string): Markup =>
  html`<button id="${command}-${argument}" data-command="${JSON.stringify({ command, argument })}">
    ${label} ${argument}
  </button>`

function controlsView({ id, periods }: ServerData): Markup {
  const { health, isPartitioned } = periods.at(-1) ?? {}
  const isAlive = health === "running" || health === "paused"
  const startLabel = health === "paused" ? "Resume" : "Start"

  const kill = isAlive && button("kill", id, "Kill")
  const pauseOrStart = health === "running" ? button("pause", id, "Pause") : button("start", id, startLabel)
  const network = isPartitioned ? button("connect", id, "Connect") : button("cut off", id, "Cut off")
  return html`<div class="moves">${kill} ${pauseOrStart} ${network}</div>`
}

onClick("server", (id) => {
  chosen = id
  if (latest) draw(latest)
})

onClick("command", (command) => void runAndShowErrors(() => post(JSON.parse(command))))

document.addEventListener("submit", (event) => {
  event.preventDefault()

  const input = document.getElementById("command")
  if (!(input instanceof HTMLInputElement)) return

  const line = input.value
  input.select()

  void runAndShowErrors(async () => {
    const answer = String(await post({ command: "send", argument: line } satisfies ClusterCommand))
    const item = html`<li><code>${line}</code> ${answer}</li>`
    answers = [item, ...answers].slice(0, maxAnswers)
    show("answers", html`${answers}`)
  })
})

const events = new EventSource("events")
events.onmessage = ({ data }: MessageEvent<string>) => {
  const update = JSON.parse(data) as ClusterData | { readonly problem: string }
  if ("problem" in update) showMessage(update.problem)
  else draw(update)
}
events.onerror = () => showMessage("The cluster has stopped. To start a new one, run npx workshop lab --cluster.")
events.onopen = () => showMessage(null)
