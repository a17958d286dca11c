/**
 * Decides what the lab tells the reader at the current step (a note, a question or advice), and what it offers next.
 */
import { firstViolation, violationOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { referenceAndStudentNames, programInScenes, type Note } from "../../raft/scenes/scene.ts"
import { currentBranch, countSharedActions } from "../../raft/scenes/action-tree.ts"
import { advise, type Advice } from "../advice.ts"
import { describeEnding, notesBefore } from "../replay-difference.ts"
import { html, joinWithSpaces, type Markup } from "../../web/markup.ts"
import { deliveredMessage, questionView, reasonView, requestsIn } from "./reasons.ts"
import type { LabSession } from "./lab-session.ts"
import { differenceView } from "./step-details.ts"
import { resolveAction, type SceneAction } from "../../raft/scenes/scene-action.ts"

/** The branch of the action tree that began as the scene's own actions. */
const sceneBranch = 0

export interface Guide {
  /** The text about the current step. */
  readonly narration: Markup
  /** What to do next, with its buttons. */
  readonly moves: Markup
  /** The action to highlight. */
  readonly action: SceneAction | null
  /** Whether the reader is only watching a scene with notes. */
  readonly isWatching: boolean
  /**
   * Whether the reader is being asked for a prediction. Later steps are then hidden, since they would give the answer
   * away.
   */
  readonly isAsking: boolean
  /** The servers that are isolated at this point in the scene. */
  readonly isolated: readonly string[]
  /** The step that "Back" leads to, in a scene with notes. */
  readonly backTo: number | undefined
}

/**
 * Where the current step lies among the scene's "stops", which are the steps that the "Next" button leads to: those
 * with a note, the first violation, and the like. All numbers are step indexes.
 */
interface NoteProgress {
  /** Whether any notes apply to the current branch and the selected Raft. */
  readonly hasNotes: boolean
  /** The latest note up to the current step. */
  readonly note: Note | undefined
  readonly isAtNote: boolean
  /** Whether a note at this step asks the reader a question. */
  readonly noteAsks: boolean
  /** The step of the first violation, or -1. */
  readonly brokenAt: number
  /** The step from which the notes no longer describe the selected Raft, or `Infinity`. */
  readonly departsAt: number
  /** The last step, if the scene runs on another Raft than its own and with a different result; otherwise -1. */
  readonly endsAt: number
  /** The step that the "Next" button leads to. */
  readonly nextStop: number | undefined
  /** The step that the "Back" button leads to: the previous stop or, after the last stop, simply the previous step. */
  readonly previousStop: number
}

interface GuideContent extends NoteProgress {
  /** Asks the reader to predict a reply. */
  readonly question: Markup | null
  /** The suggested next action. It is given only when there is no note or question to show. */
  readonly advice: Advice | null
  readonly isWatching: boolean
}

export function guideFor(session: LabSession): Guide {
  const content = chooseContent(session)
  return {
    narration: narrationView(session, content),
    moves: movesView(session, content),
    action: session.chosenDelivery ?? content.advice?.action ?? null,
    isWatching: content.isWatching,
    isAsking: content.question !== null || content.noteAsks,
    isolated: isolatedIn(session),
    backTo: content.hasNotes ? content.previousStop : undefined,
  }
}

function chooseContent(session: LabSession): GuideContent {
  const { replay, difference, isPredicting, pendingAction, raft, at } = session
  const noteProgress = noteProgressOf(session)
  const { hasNotes, isAtNote, noteAsks, brokenAt, endsAt, nextStop } = noteProgress

  const wantsPrediction = pendingAction !== null || isPredicting || noteAsks
  const question = wantsPrediction ? nextQuestionView(session) : null

  const isAtStop = isAtNote || at === brokenAt || at === difference?.at || at === endsAt
  const hasNarration = isAtStop || nextStop !== undefined || question !== null
  const needsAdvice = !hasNarration && raft !== programInScenes
  const state = replay.states[at]
  const advice = state && needsAdvice ? advise(state) : null

  return { ...noteProgress, question, advice, isWatching: session.isWatching && hasNotes && hasNarration }
}

function noteProgressOf(session: LabSession): NoteProgress {
  const { replay, difference, isPredicting, raft, scene, tree, at } = session
  const brokenAt = firstViolation(replay.states)
  const departsAt = difference && scene.notes.length > 0 ? difference.at : Infinity
  const isSceneOnOtherRaft = raft !== scene.raft && tree.current === sceneBranch
  const endsAt = difference && isSceneOnOtherRaft ? replay.actions.length : -1

  const notes = notesOf(session)
  const note = at < departsAt ? notes.findLast((earlier) => earlier.at <= at) : undefined
  const isAtNote = note?.at === at
  const noteAsks = isAtNote && note.ask === true

  const stops = notes.map((stop) => stop.at)
  stops.push(brokenAt)
  if (endsAt !== -1) stops.push(Math.min(departsAt, endsAt), endsAt)
  if (isPredicting) stops.push(...requestsIn(replay.states))
  stops.sort((a, b) => a - b)

  const nextStop = stops.find((stop) => stop > at)
  const isBeyondStops = stops.every((stop) => stop < at)
  const previousStop = isBeyondStops ? at - 1 : Math.max(0, ...stops.filter((stop) => stop < at))

  return { hasNotes: notes.length > 0, note, isAtNote, noteAsks, brokenAt, departsAt, endsAt, nextStop, previousStop }
}

function nextQuestionView({ replay: { states, actions }, pendingAction, at }: LabSession): Markup | null {
  const state = states[at]
  if (!state) return null

  const upcoming = pendingAction ?? actions[at]
  const action = upcoming ? resolveAction([...actions.slice(0, at), upcoming], at, state) : null
  return questionView(action, state)
}

function narrationView(session: LabSession, content: GuideContent): Markup {
  const { replay, difference, guess, problem, raft, scene, at } = session
  const { hasNotes, note, isAtNote, brokenAt, departsAt, endsAt, question, advice } = content
  const { states } = replay

  const parts: Markup[] = []
  if (problem !== null) {
    parts.push(
      html`<p class="bad">${problem}</p>
        ${referenceRaftView(session)}`,
    )
  }

  const showsViolation = hasNotes ? at === brokenAt : at >= brokenAt
  const violation = showsViolation ? violationOf(states[brokenAt]) : null
  if (violation) {
    parts.push(html`<p class="bad"><b>✘ ${violation.property}</b> at step ${brokenAt}: ${violation.what}</p>`)
  } else if (raft === programInScenes) {
    parts.push(
      html`<p>You are the clock, the network and the clients. Make a timer fire, and deliver the messages.</p>`,
    )
  }

  if (advice) parts.push(html`<p class="note">${advice.situation}</p>`)
  else if (at >= departsAt) parts.push(departureView(states, departsAt, at === endsAt))
  else if (note && at !== endsAt) parts.push(html`<p class="note ${!isAtNote && "soft"}">${note.text}</p>`)

  const hasJustGuessed = guess?.at === at - 1
  if (question) parts.push(html`<p>${question}</p>`)
  if (hasJustGuessed || difference?.at === at) parts.push(reasonView(states, at, guess))

  if (difference) {
    const labels = raft === scene.raft ? { old: "Before", now: "Now" } : { old: "In the scene", now: "With this Raft" }
    parts.push(differenceView(difference, at, labels))
  }
  return joinWithSpaces(parts)
}

/** A button that lets a student go on although their code does not load. */
function referenceRaftView({ raft }: LabSession): Markup | false {
  const [reference] = referenceAndStudentNames.find(([_reference, theirs]) => theirs === raft) ?? []
  return reference !== undefined && html`<button data-raft="${reference}">Use the reference Raft for now</button>`
}

function movesView(session: LabSession, content: GuideContent): Markup {
  const { noteAsks, brokenAt, endsAt, nextStop, advice, isWatching } = content
  const isLastStop = nextStop === undefined
  const isAdviceDone = advice?.action === null
  const isDelayed = session.at === brokenAt || noteAsks

  const prompt = advice && html`<p class="prompt">${advice.instruction}</p>`
  const byHand = isWatching && html`<button data-do="stopWatching">Continue by hand</button>`
  const figure8 =
    isAdviceDone && html`<a class="button next" href="${location.pathname}#scene=figure-8">See it happen</a>`
  const otherScene = isWatching && isLastStop && html`<button popovertarget="scenes">Another scene</button>`
  const otherRaft = (isLastStop || nextStop === endsAt) && otherRaftView(session)

  return html`${prompt}
    <div class="moves ${isDelayed && "delayed"}">
      ${byHand} ${continueView(content)} ${figure8} ${otherScene} ${otherRaft}
    </div>`
}

function continueView({ question, noteAsks, nextStop, hasNotes, isWatching }: GuideContent): readonly Markup[] {
  if (question) return yesOrNo("guess")
  if (noteAsks) return yesOrNo("walk", nextStop)
  if (nextStop === undefined) return []
  if (hasNotes && !isWatching) return [html`<button id="next" data-walk="${nextStop}">Go on with the scene</button>`]
  return [html`<button id="next" class="next" data-walk="${nextStop}">Next</button>`]
}

/** The servers that the next note calls cut off, except for those that still exchange a message before that note. */
function isolatedIn({ scene, tree, replay, at }: LabSession): readonly string[] {
  if (tree.current !== sceneBranch) return []

  const nextNote = scene.notes.find((note) => note.at >= at)
  if (!nextNote?.away) return []

  const connected: string[] = []
  for (const { action } of replay.states.slice(at + 1, nextNote.at + 1)) {
    const message = deliveredMessage(action)
    if (message) connected.push(message.from, message.to)
  }
  return nextNote.away.filter((id) => !connected.includes(id))
}

/** Shows a notice instead of the scene's notes, from the step at which they no longer describe the selected Raft. */
function departureView(states: readonly ClusterState[], departure: number, isEnd: boolean): Markup {
  const ending = isEnd && describeEnding(states)
  const endingNote = ending && html`<p class="note">${ending}</p>`
  const mayBeRight = firstViolation(states) === -1 && "That need not be a mistake."

  return html`<p class="note">
      At step ${departure}, this Raft takes another course than the one in the scene, so the notes stop. ${mayBeRight}
    </p>
    ${endingNote}`
}

/** Returns the notes that apply to the current branch and the selected Raft. */
function notesOf({ scene, tree, difference }: LabSession): readonly Note[] {
  const shared = countSharedActions(currentBranch(tree), scene.actions)
  return notesBefore(scene.notes, difference).filter(({ at }) => at <= shared)
}

/** Yes and no buttons, used to predict a reply or to continue. */
const yesOrNo = (attribute: "guess" | "walk", to?: number): readonly Markup[] =>
  ["Yes", "No"].map(
    (word) => html`<button class="next" data-${attribute}="${to ?? word.toLowerCase()}">${word}</button>`,
  )

/** A button that runs the same scene on another Raft, shown only if the comparison is useful. */
function otherRaftView({
  scene,
  raft,
  difference,
  replay,
  data: { changed, isStaticSite },
}: LabSession): Markup | false {
  const button = (other: string, name: string): Markup =>
    html`<button class="next" data-raft="${other}">Try it on ${name}</button>`
  const hasNotes = scene.notes.length > 0
  const bug = changed.find(({ id, isSafe }) => id === scene.raft && !isSafe)

  // After a comparison, lead back to the scene's own Raft.
  if (raft !== scene.raft) {
    if (difference === null) return false
    if (hasNotes) return button(scene.raft, "the scene's Raft")
    return bug !== undefined && button(scene.raft, "the faulty Raft")
  }

  const showsBug = hasNotes || firstViolation(replay.states) !== -1
  if (!bug || !showsBug) return false

  const [basicRafts, fullRafts] = referenceAndStudentNames
  const [reference, yours] = bug.isFull ? fullRafts : basicRafts
  return isStaticSite
    ? button(reference, "a correct Raft")
    : button(yours, "your Raft (or the reference, until you write it)")
}
