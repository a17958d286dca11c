import { diffIndices } from "node-diff3"

/**
 * Describes the difference between two texts in the notation of `bugs.diff`: a list of hunks, each a list of lines.
 * They are applied in order, and each has just enough context to match only once.
 */
export function hunksBetween(from: string, to: string): readonly (readonly string[])[] {
  const linesOf = (text: string): string[] => text.replace(/\n$/, "").split("\n")
  const current = linesOf(from)
  return diffIndices(linesOf(from), linesOf(to)).map(
    ({ buffer1Content: removed, buffer2: [at], buffer2Content: added }) => {
      const text = current.join("\n") + "\n"
      let start = at
      let end = at + removed.length
      const isUnique = (): boolean =>
        start < end && text.split(current.slice(start, end).join("\n") + "\n").length === 2
      while (!isUnique()) {
        if (start > 0 && (at - start <= end - at - removed.length || end === current.length)) start--
        else end++
      }
      const hunk = [
        ...current.slice(start, at).map((line) => ` ${line}`),
        ...removed.map((line) => `-${line}`),
        ...added.map((line) => `+${line}`),
        ...current.slice(at + removed.length, end).map((line) => ` ${line}`),
      ]
      current.splice(at, removed.length, ...added)
      return hunk
    },
  )
}
