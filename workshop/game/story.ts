/**
 * A move as a page shows it: messages that travel, positions, and sentences. It is plain data, so a server can send it.
 */
import type { Term } from "../../projects/03-planning/contract.ts"
import { formatList } from "../lib/text/list.ts"
import { requestOf } from "../raft/scenes/scene.ts"
import { formatMove } from "./moves.ts"
import { describeFailure, describeOutcome, describeStep, formatMessage } from "./narration.ts"
import type { Played, Step } from "./play.ts"
import { nodeIn, writesIn, type Position } from "./position.ts"
import { describeRefusal } from "./reasons.ts"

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
}

/** A message arrives, if there is one. Then the sentences are true, and the position is `after`. */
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
 * @param remarks  returns sentences to add after a step
 * @param last  sentences to add at the end
 */
export function tell(played: Played, remarks: (step: Step) => readonly Sentence[], last: readonly Sentence[]): Story {
  const { move, before, steps, after, failure } = played
  const beats = steps.flatMap((step, i): readonly Beat[] => {
    // An election may need several timeouts to get past its voters' terms. Only the last is worth telling.
    if (step.action.type === "timeout" && steps[i + 1]?.action.type === "timeout") return []
    const earlier = steps[i - 1]?.after ?? before
    const events = [...describeJump(step, played), ...describeStep(step, earlier)]
    const refusal = "from" in step.input ? describeRefusal(step.before, step.input) : null
    const told = events.map((text): Sentence => ({
      ...asEvent(text),
      ...(refusal !== null && text.startsWith(refusal) && { isRefusal: true }),
    }))
    const sentences = [...told, ...remarks(step)]
    const arrival = {
      flight: flightOf(step, earlier, move.kind === "deliver" && i === 0),
      sentences,
      after: step.after,
    }
    const words = wordsForClient(step, earlier)
    if (words === null) return [arrival]
    // The client knows only when the answer has arrived.
    const { id, currentTerm } = step.result.state
    const answer = { flight: { from: id, to: "client", words, term: currentTerm }, sentences: [], after: step.after }
    return [{ ...arrival, after: { ...step.after, saved: earlier.saved, reads: earlier.reads } }, answer]
  })
  const held = before.held ? null : after.held
  const flight = held && { from: held.from, to: "network", words: formatMessage(held, after), term: held.term }
  const outcome: readonly Sentence[] = failure
    ? [{ text: describeFailure(failure, after), kind: "failure" }]
    : describeOutcome(played).map(asEvent)
  const isSilent = outcome.length === 0 && beats.every(({ sentences }) => sentences.length === 0)
  const sentences = [...(isSilent ? [asEvent("No log changes.")] : outcome), ...last]
  return { move: formatMove(move), before, beats: [...beats, { flight, sentences, after }], after }
}

/** Says why a term goes up by more than 1. */
function describeJump({ action, before }: Step, { move, before: start }: Played): readonly string[] {
  if (
    action.type !== "timeout" ||
    move.kind !== "elect" ||
    nodeIn(start, before.id).currentTerm === before.currentTerm
  ) {
    return []
  }
  const ahead = move.voters.find((id) => nodeIn(start, id).currentTerm === before.currentTerm)
  return ahead === undefined
    ? []
    : [`${ahead} is already in term ${before.currentTerm}, so ${before.id} needs a later one.`]
}

function flightOf({ action, before }: Step, earlier: Position, wasHeld: boolean): Flight | null {
  if ("message" in action) {
    const { from, to, term } = action.message
    return { from: wasHeld ? "network" : from, to, words: formatMessage(action.message, earlier), term }
  }
  if (action.type !== "propose" || typeof action.command !== "string") return null
  const request = requestOf(action)
  const words = request === null ? `Write ${action.command}` : request === "read" ? "Read" : "Add servers"
  return { from: "client", to: before.id, words, term: 0 }
}

function wordsForClient({ after }: Step, earlier: Position): string | null {
  const told = after.saved.filter(({ byLeader }, i) => byLeader && !earlier.saved[i]?.byLeader)
  if (told.length > 0) return `Saved: ${formatList(writesIn(told.map(({ entry }) => entry)))}`
  const answer = after.reads.find((read, i) => read.answer && !earlier.reads[i]?.answer)?.answer
  return answer ? `Answer: ${answer.length === 0 ? "an empty list" : formatList(answer)}` : null
}
