/** Whose code runs. Options, messages and the code use these two words; only stored data has the older ones. */
export type Whose = "mine" | "ours"

const olderWords: ReadonlyMap<string, Whose> = new Map([
  ["projects", "mine"],
  ["solutions", "ours"],
  ["reference", "ours"],
])

export const isWhose = (word: string): word is Whose => word === "mine" || word === "ours"

/** Replaces an older word by `mine` or `ours`. Anything else, such as a folder, stays as it is. */
export const inOurWords = (word: string): string => olderWords.get(word) ?? word

/** The folder that has the code. */
export const folders = { mine: "projects", ours: "solutions" } as const

/** A subject as results in JSON, scenes and links have it. */
export const asStored = (subject: string): string => (isWhose(subject) ? folders[subject] : subject)
