/**
 * Toy protocols: tiny protocols with the same interface as a Raft implementation; `protocols.ts` says what each one
 * does. Their state counts and the distances between states can be computed by hand. Their counters are stored in
 * RaftNode fields.
 */
import type { Json, RaftEvent, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { successReply, appendEntries, requestVote, vote } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { toyProtocol, type Reaction } from "../../support/protocols/toy-protocol.ts"
import { Random } from "../../../workshop/lib/random.ts"

function peers({ id, voters }: RaftNode): readonly ServerId[] {
  return voters.filter((voter) => voter !== id)
}

export const timeoutCounters = toyProtocol((node, { type }) =>
  type === "electionTimeout" ? { set: { currentTerm: node.currentTerm + 1 } } : undefined,
)

export function heartbeatCounters(n: number): Raft {
  return toyProtocol((node, { type }) =>
    type === "heartbeatTimeout" && node.commitIndex < n ? { set: { commitIndex: node.commitIndex + 1 } } : undefined,
  )
}

/** Servers that count heartbeats and throw on a timeout after two of them. */
export const throwsOnTimeout = toyProtocol(({ commitIndex }, { type }) => {
  if (type === "electionTimeout" && commitIndex === 2) throw new RangeError("the clock is broken")
  return type === "heartbeatTimeout" ? { set: { commitIndex: commitIndex + 1 } } : undefined
})

/**
 * Wraps a Raft so that restarting a server fails: the first call of `initialNode` after any step throws a RangeError.
 * Tests use this to cause an error in `act` that does not come from `step`.
 */
export function failingRestart({ initialNode, step }: Raft): Raft {
  let hasStepped = false
  let hasThrown = false
  return {
    step: (node, event) => {
      hasStepped = true
      return step(node, event)
    },
    initialNode: (id, voters) => {
      if (!hasStepped || hasThrown) return initialNode(id, voters)
      hasThrown = true
      throw new RangeError("no restart")
    },
  }
}

export function wrappingCounters(n: number): Raft {
  return toyProtocol((node, { type }) =>
    type === "heartbeatTimeout" ? { set: { commitIndex: (node.commitIndex + 1) % n } } : undefined,
  )
}

export const jumpingCounters = toyProtocol(({ commitIndex: count }, { type }) => {
  if (type === "heartbeatTimeout" && count < 9) return { set: { commitIndex: count + 1 } }
  return type === "electionTimeout" && count === 2 ? { set: { commitIndex: 7 } } : undefined
})

export const timerResetters = toyProtocol(({ commitIndex: count }, { type }) => {
  if (type === "electionTimeout" && count < 2) return { set: { commitIndex: count + 1 } }
  return type === "heartbeatTimeout" ? { effects: [{ type: "resetElectionTimer" }] } : undefined
})

export const commandLoggers = toyProtocol((node, event) =>
  event.type === "propose" ? { set: { log: withCommand(node, event.command) } } : undefined,
)

function withCommand({ log, currentTerm }: RaftNode, command: Json) {
  return { ...log, entries: [...log.entries, { term: currentTerm, command }] }
}

export const timeoutLoggers = toyProtocol((node, { type }) => {
  if (node.log.entries.length === 3) return undefined
  if (type !== "heartbeatTimeout" && type !== "electionTimeout") return undefined
  return { set: { log: withCommand(node, type) } }
})

function askForVotes(node: RaftNode): Reaction {
  const term = node.currentTerm + 1
  return { set: { currentTerm: term }, send: peers(node).map((to) => requestVote({ from: node.id, to, term })) }
}

export const voteRequesters = toyProtocol((node, event) => {
  const { votesGranted } = node
  if (event.type === "electionTimeout") return askForVotes(node)
  if (event.type !== "RequestVote" || votesGranted.includes(event.from)) return undefined
  return { set: { votesGranted: [...votesGranted, event.from] } }
})

export const throwingVoters = toyProtocol((node, event) => {
  const { commitIndex } = node
  if (event.type === "RequestVote" && commitIndex === 2) throw new RangeError("unexpected event")
  if (event.type === "heartbeatTimeout" && commitIndex < 3) return { set: { commitIndex: commitIndex + 1 } }

  const { state, effects } = voteRequesters.step(node, event)
  return state === node ? undefined : { set: state, effects }
})

export function relays(n: number): Raft {
  const next = ({ id, voters }: RaftNode) => voters[(voters.indexOf(id) + 1) % voters.length] ?? id
  return toyProtocol((node, event) => {
    if (event.type === "heartbeatTimeout") return { send: [requestVote({ from: node.id, to: next(node), term: 1 })] }
    if (event.type !== "RequestVote" || event.term >= n) return undefined
    return { send: [requestVote({ from: node.id, to: next(node), term: event.term + 1 })] }
  })
}

export const roleTogglers = toyProtocol((node, { type }) =>
  type === "heartbeatTimeout" ? { set: { role: node.role === "leader" ? "follower" : "leader" } } : undefined,
)

export const heartbeatRecorders = toyProtocol((node, event) => {
  const { id, votesGranted, matchIndex } = node
  if (event.type === "heartbeatTimeout") return { send: peers(node).map((to) => appendEntries(node, to, 0)) }
  if (event.type === "AppendEntriesResponse") return { set: { matchIndex: { ...matchIndex, [event.from]: 1 } } }
  if (event.type !== "AppendEntries") return undefined

  const known = votesGranted.includes(event.from) ? votesGranted : [...votesGranted, event.from]
  return { set: { votesGranted: known }, send: [successReply({ from: id, to: event.from, term: 0, matchIndex: 0 })] }
})

export function pingPong(n: number): Raft {
  const message = (from: ServerId, to: ServerId, count: number) =>
    successReply({ from, to, term: 0, matchIndex: count })
  return toyProtocol((node, event) => {
    const { id, commitIndex } = node
    if (event.type === "heartbeatTimeout") {
      return commitIndex === 0 ? { send: peers(node).map((to) => message(id, to, 1)) } : undefined
    }
    if (event.type !== "AppendEntriesResponse" || event.matchIndex > n) return undefined

    const { from, matchIndex } = event
    return { set: { commitIndex: matchIndex }, send: matchIndex < n ? [message(id, from, matchIndex + 1)] : [] }
  })
}

export const voteAnnouncers = toyProtocol((node, event) => {
  const { id, votesGranted } = node
  switch (event.type) {
    case "electionTimeout":
      return askForVotes(node)
    case "RequestVote":
      return { send: [vote({ from: id, to: event.from, term: event.term })] }
    case "RequestVoteResponse":
      if (votesGranted.includes(event.from)) return undefined
      return {
        set: { votesGranted: [...votesGranted, event.from] },
        send: peers(node).map((to) => appendEntries(node, to, 0)),
      }
    case "AppendEntries":
      return { set: { leader: event.from } }
    default:
      return undefined
  }
})

/** How a server in a random protocol reacts to an event in one state. */
interface ToyReaction {
  /** The next state, which is kept in `commitIndex`. */
  readonly state: number
  /** Whether an election timeout increments the term. */
  readonly incrementsTerm: boolean
  readonly role: RaftNode["role"] | undefined
  /** Whether a command is logged, or a message's sender is added to `votesGranted`. */
  readonly records: boolean
  readonly send: "nobody" | "sender" | "all"
  /** What the messages say. All of them are RequestVoteResponses. */
  readonly voteGranted: boolean
}

/** The kinds of event that a random protocol distinguishes. The last two are replies to a RequestVote. */
const kinds = ["electionTimeout", "heartbeatTimeout", "propose", "granted", "refused"]

/** A server of a random protocol ignores all events once its log is longer than this, which keeps the states finite. */
const maxEntries = 3

function kindOf(event: RaftEvent): string {
  if (event.type !== "RequestVoteResponse") return event.type
  return event.voteGranted ? "granted" : "refused"
}

/**
 * Generates a random protocol from a seed. Its servers have two or three states, and a table gives a random reaction
 * for each state and kind of event. No reaction depends on a server's name, so symmetry reduction is valid.
 */
export function randomProtocol(seed: number): Raft {
  const random = new Random(seed)
  const states = 2 + random.below(2)
  const table = Array.from({ length: states }, () => kinds.map(() => randomToyReaction(random, states)))

  return toyProtocol((node, event) => {
    const column = kinds.indexOf(kindOf(event))
    const reaction = table[node.commitIndex]?.[column]
    if (!reaction || lastIndex(node.log) > maxEntries) return undefined

    return react(node, event, reaction)
  })
}

function react(node: RaftNode, event: RaftEvent, reaction: ToyReaction): Reaction {
  const { state, incrementsTerm, role, records, send, voteGranted } = reaction
  const from = "from" in event ? event.from : null
  const isNewTerm = event.type === "electionTimeout" && incrementsTerm
  const addsSender = records && from !== null && !node.votesGranted.includes(from)

  let receivers: readonly ServerId[] = []
  if (send === "all") receivers = peers(node)
  else if (send === "sender" && from !== null) receivers = [from]

  return {
    set: {
      commitIndex: state,
      currentTerm: isNewTerm ? node.currentTerm + 1 : node.currentTerm,
      role: role ?? node.role,
      votesGranted: addsSender ? [...node.votesGranted, from] : node.votesGranted,
      log: event.type === "propose" && records ? withCommand(node, event.command) : node.log,
    },
    send: receivers.map((peer) => vote({ from: node.id, to: peer, term: 0, voteGranted })),
  }
}

function randomToyReaction(random: Random, states: number): ToyReaction {
  return {
    state: random.below(states),
    incrementsTerm: random.chance(0.7),
    role: random.chance(0.25) ? random.pick(["leader", "follower", "candidate"]) : undefined,
    records: random.chance(0.5),
    send: random.pick(["nobody", "sender", "all"]),
    voteGranted: random.chance(0.5),
  }
}
