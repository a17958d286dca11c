/** The live cluster's last minute: how long clients waited, and what each server was. */
import { termStyle } from "../../web/board/shapes.ts"
import { html, type Markup } from "../../web/markup.ts"
import { historyLength, type ClusterData, type Period } from "../cluster-data.ts"

/** Turns a time into a percentage of the width. */
type Scale = (at: number) => number

export function timelineView(cluster: ClusterData): Markup {
  const { servers, now } = cluster
  // Shorter at first, so that the data fills it.
  const span = [historyLength / 4, historyLength / 2].find((each) => each >= now) ?? historyLength
  const x: Scale = (at) => Math.max(0, 100 * (1 - (now - at) / span))
  const lines = servers.map(({ id, periods }) => {
    const drawn = periods.map((each, i) => periodView(each, x(each.since), x(periods[i + 1]?.since ?? now)))
    return html`<b>${id}</b>
      <div class="periods">${drawn}</div>`
  })
  const ticks = [3, 2, 1].map((thirds) => html`<small>${(span * thirds) / 3_000} s ago</small>`)
  return html`<div class="history">
      ${waitsView(cluster, x)}${lines}
      <div class="scale">${ticks}<small>now</small></div>
    </div>
    <ul class="legend soft">
      ${legend.map(([style, meaning]) => html`<li><span class="period ${style}"></span> ${meaning}</li>`)}
      <li>each term has its colour</li>
    </ul>`
}

const legend = [
  ["leader", "leader"],
  ["", "follower or candidate"],
  ["cut-off", "cut off"],
  ["down", "killed, paused or silent"],
] as const

function waitsView({ waits }: ClusterData, x: Scale): Markup {
  const longest = Math.max(0, ...waits.flatMap(({ times }) => times))
  const top = 500 * Math.max(1, Math.ceil(longest / 500))
  const lines = (waits[0]?.times ?? []).map((_, i) => {
    const points = waits.map(({ at, times }) => `${x(at)},${99 - (98 * (times[i] ?? 0)) / top}`)
    return html`<polyline points="${points.join(" ")}" />`
  })
  return html`<p>How long clients waited: at most ${longest} ms</p>
    <small class="axis"><span>${top / 1_000} s</span><span>0</span></small>
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">${lines}</svg>`
}

function periodView({ health, isCut, role, term }: Period, from: number, to: number): Markup {
  const label = health === "running" ? role === "leader" && `term ${term}` : health
  const style = `left:${from}%;width:${to - from}%;${termStyle(term)}`
  const kind = health !== "running" || role === null ? "down" : role === "leader" && role
  return html`<span class="period ${kind} ${isCut && "cut-off"}" style="${style}"><small>${label}</small></span>`
}
