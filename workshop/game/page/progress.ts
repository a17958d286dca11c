/**
 * Stores which levels the player has won, in `localStorage`. If the browser does not allow that, the progress is kept
 * in memory until the page is closed.
 */
import * as z from "zod/mini"

const schema = z.object({
  hasSeenGuide: z.boolean(),
  won: z.array(z.string()),
  /**
   * The levels that have earned a star: won in the fewest moves, or with the right reason for "it cannot be broken" at
   * the first try.
   */
  starred: z.array(z.string()),
  /** The levels for which the player gave a wrong reason for "it cannot be broken". They can no longer earn a star. */
  misjudged: z.array(z.string()),
})

type PlayerProgress = Readonly<z.infer<typeof schema>>

const storageKey = "break-raft"

let inMemory: PlayerProgress = { hasSeenGuide: false, won: [], starred: [], misjudged: [] }

export function loadProgress(): PlayerProgress {
  try {
    const stored = localStorage.getItem(storageKey) ?? ""
    inMemory = schema.parse(JSON.parse(stored))
  } catch {
    // Nothing valid is stored, or storage is not allowed.
  }
  return inMemory
}

function save(changed: PlayerProgress): void {
  inMemory = changed
  try {
    localStorage.setItem(storageKey, JSON.stringify(changed))
  } catch {
    // Storage is full or not allowed, so the copy in memory has to do.
  }
}

export const markGuideSeen = (): void => save({ ...loadProgress(), hasSeenGuide: true })

export function addToProgress(list: "won" | "starred" | "misjudged", ids: readonly string[]): void {
  const before = loadProgress()
  const merged = new Set([...before[list], ...ids])
  save({ ...before, [list]: [...merged] })
}
