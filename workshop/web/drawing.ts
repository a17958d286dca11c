/** Draws a log's entries as SVG text, so that they look the same in the pictures, the lab and the game. */
import type { Entry } from "../../projects/03-planning/contract.ts"
import { commandName } from "../raft/scenes/scene.ts"
import { escape } from "./markup.ts"

export const text = (x: number, y: number, style: string, words: string | number): string =>
  `<text x="${x}" y="${y}" class="${style}">${escape(String(words))}</text>`

export const rect = (x: number, y: number, width: number, height: number, style: string, radius = 7): string =>
  `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="${radius}" class="${style}"/>`

export const group = (style: string, ...parts: readonly string[]): string => `<g class="${style}">${parts.join("")}</g>`

/** The rules for the classes used here. They are not in a `.css` file, since each picture must carry its own copy. */
export const styles = {
  terms: [1, 2, 3, 4, 5, 6, 7, 8].map((n) => `.t${n}{--c:var(--t${n})}`).join(""),
  text: "text{fill:var(--c)}.b{font-weight:650}.mid{text-anchor:middle}.end{text-anchor:end}.s{font-size:13px}",
  box: ".box{fill:var(--c);fill-opacity:.09;stroke:var(--c);stroke-width:1.6}.full .box{fill-opacity:1}.full text{fill:var(--paper)}",
} as const

/** The name of a term's colour in `colours.css`, which is also a class. The colours repeat after eight terms. */
export const termColour = (term: number): string => `t${term === 0 ? 0 : ((term - 1) % 8) + 1}`

/** The size of an entry that shows its command and its term, in pixels. */
export const entrySize = { width: 52, height: 42 } as const

/** Where a box is: its left edge, and its middle from top to bottom. */
export interface Place {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

/** One or two lines of text, centred on (x, y). */
export function lines(x: number, y: number, [first = "", second]: readonly string[]): string {
  const style = first.length > 5 && first.length < 8 ? "mid b s" : "mid b"
  if (second === undefined) return text(x, y + 5, style, first)
  return text(x, y - 2, style, first) + text(x, y + 14, "mid s", second)
}

export const box = ({ x, y, width, height }: Place, words: readonly string[], outline = "box"): string =>
  rect(x, y - height / 2, width, height, outline) + lines(x + width / 2, y, words)

/** An entry's command in a few letters. A configuration has `both` lists of servers, or only the `new` one. */
export function labelOf({ command }: Entry): string {
  if (typeof command !== "object" || command === null || !("oldVoters" in command)) return commandName(command)
  return Array.isArray(command.oldVoters) && command.oldVoters.length > 0 ? "both" : "new"
}

/** A box in a term's colour, filled if the entry is committed. */
export const drawEntry = (place: Place, words: readonly string[], colour: string, isCommitted: boolean): string =>
  group(`${colour}${isCommitted ? " full" : ""}`, box(place, words))
