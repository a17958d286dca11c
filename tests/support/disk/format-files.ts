/** Shows what a student's code has left on the simulated disk. */
import { inFull } from "#suite"
import type { Files } from "./disk.ts"

/** The files of a hand-written test are shown whole. Other tests write megabytes, of which a failure shows the end. */
const shown = { lines: 20, characters: 400 }
const shownInFull = { lines: 100, characters: 1_000 }

export function formatFiles(files: Files): string {
  return [...files].flatMap(([name, bytes]) => formatFile(name, bytes)).join("\n") || "none"
}

function formatFile(name: string, bytes: Uint8Array): readonly string[] {
  if (bytes.length === 0) return [`${name} is empty`]

  const text = Buffer.from(bytes).toString("utf8")
  const lines = text.replace(/\n$/, "").split("\n")
  const ending = text.endsWith("\n") ? "" : ", and no newline at its end"
  const heading = `${name} has ${bytes.length} bytes${ending}`

  const limits = inFull() ? shownInFull : shown
  const numbered = lines.map((line, i) => `${i + 1}│ ${formatLine(line, limits.characters)}`)
  return [heading, ...numbered.slice(-limits.lines)]
}

function formatLine(line: string, maxLength: number): string {
  const half = maxLength / 2
  const abridged = line.length > maxLength ? `${line.slice(0, half)} … ${line.slice(-half)}` : line

  // A crash may leave zeros in a file, and a binary format has other bytes that a terminal cannot show.
  return abridged.replaceAll(/\p{Cc}/gu, "·")
}
