/* The traffic light page. Everything on it is derived from the graph and the events so far. */
import type { CrossingGraph, CrossingState } from "../crossing-graph.ts"
import { html, titleView, type Markup } from "../../web/markup.ts"
import { show } from "../../web/page/show.ts"
import { attempt, onClick, onSave, pageData, post } from "../../web/page/common.ts"

interface CrossingData {
  /** If there are several, the reader can choose. */
  readonly graphs: readonly CrossingGraph[]
  readonly isSite: boolean
}

const { graphs, isSite } = pageData as CrossingData
let graph = graphs[0] ?? { what: "", states: [], complete: true, accident: null }
/** The events so far, one digit each. */
let path = ""

const eventNames = ["a second passes", "the north-south button is pressed", "the east-west button is pressed"]

function draw(): void {
  const { states } = graph
  const events = Array.from(path, Number)
  const visited = [0] // all states on the path
  for (const event of events) visited.push(states[visited.at(-1) ?? 0]?.next[event]?.to ?? 0)
  const before = states[visited.at(-2) ?? 0]
  const state = states[visited.at(-1) ?? 0]
  show("head", titleView("The traffic light", graph.what))
  show("brief", html`${graphs.length > 1 && selectView()}`)
  show("story", searchView(graph))
  if (!state) return
  const last = events.at(-1)
  const lamps = { ...before?.lamps }
  const sent = (last === undefined ? [] : (before?.next[last]?.sent ?? [])).map(({ direction, colour }) => {
    lamps[direction] = colour
    const isAccident = lamps.NS !== "red" && lamps.EW !== "red"
    return html`<li>${direction} turns ${colour}${isAccident && html`<b class="bad">: now neither is red</b>`}</li>`
  })
  show(
    "board",
    html`<div class="board lights">
      ${lampView("north-south", state.lamps.NS)}${lampView("east-west", state.lamps.EW)}
    </div>`,
  )
  show(
    "dock",
    html`<div class="moves">${button("One second", `${path}0`)}${button("Ten seconds", path + "0".repeat(10))}</div>
      <div class="moves">${button("Press north-south", `${path}1`)}${button("Press east-west", `${path}2`)}</div>
      <div class="tools">${button("‹ Back", path.slice(0, -1))}${button("Start over", "")}</div>`,
  )
  show(
    "rest",
    html` <p>
        After ${events.length} events: ${last === undefined ? "east-west has just turned green" : eventNames[last]}.
      </p>
      <ul>
        ${sent}
      </ul>
      <details>
        <summary>The crossing's state</summary>
        <code>${state.json}</code>
      </details>
      ${statesView(states, visited)}`,
  )
}

const selectView = (): Markup =>
  html`<select id="whose" aria-label="Crossing">
    ${graphs.map((each, i) => html`<option value="${i}" ${each === graph && "selected"}>${each.what}</option>`)}
  </select>`

const button = (label: string, to: string): Markup =>
  html`<button data-path="${to}" aria-disabled="${String(to === path)}">${label}</button>`

function searchView({ states, complete, accident }: CrossingGraph): Markup {
  const search = complete
    ? `All ${states.length} states were visited`
    : `${states.length} states were visited, and there are more: does the state contain a number that keeps growing?`
  return html`<p class="note">
    ${search}.
    ${accident ? html`<b>An accident can happen</b>: at some point, neither direction is red. The shortest path to it has ${accident.length} events. ${button("Go there", accident)}` : complete && "At least one direction is always red, even between states."}
  </p>`
}

const lampView = (name: string, shown: string): Markup =>
  html`<div>
    <div class="lamps">
      ${["red", "yellow", "green"].map((colour) => html`<i class="${colour === shown && colour}"></i>`)}
    </div>
    ${name}<br /><b>${shown}</b>
  </div>`

/**
 * Shows a dot for each state, grouped by the colours of the lights. A tick leads to the next dot or to another group.
 */
function statesView(states: readonly CrossingState[], visited: readonly number[]): readonly Markup[] {
  const order = new Set<number>()
  for (const start of states.keys()) for (let i = start; !order.has(i); i = states[i]?.next[0]?.to ?? 0) order.add(i)
  const lampsOf = ({ lamps }: CrossingState): string => `NS ${lamps.NS}, EW ${lamps.EW}`
  return [...new Set(states.map(lampsOf))].map((name) => {
    const dots = [...order].flatMap((i) => {
      const state = states[i]
      if (!state || lampsOf(state) !== name) return []
      const { NS, EW } = state.lamps
      const mark = i === visited.at(-1) ? "current visited" : visited.includes(i) && "visited"
      return html`<i class="${NS === "red" ? EW : NS} ${mark}" title="${state.json}"></i>`
    })
    return html`<div>
      ${name}: ${dots.length} states
      <div class="states">${dots}</div>
    </div>`
  })
}

onClick("path", (value) => {
  path = value
  draw()
})

document.addEventListener("change", ({ target }) => {
  if (!(target instanceof HTMLSelectElement)) return
  graph = graphs[Number(target.value)] ?? graph
  path = ""
  draw()
})

/** After a file is saved, the same events are applied to the new graph. */
async function refresh(): Promise<void> {
  graph = (await post({})) as CrossingGraph
  draw()
}
if (!isSite) onSave(() => void attempt(refresh))
draw()
