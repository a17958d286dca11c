/**
 * Generates a random run of one server, for the safety tests (see `safety-test.ts`). Only this server runs the
 * project's code. The suite plays the rest of the cluster, and sends any message that correct servers could send after
 * what has happened so far. The other servers are not simulated step by step. So nearly all the time goes into the
 * project's own steps, and indexes and terms can be of any size.
 */
import { isEqual } from "#suite"
import type { Message, RaftNode, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import * as build from "../raft/build.ts"
import { canCoexist, lastIndex, termAt } from "../reference.ts"
import type { Trace } from "./safety-test.ts"
import type { Choices } from "./choices.ts"
import { LeaderLogs } from "./leader-logs.ts"
import { everyVoter, hasQuorum, chooseNames, chooseSubset } from "./members.ts"
import { chooseServer } from "./initial-states.ts"
import { hasElections, WatchedServer, type WatchedStep } from "./watched-server.ts"

/**
 * The kinds of move, that is, of things that can happen next. The numbers are the move's relative weight when the
 * server is a follower, a candidate or a leader. `RestOfCluster.makeMove` carries the moves out. The less obvious ones:
 *
 *     entries     an AppendEntries arrives
 *     successes   successful replies to AppendEntries arrive from some followers
 *     again       an earlier message arrives a second time
 *     members     a membership change begins or ends
 *     request     a RequestVote arrives
 *     votes       replies to the server's RequestVote arrive
 */
const moves = [
  { name: "heartbeat", follower: 1, candidate: 0.7, leader: 2 },
  { name: "propose", follower: 1, candidate: 1, leader: 5 },
  { name: "entries", follower: 12, candidate: 3, leader: 2 },
  { name: "successes", follower: 1, candidate: 1, leader: 8 },
  { name: "refusal", follower: 2, candidate: 2, leader: 3 },
  { name: "timeout", follower: 2.5, candidate: 2, leader: 0.5 },
  { name: "becomeLeader", follower: 1.5, candidate: 1, leader: 1.5 },
  { name: "again", follower: 2, candidate: 2, leader: 2 },
  { name: "restart", follower: 0.5, candidate: 0.5, leader: 0.2 },
  { name: "compact", follower: 1, candidate: 0.5, leader: 1 },
  { name: "members", follower: 0.2, candidate: 0, leader: 0.5 },
  { name: "request", follower: 8, candidate: 3, leader: 1.5 },
  { name: "votes", follower: 1.5, candidate: 10, leader: 0.5 },
] as const

type Move = (typeof moves)[number]["name"]

/** The length of a run, in groups of choices: a few for the starting state, and then one for each move. */
const maxRunLength = 24

/** The usual sizes are repeated, so that they are picked more often. */
const clusterSizes = [3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 4, 1, 2, 6, 6, 7, 8, 11]

/** The moves and their weights for a server in this role. Before project 7, there are no RequestVotes and no votes. */
function movesFor(role: RaftNode["role"]) {
  const possible = hasElections() ? moves : moves.filter(({ name }) => name !== "request" && name !== "votes")
  return possible.map((move) => ({ name: move.name, weight: move[role] }))
}

/** Generates one run, and yields each step that the server takes. */
export function* oneServerRun(choose: Choices, trace: Trace): Generator<WatchedStep> {
  const restOfCluster = new RestOfCluster(choose, trace)
  const movesByRole = { follower: movesFor("follower"), candidate: movesFor("candidate"), leader: movesFor("leader") }

  if (choose.chance(0.9) && restOfCluster.server.node.role === "leader") yield* restOfCluster.makeMove("heartbeat")
  while (choose.beginMove(maxRunLength)) {
    const move = choose.move(movesByRole[restOfCluster.server.node.role])
    yield* restOfCluster.makeMove(move)
  }
}

/**
 * Plays all servers except the one under test. It remembers what they have sent, so that they never contradict
 * themselves. A move that is impossible in the current situation does nothing.
 */
class RestOfCluster {
  readonly server: WatchedServer
  readonly #choose: Choices
  readonly #leaders: LeaderLogs
  readonly #names: readonly ServerId[]
  /** The server's term at the start of the run. */
  readonly #firstTerm: Term
  /** The terms in which the server has been a candidate, and those that it has led. */
  readonly #termsAsCandidate = new Set<Term>()
  readonly #termsAsLeader = new Set<Term>()
  /** Every message that has been sent to the server, oldest first. */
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
        return server.compact(this.#leaders)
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
   * Takes the server through an election, a first command and the followers' replies in a single move. If each of these
   * needed a move of its own, a run would rarely have the server lead in several terms.
   */
  *#becomeLeader(): Generator<WatchedStep> {
    const { server } = this
    const earlier = [...this.#termsAsLeader].at(-1)
    const next = server.node.currentTerm + 1
    const from = this.#chooseSender()

    // First make the server a follower that can win. A leader is deposed either by a refusal from a newer term, or by
    // an AppendEntries that may overwrite its entries. That AppendEntries also supplies any committed entries it lacks.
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

  /** Notes whether the server is a candidate or the leader in its current term. A leader was a candidate first. */
  #recordRole(): void {
    const { role, currentTerm } = this.server.node
    if (role !== "follower") this.#termsAsCandidate.add(currentTerm)
    if (role === "leader") this.#termsAsLeader.add(currentTerm)
  }

  /** Sends the server one message from each of `senders`. Stops early if the server's role changes. */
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

  /** Chooses the term of a message: the server's current term, a later term, or (from project 7 on) an earlier term. */
  #chooseTerm(): Term {
    const now = this.server.node.currentTerm
    const later = this.#leaders.termAfter(now)
    const termsSinceBase = now - this.#leaders.committed.base.term
    const earlier = now - 1 - this.#choose.usuallySmall(termsSinceBase - 2)
    return this.#choose.pick([now, now, later, hasElections() && earlier > 0 ? earlier : now])
  }

  /**
   * Chooses the term of a reply. It is one of `requestTerms`, the terms in which the server has sent requests, or the
   * term before the run began. Usually it is the latest of them.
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

  /**
   * Whether another server can still win the election of `term`. If the server under test was a candidate in that term,
   * the rival needs a quorum without that server, without those that voted for it, and without `voter`.
   */
  #canRivalWin(term: Term, voter?: ServerId): boolean {
    const { id, members } = this.server
    if (!this.#termsAsCandidate.has(term)) return everyVoter(members).some((peer) => peer !== id)

    const { votes } = this.server.receivedIn(term)
    const canVoteForRival = (peer: ServerId) => peer !== id && peer !== voter && !votes.has(peer)
    return !this.#termsAsLeader.has(term) && hasQuorum(members, canVoteForRival)
  }

  /**
   * Makes an AppendEntries from the leader of the term `wanted`. If no other server can be the leader of that term, the
   * message is from the term after it. Returns `undefined` if no correct server could send such a message.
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
    const batch = this.#leaders.chooseBatch(log, server.node.log, extent)
    return { type: "AppendEntries", from, to: server.id, term, leaderCommit, ...batch }
  }

  /**
   * Returns a function that makes a follower's successful reply to an AppendEntries of `term`. Usually, all followers
   * confirm the same index.
   */
  #successes(term: Term): (from: ServerId) => Message | undefined {
    const log = this.#leaders.logs.get(term) ?? this.server.node.log
    const chooseIndex = (): number => {
      const smallLag = this.#choose.usuallySmall(Math.min(3, log.entries.length))
      const anyLag = this.#choose.upTo(log.entries.length)
      return lastIndex(log) - this.#choose.pick([0, smallLag, anyLag])
    }

    const indexesDiffer = this.#choose.chance(0.4)
    const index = chooseIndex()

    // If a newer term has a leader, the server may still think that it leads, but nobody confirms its entries any more.
    const isDeposed = term === this.server.node.currentTerm && term < this.#leaders.latestTerm
    if (isDeposed || term === 0) return () => undefined

    return (from) =>
      build.successReply({ from, to: this.server.id, term, matchIndex: indexesDiffer ? chooseIndex() : index })
  }

  /**
   * Makes a refusal of an AppendEntries, with or without a `conflict` hint, or a refusal of a vote. A refusal is
   * possible in any term, since it may be the reply to a stale request.
   */
  #refusal(term: Term, from: ServerId): Message {
    const { id, log } = this.server.node
    const index = Math.max(1, lastIndex(log) - this.#choose.upTo(log.entries.length))
    const conflict = { index, term: this.#choose.pick([null, termAt(log, index) ?? null]) }
    const refusal = build.refusalReply({ from, to: id, term })
    return this.#choose.pick([
      refusal,
      { ...refusal, conflict },
      hasElections() ? build.vote({ from, to: id, term, voteGranted: false }) : refusal,
    ])
  }

  /**
   * Makes a RequestVote from a rival. The rival's log shares a prefix with the server's log. It either ends there, or
   * goes on with entries from any term before `term`. A rival that has already asked in this term repeats its request,
   * and a server that has voted for the server under test does not ask.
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
    if (lastLogTerm < 1) return build.requestVote({ from, to: id, term })

    const isPossible = canCoexist(log, build.compacted({ index: last.index, term: lastLogTerm }))
    return isPossible ? build.requestVote({ from, to: id, term, lastLogIndex: last.index, lastLogTerm }) : undefined
  }

  #sentBy(from: ServerId, term: Term): readonly Message[] {
    return this.#sent.filter((message) => message.from === from && message.term === term)
  }

  /** Whether the server may win `term`: no leader has that term or a later one, and it has all committed entries. */
  #canWin(term: Term): boolean {
    return term > this.#leaders.latestTerm && this.#leaders.hasAllCommitted(this.server.node.log)
  }

  /**
   * Returns a function that makes a voter's reply to the server's RequestVote. A voter refuses if it has sent requests
   * of its own in this term, because it has then voted for itself.
   */
  #votes(term: Term): (from: ServerId) => Message | undefined {
    const { id } = this.server
    const isRefused = this.#choose.chance(0.15)
    return (from) => {
      const isRival = this.#sentBy(from, term).some(({ type }) => !type.endsWith("Response"))
      const mayGrant =
        !isRival && (this.#termsAsLeader.has(term) || this.#canWin(term) || this.#canRivalWin(term, from))
      return term === 0 ? undefined : build.vote({ from, to: id, term, voteGranted: mayGrant && !isRefused })
    }
  }

  /**
   * Replaces an election timeout in projects 5 and 6, which have no elections yet. The suite makes the server the
   * leader of a new term, or else only a candidate.
   */
  *#election(): Generator<WatchedStep> {
    const { server } = this
    const { id, currentTerm } = server.node
    const term = this.#leaders.termAfter(currentTerm)
    const loses = this.#choose.chance(0.35)
    if (!loses && this.#canWin(term)) return yield* server.lead(term)

    const candidacy = { role: "candidate", currentTerm: term, leader: null, votedFor: id, votesGranted: [id] } as const
    server.replaceState(`becomes a candidate in term ${term}`, { ...server.node, ...candidacy })
  }

  /**
   * Begins a membership change, or ends the current one, by setting the server's state as project 11's code would.
   */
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
