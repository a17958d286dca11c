/** Fits several blocks of text on one screen by shortening the longest. */
import { stripVTControlCharacters } from "#host/values"
import { columns, count, dim } from "./style.ts"

export interface Block {
  /** The number of lines when it is shown in full. */
  readonly size: number
  /** The block is never shortened to fewer lines than this, unless the screen is too small even for that. */
  readonly minLines: number
  /** A block with twice the weight keeps twice as many lines. */
  readonly weight: number
  /** Returns at most `size` lines. */
  shortenedTo(size: number): readonly string[]
}

/** A block that loses its last lines. By default, it loses none. */
export function block(lines: readonly string[], { minLines = lines.length, weight = 1 } = {}): Block {
  const shortenedTo = (size: number): readonly string[] => {
    const kept = lines.slice(0, size)
    return size < lines.length ? withEllipsisAtEnd(kept) : kept
  }
  return { size: lines.length, minLines, weight, shortenedTo }
}

/** If a list of steps does not fit, a few lines of several steps tell more than all lines of one. */
const maxLinesPerStep = 3

/**
 * A block for a list of steps, each of which may take several lines. It loses whole steps: first the oldest ones after
 * the start, and then lines of the start. The last step is what led to the failure, so it is only truncated.
 */
export function stepsBlock(steps: readonly Step[], { indent = 0, minLines = 3, weight = 1 }): Block {
  const omission = (omitted: number): string => " ".repeat(indent) + dim(`… ${count(omitted, "more line")} …`)
  const [first = [], ...later] = steps
  const all = steps.flat()

  const shortenedTo = (size: number): readonly string[] => {
    if (size >= all.length) return all

    const roomForSteps = size - first.length - 1 // one line says what is left out
    const latest = latestThatFit(later, roomForSteps)
    if (latest.length === 0) return startAndLastStep(first, later, size)

    const omitted = later.length - latest.length
    return [...first, ...(omitted > 0 ? [omission(omitted)] : []), ...latest.flat()]
  }
  return { size: all.length, minLines, weight, shortenedTo }
}

/** The lines of one step. */
type Step = readonly string[]

function latestThatFit(steps: readonly Step[], room: number): readonly Step[] {
  const latest: Step[] = []
  for (const step of steps.toReversed()) {
    const lines = block(step).shortenedTo(maxLinesPerStep)
    if (latest.flat().length + lines.length > room) break
    latest.unshift(lines)
  }
  return latest
}

/** The shortest form of a list of steps. Its first line has the block's label, so that line always stays. */
function startAndLastStep(first: Step, later: readonly Step[], size: number): readonly string[] {
  if (size === 0) return []

  const last = later.at(-1) ?? []
  const start = block(first).shortenedTo(Math.max(1, size - last.length))
  const end = block(last).shortenedTo(size - start.length)

  // A start that has been cut already ends in an ellipsis.
  const needsEllipsis = later.length > 1 && start.length === first.length
  return [...(needsEllipsis ? withEllipsisAtEnd(start) : start), ...end]
}

/** An empty line. It is dropped when the other blocks are down to two or three lines. */
export const gap: Block = block([""], { minLines: 0, weight: 0.7 })

function withEllipsisAtEnd(lines: readonly string[]): readonly string[] {
  const last = lines.at(-1)
  if (last === undefined) return lines

  const plain = stripVTControlCharacters(last)
  return lines.with(-1, plain.length + 2 <= columns() ? `${last} ${dim("…")}` : `${plain.slice(0, columns() - 2)} …`)
}

/**
 * Shortens the blocks line by line until they fit, always taking from the block that is longest for its weight.
 * @returns at most `height` lines, and whether any text was left out
 */
export function fit(blocks: readonly Block[], height: number): { lines: readonly string[]; isShortened: boolean } {
  const shown = blocks.map((block) => ({ block, size: Math.min(block.size, height) }))
  const spareLines = (): number => height - shown.reduce((sum, { size }) => sum + size, 0)
  const isTooTall = (): boolean => spareLines() < 0

  const shortenTo = (minLinesOf: (block: Block) => number): void => {
    while (isTooTall()) {
      const [longest] = shown
        .filter(({ block, size }) => size > minLinesOf(block))
        .toSorted((a, b) => b.size / b.block.weight - a.size / a.block.weight)
      if (!longest) return
      longest.size = Math.min(longest.size - 1, longest.block.shortenedTo(longest.size - 1).length)
    }
  }

  // If the screen is too small even for the minimums, the blocks that can be shortened at all go down to one line, and
  // then to none. The last block stays, because it says what to do next.
  const isFixed = ({ minLines, size }: Block): boolean => minLines >= size
  shortenTo(({ minLines }) => minLines)
  shortenTo((block) => (isFixed(block) ? block.size : 1))
  shortenTo((block) => (isFixed(block) || block === blocks.at(-1) ? block.size : 0))

  // A block that has lost a whole step may have freed more lines than were needed.
  for (const each of shown.toSorted((a, b) => b.block.weight - a.block.weight)) {
    if (each.size < each.block.size && spareLines() > 0) {
      each.size = each.block.shortenedTo(each.size + spareLines()).length
    }
  }

  const lines = shown.flatMap(({ block, size }) => (size === 0 ? [] : block.shortenedTo(size))).slice(0, height)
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
