import { historyLength, type ClusterCommand, type ClusterData, type ServerData, type Period } from "../cluster-data.ts"
import { html, show, type Markup } from "./markup.ts"
import { post } from "./requests.ts"
import "./theme.ts"
import { colour } from "./descriptions.ts"

/** The page of the live cluster. Everything on it follows from the latest `ClusterData`. */
let cluster: ClusterData | null = null
let problem: string | null = null
let answers: readonly Markup[] = []

show(
  "main",
  html`<section id="lanes"></section>
    <section id="now">
      <h2>Try a command</h2>
      <form>
        <input id="command" aria-label="A command" placeholder="SET x 1" autocomplete="off" spellcheck="false" />
        <button>send</button>
      </form>
      <ul id="answers"></ul>
    </section>`,
)

function draw(): void {
  show("status", html`${problem !== null && html`<p class="bad">${problem}</p>`}${cluster && endView(cluster)}`)
  if (!cluster) return
  const { servers, what, end } = cluster
  show(
    "head",
    html`<h1>The live cluster</h1>
      <span class="soft">${what}</span>
      ${button("heal", "", "heal all", "start all servers, and reconnect them")}
      ${end === "working" && button("check", "", "stop the clients, and check", "are their operations linearizable?")}`,
  )
  const { now } = cluster
  const span = Math.min(historyLength, Math.max(15_000, now)) // the first seconds fill the whole axis
  const x = (at: number): number => Math.max(0, 100 * (1 - (now - at) / span))
  show("lanes", html`${waitsView(cluster, x)} ${servers.map((server) => serverView(server, now, x))}`)
  show("answers", html`${answers}`)
}

function endView({ end, answered, checked }: ClusterData): Markup {
  if (end === "all is well")
    return html`<p class="note">All operations are linearizable: nothing was lost, and nothing was done twice.</p>`
  if (typeof end === "object")
    return html`<b class="bad">This must never happen:</b>
      <pre>${end.violation}</pre>`
  return html`<p class="note">
      ${end === "working" ? "These servers are processes on this machine. Kill some, and watch what clients notice." : "The clients have stopped, and their last operations are being checked. This needs a cluster that responds."}
    </p>
    <p>
      Four clients read and write. ${answered.toLocaleString("en")} of their requests were answered. Every ten seconds,
      their operations are checked: so far, ${checked.toLocaleString("en")} are linearizable.
    </p>`
}

const button = (command: ClusterCommand["command"], what: string, label: string, title = ""): Markup =>
  html`<button id="${command}-${what}" data-command="${command}" data-what="${what}" title="${title}">
    ${label}${what !== "" && html`<span class="visually-hidden"> ${what}</span>`}
  </button>`

/** Shows how long clients waited, on the same time axis as the servers below. */
function waitsView({ waits }: ClusterData, x: (at: number) => number): Markup {
  const longest = Math.max(0, ...waits.flatMap(({ of }) => of))
  const lines = (waits[0]?.of ?? []).map((_, i) => {
    const points = waits.map(({ at, of }) => `${x(at)},${100 - (98 * (of[i] ?? 0)) / Math.max(500, longest)}`)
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
  const state = health !== "running" ? health : role === null ? "no answer" : `${role} · term ${term}`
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
      ${isCut ? button("connect", id, "connect") : button("cut off", id, "cut off", "from the other servers; clients still reach it")}
    </div>
  </article>`
}

/** @param from  as a percentage of the visible time, like `to` */
function periodView({ health, isCut, role, term }: Period, from: number, to: number): Markup {
  const label = health === "running" ? role === "leader" && `term ${term}` : health
  const style = `left:${from}%;width:${to - from}%;${colour(term)}`
  return html`<span class="${health} ${role} ${isCut && "cut-off"}" style="${style}">${label}</span>`
}

async function act(command: ClusterCommand): Promise<string> {
  problem = null
  try {
    return (await post(command)) as string
  } catch (error) {
    problem = error instanceof Error ? error.message : String(error)
    return ""
  } finally {
    draw()
  }
}

document.addEventListener("click", ({ target }) => {
  const button = target instanceof Element ? target.closest<HTMLElement>("[data-command]") : null
  const { command, what = "" } = button?.dataset ?? {}
  if (command !== undefined) void act({ command: command as ClusterCommand["command"], what })
})

document.addEventListener("submit", (event) => {
  event.preventDefault()
  const input = document.getElementById("command")
  if (!(input instanceof HTMLInputElement)) return
  const what = input.value
  input.select()
  void act({ command: "ask", what }).then((answer) => {
    answers = [html`<li><code>${what}</code> ${answer}</li>`, ...answers.slice(0, 4)]
    draw()
  })
})

const events = new EventSource("events")
events.onmessage = ({ data }: MessageEvent<string>) => {
  cluster = JSON.parse(data) as ClusterData
  draw()
}
events.onerror = () => {
  problem = "The cluster has stopped. To start a new one, run npx workshop lab --cluster."
  draw()
}
events.onopen = () => (problem = null)
