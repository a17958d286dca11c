import { fail } from "#suite"
import type { Request } from "../../../projects/10-the-system/contract.ts"
import type { Chapter, InstallSnapshot } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { once, open, plain } from "../../10-the-system/project.ts"
import { servers } from "../../raft/build.ts"
import { natural, phrasesOf } from "../../raft/notation.ts"
import { stepWith } from "../project.ts"
import { alone, Server } from "./replicas.ts"
import { savedAs } from "../rows/starts.ts"

/**
 * Parses a row's first cell: `n1` (a new server), `leads` (of three servers) or `alone`, optionally with `compactAt 4`,
 * `lease 100`, or `voters` and `oldVoters`.
 */
export const startWith = (chapters: readonly Chapter[]) => (text: string) => {
  const given = new Map(phrasesOf(text))
  const number = (name: string) => (given.has(name) ? natural(given.get(name)?.[0]) : undefined)
  const step = stepWith(chapters, number("lease") ?? null)
  const [voters, oldVoters = []] = [given.get("voters"), given.get("oldVoters")]
  const saved = voters && savedAs({ currentTerm: 0, voters, oldVoters })
  const options = { step, compactAt: number("compactAt") ?? 1_000_000, ...(saved && { saved }) }
  if (given.has("alone")) return alone(options)
  return given.has("leads") ? leader3(options) : new Server("n1", options)
}

/** Returns n1 as the leader of three servers. The only reply it has received so far is n2's vote. */
export function leader3(options: ConstructorParameters<typeof Server>[1] = {}): Server {
  return new Server("n1", options).lead()
}

/** The donor's snapshot, as n2 would send it as the leader of term 2. */
export function snapshotOf(donor: Server, lastIncludedTerm: number): InstallSnapshot {
  const { lastIncludedIndex, data } = donor.node.snapshot
  const configuration = { voters: servers(3), oldVoters: [] }
  const which = { lastIncludedIndex, lastIncludedTerm, configuration }
  return { type: "InstallSnapshot", from: "n2", to: "n1", term: 2, ...which, offset: 0, data, done: true }
}

/**
 * Returns a single server that has handled `requests` and compacted part of its log, along with the machine in its
 * snapshot.
 */
export function compactedAfter(requests: readonly Request[]): {
  readonly donor: Server
  readonly machine: Server["machine"]
} {
  const donor = alone({ chapters: ["snapshots"], compactAt: 4 })
  const machines: Server["machine"][] = [donor.machine]
  for (const [i, request] of requests.entries()) {
    donor.ask(String(i), request)
    machines.push(donor.machine)
  }
  const machine = machines[donor.node.snapshot.lastIncludedIndex]
  if (donor.node.snapshot.lastIncludedIndex === 0 || !machine) {
    return fail("broken", "a log with 4 or more applied entries is not compacted (compactAt 4)", {
      scenario: `${requests.length} requests to a single server`,
    })
  }
  return { donor, machine }
}

export const inSession = [open, once("1", 1, "INCR n"), ...Array.from({ length: 8 }, (_, i) => plain(`SET k${i} v`))]
