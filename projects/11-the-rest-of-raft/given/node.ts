// Provided. Creates a server's state: what a new server has on disk, and the node that starts from a saved state.

import { initialNode } from "#03-planning"
import { emptyLog } from "#04-the-log"
import type { ServerId } from "../../03-planning/contract.ts"
import type { FullNode, Saved } from "../contract.ts"
import { configurationAt } from "./configuration.ts"

export function firstSaved(voters: readonly ServerId[]): Saved {
  const configuration = { voters, oldVoters: [] }
  const snapshot = { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration, data: "" }
  return { currentTerm: 0, votedFor: null, log: emptyLog, snapshot }
}

/**
 * Returns a server that has just started from its saved state. All entries that a snapshot replaces are committed and
 * applied (section 7).
 */
export function startNode(id: ServerId, saved: Saved): FullNode {
  const { lastIncludedIndex } = saved.snapshot
  const { configuration } = configurationAt(saved)
  return {
    ...initialNode(id, [id]),
    ...configuration,
    ...saved,
    commitIndex: lastIncludedIndex,
    lastApplied: lastIncludedIndex,
    receiving: null,
    installing: {},
    change: null,
    reading: { waiting: [], round: 0, confirmed: 0, acks: [], began: null, leaseUntil: 0 },
    // This server may have heard from a leader just before it crashed, so it must not vote for another server yet.
    heard: true,
    preVote: { term: 0, granted: [] },
    active: [],
    transfer: null,
    toldIn: 0,
    replicating: { term: 0, peers: [] },
  }
}
