/** What all pictures share, besides the shapes in the lab's `drawing.ts`. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { root } from "../../lib/root.ts"
import { styles } from "../../web/drawing.ts"

export const path = (outline: string, style: string): string => `<path d="${outline}" class="${style}"/>`

const greys = [
  ["ink", "#1b2433", "#e6ebf2"],
  ["soft", "#566173", "#a3aebf"],
  ["line", "#d5dbe4", "#313c4d"],
  ["wash", "#f1f4f8", "#1b2533"],
]

/** The lab's colours, light and dark. A picture has its own background, so it stays legible if a viewer picks the wrong theme. */
export function styleSheet(): string {
  const lab = readFileSync(join(root, "workshop/web/page/colours.css"), "utf8")
  const found = [...lab.matchAll(/--(\w+): light-dark\((#\w+), (#\w+)\)/g)].map((match) => match.slice(1))
  const theme = (i: number): string => [...found, ...greys].map((each) => `--${each[0]}:${each[i]}`).join(";")
  return `<style>svg{${theme(1)}}
@media(prefers-color-scheme:dark){svg{${theme(2)}}}
svg{--c:var(--ink);font:15px system-ui,-apple-system,"Segoe UI",sans-serif}${styles.terms}
.bad{--c:var(--bad)}.good{--c:var(--good)}.grey{--c:var(--soft)}.away{opacity:.6}
${styles.text}
.card{fill:var(--paper);stroke:var(--line)}.envelope{fill:var(--wash);stroke:var(--soft);stroke-linejoin:round}
${styles.box}
.dashed{fill:none;stroke:var(--c);stroke-width:1.4;stroke-dasharray:4 3}.slot{fill:var(--line)}
.stroke{fill:none;stroke:var(--c);stroke-width:1.8;stroke-linecap:round;stroke-linejoin:round}.solid{fill:var(--c)}</style>`
}
