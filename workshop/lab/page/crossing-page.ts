/* The traffic light page. Everything on it is derived from the graph and the events so far. */
import type { CrossingGraph, GraphState } from "../crossing-graph.ts"
import { showSiteHeader } from "../../web/page/site-header.ts"
import { html, titleView, type Markup } from "../../web/markup.ts"
import { show } from "../../web/page/show.ts"
import { runAndShowErrors, onClick, onSave, pageData, post } from "../../web/page/common.ts"

interface CrossingData {
  /** If there are several, the reader can choose. */
  readonly graphs: readonly CrossingGraph[]
  readonly isStaticSite: boolean
}

const { graphs, isStaticSite } = pageData as CrossingData
let graph = graphs[0] ?? { label: "", states: [], complete: true, accident: null }
/** The events so far, one digit each. */
let path = ""

/** The digit of each event in a path. It is also the event's index in `GraphState.next` and `eventNames`. */
const digits = { tick: 0, northSouth: 1, eastWest: 2 }
const eventNames = ["a second passes", "the north-south button is pressed", "the east-west button is pressed"]

function draw(): void {
  show("head", titleView("The traffic light", graph.label))
  show("brief", html`${graphs.length > 1 && selectView()}`)
  show("narration", searchView(graph))

  const visited = visitedStates()
  const state = graph.states[visited.at(-1) ?? 0]
  if (!state) return

  show("board", lightsView(state))
  show("controls", controlBarView())
  show("rest", detailsView(state, visited))
}

/** The index of the state that an event leads to. */
const successorOf = (index: number, event: number): number => graph.states[index]?.next[event]?.to ?? 0

/** The indexes of all states on the path, from the initial state to the current one. */
function visitedStates(): readonly number[] {
  let index = 0
  const visited = [index]
  for (const digit of path) {
    index = successorOf(index, Number(digit))
    visited.push(index)
  }
  return visited
}

function selectView(): Markup {
  const options = graphs.map(
    (option, i) => html`<option value="${i}" ${option === graph && "selected"}>${option.label}</option>`,
  )
  return html`<select id="whose" aria-label="Crossing">
    ${options}
  </select>`
}

const button = (label: string, to: string): Markup =>
  html`<button data-path="${to}" aria-disabled="${String(to === path)}">${label}</button>`

function controlBarView(): Markup {
  const oneSecond = button("One second", `${path}${digits.tick}`)
  const tenSeconds = button("Ten seconds", path + String(digits.tick).repeat(10))
  const northSouth = button("Press north-south", `${path}${digits.northSouth}`)
  const eastWest = button("Press east-west", `${path}${digits.eastWest}`)

  return html`<div class="moves">${oneSecond}${tenSeconds}</div>
    <div class="moves">${northSouth}${eastWest}</div>
    <div class="tools">${button("‹ Back", path.slice(0, -1))}${button("Start over", "")}</div>`
}

function searchView({ states, complete, accident }: CrossingGraph): Markup {
  const search = complete
    ? `All ${states.length} states were visited`
    : `${states.length} states were visited, and there are more: does the state contain a number that keeps growing?`

  if (accident) {
    return html`<p class="note">
      ${search}. <b>An accident can happen</b>: at some point, neither direction is red. The shortest path to it has
      ${accident.length} events. ${button("Go there", accident)}
    </p>`
  }
  return html`<p class="note">
    ${search}. ${complete && "At least one direction is always red, even between states."}
  </p>`
}

const lightsView = ({ lamps }: GraphState): Markup =>
  html`<div class="board lights">${lampView("north-south", lamps.NS)}${lampView("east-west", lamps.EW)}</div>`

function lampView(name: string, shown: string): Markup {
  const lamps = ["red", "yellow", "green"].map((colour) => html`<i class="${colour === shown && colour}"></i>`)
  return html`<div>
    <div class="lamps">${lamps}</div>
    ${name}<br /><b>${shown}</b>
  </div>`
}

function detailsView(state: GraphState, visited: readonly number[]): Markup {
  const isStart = path === ""
  const lastEvent = Number(path.at(-1))
  const before = graph.states[visited.at(-2) ?? 0]

  const happened = isStart ? "east-west has just turned green" : eventNames[lastEvent]
  const commands = !isStart && before && commandsView(before, lastEvent)
  return html`<p>After ${path.length} events: ${happened}.</p>
    <ul>
      ${commands}
    </ul>
    <details>
      <summary>The crossing's state</summary>
      <code>${state.json}</code>
    </details>
    ${statesView(visited)}`
}

/** Lists the commands that an event sends to the lights, and points out any that causes an accident. */
function commandsView(before: GraphState, event: number): readonly Markup[] {
  const lamps = { ...before.lamps }
  const items: Markup[] = []

  for (const { direction, colour } of before.next[event]?.sent ?? []) {
    lamps[direction] = colour
    const isAccident = lamps.NS !== "red" && lamps.EW !== "red"
    const warning = isAccident && html`<b class="bad">: now neither is red</b>`
    items.push(html`<li>${direction} turns ${colour}${warning}</li>`)
  }
  return items
}

const describeLamps = ({ lamps }: GraphState): string => `NS ${lamps.NS}, EW ${lamps.EW}`

/**
 * Shows a dot for each state, grouped by the colours of the lights. A tick leads to the next dot or to another group.
 */
function statesView(visited: readonly number[]): readonly Markup[] {
  const groups = new Map<string, Markup[]>(graph.states.map((state) => [describeLamps(state), []]))
  for (const index of indexesInTickOrder()) {
    const state = graph.states[index]
    if (state) groups.get(describeLamps(state))?.push(dotView(state, index, visited))
  }

  return [...groups].map(
    ([name, dots]) =>
      html`<div>
        ${name}: ${dots.length} states
        <div class="states">${dots}</div>
      </div>`,
  )
}

/** The indexes of all states. Each is followed by the one that a tick leads to, unless that one came earlier. */
function indexesInTickOrder(): ReadonlySet<number> {
  const order = new Set<number>()
  for (const start of graph.states.keys()) {
    let index = start
    while (!order.has(index)) {
      order.add(index)
      index = successorOf(index, digits.tick)
    }
  }
  return order
}

function dotView({ lamps, json }: GraphState, index: number, visited: readonly number[]): Markup {
  const classes: string[] = [lamps.NS === "red" ? lamps.EW : lamps.NS]
  if (index === visited.at(-1)) classes.push("current")
  if (visited.includes(index)) classes.push("visited")
  return html`<i class="${classes.join(" ")}" title="${json}"></i>`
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

/** Fetches the graph of the student's changed code, and redraws the page with the same events applied to it. */
async function refresh(): Promise<void> {
  graph = (await post({})) as CrossingGraph
  draw()
}

if (isStaticSite) showSiteHeader("Lab")
else onSave(() => void runAndShowErrors(refresh))
draw()
