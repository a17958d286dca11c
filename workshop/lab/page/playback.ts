/** The pace at which the lab plays a run, and the steps at which it stops. */
import { changesCluster } from "../free-play/scheduler.ts"
import { questionAt } from "../notes.ts"
import { quizOf, revealedFindings, type LabState } from "./lab-state.ts"
import { editor } from "../../web/page/common.ts"

export const prefersReducedMotion = (): boolean => matchMedia("(prefers-reduced-motion: reduce)").matches

/** A Raft with a bug may never stop sending. */
export const maxStepsPerPlay = 400

/**
 * How long a step stays on the screen at normal speed, in milliseconds. `routine` is shared among the followers, so
 * that a round of messages takes about as long in a large cluster as in a small one.
 */
const durations = { first: 250, change: 650, routine: 700 }

/** @param isFirst  whether the reader has only just pressed Play, and so has already seen this step */
export async function pauseAfterStep({ replay: { states }, at, speed }: LabState, isFirst: boolean): Promise<void> {
  const followers = Math.max(2, (states[0]?.nodes.length ?? 0) - 1)

  let duration = durations.routine / followers
  if (changesCluster(states, at)) duration = durations.change
  else if (isFirst) duration = durations.first

  do {
    await new Promise((resolve) => setTimeout(resolve, duration / speed))
  } while (isBehindOtherPane())
}

/** The editor keeps the lab's frame while the lesson or the game is in front, and makes it inert. */
const isBehindOtherPane = (): boolean => editor !== undefined && frameElement?.hasAttribute("inert") === true

/** Whether playback stops at the current step, because there is something to read or to answer. */
export function isStop(state: LabState): boolean {
  const { at, departure } = state
  const quiz = quizOf(state)
  const { mistake, violation } = revealedFindings(state)

  const stops = [mistake?.at, violation?.at, departure, ...quiz.notes.map((note) => note.at)]
  return stops.includes(at) || questionAt(quiz, at) !== null
}
