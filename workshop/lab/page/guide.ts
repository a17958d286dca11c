import { firstViolation, violationOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { counterparts, parseAction, programInScenes, type Note } from "../../raft/scenes/scene.ts"
import { currentBranch, commonPrefixLength } from "../../raft/scenes/action-tree.ts"
import { advise } from "../advice.ts"
import { describeEnding, notesBefore } from "../story.ts"
import { html, type Markup } from "../../web/markup.ts"
import { questionView, reasonView, requestsIn } from "./reasons.ts"
import type { Session } from "./lab-session.ts"
import { differenceView } from "./step-details.ts"

export interface Guide {
  readonly story: Markup
  /** What to do next, for the dock. */
  readonly moves: Markup
  /** The action to highlight, in scene notation. */
  readonly action: string | null
  /** Whether the reader is only watching a scene with notes. */
  readonly isWatching: boolean
  /** Whether later steps are hidden, because the reader is predicting. */
  readonly isAsking: boolean
  /** The servers that are isolated at this point in the scene. */
  readonly isolated: readonly string[]
}

export function guide(session: Session): Guide {
  const { replay, difference, isPredicting, pendingAction, problem, raft, scene, at } = session
  const { states, actions } = replay
  const state = states[at]
  const notes = notesOf(session)
  const departure = difference && scene.notes.length > 0 ? difference.at : Infinity
  const note = at < departure ? notes.findLast((each) => each.at <= at) : undefined
  const isAtNote = note?.at === at
  const broken = firstViolation(states)
  const end = difference && raft !== scene.raft && session.tree.current === 0 ? actions.length : -1
  const stops = [
    ...notes.map((each) => each.at),
    broken,
    Math.min(departure, end),
    end,
    ...(isPredicting ? requestsIn(states) : []),
  ]
  const next = stops.filter((stop) => stop > at).toSorted((a, b) => a - b)[0]
  const isAsking = pendingAction !== null || isPredicting || (isAtNote && note.ask === true)
  const upcoming = pendingAction ?? actions[at] ?? ""
  const question =
    isAsking && state ? questionView(parseAction([...actions.slice(0, at), upcoming], at, state), state) : null
  const hasNarration =
    isAtNote || next !== undefined || question !== null || at === broken || at === difference?.at || at === end
  const advice = state && !hasNarration && raft !== programInScenes ? advise(state) : null
  const isWatching = session.isWatching && notes.length > 0 && hasNarration
  const violation = at === broken || (notes.length === 0 && at > broken) ? violationOf(states[broken]) : null
  const story = html`${problem !== null && html`<p class="bad">${problem}</p>`}
  ${violation && html`<p class="bad"><b>✘ ${violation.property}</b> at step ${broken}: ${violation.what}</p>`}
  ${raft === programInScenes && !violation && html`<p>You are the clock, the network and the clients. Make a timer fire, and deliver the messages.</p>`}
  ${advice ? html`<p class="note">${advice.situation}</p>` : note && at !== end && html`<p class="note ${!isAtNote && "soft"}">${note.text}</p>`}
  ${departure <= at && !advice && courseView(states, departure, at === end)} ${question && html`<p>${question}</p>`}
  ${(session.guess?.at === at - 1 || difference?.at === at) && reasonView(states, at, session.guess)}
  ${difference && differenceView(difference, at, raft === scene.raft ? ["Before", "Now"] : ["In the scene", "With this Raft"])}`
  const moves = html`${advice && html`<p class="prompt">${advice.instruction}</p>`}
    <div class="moves ${(at === broken || (isAtNote && note.ask)) && "delayed"}">
      ${isWatching && html`<button data-do="watch">Continue by hand</button>`}
      ${question ? yesOrNo("guess") : isAtNote && note.ask ? yesOrNo("walk", next) : next !== undefined && html`<button id="next" class="next" data-walk="${next}">Next</button>`}
      ${advice?.action === null && html`<a class="button next" href="${location.pathname}#scene=figure-8">See it happen</a>`}
      ${isWatching && next === undefined && html`<button popovertarget="scenes">Another scene</button>`}
      ${(next === undefined || next === end) && otherRaftView(session)}
    </div>`
  return {
    story,
    moves,
    action: advice?.action ?? null,
    isWatching,
    isAsking: question !== null || (isAtNote && note.ask === true),
    isolated: isolatedIn(session),
  }
}

/** The servers that the next note calls cut off, from their last message on. */
function isolatedIn({ scene, tree, replay, at }: Session): readonly string[] {
  const note = tree.current === 0 ? scene.notes.find((each) => each.at >= at) : undefined
  const talking = replay.states
    .slice(at + 1, (note?.at ?? 0) + 1)
    .flatMap(({ action }) =>
      action && "message" in action && action.type !== "drop" ? [action.message.from, action.message.to] : [],
    )
  return note?.away?.filter((id) => !talking.includes(id)) ?? []
}

/** Takes the place of the notes from the step at which the Raft leaves the story. */
function courseView(states: readonly ClusterState[], departure: number, isEnd: boolean): Markup {
  const ending = isEnd && describeEnding(states)
  const mayBeRight = firstViolation(states) === -1 && "That need not be a mistake."
  return html`<p class="note">
      At step ${departure}, this Raft takes another course than the one in the scene, so the notes stop. ${mayBeRight}
    </p>
    ${ending && html`<p class="note">${ending}</p>`}`
}

/** Returns the notes that apply to the current branch and the selected Raft. */
function notesOf({ scene, tree, difference }: Session): readonly Note[] {
  const shared = commonPrefixLength(currentBranch(tree), scene.actions)
  return notesBefore(scene.notes, difference).filter(({ at }) => at <= shared)
}

/** Yes and no buttons, used to predict a reply or to continue. */
const yesOrNo = (what: "guess" | "walk", to?: number): readonly Markup[] =>
  ["Yes", "No"].map((word) => html`<button class="next" data-${what}="${to ?? word.toLowerCase()}">${word}</button>`)

/** A button that runs the same scene on another Raft, shown only if the comparison is useful. */
function otherRaftView({ scene, raft, difference, replay, data: { changed, isSite } }: Session): Markup | false {
  const button = (other: string, name: string): Markup =>
    html`<button class="next" data-raft="${other}">Try it on ${name}</button>`
  const isStory = scene.notes.length > 0
  const bug = changed.find(({ id, isSafe }) => id === scene.raft && !isSafe)
  if (raft !== scene.raft) {
    return (
      difference !== null &&
      (isStory || bug !== undefined) &&
      button(scene.raft, `the ${isStory ? "scene's" : "faulty"} Raft`)
    )
  }
  if (!bug || (!isStory && firstViolation(replay.states) === -1)) return false
  const [ours, yours] = counterparts[bug.isFull ? 1 : 0]
  return isSite ? button(ours, "a correct Raft") : button(yours, "your Raft (or ours, until you write it)")
}
