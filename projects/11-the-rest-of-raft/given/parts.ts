/** Provided. Small pieces that several chapters use. */

import { lastIndex, lastTerm, appendNewCommand } from "#04-the-log"
import type { Feature, Typed } from "../../03-planning/contract.ts"
import type { FullEffect, FullMessage, FullNode } from "../contract.ts"

/** The feature that a chapter adds to `step`. `I` is the type of events it handles. */
export type Part<I extends Typed> = Feature<FullNode, I, FullEffect>

/**
 * Section 8: a leader starts its term with a no-op entry. Until this entry is committed, the leader does not
 * know what is committed, so it allows no reads and no membership changes.
 */
export const noOpEntry: Part<never> = {
  name: "noOpEntry",
  handlers: {},
  triggers: {
    begin: ({ role, log, currentTerm }) =>
      role === "leader" && lastTerm(log) < currentTerm
        ? { set: { log: appendNewCommand(log, currentTerm, null) } }
        : undefined,
  },
}

/** Wraps a message in the effect that sends it. */
export function send(message: FullMessage): FullEffect {
  return { type: "send", message }
}

/** The election restriction (section 5.4.1): whether a candidate's log is at least as up to date as this server's. */
export function isUpToDate(
  { log }: FullNode,
  { lastLogIndex, lastLogTerm }: { readonly lastLogIndex: number; readonly lastLogTerm: number },
): boolean {
  if (lastLogTerm !== lastTerm(log)) return lastLogTerm > lastTerm(log)
  return lastLogIndex >= lastIndex(log)
}
