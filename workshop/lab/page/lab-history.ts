/** Keeps the lab's run in the browser's history, so that a reload, Back and Forward return to it. */
import { editor } from "../../web/page/common.ts"
import type { LabSession, SavedSession } from "./lab-session.ts"

interface Entry {
  /** What the lab was started with. A run is restored only if that is unchanged. */
  readonly startedWith: string
  readonly saved: SavedSession
}

/** A browser limits how often a page may write to its history. */
const saveDelayMs = 300

export class LabHistory {
  readonly #session: LabSession
  readonly #startedWith: string
  #timer = 0

  constructor(session: LabSession) {
    const { scene, raft, hasTest } = session.data
    this.#session = session
    this.#startedWith = JSON.stringify([scene, raft, hasTest])

    addEventListener("beforeunload", () => this.#save())
    addEventListener("click", () => this.#save(), { capture: true }) // it may be on a link to another scene

    // The current entry is now another run's.
    addEventListener("popstate", () => {
      session.pause()
      clearTimeout(this.#timer)
    })
  }

  saveSoon(): void {
    clearTimeout(this.#timer)
    this.#timer = window.setTimeout(() => this.#save(), saveDelayMs)
  }

  /** In the editor, the history is the editor's, and says what the lab shows. */
  #save(): void {
    if (editor) return

    const { saved } = this.#session
    const entry: Entry = { startedWith: this.#startedWith, saved }
    if (saved.actions.length > 0) history.replaceState(entry, "")
  }

  savedSession(): SavedSession | undefined {
    const entry = history.state as Entry | null
    return entry?.startedWith === this.#startedWith ? entry.saved : undefined
  }
}
