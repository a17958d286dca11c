/**
 * A run of one server. The suite plays the rest of the cluster, and sends whatever correct servers could send after
 * what has happened so far. It need not simulate them, so every step is the project's, and a number may be of any size.
 */
import { isEqual } from "#suite"
import type { Message, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import * as build from "../build.ts"
import { endOf, termIn } from "../build.ts"
import type { Story } from "./check.ts"
import type { Choices } from "./choices.ts"
import { Leaders } from "./leaders.ts"
import { everyVoter, hasQuorum, someNames, someOf } from "./members.ts"
import { someServer } from "./starts.ts"
import { hasElections, WatchedServer, type Step } from "./watched-server.ts"

/** Each move, and how often it is made to a follower, a candidate and a leader. */
const moves = [
  ["heartbeat", 1, 0.7, 2],
  ["propose", 1, 1, 5],
  ["entries", 12, 3, 2],
  ["successes", 1, 1, 8],
  ["refusal", 2, 2, 3],
  ["timeout", 2.5, 2, 0.5],
  ["reign", 1.5, 1, 1.5],
  ["outage", 0.25, 0.25, 0.25],
  ["again", 2, 2, 2],
  ["restart", 0.5, 0.5, 0.2],
  ["compact", 1, 0.5, 1],
  ["members", 0.2, 0, 0.5],
  ["request", 8, 3, 1.5],
  ["votes", 1.5, 10, 0.5],
] as const

export function* oneServer(choose: Choices, story: Story): Generator<Step> {
  const others = new Others(choose, story)
  const possible = hasElections() ? moves : moves.slice(0, -2)
  const weightsFor = (column: 1 | 2 | 3) => possible.map((move) => [move[0], move[column]] as const)
  const weights = { follower: weightsFor(1), candidate: weightsFor(2), leader: weightsFor(3) }
  if (choose.chance(0.9) && others.server.node.role === "leader") yield* others.make("heartbeat")
  while (choose.goesOn(24)) yield* others.make(choose.move(weights[others.server.node.role]))
}

/** The rest of the cluster. A move that is not possible does nothing. */
class Others {
  readonly server: WatchedServer
  readonly #choose: Choices
  readonly #leaders: Leaders
  readonly #names: readonly ServerId[]
  readonly #firstTerm: Term
  /** The terms in which the server has stood for election, and those that it has led. */
  readonly #stood = new Set<Term>()
  readonly #led = new Set<Term>()
  readonly #sent: Message[] = []

  constructor(choose: Choices, story: Story) {
    this.#choose = choose
    this.#leaders = new Leaders(choose)
    this.#names = someNames(choose, [3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 4, 1, 2, 6, 6, 7, 8, 11])
    this.server = new WatchedServer(someServer(choose, this.#leaders, this.#names), this.#leaders, story)
    this.#firstTerm = this.server.node.currentTerm
  }

  *make(move: (typeof moves)[number][0]): Generator<Step> {
    const { server } = this
    const choose = this.#choose
    this.#noteRole()
    switch (move) {
      case "heartbeat":
        return yield* server.receive({ type: "heartbeatTimeout" })
      case "outage":
        return yield* this.#outage()
      case "propose":
        return yield* server.receive({ type: "propose", command: this.#leaders.command() })
      case "entries":
        return yield* this.#send(this.#entries(this.#term(), this.#sender()))
      case "successes":
        return yield* this.#fromSeveral(this.#successes(this.#termAmong(this.#led)))
      case "refusal":
        return yield* this.#send(this.#refusal(this.#term(), this.#sender()))
      case "timeout":
        return yield* hasElections() ? server.receive({ type: "electionTimeout" }) : this.#election()
      case "reign":
        return yield* this.#reign()
      case "again":
        return yield* this.#send(this.#sent.at(-1 - choose.upTo(this.#sent.length - 1)))
      case "restart":
        return server.restart()
      case "compact":
        return server.compact()
      case "members":
        return this.#changeMembers()
      case "request":
        return yield* this.#send(this.#request(this.#term(), this.#sender()))
      case "votes":
        return yield* this.#fromSeveral(this.#votes(this.#termAmong(this.#stood)))
    }
  }

  *#send(message: Message | undefined): Generator<Step> {
    if (!message) return
    this.#sent.push(message)
    yield* this.server.receive(message)
  }

  /** For a long time, only one thing happens. Code may count that, since it has no clock. */
  *#outage(): Generator<Step> {
    const { server } = this
    const { currentTerm } = this.server.node
    const from = this.#sender()
    const kind = this.#choose.pick(
      hasElections() ? (["heartbeat", "timeout", "rival"] as const) : (["heartbeat"] as const),
    )
    const count = this.#choose.pick(kind === "heartbeat" ? [4, 11, 21, 21, 21, 31, 51, 101] : [4, 11, 11, 21])
    for (let i = 0; i < count && this.#choose.weight < 300; i++) {
      yield* kind === "rival" ? this.#send(this.#request(server.node.currentTerm + 1, from)) : this.make(kind)
    }
    yield* this.make("propose")
    if (server.node.role !== "leader" && this.#choose.chance(0.5)) yield* this.#send(this.#entries(currentTerm, from))
  }

  /** An election and a first command, so that a run has time for several terms as the leader. */
  *#reign(): Generator<Step> {
    const { server } = this
    const earlier = [...this.#led].at(-1)
    const next = server.node.currentTerm + 1
    const from = this.#sender()
    const isOverwritten = this.#choose.chance(0.6)
    if (server.node.role === "leader" && !isOverwritten) yield* this.#send(this.#refusal(next, from))
    if (server.node.role === "leader" || !this.#canWin(next)) yield* this.#send(this.#entries(next, from, "all"))
    yield* this.make("timeout")
    this.#noteRole()
    if (hasElections() && server.node.role === "candidate") {
      yield* this.#fromSeveral(this.#votes(server.node.currentTerm), this.#peers())
    }
    if (this.#choose.chance(0.7)) yield* this.make("propose")
    if (earlier !== undefined && this.#choose.chance(0.7)) yield* this.#send(this.#successes(earlier)(from))
    yield* this.make("successes")
  }

  #noteRole(): void {
    const { role, currentTerm } = this.server.node
    if (role !== "follower") this.#stood.add(currentTerm)
    if (role === "leader") this.#led.add(currentTerm)
  }

  *#fromSeveral(
    messageFrom: (from: ServerId) => Message | undefined,
    senders = someOf(this.#choose, this.#peers()),
  ): Generator<Step> {
    const insists = this.#choose.chance(0.15)
    for (const from of senders) {
      const before = this.server.node
      const message = messageFrom(from)
      yield* this.#send(message)
      // If one of them is ignored, the rest would mostly be wasted steps.
      if (before.role !== this.server.node.role || (isEqual(before, this.server.node) && !insists)) return
    }
  }

  /** They include servers that have no vote, or that this one has not heard of yet. */
  #peers(): readonly ServerId[] {
    return this.#names.filter((name) => name !== this.server.id)
  }

  #sender(): ServerId {
    const peers = this.#peers()
    return peers[this.#choose.upTo(peers.length - 1)] ?? ""
  }

  /** The server's term, a later one, or an earlier one. */
  #term(): Term {
    const now = this.server.node.currentTerm
    const later = this.#leaders.termAfter(now)
    const earlier = now - 1 - this.#choose.size(now - this.#leaders.committed.base.term - 2)
    return this.#choose.pick([now, now, later, hasElections() && earlier > 0 ? earlier : now])
  }

  /**
   * A term in which the server has sent requests, usually the latest. If it has sent none in this run, it did so
   * before.
   */
  #termAmong(own: ReadonlySet<Term>): Term {
    const terms = [...own].reverse().concat(this.#firstTerm - 1)
    const isOld = this.#choose.chance(0.3)
    const any = this.#choose.pick([terms[1] ?? this.#firstTerm - 1, this.#choose.pick(terms)])
    return isOld && hasElections() ? any : (terms[0] ?? any)
  }

  /** Whether another server can win a term, without the votes that this one has got in it. */
  #canLose(term: Term, voter?: ServerId): boolean {
    const { id, members } = this.server
    if (!this.#stood.has(term)) return everyVoter(members).some((each) => each !== id)
    const { votes } = this.server.toldIn(term)
    return !this.#led.has(term) && hasQuorum(members, (each) => each !== id && each !== voter && !votes.has(each))
  }

  #entries(wanted: Term, sender: ServerId, how?: "all"): Message | undefined {
    const { server } = this
    const term = this.#canLose(wanted) ? wanted : wanted + 1
    const { leader, votes } = server.toldIn(term)
    const from = leader?.id ?? sender
    if (!this.#canLose(term) || votes.has(from)) return undefined
    const log = this.#leaders.grow(term)
    if (term >= server.node.currentTerm && !this.#leaders.isComplete(log)) return undefined
    if (!hasElections() && server.node.role === "candidate") {
      server.become("loses", { ...server.node, role: "follower" })
    }
    const leaderCommit = this.#leaders.commitIndexOf(term, log)
    return {
      type: "AppendEntries",
      from,
      to: server.id,
      term,
      leaderCommit,
      ...this.#leaders.batchOf(log, server.node.log, how),
    }
  }

  #successes(term: Term): (from: ServerId) => Message | undefined {
    const log = this.#leaders.logs.get(term) ?? this.server.node.log
    const someIndex = (): number =>
      endOf(log) -
      this.#choose.pick([0, this.#choose.size(Math.min(3, log.entries.length)), this.#choose.upTo(log.entries.length)])
    const differ = this.#choose.chance(0.4)
    const index = someIndex()
    // A server that has missed a newer term may still think that it leads, but the others know better.
    const isDeposed = term === this.server.node.currentTerm && term < this.#leaders.latest
    return (from) =>
      isDeposed || term === 0 ? undefined : build.accepted(from, this.server.id, term, differ ? someIndex() : index)
  }

  /** A server in any term may refuse an old request. */
  #refusal(term: Term, from: ServerId): Message {
    const { id, log } = this.server.node
    const index = Math.max(1, endOf(log) - this.#choose.upTo(log.entries.length))
    const conflict = { index, term: this.#choose.pick([null, termIn(log, index) ?? null]) }
    const refusal = build.rejected(from, id, term)
    return this.#choose.pick([
      refusal,
      { ...refusal, conflict },
      hasElections() ? build.vote(from, id, term, false) : refusal,
    ])
  }

  /** The candidate's log ends like a part of the server's, or goes on from there in any older term, for any length. */
  #request(term: Term, from: ServerId): Message | undefined {
    const choose = this.#choose
    const { id, log } = this.server.node
    const asked = this.#sent.find((each) => each.type === "RequestVote" && each.term === term && each.from === from)
    if (asked || this.server.toldIn(term).votes.has(from)) return asked
    const index = endOf(log) - choose.pick([choose.upTo(endOf(log)), Math.min(1, endOf(log))])
    const shared = index === 0 ? 0 : (termIn(log, index) ?? log.base.term)
    const more = choose.size()
    const older = shared - 1 - choose.upTo(shared - 2)
    const later = term - 1 - choose.upTo(term - 1 - shared)
    const [last, count] = choose.pick([
      [shared, 0],
      [shared, more],
      [older, more],
      [later, 1 + more],
    ] as const)
    const lastLogTerm = Math.min(last, term - 1)
    return lastLogTerm < 1
      ? build.requestVote(from, id, term)
      : build.requestVote(from, id, term, index + count, lastLogTerm)
  }

  #canWin(term: Term): boolean {
    return term > this.#leaders.latest && this.#leaders.isComplete(this.server.node.log)
  }

  #votes(term: Term): (from: ServerId) => Message | undefined {
    const { id } = this.server
    const isRefused = this.#choose.chance(0.15)
    return (from) => {
      const isRival = this.#sent.some(
        (each) => each.term === term && each.from === from && !each.type.endsWith("Response"),
      )
      const mayGrant = !isRival && (this.#led.has(term) || this.#canWin(term) || this.#canLose(term, from))
      return term === 0 ? undefined : build.vote(from, id, term, mayGrant && !isRefused)
    }
  }

  /** Before project 7: the server stands for election, and usually wins. */
  *#election(): Generator<Step> {
    const { server } = this
    const { id, currentTerm } = server.node
    const term = this.#leaders.termAfter(currentTerm)
    if (!this.#choose.chance(0.35) && this.#canWin(term)) return yield* server.lead(term)
    const candidacy = { role: "candidate", currentTerm: term, leader: null, votedFor: id, votesGranted: [id] } as const
    server.become(`becomes a candidate in term ${term}`, { ...server.node, ...candidacy })
  }

  /** As in project 11: a change begins, or ends. */
  #changeMembers(): void {
    const { server } = this
    const { voters, oldVoters } = server.members
    const members =
      oldVoters.length > 0
        ? { voters, oldVoters: [] }
        : { voters: someOf(this.#choose, this.#names), oldVoters: voters }
    if (server.node.role === "candidate" || !everyVoter(members).includes(server.id)) return
    const node = { ...server.node, ...members }
    const { nextIndex, matchIndex } = node.role === "leader" ? build.leader(node.id, node) : node
    server.members = members
    const lists = `voters ${members.voters.join(" ")}, and oldVoters ${members.oldVoters.join(" ") || "none"}`
    server.become(`now has ${lists}`, { ...node, nextIndex, matchIndex })
  }
}
