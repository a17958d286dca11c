/**
 * The scripted runs of the safety tests of projects 5 to 7. Each takes the server n1 through the situations in which
 * one role can lose data, and is repeated at every scale (see `scales.ts`). A script only says what happens to the
 * server. Its steps are judged by the same invariants as those of a random run.
 */
import type { AppendEntries, Index, Log, RaftEvent, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import * as build from "../raft/build.ts"
import { lastIndex } from "../reference.ts"
import { divergedLogs, repairOf } from "./diverged-logs.ts"
import { History } from "./history.ts"
import { batchOf, compactedTo, lastTermOf, type Batch } from "./logs.ts"
import { everyVoter, hasQuorum } from "./members.ts"
import type { ScriptedRun, Trace } from "./safety-test.ts"
import { atEveryScale, type Scale } from "./scales.ts"
import { hasElections, WatchedServer, type WatchedStep } from "./watched-server.ts"

export const scriptedRuns = (): readonly ScriptedRun<WatchedStep>[] => [
  ...atEveryScale(followerScript, ["entries", "repeats", "crossing", "termGap", "largeCommand"]),
  ...atEveryScale(leaderScript, ["entries", "repeats", "crossing", "termGap", "members", "largeCommand"]),
  ...atEveryScale(electionScript, ["entries", "repeats", "crossing", "termGap", "members"]),
  ...atEveryScale(compactedLeaderScript, ["crossing"]),
]

const id = "n1"

const peersOf = ({ members }: Scale): readonly ServerId[] => everyVoter(members).filter((voter) => voter !== id)

/** The fields of a server that has this log, and knows of no committed entry after its base. */
function fieldsOf({ members }: Scale, log: Log, currentTerm: Term) {
  return { ...members, log, currentTerm, commitIndex: log.base.index, lastApplied: log.base.index }
}

function* repeat({ repeats }: Scale, server: WatchedServer, event: RaftEvent): Generator<WatchedStep> {
  for (let i = 0; i < repeats; i++) yield* server.receive(event)
}

function appendEntries(from: ServerId, term: Term, batch: Batch, leaderCommit: Index): AppendEntries {
  return { type: "AppendEntries", from, to: id, term, leaderCommit, ...batch }
}

/** n1 has the entries of a deposed leader, n3. The new leader, n2, replaces them with entries that it has committed. */
function* followerScript(scale: Scale, trace: Trace): Generator<WatchedStep> {
  const logs = divergedLogs(scale)
  const { shared, oldLog, oldTerm, newLog, newTerm } = logs
  const leaderCommit = lastIndex(shared) + 2

  const history = new History(shared.base)
  history.record(oldTerm, oldLog)
  history.record(newTerm, newLog)
  history.commit(newLog, leaderCommit)

  const server = new WatchedServer(build.server(id, fieldsOf(scale, oldLog, oldTerm)), history, trace)
  const fromNewLeader = (batch: Batch) => appendEntries("n2", newTerm, batch, leaderCommit)

  const [firstBatch, ...laterBatches] = repairOf(logs)
  yield* repeat(scale, server, fromNewLeader(firstBatch))
  for (const batch of laterBatches) yield* server.receive(fromNewLeader(batch))

  const stale = batchOf(oldLog, lastIndex(shared), 1)
  yield* server.receive(appendEntries("n3", oldTerm, stale, shared.base.index))
}

/**
 * n1 leads, and has committed nothing yet. One follower, the laggard, lacks the whole log. The followers first confirm
 * the entries of earlier terms, and then an entry of n1's own term, one server at a time.
 */
function* leaderScript(scale: Scale, trace: Trace): Generator<WatchedStep> {
  const { shared, newLog: log, newTerm: term } = divergedLogs(scale)
  const peers = peersOf(scale)
  const laggard = peers.at(-1)

  // A leader that is a quorum by itself commits each entry in the step in which it appends it.
  const isQuorumAlone = hasQuorum(scale.members, (voter) => voter === id)
  const commitIndex = isQuorumAlone ? lastIndex(log) : log.base.index
  const nextIndex = laggard === undefined ? {} : { [laggard]: log.base.index + 1 }
  const node = build.leader(id, { ...fieldsOf(scale, log, term), commitIndex, lastApplied: commitIndex, nextIndex })

  const history = new History(log.base)
  history.record(term, log)
  history.commit(log, commitIndex)
  const server = new WatchedServer(node, history, trace)
  const confirm = (from: ServerId, index: Index) =>
    server.receive(build.successReply({ from, to: id, term, matchIndex: index }))

  yield* repeat(scale, server, { type: "heartbeatTimeout" })
  yield* server.receive({ type: "propose", command: scale.largeCommand?.value ?? "x" })
  if (laggard === undefined) return

  yield* confirm(laggard, log.base.index + 1)
  yield* repeat(scale, server, build.refusalReply({ from: laggard, to: id, term }))

  for (const peer of peers) {
    if (peer !== laggard) yield* confirm(peer, lastIndex(shared))
  }
  yield* confirm(laggard, lastIndex(shared))
  yield* server.receive(build.refusalReply({ from: laggard, to: id, term }))

  for (const peer of peers) {
    if (server.node.commitIndex === commitIndex) yield* confirm(peer, lastIndex(shared) + 1)
  }
}

/**
 * n1 leads, and has discarded its committed entries. n2 lacks the whole log, from index 1 on. n3 needs the first entry
 * that is left, and then refuses it, so that it needs a discarded one too.
 */
function* compactedLeaderScript(scale: Scale, trace: Trace): Generator<WatchedStep> {
  const { shared, newLog, newTerm: term } = divergedLogs(scale)
  const log = compactedTo(newLog, lastIndex(shared))
  const node = build.leader(id, { ...fieldsOf(scale, log, term), nextIndex: { n2: 1, n3: log.base.index + 1 } })

  const history = new History(log.base)
  history.record(term, log)
  const server = new WatchedServer(node, history, trace)

  yield* server.receive({ type: "heartbeatTimeout" })
  yield* server.receive(build.refusalReply({ from: "n3", to: id, term }))
  yield* server.receive({ type: "propose", command: "x" })
  yield* server.receive({ type: "heartbeatTimeout" })
}

/** n1 was the leader in an earlier term, and still has its matchIndex from then. It becomes the leader again. */
function* electionScript(scale: Scale, trace: Trace): Generator<WatchedStep> {
  const { oldLog, newLog: log, newTerm } = divergedLogs(scale)
  const forPeers = (index: Index) => Object.fromEntries(peersOf(scale).map((peer) => [peer, index]))
  const staleIndexes = { matchIndex: forPeers(lastIndex(log) + 1), nextIndex: forPeers(lastIndex(log) + 2) }

  const history = new History(log.base)
  history.record(newTerm, log)
  const node = build.server(id, { ...fieldsOf(scale, log, newTerm), ...staleIndexes })
  const server = new WatchedServer(node, history, trace)

  if (!hasElections()) return yield* server.lead(newTerm + scale.termGap)

  yield* askForVotes(scale, server, oldLog)
  if (everyVoter(scale.members).includes(id)) yield* holdElection(scale, server)
}

/** Rivals ask for the server's vote: first with outdated logs, and then two with logs as good as its own. */
function* askForVotes(scale: Scale, server: WatchedServer, oldLog: Log): Generator<WatchedStep> {
  const [rival, secondRival] = peersOf(scale)
  if (rival === undefined) return

  const { log } = server.node
  const request = (from: ServerId, term: Term, lastLogIndex: Index, lastLogTerm: Term) =>
    build.requestVote({ from, to: id, term, lastLogIndex, lastLogTerm })
  const nextTerm = () => server.node.currentTerm + scale.termGap

  yield* server.receive(request(rival, nextTerm(), lastIndex(oldLog) + scale.entries, lastTermOf(oldLog)))
  for (let i = 0; i < scale.repeats; i++) {
    yield* server.receive(request(rival, nextTerm(), lastIndex(log) - 1, lastTermOf(log)))
  }

  const term = nextTerm()
  yield* server.receive(request(rival, term, lastIndex(log), lastTermOf(log)))
  yield* repeat(scale, server, { type: "heartbeatTimeout" })
  if (secondRival === undefined) return

  yield* repeat(scale, server, request(secondRival, term, lastIndex(log), lastTermOf(log)))
}

/** The server times out, and votes arrive one at a time until it leads. Before each, the first vote arrives again. */
function* holdElection(scale: Scale, server: WatchedServer): Generator<WatchedStep> {
  yield* repeat(scale, server, { type: "electionTimeout" })

  const votes = peersOf(scale).map((peer) => build.vote({ from: peer, to: id, term: server.node.currentTerm }))
  for (const vote of votes) {
    if (server.node.role !== "candidate") return

    yield* server.receive(vote)
    yield* server.receive(votes[0] ?? vote)
  }
}
