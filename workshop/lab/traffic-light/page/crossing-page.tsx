/* The traffic light page. Everything on it is derived from the graph and the events so far. */
import { render, type VNode } from "preact"
import { useEffect, useState } from "preact/hooks"
import { PageTitle } from "../../../web/page-title.tsx"
import { clearPage, messageOf, onSave, pageData, post } from "../../../web/page/common.ts"
import { Frame } from "../../../web/page/frame.tsx"
import { SiteNavigation } from "../../../web/page/site-navigation.tsx"
import type { CrossingData } from "../crossing-files.ts"
import type { CrossingGraph, GraphState } from "../crossing-graph.ts"

const { graphs, isStaticSite } = pageData as CrossingData
const noGraph: CrossingGraph = { label: "", states: [], complete: true, accident: null }

/** The digit of each event in a path. It is also the event's index in `GraphState.next` and `eventNames`. */
const digits = { tick: 0, northSouth: 1, eastWest: 2 }
const eventNames = ["a second passes", "the north-south button is pressed", "the east-west button is pressed"]

function CrossingPage() {
  const [graph, setGraph] = useState(graphs[0] ?? noGraph)
  const [path, setPath] = useState("") // the events so far, one digit each
  const [message, setMessage] = useState<string | null>(null)

  /** Fetches the graph of the student's changed code. The same events are then applied to it. */
  async function refresh(): Promise<void> {
    setMessage(null)
    try {
      setGraph((await post({})) as CrossingGraph)
    } catch (error) {
      setMessage(messageOf(error))
    }
  }

  useEffect(() => {
    if (!isStaticSite) onSave(() => void refresh())
  }, [])

  function choose(chosen: CrossingGraph): void {
    setGraph(chosen)
    setPath("")
  }

  const visited = visitedStates(graph, path)
  const state = graph.states[visited.at(-1) ?? 0]

  return (
    <Frame
      navigation={isStaticSite && <SiteNavigation current="Lab" />}
      head={<PageTitle title="The traffic light" above={graph.label} />}
      message={message}
      brief={graphs.length > 1 && <GraphPicker graph={graph} onChoose={choose} />}
      board={state && <Lights lamps={state.lamps} />}
      controls={state && <Controls path={path} onGo={setPath} />}
      narration={<SearchResult graph={graph} path={path} onGo={setPath} />}
    >
      {state && (
        <>
          <LastEvent path={path} before={graph.states[visited.at(-2) ?? 0]} />
          <details>
            <summary>The crossing's state</summary>
            <code>{state.json}</code>
          </details>
          <States graph={graph} visited={visited} />
        </>
      )}
    </Frame>
  )
}

/** The index of the state that an event leads to. */
const successorOf = ({ states }: CrossingGraph, index: number, event: number): number =>
  states[index]?.next[event]?.to ?? 0

/** The indexes of all states on the path, from the initial state to the current one. */
function visitedStates(graph: CrossingGraph, path: string): readonly number[] {
  let index = 0
  const visited = [index]
  for (const digit of path) {
    index = successorOf(graph, index, Number(digit))
    visited.push(index)
  }
  return visited
}

interface GraphProps {
  readonly graph: CrossingGraph
}

function GraphPicker({ graph, onChoose }: GraphProps & { readonly onChoose: (graph: CrossingGraph) => void }) {
  return (
    <select
      id="whose"
      aria-label="Crossing"
      value={graphs.indexOf(graph)}
      onChange={({ currentTarget }) => onChoose(graphs[currentTarget.selectedIndex] ?? graph)}
    >
      {graphs.map(({ label }, i) => (
        <option key={i} value={i}>
          {label}
        </option>
      ))}
    </select>
  )
}

interface PathProps {
  readonly path: string
  readonly onGo: (path: string) => void
}

function PathButton({ label, to, path, onGo }: PathProps & { readonly label: string; readonly to: string }) {
  return (
    <button aria-disabled={to === path} onClick={() => onGo(to)}>
      {label}
    </button>
  )
}

function Controls(props: PathProps) {
  const { path } = props

  return (
    <>
      <div class="moves">
        <PathButton {...props} label="One second" to={`${path}${digits.tick}`} />
        <PathButton {...props} label="Ten seconds" to={path + String(digits.tick).repeat(10)} />
      </div>
      <div class="moves">
        <PathButton {...props} label="Press north-south" to={`${path}${digits.northSouth}`} />
        <PathButton {...props} label="Press east-west" to={`${path}${digits.eastWest}`} />
      </div>
      <div class="tools">
        <PathButton {...props} label="‹ Back" to={path.slice(0, -1)} />
        <PathButton {...props} label="Start over" to="" />
      </div>
    </>
  )
}

function SearchResult({ graph: { states, complete, accident }, path, onGo }: GraphProps & PathProps) {
  const search = complete
    ? `All ${states.length} states were visited`
    : `${states.length} states were visited, and there are more. They can all be visited only if no number in the state keeps growing.`

  if (accident) {
    return (
      <p class="note">
        {search}. <b>An accident can happen</b>: at some point, neither direction is red. The shortest path to it has{" "}
        {accident.length} events. <PathButton label="Go there" to={accident} path={path} onGo={onGo} />
      </p>
    )
  }
  return (
    <p class="note">
      {search}. {complete && "At least one direction is always red, even between states."}
    </p>
  )
}

function Lights({ lamps }: Pick<GraphState, "lamps">) {
  return (
    <div class="board lights">
      <Light name="north-south" shown={lamps.NS} />
      <Light name="east-west" shown={lamps.EW} />
    </div>
  )
}

function Light({ name, shown }: { readonly name: string; readonly shown: string }) {
  return (
    <div>
      <div class="lamps">
        {["red", "yellow", "green"].map((colour) => (
          <i key={colour} class={colour === shown ? colour : undefined} />
        ))}
      </div>
      {name}
      <br />
      <b>{shown}</b>
    </div>
  )
}

function LastEvent({ path, before }: { readonly path: string; readonly before: GraphState | undefined }) {
  const isStart = path === ""
  const event = Number(path.at(-1))

  return (
    <>
      <p>
        After {path.length} events: {isStart ? "east-west has just turned green" : eventNames[event]}.
      </p>
      <ul>{!isStart && before && <Commands before={before} event={event} />}</ul>
    </>
  )
}

/** Lists the commands that an event sends to the lights, and points out any that causes an accident. */
function Commands({ before, event }: { readonly before: GraphState; readonly event: number }) {
  const lamps = { ...before.lamps }
  const items: VNode[] = []

  for (const { direction, colour } of before.next[event]?.sent ?? []) {
    lamps[direction] = colour
    const isAccident = lamps.NS !== "red" && lamps.EW !== "red"
    items.push(
      <li key={items.length}>
        {direction} turns {colour}
        {isAccident && <b class="bad">: now neither is red</b>}
      </li>,
    )
  }
  return items
}

const describeLamps = ({ lamps }: GraphState): string => `NS ${lamps.NS}, EW ${lamps.EW}`

/**
 * Shows a dot for each state, grouped by the colours of the lights. A tick leads to the next dot or to another group.
 */
function States({ graph, visited }: GraphProps & { readonly visited: readonly number[] }) {
  const groups = new Map<string, VNode[]>(graph.states.map((state) => [describeLamps(state), []]))
  for (const index of indexesInTickOrder(graph)) {
    const state = graph.states[index]
    if (state) groups.get(describeLamps(state))?.push(<Dot key={index} state={state} index={index} visited={visited} />)
  }

  return [...groups].map(([name, dots]) => (
    <div key={name}>
      {name}: {dots.length} states
      <div class="states">{dots}</div>
    </div>
  ))
}

/** The indexes of all states. Each is followed by the one that a tick leads to, unless that one came earlier. */
function indexesInTickOrder(graph: CrossingGraph): ReadonlySet<number> {
  const order = new Set<number>()
  for (const start of graph.states.keys()) {
    let index = start
    while (!order.has(index)) {
      order.add(index)
      index = successorOf(graph, index, digits.tick)
    }
  }
  return order
}

interface DotProps {
  readonly state: GraphState
  readonly index: number
  readonly visited: readonly number[]
}

function Dot({ state: { lamps, json }, index, visited }: DotProps) {
  const classes: string[] = [lamps.NS === "red" ? lamps.EW : lamps.NS]
  if (index === visited.at(-1)) classes.push("current")
  if (visited.includes(index)) classes.push("visited")
  return <i class={classes.join(" ")} title={json} />
}

render(<CrossingPage />, clearPage())
