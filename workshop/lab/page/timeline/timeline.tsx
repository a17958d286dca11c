/** The whole run as a space-time diagram, with a lane for each server. The reader drags it to move through the run. */
import type { TargetedPointerEvent } from "preact"
import { termStyle } from "../../../web/board/shapes.ts"
import { layOutTimeline, type Lane, type TimelineLayout } from "../../timeline-layout.ts"
import { describeStep } from "../../trace/headline.ts"
import type { LabProps } from "../lab-session.ts"
import { useSize } from "../use-size.ts"

/** Free play has no end, so its timeline grows by this many steps at a time. */
const stepsPerExtension = 30

export function Timeline({ view, session }: LabProps) {
  const [ref, size] = useSize()
  const { at, states, replay, findings, mode } = view
  const last = replay.states.length - 1
  const length = mode === "free play" ? stepsPerExtension * Math.ceil((last + 1) / stepsPerExtension) : last

  const failure = replay.test?.failure ? last : undefined
  const pins = { mistake: findings.mistake?.at, violation: findings.violation?.at ?? failure }
  const layout = layOutTimeline({ states, length, at, ...pins, ...size })

  function drag(event: TargetedPointerEvent<HTMLDivElement>): void {
    const { currentTarget, pointerId, clientX, type } = event
    if (type === "pointerdown") currentTarget.setPointerCapture(pointerId)
    if (!currentTarget.hasPointerCapture(pointerId)) return

    session.goTo(layout.stepAt(clientX - currentTarget.getBoundingClientRect().left))
  }

  return (
    <div
      id="timeline"
      ref={ref}
      style={`--lanes:${layout.lanes.length}`}
      role="slider"
      tabindex={0}
      aria-label="Step"
      aria-valuemin={0}
      aria-valuemax={last}
      aria-valuenow={at}
      aria-valuetext={`${at} of ${last}: ${describeStep(replay.states, at)}`}
      onPointerDown={drag}
      onPointerMove={drag}
    >
      {size.width > 0 && <Diagram layout={layout} height={size.height} />}
    </div>
  )
}

function Diagram({ layout, height }: { readonly layout: TimelineLayout; readonly height: number }) {
  const { lanes, arrows, markers, pins, barHeight } = layout

  return (
    <svg aria-hidden="true">
      {arrows.map(({ step, from, to, kind }) => (
        <line key={step} class={`arrow ${kind}`} x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
      ))}
      {arrows.map(({ step, to, kind }) => (
        <circle key={step} class={`tip ${kind}`} cx={to.x} cy={to.y} r={3} />
      ))}
      {lanes.map((lane) => (
        <Periods key={lane.id} lane={lane} barHeight={barHeight} />
      ))}
      {markers.map(({ x, kind }) => (
        <line key={`${kind} ${x}`} class={`marker ${kind}`} x1={x} x2={x} y1={18} y2={height} />
      ))}
      {lanes.map(({ id, y, labels }) =>
        labels.map(({ x, width, text, kind, term }) => (
          <g key={`${id} ${x}`} class={`label ${kind}`} style={termStyle(term)}>
            <rect
              x={x - width / 2}
              y={y - barHeight / 2}
              width={width}
              height={barHeight}
              rx={kind === "command" ? 4 : 0}
            />
            <text x={x} y={y + 4}>
              {text}
            </text>
          </g>
        )),
      )}
      {pins.map(({ x, width, text, kind }) => (
        <g key={`${kind} ${x}`} class={`label pin ${kind}`}>
          <rect x={x - width / 2} y={1} width={width} height={18} rx={9} />
          <text x={x} y={14}>
            {text}
          </text>
        </g>
      ))}
    </svg>
  )
}

/** A leader is a bar, a candidate a dashed line, and a follower a plain one. Each has the colour of its term. */
function Periods({ lane: { id, y, periods }, barHeight }: { readonly lane: Lane; readonly barHeight: number }) {
  return (
    <g>
      <text class="name" x={0} y={y + 4}>
        {id}
      </text>
      {periods.map(({ left, right, role, term }) => (
        <line
          key={left}
          class={`period ${role}`}
          style={termStyle(term)}
          stroke-width={role === "leader" ? barHeight : 2}
          x1={left}
          x2={right}
          y1={y}
          y2={y}
        />
      ))}
    </g>
  )
}
