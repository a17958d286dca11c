/**
 * Mixes project 11's requests into a fuzzer's schedules, for `search --project 11` and for the fuzzer of an export.
 * Project 8 knows only the events of basic Raft, so a request travels as a proposal, such as `compact` or `read 1`.
 */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action, World } from "../../../projects/08-testing/contract.ts"
import type { Random } from "../../lib/random.ts"

/** The moment at which a request is made. */
interface Occasion {
  readonly nodes: readonly RaftNode[]
  /** One of the servers that believe that they lead. */
  readonly leader: RaftNode
  /** How many requests the schedule has had before this one. */
  readonly earlierCount: number
  readonly random: Random
}

export interface RequestKind {
  /** The share of a schedule's actions that are requests of this kind, while some server leads. */
  readonly share: number
  /** Returns the request, or `null` if there is to be none at this moment. */
  readonly make: (occasion: Occasion) => Action | null
}

export const requestTo = ({ id }: RaftNode, command: string): Action => ({ type: "propose", server: id, command })

/** Any server may be asked to compact or to read, but most bugs show only if it is a leader. */
const leadersShare = 0.75

const usuallyLeader = ({ nodes, leader, random }: Occasion): RaftNode =>
  random.chance(leadersShare) ? leader : random.pick(nodes)

export const compactions: RequestKind = {
  share: 0.08,
  make: (occasion) => requestTo(usuallyLeader(occasion), "compact"),
}

export const reads: RequestKind = {
  share: 0.08,
  make: (occasion) => requestTo(usuallyLeader(occasion), `read ${occasion.earlierCount + 1}`),
}

/**
 * The share of the schedules in which a leader never finds out that it has been replaced, as in a network partition. A
 * stale read needs such a leader, and random losses rarely keep the news from it for long enough.
 */
const shareWithStaleLeaders = 0.4

/** Returns a function for one schedule, which now and then chooses an action in the fuzzer's place. */
export function randomRequests(kinds: readonly RequestKind[], random: Random): (world: World) => Action | null {
  const keepsStaleLeaders = random.chance(shareWithStaleLeaders)
  let earlierCount = 0

  return ({ nodes, inFlight }) => {
    const leaders = nodes.filter(({ role }) => role === "leader")
    if (leaders.length === 0) return null

    const news = inFlight.find(({ to, term }) => leaders.some(({ id, currentTerm }) => id === to && term > currentTerm))
    if (news && keepsStaleLeaders) return { type: "drop", message: news }

    const kind = kinds.find(({ share }) => random.chance(share))
    const request = kind?.make({ nodes, leader: random.pick(leaders), earlierCount, random }) ?? null
    if (request) earlierCount++
    return request
  }
}
