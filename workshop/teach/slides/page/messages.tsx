/** Draws a `messages` figure as a sequence diagram. `message-lines.ts` explains how it is written. */
import { drawBadge } from "../../../web/board/draw-row.ts"
import { parseHead, parseStep, type FigureEvent } from "../message-lines.ts"
import { isServer } from "./boxes.tsx"
import { entryPitch, Log, termsIn } from "./logs.tsx"

// The layout, in SVG units.
const width = 1160
const top = 54

/** The room beside the outermost lifelines. Two servers move closer together, or their arrows would be very long. */
const margins = { twoServers: 180, moreServers: 70 }

/** The steps move apart to fill the room that the slide has for them, within these limits. */
const stepHeights = { min: 46, max: 64 }
const roomForSteps = { aboveText: 330, alone: 500 }

interface MessagesProps {
  readonly lines: readonly string[]
  readonly isAboveText: boolean
}

export function Messages({ lines: [head = "", ...lines], isAboveText }: MessagesProps) {
  const room = isAboveText ? roomForSteps.aboveText : roomForSteps.alone
  const stepHeight = Math.min(stepHeights.max, Math.max(stepHeights.min, room / lines.length))
  const height = top + lines.length * stepHeight + 10

  const { names, machine } = parseHead(head)
  const diagram: Diagram = { names, steps: lines.map(parseStep), stepHeight }

  const lifelines = diagram.names.map((name) => (
    <>
      <Name id={name} x={lifelineX(diagram, name)} />
      <path d={`M${lifelineX(diagram, name)} 60V${height}`} class="lifeline" />
    </>
  ))

  const steps = diagram.steps.map((events, i) => (
    <g class="step">
      {events.map((event) => (
        <g class={event.doesHarm ? "harm" : undefined}>
          <DrawnEvent diagram={diagram} event={event} y={stepY(diagram, i)} />
        </g>
      ))}
    </g>
  ))

  return (
    <div class="messages">
      <svg viewBox={`0 0 ${width} ${height}`} role="img">
        {machine.length > 0 && <Machine xs={machine.map((name) => lifelineX(diagram, name))} height={height} />}
        {lifelines}
        {steps}
      </svg>
    </div>
  )
}

interface Diagram {
  readonly names: readonly string[]
  readonly steps: readonly (readonly FigureEvent[])[]
  readonly stepHeight: number
}

/** A lifeline is the vertical line below a server's name. */
function lifelineX({ names }: Diagram, name: string): number {
  const margin = names.length === 2 ? margins.twoServers : margins.moreServers
  const spacing = (width - 2 * margin) / (names.length - 1)
  return margin + names.indexOf(name) * spacing
}

/** The height of a step's arrow, which is low in its row because the label stands above it. */
const stepY = ({ stepHeight }: Diagram, step: number): number => top + (step + 0.85) * stepHeight

/** The outermost servers' labels go on the inner side of their lifelines: 1 is right, -1 left, 0 centred. */
function innerSide({ names }: Diagram, name: string): number {
  if (name === names[0]) return 1
  return name === names.at(-1) ? -1 : 0
}

function firstLocalStep({ steps }: Diagram, name: string): number {
  return steps.findIndex((events) => events.some(({ kind, from }) => kind === "local" && from === name))
}

interface DrawnEventProps {
  readonly diagram: Diagram
  readonly event: FigureEvent
  readonly y: number
}

function DrawnEvent({ diagram, event, y }: DrawnEventProps) {
  const x = lifelineX(diagram, event.from)
  const side = innerSide(diagram, event.from)
  if (event.kind === "local") return <LocalEvent x={x} y={y} side={side} label={event.label} />

  const arrow = (
    <Arrow from={x} to={lifelineX(diagram, event.to)} y={y} isLost={event.kind === "lost"} label={event.label} />
  )

  // A slow message leaves at the middle of the label of its sender's first local event.
  const isSlow = event.kind === "slow"
  const sentAt = isSlow ? stepY(diagram, firstLocalStep(diagram, event.from)) - 14 : y

  return (
    <>
      <circle cx={x} cy={sentAt} r={7} class="tip" />
      {isSlow && <Detour x={x} from={sentAt} to={y} side={-side} />}
      {arrow}
    </>
  )
}

/** A backdrop for the lifelines at `xs`, which are parts of one machine. */
function Machine({ xs, height }: { readonly xs: readonly number[]; readonly height: number }) {
  const left = Math.min(...xs) - margins.moreServers
  const right = Math.max(...xs) + margins.moreServers
  return <rect x={left} width={right - left} height={height} rx={20} class="machine" />
}

function Name({ id, x }: { readonly id: string; readonly x: number }) {
  if (!isServer(id)) {
    return (
      <text x={x} y={40} font-weight="700">
        {id}
      </text>
    )
  }

  const badge = drawBadge({ id })
  return <g class="drawing" transform={`translate(${x} 30) scale(1.9)`} dangerouslySetInnerHTML={{ __html: badge }} />
}

interface LocalEventProps {
  readonly x: number
  readonly y: number
  /** Which side of the lifeline at `x` it is on: 1 is right, -1 left, 0 centred. */
  readonly side: number
  readonly label: string
}

function LocalEvent({ x, y, side, label }: LocalEventProps) {
  const anchor = x + side * 14
  const terms = termsIn(label)
  if (!terms) {
    return (
      <text x={anchor} y={y - 4} class={`local-event beside${side}`}>
        {label}
      </text>
    )
  }

  const scale = 1.2
  const logWidth = terms.length * entryPitch * scale
  const left = anchor - (logWidth * (1 - side)) / 2
  return (
    <g transform={`translate(${left} ${y - 14}) scale(${scale})`}>
      <Log terms={terms} />
    </g>
  )
}

interface DetourProps {
  readonly x: number
  /** The heights at which the message is sent, and at which its arrow begins. */
  readonly from: number
  readonly to: number
  /** 1 is right of the lifeline at `x`, and -1 left. Only the outermost lifelines have room for a detour. */
  readonly side: number
}

/** The time that a slow message spends in the network, drawn outside the figure so that it crosses no label. */
function Detour({ x, from, to, side }: DetourProps) {
  const outside = x + side * 80
  return <path d={`M${x} ${from}C${outside} ${from} ${outside} ${to} ${x} ${to}`} class="arrow detour" />
}

interface ArrowProps {
  readonly from: number
  readonly to: number
  readonly y: number
  readonly isLost: boolean
  readonly label: string
}

function Arrow({ from, to, y, isLost, label }: ArrowProps) {
  const forward = Math.sign(to - from)
  const end = isLost ? to - 50 * forward : to - 3 * forward

  return (
    <>
      <text x={(from + to) / 2} y={y - 11} class="message-text">
        {label}
      </text>
      <path d={`M${from} ${y}H${end - 12 * forward}`} class="arrow" />
      {isLost ? (
        <text x={end} y={y + 13} class="lost">
          ✕
        </text>
      ) : (
        <path d={`M${end} ${y}l${-20 * forward} -9v18z`} class="tip" />
      )}
    </>
  )
}
