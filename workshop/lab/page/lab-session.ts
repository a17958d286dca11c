/** The state of the lab's page, and the operations that change it. `lab-page.ts` draws it. */
import { createQueue } from "../../lib/concurrency.ts"
import type { LabData } from "../lab-files.ts"
import { isNotable } from "../../raft/scenes/replay.ts"
import { firstDifference, notesBefore, type ReplayDifference } from "../replay-difference.ts"
import type { Scene } from "../../raft/scenes/scene.ts"
import {
  currentBranch,
  countSharedActions,
  addAction,
  createTree,
  type ActionTree,
} from "../../raft/scenes/action-tree.ts"
import type { Guess } from "./reasons.ts"
import { messageOf } from "../../web/page/common.ts"
import { fetchReplay, type FetchedReplay } from "./fetch-replay.ts"
import { toMessageAction, type SceneAction } from "../../raft/scenes/scene-action.ts"

/** The time between automatic steps, in milliseconds. */
const pause = 250

/** Whether an action delivers a request whose reply the reader can predict. */
function deliversRequest(action: SceneAction): boolean {
  if (action.type !== "deliver" && action.type !== "duplicate") return false
  return action.messageType === "RequestVote" || action.messageType === "AppendEntries"
}

const emptyReplay: FetchedReplay = { label: "", actions: [], states: [], next: null }

/** The part of a session that survives a reload. */
export type SavedSession = Pick<LabSession, "scene" | "raft" | "tree">

/** The state of the page: the scene, the Raft it runs on, and the reader's actions and settings. */
export class LabSession {
  readonly data: LabData
  scene: Scene
  tree: ActionTree = createTree([])
  /** The Raft that is running. `scene.raft` is the Raft that the scene's notes describe. */
  raft: string
  /** The last successful replay. */
  replay = emptyReplay
  /** Why the latest replay failed, if it did. */
  problem: string | null = null
  /**
   * How the replay differs from the Raft that the notes describe or, if there are no notes, from the code before the
   * last save.
   */
  difference: ReplayDifference | null = null
  showsFields = false
  /** The server that the reader has chosen; `null` while they follow the suggested actions. */
  chosen: string | null = null
  /** The action that delivers the message which the reader has chosen at this step. */
  chosenDelivery: SceneAction | null = null
  /** Whether the reader is only watching. Applies as long as the scene has notes to show. */
  isWatching = true
  /** Whether to ask for a prediction before every reply. */
  isPredicting = false
  /** An action waiting for the reader's prediction. */
  pendingAction: SceneAction | null = null
  guess: Guess | null = null
  /** Set while steps are taken automatically. */
  running: { readonly isRandom: boolean } | null = null
  /** The replay that the current one is compared with. */
  #baseline = emptyReplay
  /** The number of pending replays. The session is inconsistent until they have finished. */
  #pendingReplays = 0
  #seed = 1
  readonly #enqueue = createQueue()
  readonly #draw: () => void

  constructor(data: LabData, draw: () => void) {
    this.data = data
    this.scene = data.scene
    this.raft = data.scene.raft
    this.#draw = draw
  }

  /** The index of the step that is shown. It is lower than `tree.at` if the replay stopped early. */
  get at(): number {
    return Math.min(this.tree.at, this.replay.states.length - 1)
  }

  /** Opens a scene: at its first note or, if it has none, at its end. */
  async open(scene: Scene, raft = scene.raft): Promise<void> {
    const at = Math.min(scene.actions.length, ...scene.notes.map((note) => note.at))
    await this.restore({ scene, raft, tree: createTree(scene.actions, at) })
  }

  async restore({ scene, raft, tree }: SavedSession): Promise<void> {
    this.scene = scene
    this.raft = raft
    this.tree = tree

    this.running = null
    this.chosen = null
    this.chosenDelivery = null
    this.isWatching = true
    // Notes that mention nextIndex, matchIndex or commitIndex need those fields on the screen.
    this.showsFields = scene.notes.some(({ text }) => text.includes("Index"))

    this.replay = emptyReplay
    this.#baseline = emptyReplay
    await this.refresh()
  }

  /** Returns the current branch as a scene, without notes that describe another branch or another Raft. */
  toScene(): Scene {
    const { scene, tree, raft } = this
    const savedRaft = raft === "mine" ? scene.raft : raft
    const notes = savedRaft === scene.raft ? scene.notes : notesBefore(scene.notes, this.difference)

    const actions = currentBranch(tree)
    const shared = countSharedActions(actions, scene.actions)
    return { ...scene, raft: savedRaft, actions, notes: notes.filter(({ at }) => at <= shared) }
  }

  /**
   * Sets the note at the current step, or removes it if `text` is empty. From then on, all notes describe the current
   * Raft.
   */
  annotate(text: string): void {
    const { at } = this
    const { notes, ...rest } = this.toScene()
    const others = notesBefore(notes, this.difference).filter((note) => note.at !== at)
    this.scene = { ...rest, raft: this.raft, notes: text === "" ? others : [...others, { at, text }] }

    this.#baseline = this.replay
    this.difference = null
  }

  chooseServer(id: string): void {
    this.chosen = id
    this.chosenDelivery = null
    this.draw()
  }

  /** Chooses a message and its receiver, by the message's index among those in flight. */
  chooseMessage(index: number): void {
    const state = this.replay.states[this.at]
    const message = state?.inFlight[index]
    if (!state || !message) return

    this.isWatching = false
    this.chosen = message.to
    this.chosenDelivery = toMessageAction("deliver", message, state)
    this.draw()
  }

  /** Performs an action. If predictions are on, a request is not delivered until the reader has predicted the reply. */
  async act(action: SceneAction): Promise<void> {
    if (this.isPredicting && deliversRequest(action)) {
      this.pendingAction = action
      this.draw()
    } else {
      await this.goTo(addAction(this.tree, action))
    }
  }

  /** Records a prediction and performs the action that was waiting for it. */
  async predict(yes: boolean): Promise<void> {
    this.guess = { at: this.at, yes }
    const action = this.pendingAction ?? currentBranch(this.tree)[this.tree.at]
    if (action) await this.goTo(addAction(this.tree, action))
  }

  /** Moves to another step or branch, and shows the result. */
  async goTo(to: Partial<ActionTree>): Promise<void> {
    this.tree = { ...this.tree, ...to }
    this.pendingAction = null
    this.chosenDelivery = null

    const isReplayed = currentBranch(this.tree) === this.replay.actions
    if (isReplayed) this.draw()
    else await this.refresh()
  }

  draw(): void {
    if (this.#pendingReplays === 0) this.#draw()
  }

  /** Replays the current branch on the current Raft, and redraws the page. Calls are handled one at a time. */
  async refresh(): Promise<void> {
    this.#pendingReplays++
    document.body.ariaBusy = "true"

    await this.#enqueue(() => this.#update())

    this.#pendingReplays--
    document.body.ariaBusy = String(this.#pendingReplays > 0)
    this.draw()
  }

  async #update(): Promise<void> {
    const { scene, raft, replay: before } = this
    const replayOn = (raft: string, actions: readonly SceneAction[]): Promise<FetchedReplay> =>
      fetchReplay(raft, { servers: scene.servers, actions, seed: this.#seed }, this.data)

    try {
      this.replay = await replayOn(raft, currentBranch(this.tree))
      this.problem = null
    } catch (error) {
      this.problem = messageOf(error)
    }

    const hasNewActions = this.replay.actions !== before.actions
    if (scene.notes.length === 0 && hasNewActions) {
      this.#baseline = this.replay
    } else if (this.#baseline === emptyReplay) {
      this.#baseline = await replayOn(scene.raft, scene.actions).catch(() => emptyReplay)
    }
    this.difference = firstDifference(this.#baseline, this.replay, scene.notes)
  }

  /** Runs the same actions on another Raft and jumps to the first difference. */
  async chooseRaft(raft: string): Promise<void> {
    this.raft = raft
    await this.refresh()
    await this.goTo(this.difference ? { at: this.difference.at } : {})
  }

  /** Moves to step `to`, showing each step on the way. If it is called again before arriving, it jumps there. */
  async walk(to: number): Promise<void> {
    const skipsAnimation = this.running !== null || matchMedia("(prefers-reduced-motion: reduce)").matches
    this.running = null

    if (skipsAnimation) {
      await this.goTo({ at: to })
    } else {
      await this.#run({ isRandom: false }, async () => {
        await this.goTo({ at: this.tree.at + 1 })
        return this.tree.at < to
      })
    }
  }

  /** Performs random actions until something interesting happens. */
  async playRandomly(): Promise<void> {
    this.#seed++
    await this.goTo({ at: currentBranch(this.tree).length })

    await this.#run({ isRandom: true }, async () => {
      const { next } = this.replay
      if (next === null) return false

      await this.goTo(addAction(this.tree, next))
      return this.problem === null && !isNotable(this.replay.states)
    })
  }

  /**
   * Takes steps until there are no more, or until `running` is set to something other than `run`.
   * @param step  performs one step and resolves to `true` if there are more
   */
  async #run(run: { readonly isRandom: boolean }, step: () => Promise<boolean>): Promise<void> {
    this.running = run
    while (this.running === run) {
      const hasMore = await step()
      if (!hasMore) break
      await new Promise((resolve) => setTimeout(resolve, pause))
    }

    if (this.running === run) this.running = null
    this.draw()
  }
}
