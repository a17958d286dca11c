/*
 * Draws the figures written as text in a page's `boxes` and `messages` code blocks. A figure appears step by step: in `boxes`,
 * an empty line starts the next step; in `messages`, each line is a step. Raft's logs are never written by hand: a slide shows
 * them as pictures from `docs/pictures/`.
 *
 *     Events in A give two new states               the step's caption
 *     to visit | B C | from A                       a label, the words in its boxes, a remark. A server's name gives a row of the board
 *
 *     n1 n2 n3                                      the servers
 *     n1 -> n2: RequestVote, term 2                 `-x`: the message is lost
 *     n2: votes for n1
 */
import { rowView } from "../../../web/board/board-view.ts"
import { columnsFor, drawBadge, labelX } from "../../../web/board/draw-row.ts"
import { stepAttributes } from "../steps.ts"

export function drawFigures(below: ParentNode): void {
  for (const code of below.querySelectorAll("pre > code")) {
    const text = code.innerHTML.trimEnd().replaceAll("&gt;", ">")
    const drawn = code.classList.contains("boxes")
      ? drawBoxes(text)
      : code.classList.contains("messages")
        ? drawMessages(text)
        : undefined
    if (drawn !== undefined && code.parentElement) code.parentElement.outerHTML = drawn
  }
}

function drawBoxes(text: string): string {
  const parts = text.split(/\n\s*\n/)
  const steps = parts.map((part, i) => {
    const [caption = "", ...lines] = part.split("\n")
    const rows = lines.map((line) => {
      const [label = "", words = "", remark = ""] = line.split("|").map((cell) => cell.trim())
      const cells = isServer(label)
        ? `<td>${drawServer(label, words)}</td>`
        : `<th>${label}</th><td>${words.replace(/(\S+)\s*/g, "<i>$1</i>")}</td>`
      return `<tr>${cells}<td class="remark">${remark}</td></tr>`
    })
    return `<figure ${stepAttributes(i, parts.length)}><figcaption>${caption}</figcaption><table>${rows.join("")}</table></figure>`
  })
  return `<div class="boxes">${steps.join("")}</div>`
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

const width = 1160
const top = 58
const gap = 58

function drawMessages(text: string): string {
  const [head = "", ...lines] = text.split("\n")
  const names = head.split(/\s+/)
  const at = (name: string): number => ((names.indexOf(name) + 0.5) * width) / names.length
  /** Labels for the first and last servers go on the inner side of their lanes. */
  const beside = (name: string): number => (name === names[0] ? 1 : name === names.at(-1) ? -1 : 0)
  const height = top + lines.length * gap + 10
  const lanes = names.map((name) => `${drawName(name, at(name))}<path d="M${at(name)} 56V${height}" class="lane"/>`)
  const steps = lines.map((line, i) => {
    const y = top + (i + 0.6) * gap
    const [, from = "", kind, to = "", what = ""] = /^(\w+) ?(?:(->|-x) (\w+))?: (.*)$/.exec(line) ?? []
    const drawn =
      kind === undefined
        ? `<text x="${at(from) + beside(from) * 14}" y="${y + 8}" class="does beside${beside(from)}">${what}</text>`
        : arrow(at(from), at(to), y, kind === "-x", what)
    return `<g class="${i === 0 ? "" : "fragment"}">${drawn}</g>`
  })
  return `<div class="messages"><svg viewBox="0 0 ${width} ${height}" role="img">${lanes.join("")}${steps.join("")}</svg></div>`
}

function arrow(from: number, to: number, y: number, isLost: boolean, label: string): string {
  const forward = Math.sign(to - from)
  const end = isLost ? from + (to - from) * 0.6 : to - 3 * forward
  const tip = isLost
    ? `<text x="${end}" y="${y + 13}" class="lost">✕</text>`
    : `<path d="M${end} ${y}l${-20 * forward} -9v18z" class="tip"/>`
  const line = `<path d="M${from} ${y}H${end - 12 * forward}" class="arrow"/>`
  return `${line}${tip}<text x="${(from + to) / 2}" y="${y - 14}" class="says">${label}</text>`
}
