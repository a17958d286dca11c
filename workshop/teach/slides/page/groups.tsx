/*
 * Draws a `groups` figure: servers in a row, with a ring around one or two groups of them, such as two majorities. An
 * empty line starts the next step.
 *
 *     Each side elects a leader                     the step's caption
 *     n1*: old list | n2 || n3*: new list | n4      the servers and their labels; * is a crown, and || a partition
 *     n1 to n2: two of three                        a ring from one server to another, with its label above
 *     ! n3 to n4: …                                 a second one, with its label below; ! means that it does harm
 */
import { drawBadge } from "../../../web/board/draw-row.ts"

// The layout, in SVG units.
const width = 1160
const height = 330
const pitch = 226
const middle = 180

/** The second ring is lower and narrower than the first, so that both can be seen where they overlap. */
const ringStyles = [
  { colour: "t1", top: middle - 72, halfWidth: 106, labelY: middle - 86 },
  { colour: "t2", top: middle - 60, halfWidth: 96, labelY: middle + 132 },
] as const
const ringHeight = 156

const serverPattern = /(?<partition>\|\| )?(?<id>n\d)(?<crown>\*)?(?:: (?<label>[^|]+))?/g
const ringPattern = /^(?<harm>! )?(?<first>n\d) to (?<last>n\d): (?<label>.+)$/

export function Groups({ steps }: { readonly steps: readonly string[] }) {
  return (
    <div class="groups">
      {steps.map((step) => (
        <Step lines={step.split("\n")} />
      ))}
    </div>
  )
}

function Step({ lines: [caption, row = "", ...rings] }: { readonly lines: readonly string[] }) {
  const servers = [...row.matchAll(serverPattern)].map(({ groups = {} }) => groups)

  function xOf(id: string | undefined): number {
    const position = servers.findIndex((server) => server.id === id)
    return width / 2 + (position - (servers.length - 1) / 2) * pitch
  }

  const drawnRings = ringStyles.map(({ colour, top, halfWidth, labelY }, i) => {
    const ring = ringPattern.exec(rings[i] ?? "")?.groups
    if (!ring) return undefined

    const left = xOf(ring.first) - halfWidth
    const right = xOf(ring.last) + halfWidth
    return (
      <g class={ring.harm ? "ring harm" : "ring"} style={{ "--ring": `var(--${colour})` }}>
        <rect x={left} y={top} width={right - left} height={ringHeight} rx={28} />
        <text x={(left + right) / 2} y={labelY}>
          {ring.label}
        </text>
      </g>
    )
  })

  const drawnServers = servers.map(({ partition, id = "", crown, label }) => {
    const badge = drawBadge({ id, role: crown ? "leader" : undefined })
    return (
      <g transform={`translate(${xOf(id)} ${middle})`}>
        {partition && <path d={`M${-pitch / 2} -110v240`} class="partition" />}
        <g class="drawing" transform="translate(0 -4) scale(2)" dangerouslySetInnerHTML={{ __html: badge }} />
        <text y={70}>{label}</text>
      </g>
    )
  })

  return (
    <svg class="step" viewBox={`0 0 ${width} ${height}`} role="img" aria-label={caption}>
      <text x={width / 2} y={34} class="caption">
        {caption}
      </text>
      {drawnRings}
      {drawnServers}
    </svg>
  )
}
