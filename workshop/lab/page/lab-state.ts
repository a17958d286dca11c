/** The state of the lab's page, and what follows from it. `lab-session.ts` changes it, and the components draw it. */
import type { Tested } from "../../raft/under-test/enough-tested.ts"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action } from "../../../projects/08-testing/contract.ts"
import { countSharedActions } from "../../raft/scenes/notation.ts"
import { serverOf, type ClusterState } from "../../raft/scenes/replay.ts"
import type { SceneAction } from "../../raft/scenes/scene-action.ts"
import { freePlayTitle, type Note, type Scene } from "../../raft/scenes/scene.ts"
import { cutOffByNotes, lastUnspoiledStep, questionAt, type Question, type Quiz } from "../notes.ts"
import { notesBefore } from "../replay-difference.ts"
import type { Citation } from "../trace/reasons.ts"
import { findingsIn, noFindings, type Findings } from "../verdict/findings.ts"
import type { FetchedReplay } from "./fetch-replay.ts"

/** The arguments of a step. A fix is shown to work only if the server meets the same ones again. */
interface Situation {
  readonly node: RaftNode | undefined
  readonly action: Action | null | undefined
}

export function situationAt(states: readonly ClusterState[], at: number): Situation {
  const action = states[at]?.action
  return { action, node: action ? states[at - 1]?.nodes.find(({ id }) => id === serverOf(action)) : undefined }
}

export interface WrongStep {
  readonly at: number
  /** The rule that the step breaks, if that is known. */
  readonly rule?: Citation | undefined
  readonly situation: Situation
}

export interface LabState {
  readonly scene: Scene
  /** The Raft that is running. `scene.raft` is the Raft that the scene's notes describe. */
  readonly raft: string
  /** The run that is shown, as it was last replayed successfully. */
  readonly replay: FetchedReplay
  /** The actions from before the reader first acted in the past, if they have. */
  readonly original: readonly SceneAction[] | null
  /** The step that is shown, and the furthest one that has been. */
  readonly at: number
  readonly furthest: number
  /** The step from which the scene's notes no longer describe the run, because the Raft takes another course. */
  readonly departure: number | null
  /** Where the run went wrong before a save, if it no longer does. */
  readonly fixed: WrongStep | null
  /** Why the latest replay has failed, if it has. */
  readonly problem: string | null
  /** `idle`: the cluster has nothing to do, and goes on as soon as the reader disturbs it. */
  readonly playback: "playing" | "paused" | "idle"
  readonly speed: number
  readonly isNetworkBad: boolean
  readonly isPredicting: boolean
  /** Whether the list of Rafts offers the planted bugs, whose descriptions give the experiments away. */
  readonly areBugsListed: boolean
  /** The reader's prediction of the reply in step `at`. */
  readonly guess: { readonly at: number; readonly accepts: boolean } | null
  /** How many schedules "Search again" has tried in vain on this code. */
  readonly search: (Tested & { readonly schedules: number; readonly isRunning: boolean }) | null
  /** The mode in which the reader has written a note. Their notes make the run a scene only for others. */
  readonly keptMode: Mode | null
  /** A short message about the run and the step that are shown, such as "Link copied". It goes when they change. */
  readonly notice: string | null
}

/** What the reader has come for. A `run` is a scene without notes, such as a counterexample. */
export type Mode = "free play" | "scene" | "run" | "test"

export function modeOf({ scene, replay, keptMode }: LabState): Mode {
  if (replay.test) return "test"
  if (keptMode) return keptMode
  if (scene.notes.length > 0) return "scene"
  return scene.title === freePlayTitle ? "free play" : "run"
}

/** The notes that are true of the run: the reader has not branched off before them, and the Raft has not departed. */
export function notesOf({ scene, replay, departure }: LabState): readonly Note[] {
  const shared = countSharedActions(replay.actions, scene.actions)
  return notesBefore(scene.notes, departure).filter(({ at }) => at <= shared)
}

export const quizOf = (state: LabState): Quiz => ({
  states: state.replay.states,
  notes: notesOf(state),
  isPredicting: state.isPredicting,
})

/** What the page shows of a state. */
export interface LabView extends LabState {
  readonly mode: Mode
  /** The states up to the next question. Later ones would give its answer away. */
  readonly states: readonly ClusterState[]
  /** The cluster after the current step. */
  readonly now: ClusterState
  readonly notes: readonly Note[]
  readonly question: Question | null
  readonly findings: Findings
  readonly cutOff: readonly string[]
}

/** Returns `null` until a replay has succeeded. */
export function viewOf(state: LabState): LabView | null {
  const { replay, at, furthest } = state
  const now = replay.states[at]
  if (!now) return null

  const quiz = quizOf(state)
  return {
    ...state,
    mode: modeOf(state),
    states: replay.states.slice(0, lastUnspoiledStep(quiz, furthest) + 1),
    now,
    notes: quiz.notes,
    question: questionAt(quiz, at),
    findings: revealedFindings(state),
    cutOff: [...now.outages.partitioned, ...cutOffByNotes(quiz, at)],
  }
}

/** A scene about a planted bug lets the reader wonder what is wrong, until the violation has happened. */
export function revealedFindings(state: LabState): Findings {
  const findings = findingsIn(state.replay.states)
  const { violation } = findings
  const isToldByNotes = violation !== null && notesOf(state).some(({ at }) => at >= violation.at)
  return isToldByNotes && state.furthest < violation.at ? noFindings : findings
}

/** The step at which a run that has gone wrong is opened. */
export function firstWrongStep({ states, test }: FetchedReplay): WrongStep | null {
  const { mistake, violation } = findingsIn(states)
  const at = mistake?.at ?? violation?.at ?? (test?.failure ? states.length - 1 : null)
  if (at === null) return null

  return { at, rule: mistake?.kind === "rule" ? mistake.broken : undefined, situation: situationAt(states, at) }
}
