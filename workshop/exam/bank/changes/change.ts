import type { Item } from "../topics.ts"

export const verdicts = ["unsafe", "slow", "harmless"] as const

export type Verdict = (typeof verdicts)[number]

/** A change to Raft, for the student to judge. */
export interface Change extends Item {
  /** Every paper has as many subtle changes as plain ones. */
  readonly isSubtle: boolean
  readonly text: string
  readonly verdict: Verdict
  /**
   * For an unsafe change, a story that ends in harm. The tests replay one on the planted bug of the same id. For the
   * others, an argument that holds for every run, since a search that finds nothing proves nothing.
   */
  readonly why: string
}

type Wording = Pick<Change, "id" | "text" | "why">

/** Two changes for each verdict, so that no verdict is a better guess than another. */
type WordingsByVerdict = Readonly<Record<Verdict, readonly [Wording, Wording]>>

export function changesOn(
  topic: Item["topic"],
  plain: WordingsByVerdict,
  subtle: WordingsByVerdict,
): readonly Change[] {
  return [...toChanges(plain, { topic, isSubtle: false }), ...toChanges(subtle, { topic, isSubtle: true })]
}

function toChanges(
  wordings: WordingsByVerdict,
  { topic, isSubtle }: Pick<Change, "topic" | "isSubtle">,
): readonly Change[] {
  return verdicts.flatMap((verdict) => wordings[verdict].map((wording) => ({ ...wording, topic, verdict, isSubtle })))
}
