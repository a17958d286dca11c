// Tests of whole clusters: the Figure 3 properties always hold, and the cluster recovers once messages get through
// again.

import { isDeepStrictEqual } from "node:util"
import { lastIndex } from "#04-the-log"
import type { ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import type { Action, Test, Raft, World } from "../../../../projects/08-testing/contract.ts"
import { properties } from "../../properties.ts"
import { runRandomSchedule } from "../../search.ts"
import { attempt, begin } from "../../world.ts"
import { logOf } from "./log.ts"

/** Correct servers fall silent long before they have exchanged this many messages. */
const maxDeliveries = 5_000

/**
 * Drops all messages in flight, then delivers all later ones. Servers time out in turn until one becomes leader. After
 * one command and some heartbeats, all servers must have the same log, with every entry committed and applied.
 */
function recover(raft: Raft, broken: World): void {
  let world: World = { ...broken, inFlight: [] }
  const perform = (action: Action): void => {
    const attempted = attempt(raft, world, action, properties)
    if (attempted?.violation) throw new Error(`${attempted.violation.property}: ${attempted.violation.what}`)
    world = attempted?.world ?? world
  }

  /** Performs an action, and then delivers messages until none is left. */
  const settle = (action: Action): void => {
    perform(action)
    for (let count = 0; world.inFlight[0]; count++) {
      if (count > maxDeliveries) throw new Error("the servers never stop sending")
      perform({ type: "deliver", message: world.inFlight[0] })
    }
  }

  const servers = world.nodes.map(({ id }) => id)
  for (const server of [...servers, ...servers]) {
    if (leaderOf(world) === undefined) settle({ type: "timeout", server })
  }
  const server = leaderOf(world)
  if (server === undefined) throw new Error("no leader after each server has timed out twice")

  // The first messages with the command are lost too, so the leader has to send it again.
  perform({ type: "propose", server, command: "x" })
  world = { ...world, inFlight: [] }

  const longest = Math.max(...world.nodes.map(({ log }) => lastIndex(log)))
  for (let count = 0; count <= 2 * longest && !haveConverged(world); count++) settle({ type: "heartbeat", server })
  if (!haveConverged(world)) throw new Error(`the servers do not converge: ${JSON.stringify(world.nodes)}`)
}

/** The leader, if all servers agree on who it is. */
function leaderOf({ nodes }: World): ServerId | undefined {
  return nodes.find(({ id }) => nodes.every(({ leader }) => leader === id))?.id
}

function haveConverged({ nodes }: World): boolean {
  return nodes.every(({ log, lastApplied }) => lastApplied === lastIndex(log) && isDeepStrictEqual(log, nodes[0]?.log))
}

const recovery: Test = {
  name: "Figure 3 holds in random schedules, and the cluster recovers",
  run: (raft) => {
    const clusterSizes = [1, 2, 3, 5]
    const actions = 100

    for (const [seed, servers] of clusterSizes.entries()) {
      const { world, violation } = runRandomSchedule({ raft, servers, seed, length: actions, properties })
      if (violation) throw new Error(`${violation.property}: ${violation.what}`)
      recover(raft, world)
    }
  },
}

/** Figure 7: a leader's log and its followers' possible logs. */
const figure7: readonly (readonly Term[])[] = [
  [1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
  [1, 1, 1, 4, 4, 5, 5, 6, 6],
  [1, 1, 1, 4],
  [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
  [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
  [1, 1, 1, 4, 4, 4, 4],
  [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
]

/** More entries than fit in one message. */
const long: readonly Term[] = Array<Term>(110).fill(1)

const backtracking: Test = {
  name: "a leader makes all logs match its own, no matter how much they differ",
  run: (raft) => {
    for (const logs of [figure7, [long, long, []]]) {
      const world = begin(raft, logs.length)
      const nodes = world.nodes.map((node, i) => ({ ...node, currentTerm: 60, log: logOf(logs[i] ?? []) }))
      recover(raft, { ...world, nodes })
    }
  },
}

export const clusterTests: readonly Test[] = [recovery, backtracking]
