/**
 * The editor shows a lesson, the lab and the game in frames. This is how such a page reaches the editor around it, so
 * that it needs none of the editor's code.
 */
import type { Location } from "../../lib/location.ts"
import type { Scene } from "../../raft/scenes/scene.ts"

export interface EditorForFrames {
  /** What the lab is to show, in place of what its page was built with. */
  readonly lab: { readonly scene: Scene; readonly raft: string; readonly hasTest: boolean }
  /** Answers a request of the lab or the game with the code in the editor. */
  answer(request: unknown): Promise<{ readonly response: unknown } | { readonly error: string }>
  /** Calls `listener` whenever the student's changed code has been tested. */
  onChange(listener: () => void): void
  /** Moves the editor's cursor to this line. */
  show(location: Location): void
  /**
   * Tells the editor that the lab or the game has started. The editor loads them ahead of time, so they open nothing
   * until it sends them a `hashchange`.
   * @param ready  settles when the page no longer needs the network
   */
  adoptPage(page: Document, ready: Promise<unknown>): void
  /** Turns the commands and links of a lesson into the editor's own. */
  adoptLesson(page: Document): void
}

declare global {
  interface Window {
    workshopEditor?: EditorForFrames
  }
}

/** The editor whose frame this page is in, if it is in one. */
export function surroundingEditor(): EditorForFrames | undefined {
  try {
    return parent === window ? undefined : parent.workshopEditor
  } catch {
    return undefined // the page around this one belongs to another site
  }
}
