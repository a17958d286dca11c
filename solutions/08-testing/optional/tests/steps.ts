// Projects 5 to 7: servers with small, random states receive one event of every kind. Every step must obey Figure 2.

import assert from "node:assert/strict"
import { compose } from "#03-planning"
import type { Effect, Envelope, Feature, RaftNode } from "../../../../projects/03-planning/contract.ts"
import type { ElectionEvent } from "../../../../projects/07-leader-election/contract.ts"
import type { Test } from "../../../../projects/08-testing/contract.ts"
import { electionRules, withRuleChecks, replicationRules } from "../../../tools/figure-2/index.ts"
import { others } from "../../../tools/figure-2/observe.ts"
import { situations, term } from "../../../tools/situations/generate.ts"

const anyStep: Test = {
  name: "every step obeys Figure 2",
  run: (raft) => {
    const step = withRuleChecks(raft.step)
    for (const { server, events } of situations(200)) {
      for (const event of events) step(server, event)
    }
  },
}

const withoutElections: Test = {
  name: "every project 5 step (no elections) obeys section 5.3",
  run: ({ replication }) => {
    const step = withRuleChecks(replication.step, replicationRules)
    for (const { server, events } of situations(50)) {
      if (server.role === "candidate") continue
      for (const event of events) {
        if (event.type === "propose" || event.type === "heartbeatTimeout") step(server, event)
        // Project 5 does not handle other terms, so messages get `term`, the one that the generated servers are in.
        if (event.type === "AppendEntries" || event.type === "AppendEntriesResponse") step(server, { ...event, term })
      }
    }
  },
}

const campaigns: Test = {
  name: "`campaign` has the same effect as an election timeout",
  run: ({ election }) => {
    const campaign = withRuleChecks((server) => {
      const { set, effects = [] } = election.campaign(server)
      return { state: { ...server, ...set }, effects, because: [] }
    }, electionRules)

    for (const { server } of situations(50)) {
      if (server.role !== "leader" && server.voters.length > 1) campaign(server, { type: "electionTimeout" })
    }
  },
}

/** One random stale vote seldom completes a majority, so here a candidate gets one from every other server. */
const staleVotes: Test = {
  name: "votes from an earlier term elect nobody",
  run: (raft) => {
    const step = withRuleChecks(raft.step)
    for (const { server } of situations(50)) {
      if (server.role !== "candidate") continue

      let state = server
      for (const from of others(server)) {
        state = step(state, { type: "RequestVoteResponse", from, to: "n1", term: term - 1, voteGranted: true }).state
      }
    }
  },
}

/** Later projects add their own message types. */
type Later = Envelope & { readonly type: "Later" }

const anyMessage: Test = {
  name: "a server adopts a newer term from any type of message",
  run: ({ election }) => {
    const later: Feature<RaftNode, Later, Effect> = { name: "later", handlers: { Later: () => undefined } }
    const step = compose<RaftNode, Effect, [ElectionEvent, Later]>(election.election, later)

    for (const { server } of situations(10)) {
      const { state } = step(server, { type: "Later", from: "n2", to: "n1", term: term + 1 })
      assert.deepEqual([state.currentTerm, state.role], [term + 1, "follower"])
    }
  },
}

export const stepTests: readonly Test[] = [anyStep, withoutElections, campaigns, staleVotes, anyMessage]
