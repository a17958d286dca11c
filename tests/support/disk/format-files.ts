/** Shows what a student's code has left on the simulated disk. */
import type { Files } from "./disk.ts"

/** Some tests write megabytes, and a binary format has no lines. Of a longer line, only both ends are of use. */
const maxLineLength = 500

export function formatFiles(files: Files): string {
  return [...files].flatMap(([name, bytes]) => formatFile(name, bytes)).join("\n") || "none"
}

function formatFile(name: string, bytes: Uint8Array): readonly string[] {
  if (bytes.length === 0) return [`${name} is empty`]

  const text = Buffer.from(bytes).toString("utf8")
  const lines = text.replace(/\n$/, "").split("\n")
  const ending = text.endsWith("\n") ? "" : ", and no newline at its end"
  const heading = `${name} has ${bytes.length} bytes${ending}`

  return [heading, ...lines.map((line, i) => `${i + 1}│ ${formatLine(line)}`)]
}

function formatLine(line: string): string {
  const half = maxLineLength / 2
  const abridged = line.length > maxLineLength ? `${line.slice(0, half)} … ${line.slice(-half)}` : line

  // A crash may leave zeros in a file, and a binary format has other bytes that a terminal cannot show.
  return abridged.replaceAll(/\p{Cc}/gu, "·")
}
