/** The live cluster's last minute: how long clients waited, and what each server was. */
import { termStyle } from "../../../web/board/shapes.ts"
import { historyLength, type ClusterData, type Period, type ServerData } from "../cluster-data.ts"

/** Turns a time into a percentage of the width. */
type Scale = (at: number) => number

export function History({ cluster }: { readonly cluster: ClusterData }) {
  const { servers, waits, now } = cluster

  // The time axis is shorter at first, so that the data fills it.
  const span = [historyLength / 4, historyLength / 2].find((length) => length >= now) ?? historyLength
  const toX: Scale = (at) => Math.max(0, 100 * (1 - (now - at) / span))
  const spanSeconds = span / 1_000
  const ticks = [3, 2, 1].map((thirds) => <small key={thirds}>{(spanSeconds * thirds) / 3} s ago</small>)

  return (
    <section id="history">
      <div class="history">
        <Waits waits={waits} toX={toX} />
        {servers.map((server) => (
          <ServerLine key={server.id} server={server} now={now} toX={toX} />
        ))}
        <div class="scale">
          {ticks}
          <small>now</small>
        </div>
      </div>
      <ul class="legend soft">
        <li>
          <span class="period leader" /> leader
        </li>
        <li>
          <span class="period" /> follower or candidate
        </li>
        <li>
          <span class="period cut-off" /> cut off
        </li>
        <li>
          <span class="period down" /> killed, paused or silent
        </li>
        <li>each term has its colour</li>
      </ul>
    </section>
  )
}

/** The vertical axis ends at a multiple of this, in milliseconds. */
const axisStep = 500

/** A chart with one line for each client. */
function Waits({ waits, toX }: Pick<ClusterData, "waits"> & { readonly toX: Scale }) {
  const longest = Math.max(0, ...waits.flatMap(({ times }) => times))
  const top = axisStep * Math.max(1, Math.ceil(longest / axisStep))
  // From 99 up to 1 in a box of 100, so that the edges do not clip a line.
  const toY = (wait: number): number => 99 - (98 * wait) / top

  const clientCount = waits[0]?.times.length ?? 0
  const lines = Array.from({ length: clientCount }, (_, client) => {
    const points = waits.map(({ at, times }) => `${toX(at)},${toY(times[client] ?? 0)}`)
    return <polyline key={client} points={points.join(" ")} />
  })

  return (
    <>
      <p>How long clients waited: at most {longest} ms</p>
      <small class="axis">
        <span>{top / 1_000} s</span>
        <span>0</span>
      </small>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        {lines}
      </svg>
    </>
  )
}

interface ServerLineProps {
  readonly server: ServerData
  readonly now: number
  readonly toX: Scale
}

function ServerLine({ server: { id, periods }, now, toX }: ServerLineProps) {
  const bars = periods.map((period, i) => {
    const end = periods[i + 1]?.since ?? now
    return <PeriodBar key={period.since} period={period} from={toX(period.since)} to={toX(end)} />
  })

  return (
    <>
      <b>{id}</b>
      <div class="periods">{bars}</div>
    </>
  )
}

interface PeriodBarProps {
  readonly period: Period
  /** This and `to` are percentages of the width. */
  readonly from: number
  readonly to: number
}

function PeriodBar({ period: { health, isPartitioned, role, term }, from, to }: PeriodBarProps) {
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
  return (
    <span class={`period ${kind} ${isPartitioned ? "cut-off" : ""}`} style={style}>
      <small>{label}</small>
    </span>
  )
}
