// Tests for project 5: one server handles one event.

import assert from "node:assert/strict"
import type { Test } from "../../../../projects/08-testing/contract.ts"
import { lastIndex } from "../../log.ts"
import { forAll } from "./for-all.ts"
import { commands, entriesOf, logOf } from "./log.ts"
import { candidate, confirmation, follower, heartbeat, leader, messagesIn, receiversIn, term } from "./servers.ts"

export const replicationTests: readonly Test[] = [
  {
    name: "a leader appends a command, and says where",
    run: (raft) =>
      forAll(commands, (command) => {
        const server = leader(raft, { log: logOf([1, 2, 3, 3], 1), commitIndex: 1, lastApplied: 1 })
        const { state, effects } = raft.step(server, { type: "propose", command })
        const accepted = effects.filter(({ type }) => type === "accepted")

        assert.deepEqual(state.log.entries.slice(3), [{ term, command }])
        assert.deepEqual(accepted, [{ type: "accepted", index: 5, term }])
      }),
  },
  {
    name: "any other server refuses a command, and names the leader",
    run: (raft) =>
      forAll([follower(raft, { leader: "n2" }), candidate(raft)], (server) => {
        const { state, effects } = raft.step(server, { type: "propose", command: "x" })

        assert.deepEqual(state.log, server.log)
        assert.deepEqual(effects, [{ type: "refused", leader: server.leader }])
      }),
  },
  {
    name: "a leader sends its commitIndex to all others",
    run: (raft) => {
      const { effects } = raft.step(leader(raft), { type: "heartbeatTimeout" })

      assert.deepEqual(receiversIn(effects), new Set(["n2", "n3"]))
      assert.ok(messagesIn(effects).every((sent) => sent.type === "AppendEntries" && sent.leaderCommit === 0))
    },
  },
  {
    name: "a former leader neither sends entries nor counts replies",
    run: (raft) =>
      forAll(["follower", "candidate"] as const, (role) => {
        const server = leader(raft, { role, leader: null, log: logOf([1, 2]) })

        const { effects } = raft.step(server, { type: "heartbeatTimeout" })
        assert.ok(messagesIn(effects).every(({ type }) => type !== "AppendEntries"))

        const { state } = raft.step(server, confirmation("n2", 2))
        assert.deepEqual(state.matchIndex, server.matchIndex)
      }),
  },
  {
    name: "a leader asks for a snapshot if a follower needs compacted entries",
    run: (raft) => {
      const server = leader(raft, { log: logOf([1, 2, 3, 3], 3), commitIndex: 3, lastApplied: 3 })
      const { effects } = raft.step(server, { type: "heartbeatTimeout" })

      assert.ok(effects.some((effect) => effect.type === "needSnapshot" && effect.to === "n3"))
    },
  },
  {
    name: "a follower confirms only what a message proves",
    run: (raft) => {
      const cases = [
        { message: { ...heartbeat, entries: entriesOf([3, 3], 2) }, confirmed: 4, logEnd: 4 },
        { message: { ...heartbeat, prevLogIndex: 1, prevLogTerm: 1 }, confirmed: 1, logEnd: 2 },
        { message: { ...heartbeat, prevLogTerm: 3 }, confirmed: null, logEnd: 2 },
        { message: { ...heartbeat, prevLogIndex: 3 }, confirmed: null, logEnd: 2 },
      ]

      forAll(cases, ({ message, confirmed, logEnd }) => {
        const { state, effects } = raft.replication.step(follower(raft), message)
        const [reply] = messagesIn(effects)

        assert.ok(reply?.type === "AppendEntriesResponse")
        assert.equal(reply.success ? reply.matchIndex : null, confirmed)
        assert.equal(lastIndex(state.log), logEnd)
        assert.equal(state.leader, "n2")
      })
    },
  },
  {
    name: "matchIndex is the highest index that a follower has confirmed",
    run: (raft) => {
      const confirmed = raft.step(leader(raft), confirmation("n2", 3)).state
      assert.deepEqual(confirmed.matchIndex, { n2: 3, n3: 0 })
      assert.ok((confirmed.nextIndex.n2 ?? 0) > 3)

      const afterLateReply = raft.step(confirmed, confirmation("n2", 1)).state
      assert.deepEqual(afterLateReply.matchIndex, confirmed.matchIndex)
    },
  },
  {
    name: "a late refusal leaves nextIndex above matchIndex",
    run: (raft) =>
      forAll([0, 2], (match) => {
        const server = leader(raft, { matchIndex: { n2: match, n3: 0 }, nextIndex: { n2: match + 1, n3: 3 } })
        const { state } = raft.step(server, { ...confirmation("n2", 0), success: false })

        assert.equal(state.matchIndex.n2, match)
        assert.ok((state.nextIndex.n2 ?? 0) > match)
      }),
  },
  {
    name: "a leader ignores a reply from outside the cluster",
    run: (raft) => {
      const { state } = raft.step(leader(raft), confirmation("n9", 3))
      assert.deepEqual(state.matchIndex, { n2: 0, n3: 0 })
    },
  },
]
