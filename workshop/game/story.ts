/**
 * A move as a page shows it: messages that travel, positions, and sentences. It is plain data, so a server can send it.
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
} from "./narration.ts"
import type { Played, Step } from "./play.ts"
import { newReadAnswers, nodeIn, type Position } from "./position.ts"
import { describeRefusal } from "./reasons.ts"
import { requestOf } from "../raft/scenes/scene-action.ts"

export interface Sentence {
  readonly text: string
  readonly kind: "event" | "flaw" | "near miss" | "failure"
  /** Set if it says why a server refuses a request. */
  readonly isRefusal?: true
}

/** A message on its way. Its ends are servers, `client`, or `network` for one that is held back. */
export interface Flight {
  readonly from: string
  readonly to: string
  readonly words: string
  readonly term: Term
  /** Missing if the client is one of the ends. */
  readonly message?: Message
}

/** One moment of a story: a message travels, if there is one. Then the page shows the sentences and `after`. */
export interface Beat {
  readonly flight: Flight | null
  readonly sentences: readonly Sentence[]
  readonly after: Position
}

export interface Story {
  /** In its written form. */
  readonly move: string
  readonly before: Position
  readonly beats: readonly Beat[]
  readonly after: Position
}

export const sentencesIn = ({ beats }: Story): readonly Sentence[] => beats.flatMap(({ sentences }) => sentences)

const asEvent = (text: string): Sentence => ({ text, kind: "event" })

/**
 * Turns a played move into its story.
 * @param remarks  returns sentences to add after a step
 * @param last  sentences to add at the end
 */
export function narrate(
  played: Played,
  remarks: (step: Step) => readonly Sentence[],
  last: readonly Sentence[],
): Story {
  const { move, before, steps, after } = played

  const beats: Beat[] = []
  for (const [i, step] of steps.entries()) {
    // An election may need several timeouts to get past its voters' terms. Only the last is worth telling.
    if (step.action.type === "timeout" && steps[i + 1]?.action.type === "timeout") continue

    const earlier = steps[i - 1]?.after ?? before
    const wasHeld = move.kind === "deliver" && i === 0
    const flight = flightOf(step, earlier, wasHeld)
    const sentences = [...eventSentences(step, earlier, played), ...remarks(step)]

    const answer = flightToClient(step, earlier)
    if (answer) {
      // The client knows only when the answer has arrived.
      const beforeAnswer = { ...step.after, saved: earlier.saved, reads: earlier.reads }
      beats.push({ flight, sentences, after: beforeAnswer })
      beats.push({ flight: answer, sentences: [], after: step.after })
    } else {
      beats.push({ flight, sentences, after: step.after })
    }
  }

  const outcome = outcomeSentences(played, beats)
  beats.push({ flight: flightToNetwork(played), sentences: [...outcome, ...last], after })
  return { move: formatMove(move), before, beats, after }
}

function eventSentences(step: Step, earlier: Position, played: Played): readonly Sentence[] {
  const events = [...describeTermJump(step, played), ...describeStep(step, earlier)]
  const refusal = "from" in step.input ? describeRefusal(step.before, step.input) : null

  return events.map((text) => {
    const isRefusal = refusal !== null && text.startsWith(refusal)
    return isRefusal ? { text, kind: "event", isRefusal } : asEvent(text)
  })
}

function outcomeSentences(played: Played, beats: readonly Beat[]): readonly Sentence[] {
  if (played.failure) return [{ text: describeMoveFailure(played.failure, played.after), kind: "failure" }]

  const outcome = describeOutcome(played)
  const isSilent = outcome.length === 0 && beats.every(({ sentences }) => sentences.length === 0)
  return isSilent ? [asEvent("No log changes.")] : outcome.map(asEvent)
}

/** Says why a term goes up by more than 1. */
function describeTermJump({ action, before }: Step, { move, before: start }: Played): readonly string[] {
  if (action.type !== "timeout" || move.kind !== "elect") return []

  const { id, currentTerm } = before
  const isFirstTimeout = nodeIn(start, id).currentTerm === currentTerm
  if (isFirstTimeout) return []

  const ahead = move.voters.find((voter) => nodeIn(start, voter).currentTerm === currentTerm)
  if (ahead === undefined) return []
  return [`${ahead} is already in term ${currentTerm}, so ${id} needs a later one.`]
}

/** The message, or the client's request, that causes a step. */
function flightOf({ action, before }: Step, earlier: Position, wasHeld: boolean): Flight | null {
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
function flightToNetwork({ before, after }: Played): Flight | null {
  const { held } = after
  if (!held || before.held) return null
  return { from: held.from, to: "network", words: formatMessageLabel(held, after), term: held.term, message: held }
}

/** What a step tells the client, if anything: that writes are saved, or the answer to a read. */
function flightToClient({ after, result: { state } }: Step, earlier: Position): Flight | null {
  const toClient = (words: string): Flight => ({ from: state.id, to: "client", words, term: state.currentTerm })

  const newlyPromised = after.saved.filter(({ byLeader }, i) => byLeader && !earlier.saved[i]?.byLeader)
  const writes = newlyPromised.map(({ entry }) => entry.command)
  if (writes.length > 0) return toClient(`Saved: ${formatList(writes)}`)

  const [answer] = newReadAnswers(earlier, after)
  return answer ? toClient(`Answer: ${formatReadAnswer(answer)}`) : null
}
