/** The texts that are the same in all levels. */
import { Fragment } from "preact"
import { Panel } from "../../web/page/panel.tsx"
import type { Goal } from "../harm.ts"

/** Why each kind of harm matters. The text is shown after a win in the first level with that goal. */
export const consequences: Readonly<Record<Goal, string>> = {
  "lost write": "Imagine that it was your payment.",
  "two leaders": "Both take writes, and no server can tell which one to obey. Imagine that each sells the same seat.",
  disagreement: "Both writes cannot be right. Imagine that your balance depends on which server you ask.",
  "stale read":
    "Time has run backwards for the client. Imagine that you change your password, and the old one still works.",
}

const glossary = {
  client: "A program that uses the servers. It sends a *write* to store something, and a *read* to see what is stored.",
  log: "A server's list of writes. Each box is an *entry*, and shows the term in which it was written.",
  saved:
    "The promise that a write will never be lost. A server fills the box of an entry that it treats as saved. The Raft paper says “committed”.",
  majority: "More than half of the servers: two of three, or three of five.",
  leader: "The server that takes writes, and copies its log to the others, which are its *followers*.",
  candidate:
    "A server that has started an election. It becomes the leader if a majority votes for it, itself included.",
  term: "A numbered period with at most one leader. Every election starts a new one. A server that hears of a later term moves on to it, as a follower.",
  vote: "In real Raft, a server has one vote in each term. It refuses if its own log is more up to date: if it ends in a later term, or in the same term and is longer.",
  elect: "A whole election in one move. The server takes a term above its own and its voters', and asks them.",
  you: "You are the network and the clock. A message arrives only if your move says so. All others are lost.",
  star: "You get one for winning a level in the fewest moves that can do it.",
}

const starsOrBackticks = /(\*[^*]+\*|`[^`]+`)/

/** Shows `*words*` in bold, and words in backticks as code. */
export function RichText({ text }: { readonly text: string }) {
  return text.split(starsOrBackticks).map((part, i) => {
    const isMatch = i % 2 === 1 // `split` puts each match between two pieces of plain text
    if (!isMatch) return part

    const content = part.slice(1, -1)
    return part.startsWith("*") ? <b key={i}>{content}</b> : <code key={i}>{content}</code>
  })
}

export function Glossary() {
  return (
    <Panel name="Words">
      <h2>Words</h2>
      <dl>
        {Object.entries(glossary).map(([word, meaning]) => (
          <Fragment key={word}>
            <dt>{word}</dt>
            <dd>
              <RichText text={meaning} />
            </dd>
          </Fragment>
        ))}
      </dl>
      <p class="soft keys">
        With a keyboard: 1 to 5 choose a server, Tab and Enter a move, U undoes, and H gives a hint.
      </p>
    </Panel>
  )
}
