/**
 * Generates a random run of one server, for the safety tests. The suite plays the rest of the cluster, and sends
 * whatever correct servers could send after what has happened so far. It need not simulate those servers, so all the
 * time goes into steps of the project under test, and indexes and terms may be of any size.
 */
import { isEqual } from "#suite"
import type { Message, RaftNode, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import * as build from "../build.ts"
import { lastIndex, termAt } from "../reference.ts"
import type { Trace } from "./safety-test.ts"
import type { Choices } from "./choices.ts"
import { LeaderLogs } from "./leader-logs.ts"
import { everyVoter, hasQuorum, chooseNames, chooseSubset } from "./members.ts"
import { chooseServer } from "./initial-states.ts"
import { hasElections, WatchedServer, type WatchedStep } from "./watched-server.ts"

/** What can happen next (a move), and its relative weight if the server is a follower, a candidate or a leader. */
const moves = [
  { name: "heartbeat", follower: 1, candidate: 0.7, leader: 2 },
  { name: "propose", follower: 1, candidate: 1, leader: 5 },
  { name: "entries", follower: 12, candidate: 3, leader: 2 },
  { name: "successes", follower: 1, candidate: 1, leader: 8 },
  { name: "refusal", follower: 2, candidate: 2, leader: 3 },
  { name: "timeout", follower: 2.5, candidate: 2, leader: 0.5 },
  { name: "becomeLeader", follower: 1.5, candidate: 1, leader: 1.5 },
  { name: "outage", follower: 0.25, candidate: 0.25, leader: 0.25 },
  { name: "again", follower: 2, candidate: 2, leader: 2 },
  { name: "restart", follower: 0.5, candidate: 0.5, leader: 0.2 },
  { name: "compact", follower: 1, candidate: 0.5, leader: 1 },
  { name: "members", follower: 0.2, candidate: 0, leader: 0.5 },
  { name: "request", follower: 8, candidate: 3, leader: 1.5 },
  { name: "votes", follower: 1.5, candidate: 10, leader: 0.5 },
] as const

type Move = (typeof moves)[number]["name"]

const maxRunLength = 24

/** The usual sizes are repeated, so that they are picked more often. */
const clusterSizes = [3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 4, 1, 2, 6, 6, 7, 8, 11]

/**
 * An outage (a long series of timeouts or vote requests) takes many steps, so it ends once the run has this many
 * entries.
 */
const maxEntriesForOutage = 300

function movesFor(role: RaftNode["role"]) {
  const possible = hasElections() ? moves : moves.filter(({ name }) => name !== "request" && name !== "votes")
  return possible.map((move) => ({ name: move.name, weight: move[role] }))
}

export function* oneServerRun(choose: Choices, trace: Trace): Generator<WatchedStep> {
  const restOfCluster = new RestOfCluster(choose, trace)
  const movesByRole = { follower: movesFor("follower"), candidate: movesFor("candidate"), leader: movesFor("leader") }

  if (choose.chance(0.9) && restOfCluster.server.node.role === "leader") yield* restOfCluster.makeMove("heartbeat")
  while (choose.beginMove(maxRunLength)) {
    const move = choose.move(movesByRole[restOfCluster.server.node.role])
    yield* restOfCluster.makeMove(move)
  }
}

/** The rest of the cluster. A move that is not possible does nothing. */
class RestOfCluster {
  readonly server: WatchedServer
  readonly #choose: Choices
  readonly #leaders: LeaderLogs
  readonly #names: readonly ServerId[]
  readonly #firstTerm: Term
  /** The terms in which the server has been a candidate, and those that it has led. */
  readonly #termsAsCandidate = new Set<Term>()
  readonly #termsAsLeader = new Set<Term>()
  readonly #sent: Message[] = []

  constructor(choose: Choices, trace: Trace) {
    this.#choose = choose
    this.#leaders = new LeaderLogs(choose)
    this.#names = chooseNames(choose, clusterSizes)
    this.server = new WatchedServer(chooseServer(choose, this.#leaders, this.#names), this.#leaders, trace)
    this.#firstTerm = this.server.node.currentTerm
  }

  *makeMove(move: Move): Generator<WatchedStep> {
    const { server } = this
    const choose = this.#choose
    this.#recordRole()

    switch (move) {
      case "heartbeat":
        return yield* server.receive({ type: "heartbeatTimeout" })
      case "outage":
        return yield* this.#outage()
      case "propose":
        return yield* server.receive({ type: "propose", command: this.#leaders.command() })
      case "entries":
        return yield* this.#send(this.#appendEntries(this.#chooseTerm(), this.#chooseSender()))
      case "successes":
        return yield* this.#sendFromSeveral(this.#successes(this.#termAmong(this.#termsAsLeader)))
      case "refusal":
        return yield* this.#send(this.#refusal(this.#chooseTerm(), this.#chooseSender()))
      case "timeout":
        return yield* hasElections() ? server.receive({ type: "electionTimeout" }) : this.#election()
      case "becomeLeader":
        return yield* this.#becomeLeader()
      case "again": {
        const age = choose.upTo(this.#sent.length - 1)
        return yield* this.#send(this.#sent.at(-1 - age))
      }
      case "restart":
        return server.restart()
      case "compact":
        return server.compact()
      case "members":
        return this.#changeMembers()
      case "request":
        return yield* this.#send(this.#requestVote(this.#chooseTerm(), this.#chooseSender()))
      case "votes":
        return yield* this.#sendFromSeveral(this.#votes(this.#termAmong(this.#termsAsCandidate)))
    }
  }

  *#send(message: Message | undefined): Generator<WatchedStep> {
    if (!message) return
    this.#sent.push(message)
    yield* this.server.receive(message)
  }

  /**
   * Repeats one event many times. The project has no clock, so it may count such events to tell that time has passed.
   */
  *#outage(): Generator<WatchedStep> {
    const { server } = this
    const { currentTerm } = this.server.node
    const from = this.#chooseSender()
    const kind = this.#choose.pick(
      hasElections() ? (["heartbeat", "timeout", "rival"] as const) : (["heartbeat"] as const),
    )
    const count = this.#choose.pick(kind === "heartbeat" ? [4, 11, 21, 21, 21, 31, 51, 101] : [4, 11, 11, 21])

    for (let i = 0; i < count && this.#choose.entriesGenerated < maxEntriesForOutage; i++) {
      if (kind === "rival") yield* this.#send(this.#requestVote(server.node.currentTerm + 1, from))
      else yield* this.makeMove(kind)
    }

    yield* this.makeMove("propose")
    if (server.node.role !== "leader" && this.#choose.chance(0.5)) {
      yield* this.#send(this.#appendEntries(currentTerm, from))
    }
  }

  /** An election and a first command, so that a run has time for several terms as the leader. */
  *#becomeLeader(): Generator<WatchedStep> {
    const { server } = this
    const earlier = [...this.#termsAsLeader].at(-1)
    const next = server.node.currentTerm + 1
    const from = this.#chooseSender()

    // First the server must be a follower whose log lets it win.
    const isOverwritten = this.#choose.chance(0.6)
    if (server.node.role === "leader" && !isOverwritten) yield* this.#send(this.#refusal(next, from))
    if (server.node.role === "leader" || !this.#canWin(next)) yield* this.#send(this.#appendEntries(next, from, "all"))

    yield* this.makeMove("timeout")
    this.#recordRole()
    if (hasElections() && server.node.role === "candidate") {
      yield* this.#sendFromSeveral(this.#votes(server.node.currentTerm), this.#peers())
    }

    if (this.#choose.chance(0.7)) yield* this.makeMove("propose")
    if (earlier !== undefined && this.#choose.chance(0.7)) {
      const lateSuccessFrom = this.#successes(earlier)
      yield* this.#send(lateSuccessFrom(from))
    }
    yield* this.makeMove("successes")
  }

  #recordRole(): void {
    const { role, currentTerm } = this.server.node
    if (role !== "follower") this.#termsAsCandidate.add(currentTerm)
    if (role === "leader") this.#termsAsLeader.add(currentTerm)
  }

  *#sendFromSeveral(
    messageFrom: (from: ServerId) => Message | undefined,
    senders = chooseSubset(this.#choose, this.#peers()),
  ): Generator<WatchedStep> {
    const continuesIfIgnored = this.#choose.chance(0.15)
    for (const from of senders) {
      const before = this.server.node
      const message = messageFrom(from)
      yield* this.#send(message)
      if (before.role !== this.server.node.role) return

      // If one message is ignored, the rest would mostly be wasted steps.
      const wasIgnored = isEqual(before, this.server.node)
      if (wasIgnored && !continuesIfIgnored) return
    }
  }

  /** All other servers, including those that have no vote or are not in the server's configuration. */
  #peers(): readonly ServerId[] {
    return this.#names.filter((name) => name !== this.server.id)
  }

  #chooseSender(): ServerId {
    const peers = this.#peers()
    return peers[this.#choose.upTo(peers.length - 1)] ?? ""
  }

  /** The server's term, a later one, or an earlier one. */
  #chooseTerm(): Term {
    const now = this.server.node.currentTerm
    const later = this.#leaders.termAfter(now)
    const termsSinceBase = now - this.#leaders.committed.base.term
    const earlier = now - 1 - this.#choose.usuallySmall(termsSinceBase - 2)
    return this.#choose.pick([now, now, later, hasElections() && earlier > 0 ? earlier : now])
  }

  /**
   * One of the terms in which the server has sent requests, usually the latest. The term before the run counts as one.
   */
  #termAmong(requestTerms: ReadonlySet<Term>): Term {
    const beforeRun = this.#firstTerm - 1
    const newestFirst = [...requestTerms].reverse().concat(beforeRun)
    const [latest = beforeRun, previous = beforeRun] = newestFirst

    const isOld = this.#choose.chance(0.3)
    const anyTerm = this.#choose.pick(newestFirst)
    const oldTerm = this.#choose.pick([previous, anyTerm])
    return isOld && hasElections() ? oldTerm : latest
  }

  /** Whether a rival can win a term without `voter`, and without the votes that the server has received in it. */
  #canRivalWin(term: Term, voter?: ServerId): boolean {
    const { id, members } = this.server
    if (!this.#termsAsCandidate.has(term)) return everyVoter(members).some((peer) => peer !== id)

    const { votes } = this.server.receivedIn(term)
    const canVoteForRival = (peer: ServerId) => peer !== id && peer !== voter && !votes.has(peer)
    return !this.#termsAsLeader.has(term) && hasQuorum(members, canVoteForRival)
  }

  /**
   * An AppendEntries from the leader of the wanted term, or of the next one if no other server can lead in that term.
   */
  #appendEntries(wanted: Term, sender: ServerId, extent?: "all"): Message | undefined {
    const { server } = this
    const term = this.#canRivalWin(wanted) ? wanted : wanted + 1
    const { leader, votes } = server.receivedIn(term)
    const from = leader?.id ?? sender
    if (!this.#canRivalWin(term) || votes.has(from)) return undefined

    const log = this.#leaders.appendRandomEntries(term)
    if (term >= server.node.currentTerm && !this.#leaders.hasAllCommitted(log)) return undefined
    if (!hasElections() && server.node.role === "candidate") {
      server.replaceState("loses", { ...server.node, role: "follower" })
    }

    const leaderCommit = this.#leaders.commitIndexOf(term, log)
    const batch = this.#leaders.batchOf(log, server.node.log, extent)
    return { type: "AppendEntries", from, to: server.id, term, leaderCommit, ...batch }
  }

  /** Returns a function that makes a follower's successful reply. Usually, all followers confirm the same index. */
  #successes(term: Term): (from: ServerId) => Message | undefined {
    const log = this.#leaders.logs.get(term) ?? this.server.node.log
    const chooseIndex = (): number => {
      const smallLag = this.#choose.usuallySmall(Math.min(3, log.entries.length))
      const anyLag = this.#choose.upTo(log.entries.length)
      return lastIndex(log) - this.#choose.pick([0, smallLag, anyLag])
    }

    const indexesDiffer = this.#choose.chance(0.4)
    const index = chooseIndex()

    // A server that has missed a newer term may still think that it leads, but the others know better.
    const isDeposed = term === this.server.node.currentTerm && term < this.#leaders.latestTerm
    if (isDeposed || term === 0) return () => undefined

    return (from) => build.successReply(from, this.server.id, term, indexesDiffer ? chooseIndex() : index)
  }

  /** A server in any term may refuse a stale request. */
  #refusal(term: Term, from: ServerId): Message {
    const { id, log } = this.server.node
    const index = Math.max(1, lastIndex(log) - this.#choose.upTo(log.entries.length))
    const conflict = { index, term: this.#choose.pick([null, termAt(log, index) ?? null]) }
    const refusal = build.refusalReply(from, id, term)
    return this.#choose.pick([
      refusal,
      { ...refusal, conflict },
      hasElections() ? build.vote(from, id, term, false) : refusal,
    ])
  }

  /**
   * The candidate's log shares a prefix with the server's. It may end there, or go on with any number of entries from
   * any term before the request's.
   */
  #requestVote(term: Term, from: ServerId): Message | undefined {
    const choose = this.#choose
    const { id, log } = this.server.node
    const earlierRequest = this.#sentBy(from, term).find(({ type }) => type === "RequestVote")
    if (earlierRequest) return earlierRequest
    if (this.server.receivedIn(term).votes.has(from)) return undefined

    const missing = choose.pick([choose.upTo(lastIndex(log)), Math.min(1, lastIndex(log))])
    const sharedIndex = lastIndex(log) - missing
    const sharedTerm = sharedIndex === 0 ? 0 : (termAt(log, sharedIndex) ?? log.base.term)

    const extra = choose.usuallySmall()
    const olderTerm = sharedTerm - 1 - choose.upTo(sharedTerm - 2)
    const laterTerm = term - 1 - choose.upTo(term - 1 - sharedTerm)
    const last = choose.pick([
      { index: sharedIndex, term: sharedTerm },
      { index: sharedIndex + extra, term: sharedTerm },
      { index: sharedIndex + extra, term: olderTerm },
      { index: sharedIndex + extra + 1, term: laterTerm },
    ])

    const lastLogTerm = Math.min(last.term, term - 1)
    if (lastLogTerm < 1) return build.requestVote(from, id, term)
    return build.requestVote(from, id, term, last.index, lastLogTerm)
  }

  #sentBy(from: ServerId, term: Term): readonly Message[] {
    return this.#sent.filter((message) => message.from === from && message.term === term)
  }

  #canWin(term: Term): boolean {
    return term > this.#leaders.latestTerm && this.#leaders.hasAllCommitted(this.server.node.log)
  }

  /** Returns a function that makes a voter's reply. A voter that has sent requests of its own in this term refuses. */
  #votes(term: Term): (from: ServerId) => Message | undefined {
    const { id } = this.server
    const isRefused = this.#choose.chance(0.15)
    return (from) => {
      const isRival = this.#sentBy(from, term).some(({ type }) => !type.endsWith("Response"))
      const mayGrant =
        !isRival && (this.#termsAsLeader.has(term) || this.#canWin(term) || this.#canRivalWin(term, from))
      return term === 0 ? undefined : build.vote(from, id, term, mayGrant && !isRefused)
    }
  }

  /** Before project 7: the server becomes a candidate, and usually wins. */
  *#election(): Generator<WatchedStep> {
    const { server } = this
    const { id, currentTerm } = server.node
    const term = this.#leaders.termAfter(currentTerm)
    const loses = this.#choose.chance(0.35)
    if (!loses && this.#canWin(term)) return yield* server.lead(term)

    const candidacy = { role: "candidate", currentTerm: term, leader: null, votedFor: id, votesGranted: [id] } as const
    server.replaceState(`becomes a candidate in term ${term}`, { ...server.node, ...candidacy })
  }

  /** As in project 11: a change begins, or ends. */
  #changeMembers(): void {
    const { server } = this
    const { voters, oldVoters } = server.members
    const members =
      oldVoters.length > 0
        ? { voters, oldVoters: [] }
        : { voters: chooseSubset(this.#choose, this.#names), oldVoters: voters }
    if (server.node.role === "candidate" || !everyVoter(members).includes(server.id)) return

    const node = { ...server.node, ...members }
    const { nextIndex, matchIndex } = node.role === "leader" ? build.leader(node.id, node) : node
    server.members = members

    const lists = `voters ${members.voters.join(" ")}, and oldVoters ${members.oldVoters.join(" ") || "none"}`
    server.replaceState(`now has ${lists}`, { ...node, nextIndex, matchIndex })
  }
}
