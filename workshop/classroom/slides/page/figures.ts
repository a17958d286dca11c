/*
 * Draws the figures written as text in a page's `logs` and `messages` code blocks. A figure appears step by step: in `logs`,
 * an empty line starts the next step; in `messages`, each line is a step.
 *
 *     The term 3 leader copies an old entry         the step's caption
 *     n1 leads | 1* 2+ | has both                   a server, the terms in its log, a remark
 *
 * After a term, `*` means committed, `+` new, `!` lost. `[3:2]` is a snapshot with last index 3 and last term 2.
 *
 *     n1 n2 n3                                      the servers
 *     n1 -> n2: RequestVote, term 2                 `-x`: the message is lost
 *     n2: votes for n1
 */

export function drawFigures(below: ParentNode): void {
  for (const code of below.querySelectorAll("pre > code")) {
    const text = code.innerHTML.trimEnd().replaceAll("&gt;", ">")
    const drawn = code.classList.contains("logs")
      ? drawLogs(text)
      : code.classList.contains("messages")
        ? drawMessages(text)
        : undefined
    if (drawn !== undefined && code.parentElement) code.parentElement.outerHTML = drawn
  }
}

function drawLogs(text: string): string {
  const parts = text.split(/\n\s*\n/)
  const steps = parts.map((part, i) => {
    const lines = part.split("\n")
    const caption = lines[0]?.includes("|") === true ? "" : `<figcaption>${lines.shift() ?? ""}</figcaption>`
    const rows = lines.map((line) => line.split("|").map((cell) => cell.trim()))
    const isLog = rows.every(([, log = ""]) => !/[a-z]/i.test(log)) // a figure with words in its cells is not a log and has no indexes
    const longest = isLog ? Math.max(...rows.map(([, log = ""]) => lengthOf(log))) : 0
    const indexes = Array.from({ length: longest }, (_, n) => `<i class="index">${n + 1}</i>`)
    const body = rows.map(([name = "", log = "", remark = ""]) => {
      return `<tr><th>${name}</th><td>${wordsOf(log).map(entry).join("")}</td><td class="remark">${remark}</td></tr>`
    })
    // Each step replaces the previous one.
    const shown =
      parts.length === 1
        ? ""
        : i === 0
          ? "fragment fade-out"
          : `fragment ${i < parts.length - 1 ? "current-visible" : ""}`
    return `<figure class="step ${shown}" data-fragment-index="${Math.max(0, i - 1)}">${caption}
      <table><tr><th></th><td>${indexes.join("")}</td><td></td></tr>${body.join("")}</table></figure>`
  })
  return `<div class="logs">${steps.join("")}</div>`
}

const marks: Readonly<Record<string, string>> = { "*": "committed", "+": "new", "!": "lost" }

const wordsOf = (log: string): readonly string[] => log.match(/\S+/g) ?? []

const lengthOf = (log: string): number =>
  wordsOf(log).reduce((sum, word) => sum + Number(/^\[(\d+):/.exec(word)?.[1] ?? 1), 0)

function entry(word: string): string {
  const [, last, snapshot] = /^\[(\d+):(\d+)\]$/.exec(word) ?? []
  if (last !== undefined) return `<i class="snapshot" style="--length: ${last}">term ${snapshot ?? ""}</i>`
  const [, what = "", mark = ""] = /^(.*?)([*+!]?)$/.exec(word) ?? []
  const term = /^\d+$/.test(what) ? `style="--term: var(--t${what})"` : ""
  return `<i class="entry ${marks[mark] ?? ""}" ${term}>${what === "." ? "" : what}</i>`
}

const [width, top, gap] = [1160, 44, 58]

function drawMessages(text: string): string {
  const [head = "", ...lines] = text.split("\n")
  const names = head.split(/\s+/)
  const at = (name: string): number => ((names.indexOf(name) + 0.5) * width) / names.length
  /** Labels for the first and last servers go on the inner side of their lanes. */
  const beside = (name: string): number => (name === names[0] ? 1 : name === names.at(-1) ? -1 : 0)
  const height = top + lines.length * gap + 10
  const lanes = names.map(
    (name) =>
      `<text x="${at(name)}" y="28" class="name">${name}</text><path d="M${at(name)} 40V${height}" class="lane"/>`,
  )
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
