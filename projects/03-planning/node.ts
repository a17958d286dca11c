// 3a. A server's initial state.

import { notImplemented } from "../not-implemented.ts"
import type { RaftNode, ServerId } from "./contract.ts"

export function initialNode(id: ServerId, voters: readonly ServerId[]): RaftNode {
  // What is the initial value of each field?
  return notImplemented("initialNode", "3, rules 1 and 2")
}

export function isQuorum(node: RaftNode, agrees: (server: ServerId) => boolean): boolean {
  // How many servers make a majority in a cluster of four? Which lists matter during a membership change?
  return notImplemented("isQuorum", "3, rules 3 and 4")
}

export function others(node: RaftNode): readonly ServerId[] {
  return notImplemented("others", "3, rule 5")
}

/** Further: until you write this, ours is used. */
export function describe(node: RaftNode): string {
  // Suppose three servers disagree and you have to find out why. What do you want to see first?
  return notImplemented("describe", "3, rule 6")
}
