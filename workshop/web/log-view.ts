/** The parts of a log, for any page. Each is an inline SVG that needs only the styles of `withSharedStyles`. */
import type { Entry, Log } from "../../projects/03-planning/contract.ts"
import { drawEntry, entrySize, labelOf, termColour } from "./drawing.ts"
import { commandName } from "../raft/scenes/scene.ts"
import { html, Markup } from "./markup.ts"

const narrowWidth = 26

/** Shows an entry's command above its term. It is filled if the entry is committed. */
export function entryView(
  entry: Entry,
  isCommitted: boolean,
  { isNarrow = false }: { readonly isNarrow?: boolean } = {},
): Markup {
  const { term, command } = entry
  return boxView({
    width: isNarrow ? narrowWidth : entrySize.width,
    words: isNarrow ? narrowWordsOf(entry) : [shorten(labelOf(entry)), term > 99 ? String(term) : `term ${term}`],
    term,
    isCommitted,
    description: `${commandName(command)}, term ${term}, ${isCommitted ? "committed" : "not known to be committed"}`,
  })
}

/** Shows the snapshot that has replaced a log's first entries. */
export const snapshotView = ({ index, term }: Log["base"]): Markup =>
  boxView({
    width: 72,
    words: [index === 1 ? "1" : `1–${index}`, "snapshot"],
    term,
    isCommitted: true,
    description: `a snapshot up to entry ${index}`,
  })

const shorten = (label: string): string => (label.length > 6 ? `${label.slice(0, 5)}…` : label)

/** Only one letter fits above the term. Signs stand for a blank entry and a configuration, since a letter could be a command. */
function narrowWordsOf({ command, term }: Entry): readonly string[] {
  const label = typeof command === "string" ? command : commandName(command) === "blank" ? "–" : "±"
  return label.length === 1 ? [label, String(term)] : [String(term)]
}

interface Box {
  readonly width: number
  readonly words: readonly string[]
  readonly term: number
  readonly isCommitted: boolean
  readonly description: string
}

function boxView({ width, words, term, isCommitted, description }: Box): Markup {
  const { height } = entrySize
  const place = { x: 1, y: height / 2, width: width - 2, height: height - 2 } // leaves room for the outline
  const drawn = new Markup(drawEntry(place, words, termColour(term), isCommitted)) // it escapes the words
  return html`<svg
    class="entry"
    viewBox="0 0 ${width} ${height}"
    width="${width}"
    height="${height}"
    role="img"
    aria-label="${description}"
  >
    ${drawn}
  </svg>`
}
