/**
 * The type of a ticket, which is one of project 9's bug reports. The tickets themselves are in
 * `tests/09-simulation/support/tickets.ts`. A kit has them only in packed form.
 */

import type { Happening } from "../../../projects/09-simulation/given/hunt.ts"
import type { Invariant } from "../invariants/invariants.ts"

export const ticketNames = ["A", "B", "C"] as const

export type TicketName = (typeof ticketNames)[number]

/**
 * A bug report about a Raft with a hidden bug. A student "wins" it by reproducing the bug in a simulation. Until then,
 * they may see only the preconditions that their runs have met, and the next one.
 */
export interface Ticket {
  /** The id of a changed Raft: see `changed-rafts.ts`. */
  readonly bug: string
  /** What must happen before the bug can cause a violation, in order. */
  readonly preconditions: readonly Precondition[]
  /** The invariant that the Raft breaks. */
  readonly invariant: Invariant
  /** Explains the bug, and how it causes what the ticket reports. */
  readonly cause: string
}

export interface Precondition {
  /** A clause, such as `two servers were candidates in the same term`. */
  readonly description: string
  /** A question that helps to get there. */
  readonly hint: string
  /** Returns the first event of the run at which it is true. */
  find(run: readonly Happening[]): Happening | undefined
}
