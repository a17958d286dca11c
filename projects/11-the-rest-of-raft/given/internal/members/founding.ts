/**
 * Provided. Bootstraps a new cluster. Its first voters, the founders, do not know each other's ids until they run. So
 * the first founder by name collects the ids, and writes them into its log as entry 1. It is then the only server that
 * can be elected, and Raft copies the entry like any other.
 *
 * It waits until every founder has said that it is in no cluster. A majority would not do: a founder that has lost its
 * folder and one that has never started would begin a second cluster.
 */
import type { FullNode, Saved } from "../../../contract.ts"
import type { Directory } from "./directory.ts"
import type { Gate } from "./gate.ts"
import type { Identity } from "./identity.ts"
import { nameOf } from "./names.ts"

/**
 * Bootstraps the cluster, if this server is the first founder by name and all other founders have reported.
 * @returns the state that this server must save and restart from, or null if there is nothing to do
 */
export function tryToFound(gate: Gate, directory: Directory, node: FullNode): Saved | null {
  const { member, founders } = gate.identity
  if (!isWaiting(gate.identity, node) || firstOf(founders) !== nameOf(member)) return null

  const isInNoCluster = (name: string): boolean => directory.lastHeardFrom(name)?.cluster === null
  if (!othersOf(gate.identity).every(isInNoCluster)) return null

  gate.enter({ founder: member })
  const voters = founders.flatMap((name) => directory.find(name) ?? [])
  const term = node.currentTerm + 1
  const entries = [{ term, command: { type: "configuration", voters, oldVoters: [] } }]
  return { currentTerm: term, votedFor: null, log: { ...node.log, entries }, snapshot: node.snapshot }
}

/** Returns a line that tells the operator which servers this founder is waiting for, or null if it is not waiting. */
export function describeWait({ identity }: Gate, directory: Directory, node: FullNode): string | null {
  if (!isWaiting(identity, node)) return null

  const name = nameOf(identity.member)
  const taken = othersOf(identity).find((other) => directory.lastHeardFrom(other)?.cluster)
  if (taken !== undefined) return `${name} is waiting for a leader, since ${taken} is in a cluster already`

  const silent = othersOf(identity).filter((other) => !directory.lastHeardFrom(other))
  if (silent.length > 0) {
    return `${name} is waiting for ${silent.join(", ")}: a new cluster begins when all its voters are running`
  }

  const first = firstOf(identity.founders)
  if (first === name) return null
  return (
    `${name} is waiting for ${first} to begin the cluster. ` +
    `Check that ${first} was first started with --new and the same --voters. ` +
    'If it was not, and the cluster has never run, see "Starting over" in docs/reference/operating.md'
  )
}

/**
 * Whether this server is a founder that has no configuration yet. That includes a founder that recorded its own cluster
 * in its identity, and then crashed before it saved entry 1.
 */
function isWaiting({ member, cluster, founders }: Identity, { voters }: FullNode): boolean {
  return voters.length === 0 && founders.includes(nameOf(member)) && (cluster === null || cluster.founder === member)
}

const firstOf = (founders: readonly string[]): string => founders.toSorted()[0] ?? ""

const othersOf = ({ member, founders }: Identity): readonly string[] =>
  founders.filter((name) => name !== nameOf(member))
