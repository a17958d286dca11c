/**
 * What project 11 adds to the rows for replicas, which `tests/support/tables/replica-rows.ts` explains.
 *
 *     leads, lease 100 | a: GET k (at 1050) (on 1) then n2 follows | a null
 *
 * Read: n1 leads three servers, with a lease of 100 ms. A read from client a arrives at time 1050, on connection 1.
 * Then n2 acknowledges n1's whole log and confirms that n1 is the leader. Client a gets a null reply.
 *
 * The first cell is `n1` (a new server), `leads` or `alone` (the leader of a cluster of one), optionally with
 * `compactAt 4`, `lease 100`, or `voters` and `oldVoters`. Messages and timeouts are written as in `../rows/rows.ts`.
 *
 * A `snapshotSource` is a separate server that a test runs only to obtain a realistic snapshot.
 */
import { fail } from "#suite"
import type { Request } from "../../../../projects/10-the-system/contract.ts"
import type { Chapter, InstallSnapshot } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { once, open, plain } from "../../../support/store/requests.ts"
import { servers } from "../../../support/raft/build.ts"
import { valuesByName } from "../../../support/tables/notation.ts"
import { natural, phrasesOf } from "../../../support/tables/words.ts"
import { stepWith } from "../project.ts"
import { soleLeader, Server, type ServerOptions } from "./replicas.ts"
import { savedStateWith } from "../rows/initial-states.ts"

/** Returns a function that starts the server in a row's first cell. */
export const startWith = (chapters: readonly Chapter[]) => (text: string) => {
  const valuesOf = valuesByName(phrasesOf(text))
  const numberOf = (name: string) => (valuesOf.has(name) ? natural(valuesOf.get(name)?.[0]) : undefined)
  const step = stepWith(chapters, numberOf("lease") ?? null)
  let options: ServerOptions = { step, compactAt: numberOf("compactAt") ?? 1_000_000 }

  const voters = valuesOf.get("voters")
  const oldVoters = valuesOf.get("oldVoters") ?? []
  if (voters) options = { ...options, saved: savedStateWith({ currentTerm: 0, voters, oldVoters }) }

  if (valuesOf.has("alone")) return soleLeader(options)
  return valuesOf.has("leads") ? leaderOfThree(options) : new Server("n1", options)
}

/** Returns n1 as the leader of three servers. The only reply it has received so far is n2's vote. */
export function leaderOfThree(options: ServerOptions = {}): Server {
  return new Server("n1", options).lead()
}

/** Returns the snapshot of `snapshotSource` as the message that n2 would send as the leader of term 2. */
export function snapshotOf(snapshotSource: Server, lastIncludedTerm: number): InstallSnapshot {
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
  readonly snapshotSource: Server
  readonly machine: Server["machine"]
} {
  const snapshotSource = soleLeader({ chapters: ["snapshots"], compactAt: 4 })
  const machines: Server["machine"][] = [snapshotSource.machine]
  for (const [i, request] of requests.entries()) {
    snapshotSource.request(String(i), request)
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
  once("1", 1, "INCR n"),
  ...Array.from({ length: 8 }, (_, i) => plain(`SET k${i} v`)),
]
