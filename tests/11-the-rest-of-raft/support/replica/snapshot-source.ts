/** A `snapshotSource` is a separate server that a test runs only to obtain a realistic snapshot. */
import { fail, hasOnlyFields, requireUsage } from "#suite"
import type { Request } from "../../../../projects/10-the-system/contract.ts"
import type { InstallSnapshot } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../../support/raft/build.ts"
import { request } from "../../../support/inputs.ts"
import { once, open, plain } from "../../../support/store/requests.ts"
import { type TestReplica, soleLeader } from "./replicas.ts"

/** Returns the snapshot of `snapshotSource` as the message that n2 would send as the leader of term 2. */
export function snapshotOf(
  snapshotSource: TestReplica,
  fields: { readonly lastIncludedTerm: number },
): InstallSnapshot {
  const { lastIncludedTerm } = fields
  const isUsable = hasOnlyFields(fields, ["lastIncludedTerm"]) && "lastIncludedTerm" in fields
  requireUsage(isUsable, "snapshotOf(snapshotSource, { lastIncludedTerm })")

  const { lastIncludedIndex, data } = snapshotSource.node.snapshot
  const configuration = { voters: servers(3), oldVoters: [] }
  const header = { lastIncludedIndex, lastIncludedTerm, configuration }
  return { type: "InstallSnapshot", from: "n2", to: "n1", term: 2, ...header, offset: 0, data, done: true }
}

/**
 * Returns a single server that has handled `requests` and compacted part of its log, along with the machine in its
 * snapshot.
 */
export function compactedAfter(requests: readonly Request[]): {
  readonly snapshotSource: TestReplica
  readonly machine: TestReplica["machine"]
} {
  const snapshotSource = soleLeader({ chapters: ["snapshots"], compactAt: 4 })
  const machines: TestReplica["machine"][] = [snapshotSource.machine]
  for (const [i, content] of requests.entries()) {
    snapshotSource.handle(request(String(i), content))
    machines.push(snapshotSource.machine)
  }

  const machine = machines[snapshotSource.node.snapshot.lastIncludedIndex]
  if (snapshotSource.node.snapshot.lastIncludedIndex === 0 || !machine) {
    return fail("wrong-result", "a log with 4 or more applied entries is not compacted (compactAt 4)", {
      scenario: `${requests.length} requests to a single server`,
    })
  }
  return { snapshotSource, machine }
}

/** A command in a session, followed by enough writes for that command to end up in a snapshot. */
export const sessionRequests = [
  open,
  once("INCR n", { session: "1", sequence: 1 }),
  ...Array.from({ length: 8 }, (_, i) => plain(`SET k${i} v`)),
]
