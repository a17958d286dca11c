/** Fits several blocks of text on one screen by shortening the longest. */
import { stripVTControlCharacters } from "node:util"
import { columns, count, dim } from "./style.ts"

export interface Block {
  /** The number of lines when it is shown in full. */
  readonly size: number
  /** The block is never shortened to fewer lines than this, unless the screen is too small even for that. */
  readonly minLines: number
  /** A block with twice the weight keeps twice as many lines. */
  readonly weight: number
  /** Returns exactly `size` lines. */
  shortenedTo(size: number): readonly string[]
}

/** A block that loses its last lines. By default, it loses none. */
export function block(lines: readonly string[], { minLines = lines.length, weight = 1 } = {}): Block {
  const shortenedTo = (size: number): readonly string[] => {
    const kept = lines.slice(0, size)
    const last = kept.at(-1)
    return size < lines.length && last !== undefined ? kept.with(-1, withEllipsis(last)) : kept
  }
  return { size: lines.length, minLines, weight, shortenedTo }
}

/** A block that loses lines in the middle, such as a list of steps: the start and the last steps matter most. */
export function middleTruncatedBlock(lines: readonly string[], { indent = 0, weight = 1 }): Block {
  const shortenedTo = (size: number): readonly string[] => {
    if (size === lines.length) return lines

    const kept = size - 1 // one line says how many are left out
    const head = Math.ceil(kept / 3)
    const tail = kept - head
    const omission = " ".repeat(indent) + dim(`… ${count(lines.length - kept, "line")} …`)
    return [...lines.slice(0, head), omission, ...lines.slice(lines.length - tail)]
  }
  return { size: lines.length, minLines: 3, weight, shortenedTo }
}

/** An empty line. It is dropped when the other blocks are down to two or three lines. */
export const gap: Block = block([""], { minLines: 0, weight: 0.7 })

function withEllipsis(line: string): string {
  const plain = stripVTControlCharacters(line)
  return plain.length + 2 <= columns() ? `${line} ${dim("…")}` : `${plain.slice(0, columns() - 2)} …`
}

/**
 * Shortens the blocks line by line until they fit, always taking from the block that is longest for its weight.
 * @returns at most `height` lines, and whether any text was left out
 */
export function fit(blocks: readonly Block[], height: number): { lines: readonly string[]; isShortened: boolean } {
  const shown = blocks.map((block) => ({ block, size: Math.min(block.size, height) }))
  const isTooTall = (): boolean => shown.reduce((sum, { size }) => sum + size, 0) > height

  while (isTooTall()) {
    const [longest] = shown
      .filter(({ block, size }) => size > block.minLines)
      .toSorted((a, b) => b.size / b.block.weight - a.size / a.block.weight)
    if (!longest) break
    longest.size--
  }

  const lines = shown.flatMap(({ block, size }) => block.shortenedTo(size)).slice(0, height)
  const hasLostText = shown.some(({ block, size }) => block !== gap && size < block.size)
  return { lines, isShortened: isTooTall() || hasLostText }
}

const controlsExceptNewline = /[\0-\x09\x0b-\x1f\x7f]/g

/** Splits text without colours into lines of at most `width` characters: between words if possible. */
export function linesOf(text: string, width: number): readonly string[] {
  const printable = stripVTControlCharacters(text).replaceAll("\t", "  ").replace(controlsExceptNewline, "")
  return printable.split("\n").flatMap((paragraph) => splitParagraph(paragraph, width))
}

function splitParagraph(paragraph: string, width: number): readonly string[] {
  const lines: string[] = []
  let at = 0

  while (paragraph.length - at > width) {
    const space = paragraph.slice(at, at + width + 1).lastIndexOf(" ")
    const breaksAtSpace = space > width / 4 // an earlier space would leave the line almost empty
    const length = breaksAtSpace ? space : width
    lines.push(paragraph.slice(at, at + length))
    at += breaksAtSpace ? length + 1 : length
  }

  return [...lines, paragraph.slice(at)]
}
