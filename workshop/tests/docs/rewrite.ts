/** `npm run examples` brings the output in the documents up to date. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { parseDocument } from "../../../docs/.vitepress/markdown.ts"
import { root } from "../../lib/root.ts"
import { comparable, patternOf, type Example } from "./examples.ts"

export const fits = (shown: string, printed: string): boolean => patternOf(shown).test(comparable(printed))

/** The share of words that two lines have in common. */
function likeness(shown: string, printed: string): number {
  if (fits(shown, printed)) return 2

  const a = new Set(shown.match(/\S+/g))
  const b = new Set(printed.match(/\S+/g))
  return [...a].filter((word) => b.has(word)).length / Math.max(1, a.size, b.size)
}

/**
 * Returns the new output with the old omissions. Each passage between two `…` becomes the lines from the one most like
 * its first to the one most like its last. If that fails, it returns all of the output, for the author to shorten.
 */
export function refreshed(shown: string, printed: string): string {
  const lines = printed.trimEnd().split("\n")
  const nearest = (line: string, from: number): number => {
    const scores = lines.slice(from).map((each) => likeness(line, each))
    return from + scores.indexOf(Math.max(...scores))
  }

  const passages = shown.split(/^…$/m).map((text) => text.split("\n").filter((line) => line.trim() !== ""))
  let next = 0

  const all = passages.flatMap((old, i) => {
    const gap = i === 0 ? [] : ["…"]
    if (old[0] === undefined) return gap

    const first = i === 0 ? 0 : nearest(old[0], next)
    next = i === passages.length - 1 ? lines.length : nearest(old.at(-1) ?? "", first) + 1
    return [...gap, ...lines.slice(first, next).map((line) => old.find((each) => fits(each, line)) ?? line)]
  })

  return (fits(all.join("\n"), printed) ? all : lines).join("\n")
}

export function rewrite({ location, prints }: Example, printed: string): void {
  const file = join(root, location.replace(/:\d+$/, ""))
  const text = readFileSync(file, "utf8")
  // An earlier block of the file may have changed its length, so the line number is only a guide.
  const distance = ({ line }: { readonly line: number }): number => Math.abs(line - Number(location.split(":")[1]))

  const [fence] = parseDocument(file, text)
    .fences.filter(
      ({ lines }) =>
        lines
          .slice(1)
          .map((each) => `\n${each.text}`)
          .join("") === prints,
    )
    .toSorted((a, b) => distance(a) - distance(b))

  if (!fence) throw new Error(`${location} has changed: run npm run skeletons first`)

  const lines = text.split("\n")
  const indent = /^ */.exec(lines[fence.line] ?? "")?.[0] ?? ""
  const output = refreshed(prints, printed).replace(/^(?=.)/gm, indent)
  writeFileSync(file, lines.toSpliced(fence.line + 1, fence.lines.length - 1, output).join("\n"))
}
