/**
 * Provided. A server's folder records the addresses that the server listens on, and may be used only with those. This
 * catches a server that was started on a folder of another cluster. Other servers would ignore it (see
 * `../members/gate.ts`), but clients would not: if it is that cluster's only voter, it would answer their reads and
 * acknowledge their writes.
 */
import type { Address } from "../../../../10-the-system/contract.ts"
import type { FullServerOptions } from "../../../contract.ts"
import type { Identity } from "../members/identity.ts"

/** The options that say where a server listens. */
export type ListenOptions = Pick<FullServerOptions, "cluster" | "id" | "hasMoved">

type Addresses = NonNullable<Identity["addresses"]>

/**
 * Returns the identity of the folder `where`, updated with this server's addresses from the cluster file. If the
 * identity has those addresses already, it returns the same object.
 * @throws Error if the addresses have changed without `--moved`, or if `--moved` is passed and they have not changed
 */
export function withAddresses(identity: Identity, where: string, options: ListenOptions): Identity {
  const { id, hasMoved = false } = options
  const addresses = addressesOf(options)
  if (!identity.addresses) return { ...identity, addresses }

  const before = describe(identity.addresses)
  const now = describe(addresses)
  if (before === now && hasMoved) {
    throw new Error(
      `--moved has no effect: ${where} already belongs at ${now}. Start ${id} without it, or check --cluster`,
    )
  }
  if (before !== now && !hasMoved) {
    throw new Error(
      `${where} belongs at ${before}, not at ${now}, so it may be from another cluster. ` +
        `Check --data and --cluster. If ${id} has really changed its address, start it once with --moved`,
    )
  }

  return hasMoved ? { ...identity, addresses } : identity
}

function addressesOf({ cluster, id }: ListenOptions): Addresses {
  const own = cluster[id]
  if (!own) throw new Error(`${id} is not in the cluster`)
  return { raft: format(own.raft), client: format(own.client) }
}

const format = ({ host, port }: Address): string => `${host}:${String(port)}`

const describe = ({ raft, client }: Addresses): string => `${raft} (clients: ${client})`
