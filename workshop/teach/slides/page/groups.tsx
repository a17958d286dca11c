/** Draws a `groups` figure: servers with rings around them. `group-lines.ts` explains how it is written. */
import { drawBadge } from "../../../web/board/draw-row.ts"
import { parseGroupStep, type GroupedServer, type GroupStep } from "../group-lines.ts"

// The layout, in SVG units. The pitch is the distance from one server to the next.
const width = 1160
const height = 330
const pitch = 226
const serverY = 180
const ringHeight = 156

/** The second ring is lower and narrower than the first, so that both can be seen where they overlap. */
const ringStyles = [
  { colour: "var(--t1)", top: 108, reach: 106, labelY: 94 },
  { colour: "var(--t2)", top: 120, reach: 96, labelY: 312 },
] as const

export function Groups({ steps }: { readonly steps: readonly string[] }) {
  return (
    <div class="groups">
      {steps.map((step) => (
        <Step {...parseGroupStep(step)} />
      ))}
    </div>
  )
}

function Step({ caption, servers, rings }: GroupStep) {
  function xOf(id: string): number {
    const position = servers.findIndex((server) => server.id === id)
    return width / 2 + (position - (servers.length - 1) / 2) * pitch
  }

  const drawnRings = ringStyles.map(({ colour, top, reach, labelY }, i) => {
    const ring = rings[i]
    if (!ring) return undefined

    const left = xOf(ring.first) - reach
    const right = xOf(ring.last) + reach
    return (
      <g class={ring.doesHarm ? "ring harm" : "ring"} style={{ "--ring": colour }}>
        <rect x={left} y={top} width={right - left} height={ringHeight} rx={28} />
        <text x={(left + right) / 2} y={labelY}>
          {ring.label}
        </text>
      </g>
    )
  })

  return (
    <svg class="step" viewBox={`0 0 ${width} ${height}`} role="img" aria-label={caption}>
      <text x={width / 2} y={34} class="caption">
        {caption}
      </text>
      {drawnRings}
      {servers.map((server) => (
        <Server server={server} x={xOf(server.id)} />
      ))}
    </svg>
  )
}

function Server({ server, x }: { readonly server: GroupedServer; readonly x: number }) {
  const badge = drawBadge({ id: server.id, role: server.isLeader ? "leader" : undefined })

  return (
    <g transform={`translate(${x} ${serverY})`}>
      {server.isAfterPartition && <path d={`M${-pitch / 2} -72v168`} class="partition" />}
      <g class="drawing" transform="translate(0 -4) scale(2)" dangerouslySetInnerHTML={{ __html: badge }} />
      <text y={70}>{server.label}</text>
    </g>
  )
}
