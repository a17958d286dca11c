/* The live cluster page. Everything on it is derived from the latest `ClusterData`. */
import { historyLength, type ClusterCommand, type ClusterData, type ServerData, type Period } from "../cluster-data.ts"
import { html, type Markup } from "../../web/markup.ts"
import { show } from "../../web/page/show.ts"
import { attempt, onClick, post, showMessage } from "../../web/page/common.ts"
import { colour } from "./descriptions.ts"

/** The last five commands typed by the reader, with their replies. */
let answers: readonly Markup[] = []

show(
  "main",
  html`<section id="lanes"></section>
    <section>
      <h2>Try a command</h2>
      <form>
        <input id="command" aria-label="A command" placeholder="SET x 1" autocomplete="off" spellcheck="false" />
        <button>send</button>
      </form>
      <ul id="answers"></ul>
    </section>`,
)

function draw(cluster: ClusterData): void {
  const { servers, what, end, now } = cluster
  show("summary", summaryView(cluster))
  show(
    "head",
    html`<h1>The live cluster</h1>
      <span class="soft">${what}</span>
      ${button("heal", "", "heal all", "start all servers and reconnect them")}
      ${end === "working" && button("check", "", "stop the clients and check", "are their operations linearizable?")}`,
  )
  const span = Math.min(historyLength, Math.max(15_000, now)) // the axis is shorter at first, so that the data fills it
  const x = (at: number): number => Math.max(0, 100 * (1 - (now - at) / span))
  show("lanes", html`${waitsView(cluster, x)} ${servers.map((server) => serverView(server, now, x))}`)
}

function summaryView({ end, answered, checked }: ClusterData): Markup {
  if (end === "passed")
    return html`<p class="note">All operations are linearizable: nothing was lost or applied twice.</p>`
  if (typeof end === "object")
    return html`<b class="bad">This must never happen:</b>
      <pre>${end.violation}</pre>`
  return html`<p class="note">
      ${end === "working" ? "These servers are processes on this machine. Kill some and watch how clients are affected." : "The clients have stopped. Their last operations are being checked. The check requires a working cluster."}
    </p>
    <p>
      Four clients read and write. ${answered.toLocaleString("en")} of their requests were answered. Operations are
      checked every ten seconds. Linearizable so far: ${checked.toLocaleString("en")}.
    </p>`
}

const button = (command: ClusterCommand["command"], what: string, label: string, title = ""): Markup =>
  html`<button id="${command}-${what}" data-command="${JSON.stringify({ command, what })}" title="${title}">
    ${label}${what !== "" && html`<span class="visually-hidden"> ${what}</span>`}
  </button>`

/** Shows how long clients waited, on the same time axis as the servers below. */
function waitsView({ waits }: ClusterData, x: (at: number) => number): Markup {
  const longest = Math.max(0, ...waits.flatMap(({ times }) => times))
  const lines = (waits[0]?.times ?? []).map((_, i) => {
    const points = waits.map(({ at, times }) => `${x(at)},${100 - (98 * (times[i] ?? 0)) / Math.max(500, longest)}`)
    return html`<polyline class="wait" points="${points.join(" ")}" />`
  })
  return html`<article>
    <p>Clients waited at most ${longest} ms in the last minute.</p>
    <svg class="lifelines" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">${lines}</svg>
  </article>`
}

/** Shows a server: its state, its history over the last minute, and the available commands. */
function serverView(server: ServerData, now: number, x: (at: number) => number): Markup {
  const { id, port, lastIndex, commitIndex, periods, lastLines } = server
  const last = periods.at(-1)
  if (!last) return html``
  const { health, isCut, role, term } = last
  const isAlive = health === "running" || health === "paused"
  const state = health !== "running" ? health : role === null ? "no reply" : `${role} · term ${term}`
  const entries = role !== null && html` · ${lastIndex} entries, ${commitIndex} committed`
  return html`<article>
    <div class="server" style="${colour(term)}">
      <h2>${id}</h2>
      <span class="role">${state}</span>
      <small
        >port
        ${port}${entries}${isCut && " · cut off from the others"}${lastLines.map((label) => html`<br />${label}`)}</small
      >
    </div>
    <div class="lifelines">
      ${periods.map((each, i) => periodView(each, x(each.since), x(periods[i + 1]?.since ?? now)))}
    </div>
    <div class="choices">
      ${isAlive && [button("kill", id, "kill -9"), health === "running" && button("pause", id, "pause")]}
      ${health !== "running" && button("start", id, health === "paused" ? "resume" : "start")}
      ${isCut ? button("connect", id, "connect") : button("cut off", id, "cut off", "from the other servers; clients can still reach it")}
    </div>
  </article>`
}

/** `from` and `to` are percentages of the visible time range. */
function periodView({ health, isCut, role, term }: Period, from: number, to: number): Markup {
  const label = health === "running" ? role === "leader" && `term ${term}` : health
  const style = `left:${from}%;width:${to - from}%;${colour(term)}`
  return html`<span class="${health} ${role} ${isCut && "cut-off"}" style="${style}"><span>${label}</span></span>`
}

onClick("command", (command) => void attempt(() => post(JSON.parse(command))))

document.addEventListener("submit", (event) => {
  event.preventDefault()
  const input = document.getElementById("command")
  if (!(input instanceof HTMLInputElement)) return
  const what = input.value
  input.select()
  void attempt(async () => {
    const answer = String(await post({ command: "send", what } satisfies ClusterCommand))
    answers = [html`<li><code>${what}</code> ${answer}</li>`, ...answers.slice(0, 4)]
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
