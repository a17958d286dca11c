/** Shows what happens in a move as text. */
import { sentencesIn, type Narration, type Sentence } from "../narration.ts"

const kinds = ["event", "flaw", "near miss", "failure"] as const

/**
 * Shows sentences grouped by kind. Ordinary events share one paragraph. The flaw, near misses and failures each get a
 * highlighted paragraph below it.
 */
export function Sentences({ sentences }: { readonly sentences: readonly Sentence[] }) {
  return kinds.map((kind) => {
    const texts = sentences.filter((sentence) => sentence.kind === kind).map(({ text }) => text)
    if (texts.length === 0) return null

    const withoutRepeats = [...new Set(texts)]
    return (
      <p key={kind} class={kind.replace(" ", "-")}>
        {withoutRepeats.join(" ")}
      </p>
    )
  })
}

export function NarrationText({ narration }: { readonly narration: Narration }) {
  return <Sentences sentences={sentencesIn(narration)} />
}

/** The messages of a move as a list, for those who did not see them travel. */
export function MessageList({ narration }: { readonly narration: Narration }) {
  const flights = narration.segments.map(({ flight }) => flight).filter((flight) => flight !== null)
  if (flights.length === 0) return null

  const name = (endpoint: string): string => (endpoint === "network" ? "held back" : endpoint)
  return (
    <details>
      <summary>The messages of this move</summary>
      <ol>
        {flights.map(({ from, to, words }, i) => (
          <li key={i}>
            {name(from)} → {name(to)}: {words}
          </li>
        ))}
      </ol>
    </details>
  )
}
