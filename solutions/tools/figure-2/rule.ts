// Types and helpers for the rules in this folder. A rule is a function that checks one step against Figure 2, and a
// *breach* is its report of a step that fails.

import type { Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Observed } from "./observe.ts"

/** How a step differs from what Figure 2 requires. */
export interface Breach {
  /** The project whose spec has the rules, and their numbers there. */
  readonly project: number
  readonly rules: readonly number[]
  readonly expected: string
  readonly got: string
}

/**
 * Returns `null` if a step obeys the rule. A rule is no stricter than the paper, so it also holds for a correct Raft
 * that differs from the reference.
 */
export type Rule = (step: Observed) => Breach | null

/** Returns a function that makes the breaches of one project's rules. */
export function breachIn(project: number) {
  return (rules: readonly number[], expected: string, got: string): Breach => ({ project, rules, expected, got })
}

type Sent<T> = Extract<Message, { readonly type: T }>

export function sent<T extends Message["type"]>(messages: readonly Message[], type: T): readonly Sent<T>[] {
  return messages.filter((message): message is Sent<T> => message.type === type)
}

/** The distinct recipients of messages of the given type, sorted by name. */
export function receivers(messages: readonly Message[], type: Message["type"]): readonly ServerId[] {
  return [...new Set(sent(messages, type).map(({ to }) => to))].toSorted()
}

/** `RequestVote to n2 n3`, or `no RequestVote`. */
export function formatSent(type: string, ids: readonly ServerId[]): string {
  return ids.length === 0 ? `no ${type}` : `${type} to ${ids.join(" ")}`
}
