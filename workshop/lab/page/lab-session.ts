/** The operations that change the state of the lab's page. */
import { essentialSituations } from "../../raft/under-test/enough-tested.ts"
import { createQueue } from "../../lib/concurrency.ts"
import { isSame } from "../../lib/is-same.ts"
import { countSharedActions, parseActions } from "../../raft/scenes/notation.ts"
import { isOutage, outagesAfter } from "../../raft/scenes/outages.ts"
import type { SceneAction } from "../../raft/scenes/scene-action.ts"
import type { Scene } from "../../raft/scenes/scene.ts"
import type { SearchResult } from "../../raft/scenes/search-again.ts"
import { messageOf } from "../../web/page/common.ts"
import { nextAction } from "../free-play/scheduler.ts"
import type { LabData } from "../lab-files.ts"
import { failureNoteIn, questionAt } from "../notes.ts"
import { firstDifference } from "../replay-difference.ts"
import { isError } from "../verdict/findings.ts"
import { emptyReplay, fetchReplay, fetchSearch, fetchTestRun, type FetchedReplay } from "./fetch-replay.ts"
import { firstWrongStep, modeOf, notesOf, quizOf, type LabState, type LabView } from "./lab-state.ts"
import { fixedStep, isSameRaft, stepAfterRerun } from "./rerun.ts"
import { isStop, maxStepsPerPlay, pauseAfterStep, prefersReducedMotion } from "./playback.ts"

/** The part of a session that survives a reload, or a visit to another scene. */
export interface SavedSession extends Pick<LabState, "scene" | "raft" | "original" | "at" | "keptMode"> {
  readonly actions: readonly SceneAction[]
}

/** The fields of the state that belong to one run, and not to the reader's settings. */
const beforeAnyRun = {
  replay: emptyReplay,
  original: null,
  at: 0,
  furthest: 0,
  departure: null,
  fixed: null,
  problem: null,
  playback: "paused",
  guess: null,
  search: null,
  keptMode: null,
  notice: null,
} as const

/** One press of "Search again" ends after this many schedules, or after this many milliseconds. */
const searchLimits = { schedules: 20_000, timeMs: 8_000 }

export class LabSession {
  readonly data: LabData
  #state: LabState
  readonly #onChange: () => void
  /** Where the run comes from: these actions, or the test that the lab was started with. */
  #source: readonly SceneAction[] | "test" = []
  /** The scene on the Raft that its notes describe. */
  #annotated: FetchedReplay = emptyReplay
  /** Counts the reader's interruptions, so that playback notices when it is no longer wanted. */
  #interruptions = 0
  /** Whether the reader wants to take the steps of free play by hand, and so an outage must not set it running. */
  #isHeld = false
  /** Requests go one at a time, so that each begins with the result of the one before. */
  readonly #enqueue = createQueue()

  constructor(data: LabData, onChange: () => void) {
    this.data = data
    this.#onChange = onChange

    const settings = { speed: 1, isNetworkBad: false, isPredicting: false, areBugsListed: false }
    this.#state = { ...beforeAnyRun, ...settings, scene: data.scene, raft: data.raft }
  }

  get state(): LabState {
    return this.#state
  }

  /** Changes some fields and redraws the page. */
  set(fields: Partial<LabState>): void {
    this.#update(fields)
    this.#onChange()
  }

  #update(fields: Partial<LabState>): void {
    const state = { ...this.#state, ...fields }
    const at = Math.max(0, Math.min(state.at, state.replay.states.length - 1))
    const hasMoved =
      at !== this.#state.at || state.replay !== this.#state.replay || state.problem !== this.#state.problem
    const notice = hasMoved ? (fields.notice ?? null) : state.notice
    this.#state = { ...state, at, notice, furthest: Math.max(at, state.furthest) }
  }

  get saved(): SavedSession {
    const { scene, raft, original, at, keptMode, replay } = this.#state
    return { scene, raft, original, at, keptMode, actions: replay.actions }
  }

  /**
   * Opens a scene at its recorded failure, or else at its first note or its mistake. Free play starts running.
   * @param at  another step to open it at
   */
  async open(scene: Scene, raft = scene.raft, at?: number): Promise<void> {
    await this.#begin({ scene, raft }, scene.actions, () => at ?? this.#openingStep())
    if (scene.actions.length === 0 && this.#state.problem === null) await this.play()
  }

  async openTest(): Promise<void> {
    await this.#begin({ scene: this.data.scene, raft: this.data.raft }, "test", () => this.#openingStep())
  }

  async restore({ actions, at, ...fields }: SavedSession): Promise<void> {
    await this.#begin(fields, actions, () => at)
  }

  async #begin(
    fields: Pick<LabState, "scene" | "raft"> & Partial<LabState>,
    source: readonly SceneAction[] | "test",
    chooseStep: () => number,
  ): Promise<void> {
    this.#isHeld = false
    this.#interrupt()
    await this.#enqueue(async () => {
      const { scene } = fields
      const hasNotes = scene.notes.length > 0
      this.#annotated = hasNotes
        ? await fetchReplay(scene.raft, scene, this.data).catch(() => emptyReplay)
        : emptyReplay

      this.#update({ ...beforeAnyRun, ...fields })
      await this.#load(source)
      this.set({ at: chooseStep() })
    })
  }

  #openingStep(): number {
    const { replay, departure } = this.#state
    const notes = notesOf(this.#state)
    const note = failureNoteIn(notes) ?? notes[0]
    return note?.at ?? firstWrongStep(replay)?.at ?? departure ?? Infinity
  }

  /** Fetches the run. If that fails, the page keeps the last one, and says why. */
  async #load(source: readonly SceneAction[] | "test"): Promise<void> {
    const { scene, raft } = this.#state
    this.#source = source

    try {
      const replay =
        source === "test" ? await fetchTestRun() : await fetchReplay(raft, { ...scene, actions: source }, this.data)
      this.#update({ replay, departure: firstDifference(this.#annotated, replay, scene.notes), problem: null })
    } catch (error) {
      this.#update({ problem: messageOf(error) })
    }
  }

  /** Runs the same actions again, after a save or on another Raft. */
  async rerun(raft = this.#state.raft): Promise<void> {
    await this.#enqueue(async () => {
      const before = this.#state
      this.#update({ raft })
      await this.#load(this.#source)

      const after = this.#state
      const at = before.replay === emptyReplay ? this.#openingStep() : stepAfterRerun(before, after)
      if (at !== after.at) this.#interrupt()

      const isSameCode = isSameRaft(before, after) && after.replay.saves === before.replay.saves
      this.set({ at, fixed: fixedStep(before, after), search: isSameCode ? after.search : null })
    })

    const hasNotStarted = this.#source.length === 0 && this.#state.problem === null
    if (hasNotStarted) await this.play()
  }

  goTo(at: number): void {
    this.#interruptions++
    this.set({ at, playback: "paused" })
  }

  /** Pauses until the reader presses Play. */
  pause(): void {
    this.#isHeld = true
    this.#interrupt()
  }

  #interrupt(): void {
    this.goTo(this.#state.at)
  }

  /** Moves on by one step. At the end of the run, the scheduler chooses that step. */
  async stepForward(): Promise<void> {
    const { replay, at } = this.#state
    const action = at === replay.states.length - 1 && !replay.test ? this.#nextAction(at) : null
    if (action) await this.act(action)
    else this.goTo(at + 1)
  }

  #nextAction(since: number): SceneAction | null {
    const { replay, isNetworkBad } = this.#state
    return nextAction(replay.states, { since, random: isNetworkBad ? Math.random : undefined })
  }

  /** Takes an action after the current step. The cluster then waits for the reader's next one. */
  async act(action: SceneAction): Promise<void> {
    this.pause()
    await this.#enqueue(async () => {
      if (isInForce(action, this.#state)) return
      await this.#append(action)

      const { at } = this.#state
      this.set({ at: asksBeforeNextStep(this.#state, at) ? at : at + 1 })
    })
  }

  /** Like `act`, for an outage or a write. Unless the reader has paused the cluster, it then goes on running. */
  async disturb(action: SceneAction): Promise<void> {
    const goesOn = this.#state.playback !== "paused" || (modeOf(this.#state) === "free play" && !this.#isHeld)
    await this.act(action)
    if (goesOn) await this.play()
  }

  /** Makes an action the one after the current step. If the run had another one there, this makes a branch. */
  async #append(action: SceneAction): Promise<void> {
    const { replay, at, original, scene } = this.#state
    const actions = [...replay.actions.slice(0, at), action]
    if (countSharedActions(actions, replay.actions) === actions.length) return

    const leavesOriginal = at < replay.actions.length || (modeOf(this.#state) === "run" && at === scene.actions.length)
    this.#update({ original: original ?? (leavesOriginal ? replay.actions : null) })
    await this.#load(actions)
    this.#update({ furthest: at, fixed: null, search: null })
  }

  async backToOriginal(): Promise<void> {
    this.#interrupt()
    await this.#enqueue(async () => {
      const { original, replay } = this.#state
      if (!original) return

      await this.#load(original)
      this.set({ original: null, at: countSharedActions(original, replay.actions) })
    })
  }

  /** Records a prediction of the next reply, and shows that reply. */
  predict(accepts: boolean): void {
    const at = this.#state.at + 1
    this.#update({ guess: { at, accepts } })
    this.goTo(at)
  }

  /**
   * Moves on step by step until the next stop, such as a note. At the end of the run, the scheduler adds steps until
   * the cluster is idle. If the reader prefers reduced motion, only the last of all these steps is drawn.
   */
  async play(): Promise<void> {
    this.#isHeld = false
    const interruptions = ++this.#interruptions
    const isWanted = (): boolean => this.#interruptions === interruptions

    const { replay, at } = this.#state
    const since = replay.test && at === replay.states.length - 1 ? 0 : at
    this.set({ playback: "playing", at: since })

    for (let taken = 0; taken < maxStepsPerPlay; taken++) {
      if (!prefersReducedMotion()) await pauseAfterStep(this.#state, taken === 0)

      const playback = await this.#enqueue(() => this.#takeStep(since, isWanted))
      if (!isWanted()) return
      if (playback !== "playing") return this.set({ playback })
      if (!prefersReducedMotion()) this.#onChange()
    }
    this.set({
      playback: "paused",
      notice: `The cluster is still busy after ${maxStepsPerPlay} steps. Press Play to go on.`,
    })
  }

  async #takeStep(since: number, isWanted: () => boolean): Promise<LabState["playback"]> {
    const { replay, at } = this.#state
    if (!isWanted()) return "paused"

    if (at === replay.states.length - 1) {
      const endsScene = modeOf(this.#state) !== "free play" && since < at && at === this.#state.scene.actions.length
      const violation = replay.states[at]?.stepRecord?.broken
      if (replay.test || endsScene || (violation && isError(violation))) return "paused"

      const action = this.#nextAction(since)
      if (!action) return "idle"

      await this.#append(action)
      if (asksBeforeNextStep(this.#state, at) || this.#state.problem !== null) return "paused"
    }

    if (isWanted()) this.#update({ at: at + 1 })
    return isStop(this.#state) ? "paused" : "playing"
  }

  /** Fuzzes the Raft with new schedules, and opens the counterexample if there is one. */
  async searchAgain(): Promise<void> {
    if (this.#state.search?.isRunning) return

    try {
      const found = await this.#search()
      if (!found) return

      const { raft, scene } = this.#state
      await this.open({ ...scene, raft, title: found.title, actions: parseActions(found.actions), notes: [] })
      this.set({ notice: "The search has found another violation. This is its counterexample." })
    } catch (error) {
      this.set({ search: null, notice: messageOf(error) })
    }
  }

  /** A second search of the same code goes on where the first has ended. */
  async #search(): Promise<Extract<SearchResult, { kind: "found" }> | null> {
    const { raft, scene } = this.#state
    const deadline = performance.now() + searchLimits.timeMs
    const before = this.#state.search?.schedules ?? 0
    let schedules = before
    let never = this.#state.search?.never ?? essentialSituations

    while (schedules < before + searchLimits.schedules && performance.now() < deadline) {
      const search = { schedules, never, isRunning: true }
      this.set({ search })

      const result = await fetchSearch(raft, scene.servers, 1 + schedules)
      if (this.#state.search !== search) return null // the code or the run has changed in the meantime
      if (result.kind === "found") return result
      schedules += result.schedules
      never = never.filter((name) => result.never.includes(name))
    }

    this.set({ search: { schedules, never, isRunning: false } })
    return null
  }

  /** Returns the run as a scene, without the notes that describe another branch or another Raft. */
  toScene(): Scene {
    const { scene, raft, replay } = this.#state
    return { ...scene, raft, actions: replay.actions, notes: notesOf(this.#state) }
  }

  /** Sets the note at the current step, or removes it if `text` is empty. All notes then describe the current Raft. */
  annotate(text: string): void {
    const { at, replay } = this.#state
    const { notes, ...rest } = this.toScene()
    const others = notes.filter((note) => note.at !== at)
    const all = text === "" ? others : [...others, { at, text }].toSorted((a, b) => a.at - b.at)

    this.#annotated = replay
    this.set({ scene: { ...rest, notes: all }, departure: null, keptMode: modeOf(this.#state) })
  }
}

/** Whether the reader has chosen "Ask me first", and the step after `at` has a reply to predict. */
function asksBeforeNextStep(state: LabState, at: number): boolean {
  return state.isPredicting && questionAt(quizOf(state), at) !== null
}

/** Whether an action only repeats an outage, as the second half of a double click does. */
function isInForce(action: SceneAction, { replay, at }: LabState): boolean {
  const outages = replay.states[at]?.outages
  return isOutage(action) && outages !== undefined && isSame(outagesAfter(outages, action), outages)
}

/** The properties of most components: what to show, and where to send what the reader does. */
export interface LabProps {
  readonly view: LabView
  readonly session: LabSession
}
