/** The exam's topics, and what all items in the question bank (this folder) have in common. */
/** One topic for each of projects 4 to 7. */
export const topics = ["log", "replication", "consensus", "elections"] as const

export type Topic = (typeof topics)[number]

/** Something that a question is made from. */
export interface BankItem {
  /** An id never changes, since the exam papers that teachers have printed refer to it. */
  readonly id: string
  readonly topic: Topic
}

/**
 * Looks up an item of the question bank.
 * @throws Error if there is no such id, which happens with exam papers from a later version of the workshop
 */
export function findItem<T extends BankItem>(items: readonly T[], id: string): T {
  const item = items.find((candidate) => candidate.id === id)
  if (!item) throw new Error(`this version of the workshop has no question "${id}"`)
  return item
}
