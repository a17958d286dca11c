/** Projects 3 to 7, put together as one Raft. */
import * as log from "#04-the-log"
import * as replication from "#05-log-replication"
import * as consensus from "#06-consensus"
import * as election from "#07-leader-election"
import type { Raft } from "../../../../projects/08-testing/contract.ts"

export { initialNode } from "#03-planning"
export { log, replication, consensus, election }

/** Fails only when it is called, so that the earlier projects can be used even if project 7 lacks this export. */
export const step: Raft["step"] = (node, event) => {
  if (!election.step) throw new Error("project 7 does not export `step`")
  return election.step(node, event)
}
