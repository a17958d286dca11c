/**
 * A narration is what the page shows for one move: the messages that travel, the game state after each, and sentences
 * that explain them. It is plain data, so the HTTP backend can send it as JSON.
 */
import type { Message, Term } from "../../projects/03-planning/contract.ts"
import { formatList } from "../lib/text/list.ts"
import { formatMove } from "./moves.ts"
import {
  describeMoveFailure,
  describeOutcome,
  describeStep,
  formatMessageLabel,
  formatReadAnswer,
} from "./sentences.ts"
import type { PlayedMove, Step } from "./play.ts"
import { newReadAnswers, nodeIn, type GameState } from "./game-state.ts"
import { describeRefusal } from "./reasons.ts"
import { requestOf } from "../raft/scenes/scene-action.ts"

export interface Sentence {
  readonly text: string
  readonly kind: "event" | "flaw" | "near miss" | "failure"
  /** Set if it says why a server refuses a request. */
  readonly isRefusal?: true
}

/**
 * A message in flight. `from` and `to` are each a server's id, `client`, or `network` for a message that is held back.
 */
export interface MessageInFlight {
  readonly from: string
  readonly to: string
  readonly words: string
  readonly term: Term
  /** The Raft message. It is missing if the sender or the receiver is the client. */
  readonly message?: Message
}

/** One segment of a narration: a message travels, if there is one. Then the page shows the sentences and `after`. */
export interface Segment {
  readonly flight: MessageInFlight | null
  readonly sentences: readonly Sentence[]
  readonly after: GameState
}

export interface Narration {
  /** The move as text, such as "n1 copies to n2". */
  readonly move: string
  readonly before: GameState
  readonly segments: readonly Segment[]
  readonly after: GameState
}

export const sentencesIn = ({ segments }: Narration): readonly Sentence[] =>
  segments.flatMap(({ sentences }) => sentences)

const asEvent = (text: string): Sentence => ({ text, kind: "event" })

/**
 * Turns a played move into its narration.
 * @param remarks  returns sentences to add after a step
 * @param last  sentences to add at the end
 */
export function narrate(
  played: PlayedMove,
  remarks: (step: Step) => readonly Sentence[],
  last: readonly Sentence[],
): Narration {
  const { move, before, steps, after } = played

  const segments: Segment[] = []
  for (const [i, step] of steps.entries()) {
    // An election may need several timeouts to get past its voters' terms. Only the last is worth telling.
    if (step.action.type === "timeout" && steps[i + 1]?.action.type === "timeout") continue

    const earlier = steps[i - 1]?.after ?? before
    const wasHeld = move.kind === "deliver" && i === 0
    const flight = flightOf(step, earlier, wasHeld)
    const sentences = [...eventSentences(step, earlier, played), ...remarks(step)]

    const answer = flightToClient(step, earlier)
    if (answer) {
      // While the answer travels to the client, the board must still show what the client knew before.
      const beforeAnswer = { ...step.after, saved: earlier.saved, reads: earlier.reads }
      segments.push({ flight, sentences, after: beforeAnswer })
      segments.push({ flight: answer, sentences: [], after: step.after })
    } else {
      segments.push({ flight, sentences, after: step.after })
    }
  }

  const outcome = outcomeSentences(played, segments)
  segments.push({ flight: flightToNetwork(played), sentences: [...outcome, ...last], after })
  return { move: formatMove(move), before, segments, after }
}

function eventSentences(step: Step, earlier: GameState, played: PlayedMove): readonly Sentence[] {
  const events = [...describeTermJump(step, played), ...describeStep(step, earlier)]
  const refusal = "from" in step.input ? describeRefusal(step.before, step.input) : null

  return events.map((text) => {
    const isRefusal = refusal !== null && text.startsWith(refusal)
    return isRefusal ? { text, kind: "event", isRefusal } : asEvent(text)
  })
}

function outcomeSentences(played: PlayedMove, segments: readonly Segment[]): readonly Sentence[] {
  if (played.failure) return [{ text: describeMoveFailure(played.failure, played.after), kind: "failure" }]

  const outcome = describeOutcome(played)
  const isSilent = outcome.length === 0 && segments.every(({ sentences }) => sentences.length === 0)
  return isSilent ? [asEvent("No log changes.")] : outcome.map(asEvent)
}

/**
 * Explains why an election raises the candidate's term by more than 1: one of its voters was already in a later term.
 */
function describeTermJump({ action, before }: Step, { move, before: start }: PlayedMove): readonly string[] {
  if (action.type !== "timeout" || move.kind !== "elect") return []

  const { id, currentTerm } = before
  const isFirstTimeout = nodeIn(start, id).currentTerm === currentTerm
  if (isFirstTimeout) return []

  const ahead = move.voters.find((voter) => nodeIn(start, voter).currentTerm === currentTerm)
  if (ahead === undefined) return []
  return [`${ahead} is already in term ${currentTerm}, so ${id} needs a later one.`]
}

/** The message, or the client's request, that causes a step. */
function flightOf({ action, before }: Step, earlier: GameState, wasHeld: boolean): MessageInFlight | null {
  if ("message" in action) {
    const { message } = action
    const { from, to, term } = message
    return { from: wasHeld ? "network" : from, to, words: formatMessageLabel(message, earlier), term, message }
  }
  if (action.type !== "propose" || typeof action.command !== "string") return null

  const request = requestOf(action)
  let words = "Add servers"
  if (request === null) words = `Write ${action.command}`
  else if (request === "read") words = "Read"
  return { from: "client", to: before.id, words, term: 0 }
}

/** The message that a move holds back, if any. */
function flightToNetwork({ before, after }: PlayedMove): MessageInFlight | null {
  const { held } = after
  if (!held || before.held) return null
  return { from: held.from, to: "network", words: formatMessageLabel(held, after), term: held.term, message: held }
}

/** What a step tells the client, if anything: that writes are saved, or the answer to a read. */
function flightToClient({ after, result: { state } }: Step, earlier: GameState): MessageInFlight | null {
  const toClient = (words: string): MessageInFlight => ({
    from: state.id,
    to: "client",
    words,
    term: state.currentTerm,
  })

  const newlyPromised = after.saved.filter(({ byLeader }, i) => byLeader && !earlier.saved[i]?.byLeader)
  const writes = newlyPromised.map(({ entry }) => entry.command)
  if (writes.length > 0) return toClient(`Saved: ${formatList(writes)}`)

  const [answer] = newReadAnswers(earlier, after)
  return answer ? toClient(`Answer: ${formatReadAnswer(answer)}`) : null
}
