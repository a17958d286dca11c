/**
 * The type of the items in the exam question "Unsafe, slow or harmless?". Each describes one change to Raft's rules.
 */
import type { BankItem } from "../topics.ts"

export const verdicts = ["unsafe", "slow", "harmless"] as const

type ChangeVerdict = (typeof verdicts)[number]

/** A change to Raft, for the student to judge. */
export interface RuleChange extends BankItem {
  /** Whether the change is one of the harder ones. Every exam paper has as many subtle changes as plain ones. */
  readonly isSubtle: boolean
  readonly text: string
  readonly verdict: ChangeVerdict
  /**
   * The reason for the verdict. For an unsafe change, it is a sequence of events that ends in a safety violation, and
   * the tests replay such a sequence on the planted bug with the same id. For a safe change, it is an argument that
   * holds for every run, since a search that finds nothing is no proof.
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
