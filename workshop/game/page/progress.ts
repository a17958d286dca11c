/** What the player has won. It is kept in the browser; if that is not allowed, until the page is closed. */
import * as z from "zod/mini"

const schema = z.object({
  hasSeenGuide: z.boolean(),
  won: z.array(z.string()),
  /** Won in as few moves as possible, or with the first reason that was chosen. */
  starred: z.array(z.string()),
  /** A wrong "it cannot be broken" costs the level's star. */
  misjudged: z.array(z.string()),
})

export type Progress = Readonly<z.infer<typeof schema>>

const key = "break-raft"

let known: Progress = { hasSeenGuide: false, won: [], starred: [], misjudged: [] }

export function progress(): Progress {
  try {
    return (known = schema.parse(JSON.parse(localStorage.getItem(key) ?? "")))
  } catch {
    return known
  }
}

function save(changed: Progress): void {
  known = changed
  try {
    localStorage.setItem(key, JSON.stringify(changed))
  } catch {
    // `known` has it
  }
}

export const noteGuideSeen = (): void => save({ ...progress(), hasSeenGuide: true })

export function note(list: "won" | "starred" | "misjudged", ids: readonly string[]): void {
  const before = progress()
  save({ ...before, [list]: [...new Set([...before[list], ...ids])] })
}
