/** Turns the difference between two texts into hunks for a `.diff` file. */
import { diffIndices } from "node-diff3"

/**
 * Describes the difference between two texts in the notation of `bugs.diff`: a list of hunks, each a list of lines.
 * They are applied in order, and each has just enough context to match only once.
 */
export function hunksBetween(from: string, to: string): readonly (readonly string[])[] {
  const current = linesOf(from)
  const hunks: string[][] = []

  for (const difference of diffIndices(linesOf(from), linesOf(to))) {
    const { buffer1Content: removed, buffer2Content: added } = difference
    const [at] = difference.buffer2 // the position in `to`, and so in `current`, which has the earlier hunks applied
    const { start, end } = widenUntilUnique(current, at, at + removed.length)

    hunks.push([
      ...current.slice(start, at).map((line) => ` ${line}`),
      ...removed.map((line) => `-${line}`),
      ...added.map((line) => `+${line}`),
      ...current.slice(at + removed.length, end).map((line) => ` ${line}`),
    ])
    current.splice(at, removed.length, ...added)
  }

  return hunks
}

const linesOf = (text: string): string[] => text.replace(/\n$/, "").split("\n")

/** Widens a range of lines, upwards and downwards in turn, until its text occurs only once. The end is exclusive. */
function widenUntilUnique(lines: readonly string[], from: number, to: number): { start: number; end: number } {
  const text = lines.join("\n") + "\n"
  const occursOnce = (part: readonly string[]): boolean => text.split(part.join("\n") + "\n").length === 2

  let start = from
  let end = to
  while (start === end || !occursOnce(lines.slice(start, end))) {
    const prefersAbove = from - start <= end - to || end === lines.length
    if (start > 0 && prefersAbove) start--
    else end++
  }

  return { start, end }
}
