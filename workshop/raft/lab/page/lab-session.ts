import { firstDifference, isNotable, type Difference } from "../replay.ts"
import type { Scene } from "../scene.ts"
import { currentBranch, commonPrefixLength, addAction, createTree, type ActionTree } from "../action-tree.ts"
import type { Guess } from "./reasons.ts"
import { nothing, replay, type Ask, type Replayed } from "./requests.ts"

/** The time between automatic steps, in milliseconds. */
const pause = 250

/** The part of a session that survives a reload. */
export interface SavedSession {
  readonly scene: Scene
  readonly raft: string
  readonly tree: ActionTree
}

/** The state of the page: a scene on a Raft, and what the reader does with it. */
export class Session implements SavedSession {
  scene: Scene
  tree: ActionTree = createTree([])
  /** The Raft that is running. `scene.raft` is the Raft that the scene's notes describe. */
  raft: string
  replayed: Replayed = nothing
  /** The difference from the Raft that the notes describe; without notes, from the code before the last save. */
  difference: Difference | null = null
  message: string | null = null
  showsFields = false
  /** Whether the reader only watches, as long as the scene has notes to show. */
  isWatching = true
  /** Whether to ask for a prediction before every answer. */
  isPredicting = false
  /** An action that waits for the reader's prediction. */
  pendingAction: string | null = null
  guess: Guess | null = null
  /** Set while steps are taken automatically. */
  running: { readonly isRandom: boolean } | null = null
  /** The replay with which the current one is compared. */
  #baseline: Replayed = nothing
  /** The number of pending replays. While there are any, this state is inconsistent. */
  #pendingReplays = 0
  #replaying: Promise<void> = Promise.resolve()
  #seed = 1
  readonly #ask: Ask
  readonly #draw: () => void

  constructor(scene: Scene, ask: Ask, draw: () => void) {
    this.scene = scene
    this.raft = scene.raft
    this.#ask = ask
    this.#draw = draw
  }

  /** The current position. It is earlier than the story's position if the replay stopped before that. */
  get at(): number {
    return Math.min(this.tree.at, this.replayed.states.length - 1)
  }

  /** Opens a scene: at its start if it has notes, otherwise at its end. */
  async open(scene: Scene, raft = scene.raft, at = scene.notes.length > 0 ? 0 : scene.actions.length): Promise<void> {
    await this.restore({ scene, raft, tree: createTree(scene.actions, at) })
  }

  async restore({ scene, raft, tree }: SavedSession): Promise<void> {
    Object.assign(this, { scene, raft, tree, running: null, replayed: nothing, isWatching: true })
    this.showsFields = scene.notes.some(({ text }) => text.includes("Index"))
    this.#baseline = nothing
    await this.refresh()
  }

  /** Returns the current branch as a scene, without the notes of other branches. */
  current(): Scene {
    const { scene, tree, raft } = this
    const actions = currentBranch(tree)
    const notes = scene.notes.filter(({ at }) => at <= commonPrefixLength(actions, scene.actions))
    return { ...scene, raft: raft === "projects" ? scene.raft : raft, actions, notes }
  }

  /** Writes or removes a note at this position. From now on, all notes describe the Raft that is running now. */
  annotate(text: string): void {
    const { at } = this
    const { notes, ...rest } = this.current()
    const others = notes.filter((each) => each.at !== at)
    this.scene = { ...rest, raft: this.raft, notes: text === "" ? others : [...others, { at, text }] }
    this.#baseline = this.replayed
  }

  /** Performs an action. With predictions on, a request first waits for the reader's prediction. */
  async act(action: string): Promise<void> {
    if (!this.isPredicting || !/^[VA][\d.]+\+?$/.test(action)) await this.change(addAction(this.tree, action))
    else {
      this.pendingAction = action
      this.draw()
    }
  }

  /** Records a prediction, and performs the action that was waiting for it. */
  async predict(yes: boolean): Promise<void> {
    this.guess = { at: this.at, yes }
    await this.change(addAction(this.tree, this.pendingAction ?? currentBranch(this.tree)[this.tree.at] ?? ""))
  }

  /** Changes the position or the branch, and shows the result. */
  async change(to: Partial<ActionTree>): Promise<void> {
    this.tree = { ...this.tree, ...to }
    this.message = this.pendingAction = null
    if (currentBranch(this.tree) === this.replayed.actions) this.draw()
    else await this.refresh()
  }

  draw(): void {
    if (this.#pendingReplays === 0) this.#draw()
  }

  showMessage(message: string): void {
    this.message = message
    this.draw()
  }

  /** Replays what has changed. Calls are handled one at a time. */
  async refresh(): Promise<void> {
    this.#pendingReplays++
    document.body.ariaBusy = "true"
    this.#replaying = this.#replaying.then(() => this.#replay())
    await this.#replaying
    this.#pendingReplays--
    document.body.ariaBusy = String(this.#pendingReplays > 0)
    this.draw()
  }

  async #replay(): Promise<void> {
    const { scene, raft, replayed: before } = this
    const question = { servers: scene.servers, actions: currentBranch(this.tree), seed: this.#seed }
    const now = (this.replayed = await replay(this.#ask, before, raft, question))
    if (scene.notes.length === 0 && now.actions !== before.actions) this.#baseline = now
    else if (this.#baseline === nothing)
      this.#baseline = await replay(this.#ask, nothing, scene.raft, { ...question, actions: scene.actions })
    this.difference = firstDifference(this.#baseline, now)
  }

  /** Runs the same actions on another Raft, and goes to the first difference. */
  async choose(raft: string): Promise<void> {
    this.raft = raft
    await this.refresh()
    await this.change(this.difference ? { at: this.difference.at } : {})
  }

  /** Goes to a position step by step, or directly if called again along the way. */
  async walk(to: number): Promise<void> {
    const skipsAnimation = this.running !== null || matchMedia("(prefers-reduced-motion: reduce)").matches
    this.running = null
    if (skipsAnimation) await this.change({ at: to })
    else
      await this.#run(false, async () => {
        await this.change({ at: this.tree.at + 1 })
        return this.tree.at < to
      })
  }

  /** Performs random actions until something interesting happens. */
  async play(): Promise<void> {
    this.#seed++
    await this.change({ at: currentBranch(this.tree).length })
    await this.#run(true, async () => {
      await this.change(addAction(this.tree, this.replayed.next))
      const { problem, states } = this.replayed
      return problem === null && !isNotable(states)
    })
  }

  /** @param step  resolves to whether more steps follow */
  async #run(isRandom: boolean, step: () => Promise<boolean>): Promise<void> {
    const run = (this.running = { isRandom })
    while (this.running === run && (await step())) await new Promise((resolve) => setTimeout(resolve, pause))
    if (this.running === run) this.running = null
    this.draw()
  }
}
