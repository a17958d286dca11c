/** The shapes and the style sheet that all pictures share. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { root } from "../../lib/stages.ts"

export const escape = (words: string): string => words.replaceAll("&", "&amp;").replaceAll("<", "&lt;")

export const text = (x: number, y: number, style: string, words: string | number): string =>
  `<text x="${x}" y="${y}" class="${style}">${escape(String(words))}</text>`

export const rect = (x: number, y: number, width: number, height: number, style: string, radius = 7): string =>
  `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="${radius}" class="${style}"/>`

export const path = (outline: string, style: string): string => `<path d="${outline}" class="${style}"/>`

export const group = (style: string, ...parts: readonly string[]): string => `<g class="${style}">${parts.join("")}</g>`

const greys = [
  ["ink", "#1b2433", "#e6ebf2"],
  ["soft", "#566173", "#a3aebf"],
  ["line", "#d5dbe4", "#313c4d"],
  ["wash", "#f1f4f8", "#1b2533"],
]

/** The lab's colours, light and dark. A picture has its own background, so it stays legible if a viewer picks the wrong theme. */
export function styleSheet(): string {
  const lab = readFileSync(join(root, "workshop/raft/lab/page/colours.css"), "utf8")
  const found = [...lab.matchAll(/--(\w+): light-dark\((#\w+), (#\w+)\)/g)].map((match) => match.slice(1))
  const theme = (i: number): string => [...found, ...greys].map((each) => `--${each[0]}:${each[i]}`).join(";")
  const terms = [1, 2, 3, 4, 5, 6, 7, 8].map((n) => `.t${n}{--c:var(--t${n})}`).join("")
  return `<style>svg{${theme(1)}}
@media(prefers-color-scheme:dark){svg{${theme(2)}}}
svg{--c:var(--ink);font:15px system-ui,-apple-system,"Segoe UI",sans-serif}${terms}
.bad{--c:var(--bad)}.good{--c:var(--good)}.grey{--c:var(--soft)}.away{opacity:.6}
text{fill:var(--c)}.b{font-weight:650}.mid{text-anchor:middle}.end{text-anchor:end}.s{font-size:13px}
.card{fill:var(--paper);stroke:var(--line)}.envelope{fill:var(--wash);stroke:var(--soft);stroke-linejoin:round}
.box{fill:var(--c);fill-opacity:.09;stroke:var(--c);stroke-width:1.6}.full .box{fill-opacity:1}.full text{fill:var(--paper)}
.dashed{fill:none;stroke:var(--c);stroke-width:1.4;stroke-dasharray:4 3}.slot{fill:var(--line)}
.stroke{fill:none;stroke:var(--c);stroke-width:1.8;stroke-linecap:round;stroke-linejoin:round}.solid{fill:var(--c)}</style>`
}
