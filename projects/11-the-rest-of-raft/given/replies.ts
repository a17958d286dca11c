// Provided. Builds the replies that a replica sends to its clients.

import type { Cluster, RaftNode } from "../../03-planning/contract.ts"
import type { Answer } from "../../06-consensus/contract.ts"
import type { RespValue } from "../../10-the-system/contract.ts"
import { error } from "../../10-the-system/given/error-reply.ts"
import { redirect } from "../../10-the-system/given/redirect.ts"

export { error, redirect }

/** Turns an answer from `serve` into the reply to its client, as in project 10. */
export function tell<C>(cluster: Cluster, node: RaftNode, answer: Answer<C, RespValue | null>): RespValue {
  switch (answer.type) {
    case "applied":
      return answer.result ?? error("ERR this command is for operators")
    case "overwritten":
      return error("TRYAGAIN leadership changed; the command was not applied")
    case "refused":
      return redirect(cluster, node, answer.leader)
  }
}
