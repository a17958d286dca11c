/** Compares output with what the documents show. `npm run regenerate` brings them up to date. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect } from "vitest"
import { parseDocument, type Document } from "../../book/markdown.ts"
import { courseRoot } from "../../lib/roots.ts"
import { isUpdating } from "../helpers/updating.ts"
import { normalizeOutput, patternOf, type Example, type runExample } from "./examples.ts"

export const matchesOutput = (shown: string, printed: string): boolean =>
  patternOf(shown).test(normalizeOutput(printed))

/** The share of words that two lines have in common, from 0 to 1. A line that matches exactly scores 2. */
function similarity(shown: string, printed: string): number {
  if (matchesOutput(shown, printed)) return 2

  const shownWords = new Set(shown.match(/\S+/g))
  const printedWords = new Set(printed.match(/\S+/g))
  const common = [...shownWords].filter((word) => printedWords.has(word))
  return common.length / Math.max(1, shownWords.size, printedWords.size)
}

/** Returns the index of the line that is most like `wanted`, at or after `from`. */
function findMostSimilar(lines: readonly string[], wanted: string, from: number): number {
  const scores = lines.slice(from).map((line) => similarity(wanted, line))
  return from + scores.indexOf(Math.max(...scores))
}

/**
 * Returns the new output with the old omissions. Each passage between two `…` becomes the lines from the one most like
 * its first to the one most like its last. If that fails, it returns all of the output, for the author to shorten.
 */
export function updateOutput(shown: string, printed: string): string {
  const lines = printed.trimEnd().split("\n")
  const passages = shown.split(/^…$/m).map((text) => text.split("\n").filter((line) => line.trim() !== ""))
  const updated: string[] = []
  let end = 0

  for (const [i, passage] of passages.entries()) {
    const isFirst = i === 0
    const isLast = i === passages.length - 1
    if (!isFirst) updated.push("…")
    if (passage[0] === undefined) continue

    const start = isFirst ? 0 : findMostSimilar(lines, passage[0], end)
    end = isLast ? lines.length : findMostSimilar(lines, passage.at(-1) ?? "", start) + 1

    for (const line of lines.slice(start, end)) {
      const stillValid = passage.find((oldLine) => matchesOutput(oldLine, line))
      updated.push(stillValid ?? line)
    }
  }

  const withOmissions = updated.join("\n")
  return matchesOutput(withOmissions, printed) ? withOmissions : lines.join("\n")
}

type Fence = Document["fences"][number]

/** The lines of a block after its command, in the form of `Example.shown`. */
function outputIn(fence: Fence): string {
  const [, ...output] = fence.lines
  return output.map(({ text }) => `\n${text}`).join("")
}

/** Replaces an example's output in its document. */
function rewriteExample({ location, shown }: Example, printed: string): void {
  const [path = "", oldLine] = location.split(":")
  const file = join(courseRoot, path)
  const text = readFileSync(file, "utf8")

  // An earlier block of the file may have changed its length, so the line number is only a guide.
  const distance = ({ line }: Fence): number => Math.abs(line - Number(oldLine))
  const matchingFences = parseDocument(file, text).fences.filter((fence) => outputIn(fence) === shown)
  const [fence] = matchingFences.toSorted((a, b) => distance(a) - distance(b))
  if (!fence) throw new Error(`${location} has changed: run npm run regenerate`)

  const lines = text.split("\n")
  const indent = /^ */.exec(lines[fence.line] ?? "")?.[0] ?? ""
  const output = updateOutput(shown, printed).replace(/^(?=.)/gm, indent)

  lines.splice(fence.line + 1, fence.lines.length - 1, output)
  writeFileSync(file, lines.join("\n"))
}

/** Checks a command's exit code and output. Under `-u`, stale output is rewritten instead. */
export async function expectAsShown(example: Example, running: ReturnType<typeof runExample>): Promise<void> {
  const { shown } = example
  const { code, printed } = await running

  expect(code, printed).toBe(example.code)

  if (shown === "" || matchesOutput(shown, printed)) return
  if (isUpdating()) return rewriteExample(example, printed)

  const advice = "To update it: npm run regenerate"
  expect.fail(`The page shows:${shown}\n\nIt should show:\n${updateOutput(shown, printed)}\n\n${advice}`)
}
