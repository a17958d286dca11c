/**
 * An independent model of the exam's moves. It knows only what a student is told: the printed sheet that explains each
 * move, and the description of the bug (the "flaw") in the question's Raft. It has no messages, batches or nextIndex.
 * Answers are graded by running them on a real Raft. If that always agrees with this model, the sheet says enough.
 */
import type { Entry } from "../../../projects/03-planning/contract.ts"
import type { Move } from "../../game/moves.ts"
import { writeName, type GameState } from "../../game/game-state.ts"

/** An exam's cluster has five servers. */
const majority = 3

interface Server {
  readonly id: string
  role: string
  term: number
  votedFor: string | null
  log: readonly Entry[]
  votes: Set<string>
  /** For a leader: the last index that each follower has confirmed. */
  confirmed: Record<string, number>
}

export class Sheet {
  readonly servers: readonly Server[]
  /** The commands that a leader has committed. */
  readonly saved: Set<unknown>
  readonly #flaw: string
  /** A message that the network has kept back, until the move `deliver`. */
  #held: GameState["held"]
  #writes: number

  /** Takes from the cluster state only what the exam question shows, and the name of the next write. */
  constructor(flaw: string, { nodes, held, saved, writes }: GameState) {
    this.servers = nodes.map(({ id, role, currentTerm, votedFor, log, matchIndex }) => {
      return { id, role, term: currentTerm, votedFor, log: log.entries, votes: new Set(), confirmed: { ...matchIndex } }
    })

    this.saved = new Set(saved.map(({ entry }) => entry.command))
    this.#flaw = flaw
    this.#held = held
    this.#writes = writes
  }

  /** @returns whether the move can be made */
  play(move: Move): boolean {
    if (move.kind === "deliver") return this.#deliver()

    const server = this.#server(move.server)
    const isLeader = server.role === "leader"

    switch (move.kind) {
      case "write":
        if (!isLeader) return false
        server.log = [...server.log, { term: server.term, command: writeName(this.#writes++) }]
        return true

      case "replicate":
        if (!isLeader) return false
        this.#replicate(server, this.#server(move.other))
        return true

      case "timeout":
        if (isLeader) return false
        this.#becomeCandidate(server, server.term + 1)
        return true

      case "requestVote":
        if (server.role !== "candidate") return false
        this.#requestVote(server, this.#server(move.other))
        return true

      case "elect":
        if (isLeader) return false
        return this.#elect(server, move.voters)

      case "restart":
        server.role = "follower"
        if (this.#flaw === "unsaved-vote") server.votedFor = null
        return true

      case "addServers":
      case "read":
        return true // only the game has these moves, so they are not modelled
    }
  }

  #replicate(leader: Server, follower: Server): void {
    const shared = leader.log.findLastIndex((entry, i) => follower.log[i]?.term === entry.term) + 1
    this.#appendEntries(leader, leader.term, follower, shared, leader.log.slice(shared))
  }

  /** @returns whether all these servers give their votes */
  #elect(candidate: Server, voterIds: readonly string[]): boolean {
    const voters = voterIds.map((id) => this.#server(id))
    const highestTerm = Math.max(candidate.term, ...voters.map(({ term }) => term))

    this.#becomeCandidate(candidate, highestTerm + 1)
    return voters.every((voter) => this.#requestVote(candidate, voter))
  }

  #server(id: string): Server {
    const server = this.servers.find((candidate) => candidate.id === id)
    if (!server) throw new Error(`no server ${id}`)
    return server
  }

  #observeTerm(server: Server, term: number): void {
    if (term > server.term) Object.assign(server, { term, role: "follower", votedFor: null })
  }

  #becomeCandidate(server: Server, term: number): void {
    Object.assign(server, { term, role: "candidate", votedFor: server.id, votes: new Set([server.id]) })
  }

  /** @returns whether the vote is granted */
  #requestVote(candidate: Server, voter: Server): boolean {
    const isCurrent = candidate.term >= voter.term
    this.#observeTerm(voter, candidate.term)
    this.#observeTerm(candidate, voter.term)

    const isFree = this.#flaw === "second-vote" || [null, candidate.id].includes(voter.votedFor)
    if (!isCurrent || !isFree || this.#isMoreUpToDate(voter.log, candidate.log)) return false

    voter.votedFor = candidate.id
    candidate.votes.add(voter.id)
    if (candidate.votes.size < majority) return true

    Object.assign(candidate, { role: "leader", confirmed: {} })
    if (this.#flaw === "leader-votes") candidate.votedFor = null
    return true
  }

  #isMoreUpToDate(a: readonly Entry[], b: readonly Entry[]): boolean {
    const lastTermOfA = a.at(-1)?.term ?? 0
    const lastTermOfB = b.at(-1)?.term ?? 0
    const isLonger = a.length > b.length

    if (this.#flaw === "length-only") return isLonger
    if (this.#flaw === "term-only") return lastTermOfA > lastTermOfB
    return lastTermOfA > lastTermOfB || (lastTermOfA === lastTermOfB && isLonger)
  }

  #appendEntries(sender: Server, term: number, follower: Server, prevIndex: number, entries: readonly Entry[]): void {
    if (follower.term > term) return this.#observeTerm(sender, follower.term)

    this.#observeTerm(follower, term)
    follower.role = "follower"
    if (this.#flaw === "copy-clears-vote") follower.votedFor = null

    const { log } = follower
    const hasAll = entries.every((entry, i) => log[prevIndex + i]?.term === entry.term)

    if (this.#flaw === "keeps-own-entry") {
      follower.log = [...log, ...entries.slice(log.length - prevIndex)]
    } else if (!hasAll || (this.#flaw === "late-request" && entries.length > 0)) {
      follower.log = [...log.slice(0, prevIndex), ...entries]
    }

    this.#confirm(sender, term, follower.id, prevIndex + entries.length)
  }

  #confirm(leader: Server, term: number, follower: string, index: number): void {
    if (leader.role !== "leader" || leader.term !== term) return

    const upTo = this.#flaw === "late-reply" ? leader.log.length : index
    leader.confirmed[follower] = Math.max(upTo, leader.confirmed[follower] ?? 0)

    const neededCopies = this.#flaw === "two-copies" ? 2 : majority
    const last = leader.log.findLastIndex((entry, i) => {
      const entryIndex = i + 1
      const followerCopies = Object.values(leader.confirmed).filter((confirmed) => confirmed >= entryIndex).length
      const copies = followerCopies + 1 // with the leader's own
      const mayCountCopies = entry.term === term || this.#flaw === "old-entry"
      return copies >= neededCopies && mayCountCopies
    })

    for (const { command } of leader.log.slice(0, last + 1)) this.saved.add(command)
  }

  #deliver(): boolean {
    const held = this.#held
    this.#held = null

    if (held?.type === "AppendEntries") {
      this.#appendEntries(this.#server(held.from), held.term, this.#server(held.to), held.prevLogIndex, held.entries)
    }

    if (held?.type === "AppendEntriesResponse") {
      this.#confirm(this.#server(held.to), held.term, held.from, held.matchIndex)
    }
    return held !== null
  }
}
