/** When a program's servers are asked for a snapshot or given a choice. Project 8's search and the simulator know of neither. */

import type { Action, Raft, World } from "../../../projects/08-testing/contract.ts"
import { pick, random } from "../../../projects/08-testing/given/random.ts"
import { choiceCommand, isProgramNode, snapshotCommand } from "./program-node.ts"

/**
 * For one schedule: returns an action to take instead of the search's own, or `null`. It has random numbers of its own, so
 * a seed means what it always did for an adapter that has no snapshots or choices.
 */
export function moreActions(seed: number): (world: Pick<World, "nodes">) => Action | null {
  const next = random(seed + 2 ** 31)
  const rates = { snapshot: pick([0.02, 0.1, 0.5], next), choice: pick([0, 0.03, 0.1, 0.2], next) }
  return ({ nodes }) => {
    const node = pick(nodes, next)
    if (!isProgramNode(node)) return null
    const server = node.id
    if (node.canSnapshot && next() < rates.snapshot) return { type: "propose", server, command: snapshotCommand }
    const choice = node.choices.length > 0 && next() < rates.choice ? pick(node.choices, next) : undefined
    return choice === undefined ? null : { type: "propose", server, command: choiceCommand(choice) }
  }
}

/**
 * For a simulation: when a server's log has grown enough, it is asked for a snapshot on the timer that it has no other use
 * for. A snapshot holds every command, so they become rarer as a long run goes on.
 */
export function withRegularSnapshots<R extends Raft>(raft: R): R {
  const step: Raft["step"] = (node, event) => {
    const isIdle = event.type === (node.role === "leader" ? "electionTimeout" : "heartbeatTimeout")
    const isDue = isProgramNode(node) && node.canSnapshot && node.commitIndex > 1.1 * node.snapshotIndex + 2
    return raft.step(node, isIdle && isDue ? { type: "propose", command: snapshotCommand } : event)
  }
  return { ...raft, step }
}
