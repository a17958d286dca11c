// Tests for project 7: terms, votes and the election timer.

import assert from "node:assert/strict"
import type { Effect, Message, RequestVote, RequestVoteResponse } from "../../../../projects/03-planning/contract.ts"
import type { Test } from "../../../../projects/08-testing/contract.ts"
import { forAll } from "./for-all.ts"
import { logOf } from "./log.ts"
import {
  candidate,
  confirmation,
  follower,
  fromN2,
  heartbeat,
  leader,
  messagesIn,
  receiversIn,
  term,
} from "./servers.ts"

const request: RequestVote = { type: "RequestVote", ...fromN2, lastLogIndex: 1, lastLogTerm: 1 }
const vote: RequestVoteResponse = { type: "RequestVoteResponse", ...fromN2, voteGranted: true }
const everyMessage: readonly Message[] = [heartbeat, confirmation("n2", 2), request, vote]

const resetsTimer = (effects: readonly Effect[]): boolean => effects.some(({ type }) => type === "resetElectionTimer")

export const electionTests: readonly Test[] = [
  {
    name: "any message from a newer term makes a leader a follower, and frees its vote",
    run: (raft) =>
      forAll(everyMessage, (message) => {
        const { state, effects } = raft.step(leader(raft), { ...message, from: "n9", term: term + 2 }) // not a voter
        const isFromLeader = message.type === "AppendEntries"

        assert.equal(state.currentTerm, term + 2)
        assert.equal(state.role, "follower")
        assert.notEqual(state.votedFor, "n1")
        assert.equal(state.leader, isFromLeader ? "n9" : null)
        assert.equal(resetsTimer(effects), isFromLeader)
      }),
  },
  {
    name: "a message from a stale term changes nothing",
    run: (raft) => {
      for (const server of [
        follower(raft, { log: logOf([1]), leader: "n2", votedFor: "n2" }),
        candidate(raft),
        leader(raft),
      ]) {
        forAll(everyMessage, (message) => {
          const { state, effects } = raft.step(server, { ...message, term: term - 1 })

          for (const field of ["currentTerm", "role", "votedFor", "leader", "matchIndex"] as const) {
            assert.deepEqual(state[field], server[field])
          }
          assert.ok(!resetsTimer(effects))
          assert.ok(messagesIn(effects).every((reply) => reply.term === term))
          assert.ok(!messagesIn(effects).some((reply) => reply.type === "AppendEntriesResponse" && reply.success))
        })
      }
    },
  },
  {
    name: "a timeout starts an election in the next term",
    run: (raft) =>
      forAll([follower(raft, { leader: "n2", votedFor: "n2" }), candidate(raft)], (server) => {
        const { state, effects } = raft.step({ ...server, log: logOf([1, 1, 2]) }, { type: "electionTimeout" })

        assert.equal(state.currentTerm, term + 1)
        assert.equal(state.votedFor, "n1")
        assert.equal(state.leader, null)
        assert.ok(resetsTimer(effects))

        assert.deepEqual(receiversIn(effects), new Set(["n2", "n3"]))
        for (const sent of messagesIn(effects)) {
          assert.deepEqual(sent, { ...sent, type: "RequestVote", term: term + 1, lastLogIndex: 3, lastLogTerm: 2 })
        }
      }),
  },
  {
    name: "after a timeout, a leader still leads, and so does a server that is alone",
    run: (raft) =>
      forAll([leader(raft), raft.initialNode("n1", ["n1"])], (server) => {
        assert.equal(raft.step(server, { type: "electionTimeout" }).state.role, "leader")
      }),
  },
  {
    name: "a server votes for one candidate per term, whose log must be up to date",
    run: (raft) => {
      const log = logOf([1, 2, 2], 1)
      const cases = [
        { log, votedFor: null, lastLogIndex: 3, lastLogTerm: 2, isGranted: true },
        { log, votedFor: "n2", lastLogIndex: 3, lastLogTerm: 2, isGranted: true },
        { log, votedFor: "n3", lastLogIndex: 9, lastLogTerm: 2, isGranted: false },
        { log, votedFor: null, lastLogIndex: 2, lastLogTerm: 2, isGranted: false },
        { log, votedFor: null, lastLogIndex: 9, lastLogTerm: 1, isGranted: false },
        { log: logOf([1, 1, 1]), votedFor: null, lastLogIndex: 2, lastLogTerm: 2, isGranted: true },
      ]

      forAll(cases, ({ log, votedFor, lastLogIndex, lastLogTerm, isGranted }) => {
        const server = follower(raft, { log, votedFor, commitIndex: 1, lastApplied: 1 })
        const { state, effects } = raft.step(server, { ...request, lastLogIndex, lastLogTerm })
        const [reply] = messagesIn(effects)

        assert.ok(reply?.type === "RequestVoteResponse")
        assert.equal(reply.voteGranted, isGranted)
        assert.equal(state.votedFor, isGranted ? "n2" : votedFor)
        assert.equal(state.leader, null)
        assert.equal(resetsTimer(effects), isGranted)
      })
    },
  },
  {
    name: "a candidate wins with the votes of more than half of the servers, and tells the others",
    run: (raft) => {
      // This server has led before, and must forget what it knew then. n9 is not a voter.
      let server = candidate(raft, { voters: ["n1", "n2", "n3", "n4"], matchIndex: { n2: 1 }, nextIndex: { n2: 2 } })
      for (const reply of [vote, vote, request, { ...vote, from: "n9" }, { ...vote, from: "n3", voteGranted: false }]) {
        server = raft.step(server, reply).state
        assert.equal(server.role, "candidate")
      }

      const { state, effects } = raft.step(server, { ...vote, from: "n4" })
      assert.equal(state.role, "leader")
      assert.equal(state.votedFor, "n1")
      assert.equal(state.commitIndex, 0)
      assert.ok(effects.every(({ type }) => type !== "accepted"))
      assert.ok((state.nextIndex.n2 ?? 0) > 2)
      assert.deepEqual(state.matchIndex, { n2: 0, n3: 0, n4: 0 })
      assert.deepEqual(state.log.entries.slice(0, 2), server.log.entries) // a no-op entry may follow
      assert.deepEqual(receiversIn(effects), new Set(["n2", "n3", "n4"]))
    },
  },
  {
    name: "a candidate follows the leader of its term, even if their logs differ, and keeps its vote",
    run: (raft) =>
      forAll([heartbeat, { ...heartbeat, prevLogIndex: 9 }], (message) => {
        const { state, effects } = raft.step(candidate(raft), message)

        assert.equal(state.role, "follower")
        assert.equal(state.votedFor, "n1")
        assert.ok(resetsTimer(effects))
      }),
  },
  {
    name: "a late vote changes nothing for a leader, or for a candidate that has lost",
    run: (raft) =>
      forAll([leader(raft), candidate(raft, { role: "follower", leader: "n3" })], (server) => {
        const { state } = raft.step(server, vote)

        assert.equal(state.role, server.role)
        assert.deepEqual(state.matchIndex, server.matchIndex)
      }),
  },
  {
    name: "during a membership change, a candidate asks both lists of voters, and needs new votes from both",
    run: (raft) => {
      const server = candidate(raft, { oldVoters: ["n1", "n4", "n5"], votesGranted: ["n1", "n4"] })
      const { set, effects = [] } = raft.election.campaign(server)
      assert.deepEqual(receiversIn(effects), new Set(["n2", "n3", "n4", "n5"]))
      assert.ok(resetsTimer(effects))

      const afterVote = raft.step({ ...server, ...set }, { ...vote, term: term + 1 })
      assert.equal(afterVote.state.role, "candidate")
      assert.ok(!resetsTimer(afterVote.effects))
    },
  },
  {
    name: "a heartbeat from a leader that is already known resets the timer too",
    run: (raft) => {
      const { effects } = raft.step(follower(raft, { leader: "n2" }), heartbeat)
      assert.ok(resetsTimer(effects))
    },
  },
]
