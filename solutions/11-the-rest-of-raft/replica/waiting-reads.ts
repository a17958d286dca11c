// Chapter 8 (optional), step 2, rules 60 and 61. Helpers for the reads that wait in `replica.reads` until Raft allows
// them. The replica numbers each group of reads that it gives to Raft, and keeps the group's requests under that
// number.

import type { FullReplica, PendingRequest } from "../../../projects/11-the-rest-of-raft/contract.ts"

type Reads<C> = FullReplica<C>["reads"]

/**
 * Splits the waiting reads into those that `isWanted` selects, oldest first, and the rest.
 * @param isWanted  gets a request and the number of its read
 */
export function takeReads<C>(
  all: Reads<C>,
  isWanted: (pending: PendingRequest<C>, read: number) => boolean,
): { readonly taken: readonly PendingRequest<C>[]; readonly reads: Reads<C> } {
  const taken: PendingRequest<C>[] = []
  const reads: Record<number, PendingRequest<C>[]> = {}

  for (const [name, requests] of Object.entries(all)) {
    const read = Number(name)
    for (const pending of requests) {
      if (isWanted(pending, read)) {
        taken.push(pending)
      } else {
        reads[read] ??= []
        reads[read].push(pending)
      }
    }
  }
  return { taken, reads }
}

/** The connections that the given requests arrived on. */
export function connectionsOf<C>(requests: readonly PendingRequest<C>[]): Set<number | undefined> {
  const connections = new Set(requests.map(({ connection }) => connection))
  connections.delete(undefined) // requests without a connection do not share one
  return connections
}
