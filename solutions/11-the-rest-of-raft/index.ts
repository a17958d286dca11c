import type { Project } from "../../projects/11-the-rest-of-raft/contract.ts"
import { startServerWith } from "../../projects/11-the-rest-of-raft/given/start.ts"
import { combine } from "../../projects/11-the-rest-of-raft/given/step.ts"
import { backtracking, withConflicts } from "./backtracking.ts"
import { flow } from "./flow.ts"
import { membership } from "./membership.ts"
import { prevote } from "./prevote.ts"
import { leaseFor, reads } from "./reads.ts"
import { handleAll, startFullReplica } from "./replica.ts"
import { snapshots } from "./snapshots.ts"
import { openStorage } from "./storage.ts"
import { transfer } from "./transfer.ts"

// This file hands the chapters to the provided code, which imports none of them.

export const stepWith: Project["stepWith"] = (chapters, lease = null) =>
  combine({ backtracking, withConflicts, snapshots, membership, reads, prevote, transfer, flow }, chapters, lease)

export const startFullServer: Project["startFullServer"] = (options) =>
  startServerWith({ stepWith, leaseFor, openStorage, startFullReplica, handleAll }, options)

export { openFolder } from "../../projects/11-the-rest-of-raft/given/folder.ts"
export { firstSaved, startNode } from "../../projects/11-the-rest-of-raft/given/node.ts"
export { chapters } from "../../projects/11-the-rest-of-raft/given/step.ts"
export { maxInFlight } from "./flow.ts"
export { maxChunk } from "./snapshots.ts"
export { handleAll, leaseFor, openStorage, startFullReplica }
