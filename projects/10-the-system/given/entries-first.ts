import type { RaftNode } from "../../03-planning/contract.ts"
import type { Output } from "../contract.ts"

/** An output of this project, or project 11's `tell`, a line for the operator. */
type AnyOutput = Output<unknown, RaftNode, { readonly type: string }> | { readonly type: "tell" }

/**
 * Provided. Reorders the outputs for execution. A leader may send entries before it has saved them, so that all
 * servers write at the same time (section 10.2.1 of the dissertation). These messages must not depend on anything that
 * is not yet on the leader's own disk, so they may be sent early only if the leader has already saved every entry it
 * has committed.
 */
export function entriesFirst<O extends AnyOutput>(outputs: readonly O[]): readonly O[] {
  const [first, ...others] = outputs
  if (first?.type !== "save") return outputs

  const { before, after } = first
  const leads = before.role === "leader" && after.role === "leader" && before.currentTerm === after.currentTerm
  const lastSaved = before.log.base.index + before.log.entries.length
  if (!leads || after.commitIndex > lastSaved) return outputs

  const isEntries = (output: O): boolean => output.type === "send" && output.message.type === "AppendEntries"
  return [...others.filter(isEntries), first, ...others.filter((output) => !isEntries(output))]
}
