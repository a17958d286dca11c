// Tests for project 6: which entries a server commits and applies.

import assert from "node:assert/strict"
import type { Test } from "../../../../projects/08-testing/contract.ts"
import { forAll } from "./for-all.ts"
import { entriesOf, logOf } from "./log.ts"
import { confirmation, follower, heartbeat, leader } from "./servers.ts"

export const commitmentTests: readonly Test[] = [
  {
    name: "a leader commits an entry as soon as a majority has it",
    run: (raft) => {
      const cases = [
        { voters: ["n1", "n2", "n3"], oldVoters: [], needed: ["n2"] },
        { voters: ["n1", "n2", "n3", "n4"], oldVoters: [], needed: ["n2", "n3"] },
        // During a membership change, both lists need a majority, and the leader may not be a voter (section 6).
        { voters: ["n1", "n2", "n3"], oldVoters: ["n1", "n4", "n5"], needed: ["n2", "n4"] },
        { voters: ["n1", "n2", "n3"], oldVoters: ["n1", "n4", "n5"], needed: ["n4", "n2"] },
        { voters: ["n2", "n3", "n4"], oldVoters: [], needed: ["n2", "n3"] },
      ]

      forAll(cases, ({ voters, oldVoters, needed }) => {
        let server = leader(raft, { voters, oldVoters })
        for (const from of needed) {
          assert.equal(server.commitIndex, 0)
          server = raft.step(server, confirmation(from, 3)).state
        }
        assert.equal(server.commitIndex, 3)
      })
    },
  },
  {
    name: "a majority does not commit an entry from an older term (Figure 8)",
    run: (raft) =>
      forAll([logOf([1, 2]), logOf([1, 2, 3])], (log) => {
        const { state } = raft.step(leader(raft, { log }), confirmation("n2", 2))
        assert.equal(state.commitIndex, 0)
      }),
  },
  {
    name: "a follower commits only what a message proves, and never goes back",
    run: (raft) => {
      const cases = [
        { message: { ...heartbeat, leaderCommit: 9 }, committed: 2 },
        { message: { ...heartbeat, leaderCommit: 3, entries: entriesOf([3, 3], 2) }, committed: 3 },
        { message: { ...heartbeat, leaderCommit: 9, prevLogIndex: 1, prevLogTerm: 1 }, committed: 1 },
        { message: { ...heartbeat, leaderCommit: 9, prevLogIndex: 0, prevLogTerm: 0 }, committed: 1 },
        { message: { ...heartbeat, leaderCommit: 9, prevLogTerm: 3 }, committed: 1 },
        { message: { ...heartbeat, leaderCommit: 9, prevLogIndex: 5 }, committed: 1 },
        { message: { ...heartbeat, leaderCommit: 0 }, committed: 1 },
      ]

      forAll(cases, ({ message, committed }) => {
        const { state } = raft.step(follower(raft, { commitIndex: 1, lastApplied: 1 }), message)
        assert.equal(state.commitIndex, committed)
      })
    },
  },
  {
    name: "committed entries are applied in order, each once",
    run: (raft) => {
      const server = leader(raft, { commitIndex: 1, lastApplied: 1 })
      const { state, effects } = raft.step(server, confirmation("n2", 3))

      const applied = effects.filter(({ type }) => type === "apply")
      const expected = [2, 3].map((index) => ({ type: "apply", index, entry: server.log.entries[index - 1] }))
      assert.deepEqual(applied, expected)
      assert.equal(state.lastApplied, 3)
    },
  },
  {
    name: "a follower applies a long log in one step, also after a snapshot",
    run: (raft) =>
      forAll([0, 5], (compacted) => {
        const log = logOf(Array<number>(120).fill(2), compacted)
        const server = follower(raft, { log, commitIndex: compacted, lastApplied: compacted })
        const { effects } = raft.step(server, { ...heartbeat, prevLogIndex: 120, leaderCommit: 120 })

        const applied = effects.flatMap((effect) => (effect.type === "apply" ? [effect.entry] : []))
        assert.deepEqual(applied, log.entries)
      }),
  },
]
