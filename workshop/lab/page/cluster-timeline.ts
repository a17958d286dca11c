/** The live cluster's last minute: how long clients waited, and what each server was. */
import { termStyle } from "../../web/board/shapes.ts"
import { html, type Markup } from "../../web/markup.ts"
import { historyLength, type ClusterData, type Period, type ServerData } from "../cluster-data.ts"

/** Turns a time into a percentage of the width. */
type Scale = (at: number) => number

export function historyView(cluster: ClusterData): Markup {
  const { servers, now } = cluster

  // The time axis is shorter at first, so that the data fills it.
  const span = [historyLength / 4, historyLength / 2].find((length) => length >= now) ?? historyLength
  const toX: Scale = (at) => Math.max(0, 100 * (1 - (now - at) / span))
  const spanSeconds = span / 1_000
  const ticks = [3, 2, 1].map((thirds) => html`<small>${(spanSeconds * thirds) / 3} s ago</small>`)

  const lines = servers.map((server) => serverLineView(server, now, toX))
  return html`<div class="history">
      ${waitsView(cluster, toX)}${lines}
      <div class="scale">${ticks}<small>now</small></div>
    </div>
    <ul class="legend soft">
      <li><span class="period leader"></span> leader</li>
      <li><span class="period"></span> follower or candidate</li>
      <li><span class="period cut-off"></span> cut off</li>
      <li><span class="period down"></span> killed, paused or silent</li>
      <li>each term has its colour</li>
    </ul>`
}

/** The vertical axis ends at a multiple of this, in milliseconds. */
const axisStep = 500

/** A chart with one line for each client. */
function waitsView({ waits }: ClusterData, toX: Scale): Markup {
  const longest = Math.max(0, ...waits.flatMap(({ times }) => times))
  const top = axisStep * Math.max(1, Math.ceil(longest / axisStep))
  // From 99 up to 1 in a box of 100, so that the edges do not clip a line.
  const toY = (wait: number): number => 99 - (98 * wait) / top

  const clientCount = waits[0]?.times.length ?? 0
  const lines = Array.from({ length: clientCount }, (_, client) => {
    const points = waits.map(({ at, times }) => `${toX(at)},${toY(times[client] ?? 0)}`)
    return html`<polyline points="${points.join(" ")}" />`
  })

  return html`<p>How long clients waited: at most ${longest} ms</p>
    <small class="axis"><span>${top / 1_000} s</span><span>0</span></small>
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">${lines}</svg>`
}

function serverLineView({ id, periods }: ServerData, now: number, toX: Scale): Markup {
  const drawn = periods.map((period, i) => {
    const end = periods[i + 1]?.since ?? now
    return periodView(period, toX(period.since), toX(end))
  })

  return html`<b>${id}</b>
    <div class="periods">${drawn}</div>`
}

function periodView({ health, isPartitioned, role, term }: Period, from: number, to: number): Markup {
  let kind = ""
  let label = ""
  if (health !== "running") {
    kind = "down"
    label = health
  } else if (role === null) {
    kind = "down"
  } else if (role === "leader") {
    kind = "leader"
    label = `term ${term}`
  }

  const style = `left:${from}%;width:${to - from}%;${termStyle(term)}`
  return html`<span class="period ${kind} ${isPartitioned && "cut-off"}" style="${style}"
    ><small>${label}</small></span
  >`
}
