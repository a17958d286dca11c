// Chapter 8 (optional), step 3, rules 62 and 63. Chooses the state that goes into the next snapshot.

import type { Index } from "../../../projects/03-planning/contract.ts"
import type { FullReplica, ReplicaOptions } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { limited } from "./limits.ts"

type Checkpoint = FullReplica<unknown>["checkpoint"]

/**
 * Returns the *checkpoint*: an earlier state of the state machine, from which the next snapshot is made. It lags behind
 * the machine, so that `compactAt / 4` entries stay in the log. Followers that are slightly behind need these entries,
 * and sending them a snapshot would cost much more. Keeping the earlier state is cheap, since states are immutable.
 */
export function nextCheckpoint<C>(options: ReplicaOptions, replica: FullReplica<C>): Checkpoint {
  const { node, checkpoint, service } = replica
  const { compactAt } = options
  const appliedInLog = node.lastApplied - node.log.base.index
  const entriesKept = fewestKept(options)

  if (node.lastApplied === checkpoint.index) return checkpoint
  if (appliedInLog <= compactAt - entriesKept) return { index: node.lastApplied, machine: service.machine }

  // If many entries were applied in one batch, the checkpoint lags so far that a compaction would leave too many
  // entries in the log. It is then moved forward.
  const isTooOld = appliedInLog >= compactAt && node.lastApplied - checkpoint.index > compactAt / 2
  return isTooOld ? replayed(options, replica, node.lastApplied - entriesKept) : checkpoint
}

/** The number of applied entries that a compaction must leave in the log. */
export const fewestKept = ({ compactAt }: ReplicaOptions): number => Math.ceil(compactAt / 4)

/** Applies the entries after the checkpoint again, up to `index`. */
function replayed<C>(options: ReplicaOptions, { node: { log }, checkpoint }: FullReplica<C>, index: Index): Checkpoint {
  const withLimits = limited(options)

  let { machine } = checkpoint
  for (const { command } of log.entries.slice(checkpoint.index - log.base.index, index - log.base.index)) {
    if (command !== null) machine = withLimits.apply(machine, command).state
  }
  return { index, machine }
}
