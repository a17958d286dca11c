import type { BankItem } from "../topics.ts"

export const verdicts = ["unsafe", "slow", "harmless"] as const

export type ChangeVerdict = (typeof verdicts)[number]

/** A change to Raft, for the student to judge. */
export interface RuleChange extends BankItem {
  /** Every exam paper has as many subtle changes as plain ones. */
  readonly isSubtle: boolean
  readonly text: string
  readonly verdict: ChangeVerdict
  /**
   * For an unsafe change, a sequence of events that ends in a safety violation. The tests replay one on the planted bug
   * of the same id. For the others, an argument that holds for every run, since a search that finds nothing is no
   * proof.
   */
  readonly why: string
}

type ChangeText = Pick<RuleChange, "id" | "text" | "why">

/** Two changes for each verdict, so that no verdict is a better guess than another. */
type TextsByVerdict = Readonly<Record<ChangeVerdict, readonly [ChangeText, ChangeText]>>

export function changesOn(
  topic: BankItem["topic"],
  plain: TextsByVerdict,
  subtle: TextsByVerdict,
): readonly RuleChange[] {
  return [...toChanges(plain, { topic, isSubtle: false }), ...toChanges(subtle, { topic, isSubtle: true })]
}

function toChanges(
  texts: TextsByVerdict,
  { topic, isSubtle }: Pick<RuleChange, "topic" | "isSubtle">,
): readonly RuleChange[] {
  return verdicts.flatMap((verdict) => texts[verdict].map((change) => ({ ...change, topic, verdict, isSubtle })))
}
