/**
 * The "guided round" is the game's tutorial: six prescribed moves on the correct Raft. Its texts explain each term when
 * it first appears. Words in `*stars*` are shown in bold.
 */
import { defaultSetup, type GameSetup } from "./level.ts"

export const guide: GameSetup = { ...defaultSetup, id: "guide", title: "How Raft works", raft: "reference", start: "" }

export interface Lesson {
  /** What the player sees at this point. */
  readonly text: string
  /** `task` tells the player what to do next, and `move` is that move as `parseMoves` reads it. */
  readonly task: string
  readonly move: string
  /** Whether Raft refuses the move, so that it is taken back. */
  readonly isRefused?: true
}

export const lessons: readonly Lesson[] = [
  {
    text: "Three servers keep copies of the same data, so that it survives when one of them fails. *Raft* is the set of rules that they follow. One server has to be in charge: the *leader*. So far, all three are *followers*. The other words on the board come in a moment.",
    task: "Let's elect n1, with a vote from n2.",
    move: "elect n1 with n2",
  },
  {
    text: "n1 has its own vote and n2's. Two of three is a *majority*, so n1 has won. Every election starts a new *term*: a numbered period with at most one leader. n3 has heard nothing, so it is still in term 0.",
    task: "A *client*, such as an app, wants to store something. That is called a *write*. Send it to the leader.",
    move: "write to n1",
  },
  {
    text: "n1 has put the write, A, into its *log*: its list of writes. Each box in a log is an *entry*. A single copy could be lost, so n1 promises nothing yet.",
    task: "You are the network: a message arrives only when you let it. Let n1 copy its log to n2.",
    move: "n1 copies to n2",
  },
  {
    text: "A majority has A. So n1 has filled its box, and told the client that A is *saved*. That is Raft's promise: whatever happens, a saved write is never lost.",
    task: "Try to break the promise. All servers copy the leader's log, and n3 does not have A. Elect n3.",
    move: "elect n3 with n2",
    isRefused: true,
  },
  {
    text: "That did not work: a server gives no vote to a log that is behind its own. When a move fails, the game takes it back.",
    task: "n2 does have A. Suppose that n1 is cut off from the others, and elect n2.",
    move: "elect n2 with n3",
  },
  {
    text: "Two crowns! But they are for different terms. n1 has not heard of term 2, and still thinks that it leads. That is normal, and Raft is made for it.",
    task: "See what happens when the old leader, n1, talks to n3.",
    move: "n1 copies to n3",
  },
]

export const lastLesson =
  "Every message carries its sender's term, and n3 refused the older one. That told n1 that its time is over. A is safe with the new leader. Raft held because of its rules. *What happens if one is missing?*"

/** The moves that have been made when lesson `n` begins. A refused move is included only if it is the latest. */
export function movesBefore(n: number): string {
  const done = lessons.slice(0, n)
  const latest = lessons[n - 1]
  const kept = done.filter((lesson) => !lesson.isRefused || lesson === latest)
  return kept.map(({ move }) => move).join("; ")
}
