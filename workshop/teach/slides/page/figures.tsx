/*
 * Draws the figures written as text in a page's `boxes` and `messages` code blocks. A figure appears step by step: in
 * `boxes`, an empty line starts the next step; in `messages`, each line is a step. A log in running text or in a
 * table is written as inline code, `terms 1 1 3`, and is drawn too. A whole cluster is a picture from
 * `docs/assets/pictures/`.
 *
 *     Events in A give two new states               the step's caption
 *     to visit | B C | from A                       a label, the words in its boxes, and a remark
 *     n1 | A B                                      with a server's name as the label, that server and its log
 *
 *     n1 n2 n3                                      the servers
 *     n1 -> n2: RequestVote, term 2                 `-x`: the message is lost
 *     n2: votes for n1
 *     n2: terms 1 1 3                               its log
 */
import { render, type VNode } from "preact"
import { ServerRow } from "../../../pages/shared/board/board.tsx"
import { columnsFor, drawBadge, drawEntry, labelX } from "../../../pages/shared/board/draw-row.ts"
import { boxHeight } from "../../../pages/shared/board/shapes.ts"
import { stepAttributes } from "../steps.ts"

export function drawFigures(parent: ParentNode): void {
  for (const code of parent.querySelectorAll("pre > code")) {
    if (!code.parentElement) continue

    const text = code.textContent.trimEnd()
    if (code.classList.contains("boxes")) replace(code.parentElement, <Boxes text={text} />)
    else if (code.classList.contains("messages")) replace(code.parentElement, <Messages text={text} />)
  }

  // The speaker view gets the notes without our styles, so a log stays text there.
  for (const code of parent.querySelectorAll(":not(pre) > code:not(aside *)")) {
    const terms = termsIn(code.textContent)
    if (terms) replace(code, <InlineLog terms={terms} />)
  }
}

/** A figure is rendered only once, since its elements belong to reveal.js from then on. */
function replace(element: Element, figure: VNode): void {
  const rendered = document.createDocumentFragment()
  render(figure, rendered)
  element.replaceWith(rendered)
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
    <svg class="inline-log" viewBox={viewBox} role="img" aria-label={label}>
      <Log terms={terms} />
    </svg>
  )
}

function Boxes({ text }: { readonly text: string }) {
  const parts = text.split(/\n\s*\n/)
  const steps = parts.map((part, i) => {
    const [caption = "", ...lines] = part.split("\n")
    return (
      <figure {...stepAttributes(i, parts.length)}>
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
  return <div class="boxes">{steps}</div>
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
const top = 58
const stepHeight = 58

/** Captures the server, the kind of arrow and the receiver (if it is a message), and the label. */
const stepLine = /^(\w+) ?(?:(->|-x) (\w+))?: (.*)$/

function Messages({ text }: { readonly text: string }) {
  const [head = "", ...lines] = text.split("\n")
  const names = head.split(/\s+/)
  // A lifeline is the vertical line below a server's name, as in a sequence diagram.
  const lifelineX = (name: string): number => ((names.indexOf(name) + 0.5) * width) / names.length

  /** The outermost servers' labels go on the inner side of their lifelines: 1 is right, -1 left, 0 centred. */
  function beside(name: string): number {
    if (name === names[0]) return 1
    return name === names.at(-1) ? -1 : 0
  }

  const height = top + lines.length * stepHeight + 10
  const lifelines = names.map((name) => (
    <>
      <Name id={name} x={lifelineX(name)} />
      <path d={`M${lifelineX(name)} 56V${height}`} class="lifeline" />
    </>
  ))

  const steps = lines.map((line, i) => {
    const y = top + (i + 0.6) * stepHeight
    const [, from = "", kind, to = "", label = ""] = stepLine.exec(line) ?? []
    return (
      <g class={i === 0 ? undefined : "fragment"}>
        {kind === undefined ? (
          <LocalEvent x={lifelineX(from)} y={y} side={beside(from)} label={label} />
        ) : (
          <Arrow from={lifelineX(from)} to={lifelineX(to)} y={y} isLost={kind === "-x"} label={label} />
        )}
      </g>
    )
  })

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
      <text x={anchor} y={y + 8} class={`local-event beside${side}`}>
        {label}
      </text>
    )
  }

  const scale = 1.3
  const logWidth = terms.length * entryPitch * scale
  const left = anchor - (logWidth * (1 - side)) / 2
  return (
    <g transform={`translate(${left} ${y}) scale(${scale})`}>
      <Log terms={terms} />
    </g>
  )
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
  const end = isLost ? from + (to - from) * 0.6 : to - 3 * forward

  return (
    <>
      <path d={`M${from} ${y}H${end - 12 * forward}`} class="arrow" />
      {isLost ? (
        <text x={end} y={y + 13} class="lost">
          ✕
        </text>
      ) : (
        <path d={`M${end} ${y}l${-20 * forward} -9v18z`} class="tip" />
      )}
      <text x={(from + to) / 2} y={y - 14} class="message-text">
        {label}
      </text>
    </>
  )
}
