/**
 * Provided. Types for the code that runs a *hunt*: a short simulation in which a nemesis (see `attack.ts`) injects the
 * faults. You do not need them to write a nemesis.
 */

import type { RaftNode, ServerId } from "../../03-planning/contract.ts"
import type { Raft } from "../../08-testing/contract.ts"
import type { CreateNemesis, Millis, SimulateOptions, Simulated, TraceEvent } from "../contract.ts"
import type { Attack, Seen, ServerAttack } from "./attack.ts"

export interface HuntOptions extends Pick<SimulateOptions, "seed" | "servers" | "properties"> {
  readonly raft: Raft
  readonly nemesis: CreateNemesis
  /**
   * Called with every event of the trace. The events are not formatted as lines, because that would take as long as the
   * run itself, and few runs are ever looked at.
   */
  readonly onEvent?: (event: TraceEvent) => void
}

/** The result of a hunt. */
export interface Hunted extends Omit<Simulated, "hash"> {
  readonly happenings: readonly Happening[]
  /** Whether most servers stayed down. If so, Raft promises no progress, and none was expected. */
  readonly lacksMajority: boolean
}

/** Something that happened in a hunt, and the servers just after it. */
export type Happening = {
  readonly now: Millis
  readonly nodes: readonly RaftNode[]
  readonly down: readonly ServerId[]
} & (
  | { readonly type: "step"; readonly seen: Seen; readonly attacks: readonly Attack[] }
  /** An attack on a server begins or ends. An attack that only extends an active one of its kind is not reported. */
  | { readonly type: "begins" | "ends"; readonly kind: ServerAttack["kind"]; readonly server: ServerId }
  /** The time for attacks is over, and the cluster must now recover. */
  | { readonly type: "attacksEnd" }
)

/** The engine of a hunt, which builds on the reference solution to project 9. You do not write it. */
export interface Hunting {
  /** Runs a cluster in which nothing goes wrong but what the nemesis asks for. Then waits for it to recover. */
  hunt(options: HuntOptions): Hunted
  /** A nemesis that is aimed at no particular bug. It draws a different subset of attacks for each run. */
  readonly swarmNemesis: CreateNemesis
}
