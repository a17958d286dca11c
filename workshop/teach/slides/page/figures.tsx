/*
 * Draws a slide's figure, which is a paragraph of pictures, or is written as text in a `boxes` or `messages` code
 * block. A figure appears step by step: each picture is a step, and so is each line of `messages`, while in `boxes`, an
 * empty line starts the next one. A figure of the same kind in the slide's answer adds further steps.
 *
 *     Events in A give two new states               the step's caption
 *     to visit | B C | from A                       a label, the words in its boxes, and a remark
 *     n1 | A B                                      with a server's name as the label, that server and its log
 *
 *     n1 n2 n3                                      the servers, which an answer does not name again
 *     n1 -> n2: RequestVote, term 2                 `-x`: the message is lost
 *     n2: votes for n1
 *     n2 ~> n1: yes                                 a slow message, which left at its sender's first such event
 *     n2: terms 1 1 3                               its log
 *     n1: leads term 1 | n3: leads term 1           several things in one step
 *
 * A log in running text or in a table is written as inline code, `terms 1 1 3`, and is drawn too.
 */
import { render, type VNode } from "preact"
import { ServerRow } from "../../../pages/shared/board/board.tsx"
import { columnsFor, drawBadge, drawEntry, labelX } from "../../../pages/shared/board/draw-row.ts"
import { boxHeight } from "../../../pages/shared/board/shapes.ts"
import type { Figure } from "./steps.ts"

/** Replaces the written figure, and its continuation in the answer, with one element. */
export function drawFigure(slide: HTMLElement): Figure | undefined {
  const written = [...slide.querySelectorAll(":is(.pictures, pre:has(.boxes, .messages)):not(aside *)")]
  const [first] = written
  if (!first) return undefined

  const isInAnswer = (block: Element): boolean => block.closest("details") !== null
  const untilQuestion = written.filter((block) => !isInAnswer(block))
  const figure = drawAsOne(first, untilQuestion, written.filter(isInAnswer))

  // A figure that only the answer has gets the place that it would have had in the question: below the title.
  if (isInAnswer(first)) slide.querySelector("h3")?.after(figure.element)
  else first.before(figure.element)

  for (const block of written) block.remove()
  return figure
}

function drawAsOne(first: Element, untilQuestion: readonly Element[], inAnswer: readonly Element[]): Figure {
  if (first.matches(".pictures")) {
    const picturesIn = (blocks: readonly Element[]) => blocks.flatMap((block) => [...block.querySelectorAll("svg")])
    return stackPictures(picturesIn(untilQuestion), picturesIn(inAnswer))
  }

  const isCumulative = first.matches(":has(.messages)")
  const stepsIn = (blocks: readonly Element[]) =>
    blocks.flatMap((block) => block.textContent.trim().split(isCumulative ? "\n" : /\n\s*\n/))

  const texts = stepsIn([...untilQuestion, ...inAnswer])
  const isAboveText = first.matches(":has(~ :is(p, blockquote))")
  const element = toElement(
    isCumulative ? <Messages lines={texts} isAboveText={isAboveText} /> : <Boxes steps={texts} />,
  )

  const steps = [...element.querySelectorAll(".step")]
  const stepsInAnswer = steps.splice(Math.max(0, steps.length - stepsIn(inAnswer).length))
  return { element, steps: { untilQuestion: steps, inAnswer: stepsInAnswer }, isCumulative }
}

/** A picture that is flatter than this stands above the text, and any other beside it. */
const flatAspectRatio = 2.1

/** Gives the pictures one view box, so that they appear in the same place and at the same scale. */
function stackPictures(untilQuestion: readonly SVGSVGElement[], inAnswer: readonly SVGSVGElement[]): Figure {
  const pictures = [...untilQuestion, ...inAnswer]
  const width = Math.max(...pictures.map(({ viewBox }) => viewBox.baseVal.width))
  const height = Math.max(...pictures.map(({ viewBox }) => viewBox.baseVal.height))
  for (const picture of pictures) picture.setAttribute("viewBox", `0 0 ${width} ${height}`)

  const shape = width / height > flatAspectRatio ? "flat" : "upright"
  const element = toElement(<div class={`pictures ${shape}`} style={{ "--aspect-ratio": width / height }} />)
  element.append(...pictures)
  return { element, steps: { untilQuestion, inAnswer }, isCumulative: false }
}

export function drawInlineLogs(slide: HTMLElement): void {
  // The speaker view gets the notes without our styles, so a log stays text there.
  for (const code of slide.querySelectorAll(":not(pre) > code:not(aside *)")) {
    const terms = termsIn(code.textContent)
    if (terms) code.replaceWith(toElement(<InlineLog terms={terms} />))
  }
}

/** A figure is rendered only once, since its elements belong to reveal.js from then on. */
function toElement(figure: VNode): HTMLElement {
  const parent = document.createElement("div")
  render(figure, parent)

  if (!(parent.firstChild instanceof HTMLElement)) throw new Error("a figure must be an HTML element")
  return parent.firstChild
}

/** The terms in a text such as `terms 1 1 3`, or `undefined` if the text is something else. */
function termsIn(text: string): readonly number[] | undefined {
  return /^terms ([\d ]+)$/.exec(text)?.[1]?.split(" ").map(Number)
}

/** An entry of this width shows only its term. The pitch is the distance from one entry to the next. */
const entryWidth = 32
const entryPitch = 36

/** Draws a box for each entry. The log begins at x = 0, and its middle is at y = 0. */
function Log({ terms }: { readonly terms: readonly number[] }) {
  const entries = terms.map((term, i) => drawEntry({ term }, { x: i * entryPitch, width: entryWidth }, false))
  return <g class="drawing log" dangerouslySetInnerHTML={{ __html: entries.join("") }} />
}

function InlineLog({ terms }: { readonly terms: readonly number[] }) {
  const viewBox = `-2 ${-boxHeight / 2 - 2} ${terms.length * entryPitch} ${boxHeight + 4}`
  const label = `entries with the terms ${terms.join(", ")}`
  return (
    <span class="inline-log">
      <svg viewBox={viewBox} role="img" aria-label={label}>
        <Log terms={terms} />
      </svg>
    </span>
  )
}

function Boxes({ steps }: { readonly steps: readonly string[] }) {
  const figures = steps.map((step) => {
    const [caption = "", ...lines] = step.split("\n")
    return (
      <figure class="step">
        <figcaption>{caption}</figcaption>
        <table>
          <tbody>
            {lines.map((line) => (
              <BoxRow line={line} />
            ))}
          </tbody>
        </table>
      </figure>
    )
  })
  return <div class="boxes">{figures}</div>
}

function BoxRow({ line }: { readonly line: string }) {
  const [label = "", content = "", remark = ""] = line.split("|").map((cell) => cell.trim())
  const boxes = content.match(/\S+/g)?.map((word) => <i>{word}</i>)

  return (
    <tr>
      {!isServer(label) && <th>{label}</th>}
      <td>{isServer(label) ? <Server id={label} commands={content} /> : boxes}</td>
      <td class="remark">{remark}</td>
    </tr>
  )
}

const isServer = (name: string): boolean => /^n\d$/.test(name)

function Server({ id, commands }: { readonly id: string; readonly commands: string }) {
  const row = { id, log: { base: 0, entries: commands.split(" ").map((label) => ({ label })), commitIndex: 0 } }
  return <ServerRow row={row} columns={columnsFor([row], { left: labelX + 4 })} />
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
  return <g class="drawing" transform={`translate(${x} 28) scale(1.7)`} dangerouslySetInnerHTML={{ __html: badge }} />
}

// The layout of a `messages` figure, in SVG units.
const width = 1160
const top = 54

/** The steps move apart to fill the room that the slide has for them, within these limits. */
const stepHeights = { min: 46, max: 76 }
const roomForSteps = { aboveText: 330, alone: 500 }

/** Captures the server, the kind of arrow and the receiver (if it is a message), and the label. */
const stepLine = /^(\w+) ?(?:(->|-x|~>) (\w+))?: (.*)$/

interface MessagesProps {
  readonly lines: readonly string[]
  readonly isAboveText: boolean
}

function Messages({ lines: [head = "", ...lines], isAboveText }: MessagesProps) {
  const names = head.split(/\s+/)
  // A lifeline is the vertical line below a server's name, as in a sequence diagram.
  const margin = names.length === 2 ? 180 : 70
  const lifelineX = (name: string): number => margin + (names.indexOf(name) * (width - 2 * margin)) / (names.length - 1)

  /** The outermost servers' labels go on the inner side of their lifelines: 1 is right, -1 left, 0 centred. */
  function beside(name: string): number {
    if (name === names[0]) return 1
    return name === names.at(-1) ? -1 : 0
  }

  const room = isAboveText ? roomForSteps.aboveText : roomForSteps.alone
  const stepHeight = Math.min(stepHeights.max, Math.max(stepHeights.min, room / lines.length))
  const height = top + lines.length * stepHeight + 10
  const lifelines = names.map((name) => (
    <>
      <Name id={name} x={lifelineX(name)} />
      <path d={`M${lifelineX(name)} 56V${height}`} class="lifeline" />
    </>
  ))

  const stepY = (i: number): number => top + (i + 0.85) * stepHeight
  const events = lines.map((line) => line.split(" | "))
  const firstEventOf = (name: string): number => events.findIndex((step) => step.some((e) => e.startsWith(`${name}:`)))

  function drawEvent(event: string, y: number): VNode {
    const [, from = "", kind, to = "", label = ""] = stepLine.exec(event) ?? []
    const x = lifelineX(from)
    if (kind === undefined) return <LocalEvent x={x} y={y} side={beside(from)} label={label} />

    return (
      <>
        {kind === "~>" && <Detour x={x} from={stepY(firstEventOf(from))} to={y} side={-beside(from)} />}
        <Arrow from={x} to={lifelineX(to)} y={y} isLost={kind === "-x"} label={label} />
      </>
    )
  }

  const steps = events.map((step, i) => <g class="step">{step.map((event) => drawEvent(event, stepY(i)))}</g>)

  return (
    <div class="messages">
      <svg viewBox={`0 0 ${width} ${height}`} role="img">
        {lifelines}
        {steps}
      </svg>
    </div>
  )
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
  const start = from - 14 // the middle of the event's label
  const outside = x + side * 80
  return <path d={`M${x} ${start}C${outside} ${start} ${outside} ${to} ${x} ${to}`} class="arrow detour" />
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
