/*
 * Draws the figures written as text in a page's `boxes` and `messages` code blocks. A figure appears step by step: in
 * `boxes`, an empty line starts the next step; in `messages`, each line is a step. Raft's logs are never written by
 * hand: a slide shows them as pictures from `docs/pictures/`.
 *
 *     Events in A give two new states               the step's caption
 *     to visit | B C | from A                       a label, the words in its boxes, and a remark
 *     n1 | A B                                      with a server's name as the label, that server and its log
 *
 *     n1 n2 n3                                      the servers
 *     n1 -> n2: RequestVote, term 2                 `-x`: the message is lost
 *     n2: votes for n1
 */
import { rowView } from "../../../web/board/board-view.ts"
import { columnsFor, drawBadge, labelX } from "../../../web/board/draw-row.ts"
import { stepAttributes } from "../steps.ts"

export function drawFigures(parent: ParentNode): void {
  for (const code of parent.querySelectorAll("pre > code")) {
    if (!code.parentElement) continue

    const text = code.innerHTML.trimEnd().replaceAll("&gt;", ">")
    if (code.classList.contains("boxes")) code.parentElement.outerHTML = drawBoxes(text)
    else if (code.classList.contains("messages")) code.parentElement.outerHTML = drawMessages(text)
  }
}

function drawBoxes(text: string): string {
  const parts = text.split(/\n\s*\n/)
  const steps = parts.map((part, i) => {
    const [caption = "", ...lines] = part.split("\n")
    const rows = lines.map(drawBoxRow)
    return `<figure ${stepAttributes(i, parts.length)}><figcaption>${caption}</figcaption><table>${rows.join("")}</table></figure>`
  })
  return `<div class="boxes">${steps.join("")}</div>`
}

function drawBoxRow(line: string): string {
  const [label = "", words = "", remark = ""] = line.split("|").map((cell) => cell.trim())
  const cells = isServer(label)
    ? `<td>${drawServer(label, words)}</td>`
    : `<th>${label}</th><td>${words.replace(/(\S+)\s*/g, "<i>$1</i>")}</td>`
  return `<tr>${cells}<td class="remark">${remark}</td></tr>`
}

const isServer = (name: string): boolean => /^n\d$/.test(name)

function drawServer(id: string, commands: string): string {
  const row = { id, log: { base: 0, entries: commands.split(" ").map((label) => ({ label })), commitIndex: 0 } }
  return rowView(row, columnsFor([row], { left: labelX + 4 })).text
}

const drawName = (id: string, x: number): string =>
  isServer(id)
    ? `<g class="drawing" transform="translate(${x} 28) scale(1.7)">${drawBadge({ id })}</g>`
    : `<text x="${x}" y="40" font-weight="700">${id}</text>`

// The layout of a `messages` figure, in SVG units.
const width = 1160
const top = 58
const stepHeight = 58

/** Captures the server, the kind of arrow and the receiver (if it is a message), and the label. */
const stepLine = /^(\w+) ?(?:(->|-x) (\w+))?: (.*)$/

function drawMessages(text: string): string {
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
  const lifelines = names.map(
    (name) => `${drawName(name, lifelineX(name))}<path d="M${lifelineX(name)} 56V${height}" class="lifeline"/>`,
  )

  const steps = lines.map((line, i) => {
    const y = top + (i + 0.6) * stepHeight
    const [, from = "", kind, to = "", what = ""] = stepLine.exec(line) ?? []
    const drawn =
      kind === undefined
        ? `<text x="${lifelineX(from) + beside(from) * 14}" y="${y + 8}" class="local-event beside${beside(from)}">${what}</text>`
        : arrow(lifelineX(from), lifelineX(to), y, kind === "-x", what)
    return `<g class="${i === 0 ? "" : "fragment"}">${drawn}</g>`
  })

  return `<div class="messages"><svg viewBox="0 0 ${width} ${height}" role="img">${lifelines.join("")}${steps.join("")}</svg></div>`
}

function arrow(from: number, to: number, y: number, isLost: boolean, label: string): string {
  const forward = Math.sign(to - from)
  const end = isLost ? from + (to - from) * 0.6 : to - 3 * forward

  const tip = isLost
    ? `<text x="${end}" y="${y + 13}" class="lost">✕</text>`
    : `<path d="M${end} ${y}l${-20 * forward} -9v18z" class="tip"/>`
  const line = `<path d="M${from} ${y}H${end - 12 * forward}" class="arrow"/>`
  return `${line}${tip}<text x="${(from + to) / 2}" y="${y - 14}" class="message-text">${label}</text>`
}
