/**
 * Plays moves as a student would, from the sheet of moves and a flaw's text alone. There are no messages, batches or
 * nextIndex here. If the replay always agrees with this, a right answer does not depend on those.
 */
import type { Entry } from "../../../projects/03-planning/contract.ts"
import type { Move } from "../../game/moves.ts"
import { writeName, type Position } from "../../game/position.ts"

interface Server {
  readonly id: string
  role: string
  term: number
  votedFor: string | null
  log: readonly Entry[]
  votes: Set<string>
  confirmed: Record<string, number>
}

export class Sheet {
  readonly servers: readonly Server[]
  readonly saved: Set<unknown>
  readonly #flaw: string
  #held: Position["held"]
  #writes: number

  /** Takes from the position only what the paper shows, and the name of the next write. */
  constructor(flaw: string, { nodes, held, saved, writes }: Position) {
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

    const server = this.#get(move.server)
    if ((move.kind === "write" || move.kind === "copy") && server.role !== "leader") return false
    if ((move.kind === "elect" || move.kind === "timeout") && server.role === "leader") return false
    if (move.kind === "ask" && server.role !== "candidate") return false
    if (move.kind === "write") server.log = [...server.log, { term: server.term, command: writeName(this.#writes++) }]
    if (move.kind === "timeout") this.#stand(server, server.term + 1)
    if (move.kind === "ask") this.#ask(server, this.#get(move.other))

    if (move.kind === "restart") {
      server.role = "follower"
      if (this.#flaw === "unsaved-vote") server.votedFor = null
    }

    if (move.kind === "copy") {
      const follower = this.#get(move.other)
      const shared = server.log.findLastIndex((entry, i) => follower.log[i]?.term === entry.term) + 1
      this.#request(server, server.term, follower, shared, server.log.slice(shared))
    }

    if (move.kind !== "elect") return true

    const voters = move.voters.map((id) => this.#get(id))
    this.#stand(server, 1 + Math.max(server.term, ...voters.map(({ term }) => term)))
    return voters.every((voter) => this.#ask(server, voter))
  }

  #get(id: string): Server {
    const server = this.servers.find((each) => each.id === id)
    if (!server) throw new Error(`no server ${id}`)
    return server
  }

  #hear(server: Server, term: number): void {
    if (term > server.term) Object.assign(server, { term, role: "follower", votedFor: null })
  }

  #stand(server: Server, term: number): void {
    Object.assign(server, { term, role: "candidate", votedFor: server.id, votes: new Set([server.id]) })
  }

  #ask(candidate: Server, voter: Server): boolean {
    const isCurrent = candidate.term >= voter.term
    this.#hear(voter, candidate.term)
    this.#hear(candidate, voter.term)
    const isFree = this.#flaw === "second-vote" || [null, candidate.id].includes(voter.votedFor)
    if (!isCurrent || !isFree || this.#isMoreUpToDate(voter.log, candidate.log)) return false

    voter.votedFor = candidate.id
    if (candidate.votes.add(voter.id).size < 3) return true

    Object.assign(candidate, { role: "leader", confirmed: {} })
    if (this.#flaw === "leader-votes") candidate.votedFor = null
    return true
  }

  #isMoreUpToDate(a: readonly Entry[], b: readonly Entry[]): boolean {
    const later = (a.at(-1)?.term ?? 0) - (b.at(-1)?.term ?? 0)
    const longer = a.length > b.length
    if (this.#flaw === "length-only") return longer
    return later > 0 || (later === 0 && longer && this.#flaw !== "term-only")
  }

  #request(sender: Server, term: number, follower: Server, after: number, entries: readonly Entry[]): void {
    if (follower.term > term) return this.#hear(sender, follower.term)

    this.#hear(follower, term)
    follower.role = "follower"
    if (this.#flaw === "copy-clears-vote") follower.votedFor = null
    const { log } = follower
    const hasAll = entries.every((entry, i) => log[after + i]?.term === entry.term)

    if (this.#flaw === "keeps-own-entry") {
      follower.log = [...log, ...entries.slice(log.length - after)]
    } else if (!hasAll || (this.#flaw === "late-request" && entries.length > 0)) {
      follower.log = [...log.slice(0, after), ...entries]
    }

    this.#confirm(sender, term, follower.id, after + entries.length)
  }

  #confirm(leader: Server, term: number, follower: string, index: number): void {
    if (leader.role !== "leader" || leader.term !== term) return

    const upTo = this.#flaw === "late-reply" ? leader.log.length : index
    leader.confirmed[follower] = Math.max(upTo, leader.confirmed[follower] ?? 0)

    const last = leader.log.findLastIndex((entry, i) => {
      const copies = 1 + Object.values(leader.confirmed).filter((each) => each > i).length
      return copies >= (this.#flaw === "two-copies" ? 2 : 3) && (entry.term === term || this.#flaw === "old-entry")
    })

    for (const { command } of leader.log.slice(0, last + 1)) this.saved.add(command)
  }

  #deliver(): boolean {
    const held = this.#held
    this.#held = null

    if (held?.type === "AppendEntries") {
      this.#request(this.#get(held.from), held.term, this.#get(held.to), held.prevLogIndex, held.entries)
    }

    if (held?.type === "AppendEntriesResponse") this.#confirm(this.#get(held.to), held.term, held.from, held.matchIndex)
    return held !== null
  }
}
