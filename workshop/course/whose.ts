/** Whose code runs. Options, messages and the code use these two words; stored data has their folders' names. */
export type Whose = "mine" | "ours"

export const isWhose = (word: string): word is Whose => word === "mine" || word === "ours"

/** The folder that has the code. */
export const folders = { mine: "projects", ours: "solutions" } as const

/** A subject as results in JSON, scenes and links have it. */
export const asStored = (subject: string): string => (isWhose(subject) ? folders[subject] : subject)

/** The reverse of `asStored`. */
export function fromStored(stored: string): string {
  if (stored === folders.mine) return "mine"
  return stored === folders.ours ? "ours" : stored
}
