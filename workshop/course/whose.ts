/** Whose code runs: the student's own, or the reference solution. Options, messages and saved data use these words. */
export type CodeOwner = "mine" | "reference"

export const isMineOrReference = (word: string): word is CodeOwner => word === "mine" || word === "reference"

/** The folder that has the code. */
export const folders = { mine: "projects", reference: "solutions" } as const
