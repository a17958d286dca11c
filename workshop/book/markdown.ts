/**
 * Parses a Markdown file, and extracts what the book and the documentation's tests need: its title, links, anchors,
 * images and code.
 */
import MarkdownIt, { type Token } from "markdown-it"

/** Text from a Markdown file, with its 1-based line number. */
export interface TextWithLine {
  readonly line: number
  readonly text: string
}

/** A fenced block. */
interface Fence {
  /** The line number of the opening ```. */
  readonly line: number
  /** The word after the ```, e.g. `console`. */
  readonly language: string
  readonly lines: readonly TextWithLine[]
  /** The comment on the preceding line, if any: `run` for `<!-- run -->`. */
  readonly comment: string | undefined
}

/** The parts of a Markdown file that tests can check. */
export interface Document {
  /** Relative to the repository root. */
  readonly path: string
  /** The first heading, without its markup. */
  readonly title: string
  /** The document's first sentences, without markup. They are shown in the preview of a link. */
  readonly summary: string
  /** All anchors that a link can use: headings, and HTML elements with an `id`. */
  readonly anchors: ReadonlySet<string>
  /** Link targets. */
  readonly links: readonly TextWithLine[]
  /** Image paths. */
  readonly pictures: readonly TextWithLine[]
  readonly fences: readonly Fence[]
  /** Inline code spans. */
  readonly code: readonly TextWithLine[]
}

const parser = new MarkdownIt({ html: true })
parser.normalizeLink = (address) => address // leaves URLs unchanged

export function parseDocument(path: string, markdown: string): Document {
  const blocks = parser.parse(markdown, {})
  const headings: string[] = []
  const found: Record<"href" | "src" | "id" | "code", TextWithLine[]> = { href: [], src: [], id: [], code: [] }
  const fences: Fence[] = []
  let line = 1

  const collect = (token: Token): void => {
    const { type, content } = token
    if (type === "softbreak" || type === "hardbreak") line++
    if (type === "code_inline") found.code.push({ line, text: content })

    for (const [name, text = ""] of attributesOf(token)) {
      if (name === "href" || name === "src" || name === "id") found[name].push({ line, text })
    }
  }

  for (const [i, block] of blocks.entries()) {
    if (block.map) line = block.map[0] + 1
    const before = blocks[i - 1]
    if (before?.type === "heading_open") headings.push(textOf(block))
    if (block.type === "fence") fences.push(fenceOf(block, line, before))

    collect(block)
    block.children?.forEach(collect)
  }

  return {
    path,
    title: headings[0] ?? path,
    summary: summaryOf(blocks),
    anchors: new Set([...anchorsOf(headings), ...found.id.map(({ text }) => text)]),
    links: found.href,
    pictures: found.src,
    fences,
    code: found.code,
  }
}

/** Returns pairs of a name and a value. The parser does not look into raw HTML, so its attributes are matched here. */
function attributesOf({ type, content, attrs }: Token): readonly (readonly string[])[] {
  if (attrs) return attrs.map((pair) => pair.map(String))
  if (!type.startsWith("html")) return []
  return [...content.matchAll(/\s(\w+)="([^"]+)"/g)].map((match) => match.slice(1))
}

/** Text without its markup. */
export function textOf(inline: Token | undefined): string {
  return (inline?.children ?? []).map(({ type, content }) => (type === "softbreak" ? " " : content)).join("")
}

const maxSummaryLength = 250

/** Returns the first sentences of the document's first paragraph. */
function summaryOf(blocks: readonly Token[]): string {
  const paragraph = blocks.find((_, i) => blocks[i - 1]?.type === "paragraph_open")
  const [first = "", ...others] = textOf(paragraph).split(/(?<=[.?]) /)

  let summary = first
  for (const sentence of others) {
    const longer = `${summary} ${sentence}`
    if (longer.length > maxSummaryLength) break
    summary = longer
  }
  return summary
}

function fenceOf({ info, content }: Token, line: number, before: Token | undefined): Fence {
  const lines = content.replace(/\n$/, "").split("\n")
  const htmlBefore = before?.type === "html_block" ? before.content : ""

  return {
    line,
    language: info.trim(),
    lines: lines.map((text, i) => ({ line: line + 1 + i, text })),
    comment: /<!--\s*(.*?)\s*-->\s*$/.exec(htmlBefore)?.[1],
  }
}

/**
 * Returns the anchor that GitHub generates for a heading. The site uses the same anchors, so that links work in both
 * places.
 * @param text  the heading without its markup
 */
export function anchorOf(text: string): string {
  return text
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}\p{Pc} -]/gu, "")
    .replaceAll(" ", "-")
}

/**
 * Returns the anchors of all headings. If several have the same text, the later anchors get a number: `rules`,
 * `rules-1`.
 */
function anchorsOf(headings: readonly string[]): ReadonlySet<string> {
  const anchors = new Set<string>()

  for (const first of headings.map(anchorOf)) {
    let anchor = first
    for (let n = 1; anchors.has(anchor); n++) anchor = `${first}-${n}`
    anchors.add(anchor)
  }

  return anchors
}
