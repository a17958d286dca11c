import { serve } from "#06-consensus"
import { notImplemented } from "../not-implemented.ts"
import type { FullHandled, FullInput, FullNode, FullReplica, ReplicaOptions } from "./contract.ts"
import { isRead, read, write } from "./given/machine.ts"

// 11h: project 10's replica, with three differences: it handles inputs in batches, with one save per batch; reads do
// not go through the log; and the machine's state is written to snapshots and read from them.

export function startFullReplica<C>(node: FullNode): FullReplica<C> {
  return notImplemented("startFullReplica", "11, rule 50")
}

export function handleAll<C>(
  options: ReplicaOptions,
  replica: FullReplica<C>,
  inputs: readonly FullInput<C>[],
): FullHandled<C> {
  return notImplemented("handleAll", "11, rules 51 to 56, 61, 63 and 66 to 69")
}
