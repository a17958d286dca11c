import { exactly, isEqual, matches, rethrow } from "#suite"
import type { AppendEntries, Effect, ServerId } from "../../../projects/03-planning/contract.ts"
import type { FullEffect, FullMessage, FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { endOf, requestVote, sent, sentOf } from "../../raft/build.ts"
import { natural, type Phrase } from "../../raft/notation.ts"
import { claimOf, type Claim } from "../../raft/rows.ts"
import type { Scene } from "./acts.ts"
import { configurationsIn } from "./configurations.ts"
import { fieldsOf } from "./notation.ts"
import { isOld } from "./format.ts"

/**
 * Checks one of a row's expectations: a phrase from `claims`, a sent message, or anything `tests/raft/rows.ts` allows.
 */

export function claim(scene: Scene, [name, values]: Phrase): void {
  if (name === "") return
  const { cluster, before } = scene
  const ids = name === "all" ? cluster.ids : /^n\d$/.test(name) ? [name] : []
  const [field = "", ...rest] = values
  const phrase: Phrase = ids.length > 0 ? [field, rest] : [name, values]
  for (const id of ids.length > 0 ? ids : ["n1"]) {
    const state = cluster.node(id)
    const place = { ...scene, id, state, old: before.find((node) => node.id === id) ?? state }
    const [what, got, expected] = claimOn(place, phrase)
    try {
      matches(got, expected, `${id}: ${what}`)
    } catch (failure) {
      rethrow(failure, `${cluster.story()}\n${cluster.describeNow(id)}`) // formatted only now, since that is slow
    }
  }
}

/** A scene and the server that a phrase refers to, with its state now and before the most recent cell's events. */
interface Subject extends Scene {
  readonly id: ServerId
  readonly state: FullNode
  readonly old: FullNode
}

function claimOn(place: Subject, [name, values]: Phrase): Claim {
  const { cluster, effects, old, state, last } = place
  const special = claims[[name, ...values].join(" ")] ?? claims[name]
  if (special) return special(place, values)
  if (/^[A-Z]/.test(name)) return sends(place, name, fieldsOf(values, cluster))
  const event = last && isOld(last) ? { event: last } : {}
  return claimOf([name, values], { before: old, state, effects: effects.filter(isShared), scenario: "", ...event })
}

/** Whether this effect type also exists in projects 3 to 7. */
function isShared(effect: FullEffect): effect is FullEffect & Effect {
  if (effect.type === "send") return isOld(effect.message)
  return ["accepted", "refused", "apply", "resetElectionTimer", "needSnapshot"].includes(effect.type)
}

/** Claims that messages of `type` go to exactly the servers in `to`, and that the first one to each has `fields`. */
function sends({ effects }: Subject, type: string, { to, ...fields }: Readonly<Record<string, unknown>>): Claim {
  const found = sent(effects).filter((message) => message.type === type)
  const receivers = [to].flat()
  const others = found.filter((message) => !receivers.includes(message.to))
  const first = receivers.map((id) => found.find((message) => message.to === id))
  return [`the first ${type} to each server`, [...first, ...others], receivers.map((id) => ({ to: id, ...fields }))]
}

type Check = (place: Subject, values: readonly string[]) => Claim

/** A claim whose expected result is described in words. If the claim is false, the failure shows `got`. */
const fact = (what: string, isTrue: boolean, expected: string, got: unknown): Claim => [
  what,
  isTrue ? expected : got,
  expected,
]

const standsForElection =
  (expected: boolean): Check =>
  ({ state: { role, currentTerm } }) => {
    const wanted = expected ? "it starts an election" : "it does not start an election"
    return fact("its role", (role !== "follower") === expected, wanted, `a ${role} in term ${currentTerm}`)
  }

/** The Figure 2 fields that an ignored event must not change. */
function figure2({ currentTerm, votedFor, role, log, commitIndex }: FullNode): object {
  return { currentTerm, votedFor, role, log, commitIndex }
}

/** Whether the events left the Figure 2 state unchanged and did not restart the timer. */
const isUnchanged = ({ effects }: Pick<Subject, "effects">, before: FullNode, after: FullNode): boolean =>
  isEqual(figure2(before), figure2(after)) && !effects.some(({ type }) => type === "resetElectionTimer")

/** Checks the reply to a PreVote, and that the server does nothing else. */
const answersPreVote =
  (voteGranted: boolean): Check =>
  ({ effects, last, old, state }) => {
    if (!isUnchanged({ effects }, old, state)) {
      return ["what it does apart from replying", { effects, state: figure2(state) }, "nothing: it only replies"]
    }
    const { from = "", proposedTerm = 0 } = last?.type === "PreVote" ? last : {}
    const answer = { to: from, term: state.currentTerm, proposedTerm, voteGranted }
    return ["the reply", sentOf(effects, "PreVoteResponse").slice(-1), [answer]]
  }

/** Check-quorum: a leader steps down without starting a new term. */
const leads =
  (expected: boolean): Check =>
  ({ state: { role, currentTerm } }) => {
    const isTrue = (role === "leader") === expected && currentTerm === 1
    const wanted = expected ? "it is still the leader in term 1" : "it steps down, and its term stays 1"
    // If another handler has already made n1 a follower, project 7's handler may start an election in response to the
    // same event.
    const hasStood = !expected && role === "candidate" && currentTerm === 2
    const why = hasStood ? ": after it stepped down, project 7's `electionTimeout` handler saw the same event" : ""
    return fact("its role", isTrue, wanted, `a ${role} in term ${currentTerm}${why}`)
  }

/** Whether the operator's last request is declined. */
const declines =
  (expected: boolean): Check =>
  ({ effects, request }) => {
    const declined = effects.filter((effect) => effect.type === "declined")
    const [first] = declined
    const isDeclined = declined.length === 1 && first?.why !== "" && first?.what === request?.type
    const wanted = expected ? `${request?.type} declined, once, with a reason` : "nothing is declined"
    return fact("the reply to the operator", expected ? isDeclined : declined.length === 0, wanted, declined)
  }

const takesProposals =
  (expected: boolean): Check =>
  ({ cluster, id }) => {
    const answers = cluster.propose(id, "another").filter(({ type }) => type === "accepted" || type === "refused")
    return ["the reply to a proposal", answers, [expected ? { type: "accepted" } : { type: "refused", leader: null }]]
  }

const reads =
  (how: string): Check =>
  ({ cluster }, numbers) => {
    const got = numbers.map((read) => `${read}: ${cluster.machines.readResults.get(natural(read)) ?? "no reply yet"}`)
    return ["the replies to reads", got, numbers.map((read) => `${read}: ${how}`)]
  }

/** `sent n2 >= 5`: a number computed from the AppendEntries to a server. */
const measure =
  (what: string, of: (appends: readonly AppendEntries[]) => readonly number[]): Check =>
  ({ effects }, [id = "", sign = "", limit]) => {
    const got = of(sentOf(effects, "AppendEntries", id))
    const isTrue = got.every((each) => {
      return sign === "<=" ? each <= natural(limit) : sign === ">=" ? each >= natural(limit) : each === natural(limit)
    })
    return fact(`${what} ${id}`, isTrue, `${sign} ${limit}`, got.join(", "))
  }

/** The length of a message's entries as JSON, in characters. */
export const sizeOf = (message: FullMessage): number =>
  "entries" in message ? message.entries.reduce((size, entry) => size + JSON.stringify(entry).length, 0) : 0

const claims: Readonly<Record<string, Check>> = {
  // ---- Any chapter.
  no: ({ effects }, [type]) => {
    const found = sent(effects).filter((message) => message.type === type)
    return [`the ${type}s sent`, found, []]
  },
  effects: ({ effects }, types) => ["the effects", effects, types.map((type) => ({ type }))],
  "own term": ({ effects, state }) => {
    return ["messages from an older term", sent(effects).filter(({ term }) => term < state.currentTerm), []]
  },
  end: ({ state }, [index]) => ["the end of its log", endOf(state.log), natural(index)],
  level: ({ cluster, state }) => {
    const ends = cluster.nodes.map(({ log }) => endOf(log))
    return ["the ends of all logs", ends, ends.map(() => endOf(state.log))]
  },
  peers: ({ state }, ids) => ["the servers in nextIndex", Object.keys(state.nextIndex).toSorted(), ids],
  /** Holds for every AppendEntries to the server. After a heartbeatTimeout, there must be one. */
  prevLogIndex: (place, values) => {
    const [id] = values
    if (place.last?.type === "heartbeatTimeout" && sentOf(place.effects, "AppendEntries", id).length === 0) {
      return [`the AppendEntries to ${id}`, [], "at least one"]
    }
    const of = (appends: readonly AppendEntries[]) => appends.map(({ prevLogIndex }) => prevLogIndex)
    return measure("prevLogIndex in the messages to", of)(place, values)
  },
  /** No AppendEntries to the server starts after the `nextIndex` that it had before the events. */
  behind: (place, [id = ""]) => claimOn(place, ["prevLogIndex", [id, "<=", `${(place.old.nextIndex[id] ?? 1) - 1}`]]),
  earliest: measure("the lowest prevLogIndex in the messages to", (appends) => [
    Math.min(...appends.map(({ prevLogIndex }) => prevLogIndex)),
  ]),

  // ---- Chapter 2. `conflict 4-5/2`: a refusal reports term 2, starting at index 4 or 5.
  conflict: ({ effects }, [text]) => {
    const got = sent(effects).flatMap((each) => ("conflict" in each && each.conflict ? [each.conflict] : []))
    if (text === undefined) return ["conflicts in its replies", got, []]
    const [indexes = "", term] = text.split("/")
    const [first = 0, last = first] = indexes.split("-").map(natural)
    const isTrue = got.some((it) => String(it.term) === term && it.index >= first && it.index <= last)
    return fact("conflicts in its replies", isTrue, `index ${indexes}, term ${term}`, got)
  },

  // ---- Chapter 3. `snapshot 4/1 voters n1 n2`: the last entry in the server's snapshot, and optionally its
  // configuration.
  snapshot: ({ cluster, state: { snapshot } }, [place = "", ...words]) => {
    const [lastIncludedIndex, lastIncludedTerm] = place.split("/").map(natural)
    const { voters, oldVoters } = fieldsOf(words, cluster)
    const configuration = voters !== undefined && {
      configuration: { voters: [voters].flat(), oldVoters: [oldVoters ?? []].flat() },
    }
    return ["its snapshot", snapshot, { lastIncludedIndex, lastIncludedTerm, ...configuration }]
  },
  "same snapshot": ({ state, old }) => ["its snapshot", state.snapshot, exactly(old.snapshot)],
  restore: ({ effects }, places) => {
    const got = effects.flatMap((effect) => (effect.type === "restore" ? [effect.snapshot.lastIncludedIndex] : []))
    return ["the last index of each restored snapshot", got, places.map(natural)]
  },
  /** `received 100 of 7`: the last reply to a part of the snapshot that ends at index 7. */
  received: (place, [received, , index]) => answers(place, index, { received: natural(received), installed: false }),
  installed: (place, [index]) => answers(place, index, { installed: true }),
  /** `offset n2 1000`: all parts sent to n2 start at 1000; `offset n2 none`: no part is sent to n2. */
  offset: ({ effects }, [id, ...offsets]) => {
    const parts = sentOf(effects, "InstallSnapshot", id)
    const got = [...new Set(parts.map(({ offset }) => offset))]
    return [`where the parts for ${id} start`, got, offsets.map(natural)]
  },
  /** `parts n2 1`: n2 is sent at most one part. */
  parts: ({ effects }, [id, most]) => {
    const { length } = sentOf(effects, "InstallSnapshot", id)
    return fact(`the number of parts sent to ${id}`, length <= natural(most), `at most ${most}`, length)
  },

  // ---- Chapter 4.
  configurations: ({ state }, [count]) => [
    "the number of configurations in its log",
    configurationsIn(state).length,
    natural(count),
  ],
  /** A server that has stepped down does not redirect clients to itself. */
  "names another": ({ cluster, id }) => {
    const [answer] = cluster.propose(id, "x")
    const isTrue = answer?.type === "refused" && answer.leader !== id
    return fact("the reply to a proposal", isTrue, "refused, with another server or null as the leader", answer)
  },

  // ---- Chapter 5.
  answered: reads("readable"),
  unreadable: reads("notReadable"),
  waiting: reads("no reply yet"),
  notReadable: ({ cluster, effects }, values) => {
    return ["the reply", effects.filter(({ type }) => type === "notReadable"), [fieldsOf(values, cluster)]]
  },
  /** A deposed leader's replies to pending reads name either the new leader or no leader. */
  redirects: ({ effects }, [, id]) => {
    const named = effects.flatMap((effect) => (effect.type === "notReadable" ? [effect.leader] : []))
    const isTrue = named.every((leader) => leader === null || leader === id)
    return fact("the leaders named in its replies", isTrue, `${id}, or none`, named)
  },
  "readable last": ({ effects }) => {
    const kinds = effects.map(({ type }) => type).filter((type) => type === "apply" || type === "readable")
    return [`the last of ${kinds.join(", ")}`, kinds.at(-1), "readable"]
  },
  "one round": ({ cluster }) => ["the number of rounds", cluster.rounds.size, 1],

  // ---- Chapter 6.
  stands: standsForElection(true),
  waits: standsForElection(false),
  "would vote": answersPreVote(true),
  "would refuse": answersPreVote(false),
  /** A server that has recently heard from a leader ignores candidates. */
  "ignores candidates": ({ cluster, id, state }) => {
    const { currentTerm: term, log } = state
    const ask = { type: "PreVote", from: "n3", to: id, lastLogIndex: endOf(log) + 1, lastLogTerm: term } as const
    const effects = [
      ...[0, 1, 7].map((newer) => requestVote("n3", id, term + newer, 9, term)),
      ...[0, 3].map((newer) => ({ ...ask, term: term + newer, proposedTerm: term + newer + 1 })),
    ].flatMap((event) => cluster.handle(id, event))
    const now = cluster.node(id)
    const isTrue = effects.length === 0 && isUnchanged({ effects }, state, now)
    const got = { effects, state: figure2(now) }
    return fact("how it reacts to vote requests", isTrue, "no reaction: it has recently heard from a leader", got)
  },
  listens: ({ cluster, id, state: { currentTerm } }) => {
    const effects = cluster.handle(id, requestVote("n3", id, currentTerm + 1, 9, currentTerm))
    return ["its vote", sentOf(effects, "RequestVoteResponse"), [{ to: "n3", voteGranted: true }]]
  },
  "still leads": leads(true),
  "steps down": leads(false),
  declined: declines(true),
  "not declined": declines(false),
  "takes proposals": takesProposals(true),
  "refuses proposals": takesProposals(false),
  /** The receivers of any TimeoutNow still in flight once everything else has arrived. */
  told: ({ cluster }, ids) => {
    for (let round = 0; round < 2; round++) {
      cluster.heartbeat("n1")
      cluster.deliverWhere(({ type }) => type !== "TimeoutNow")
    }
    const receivers = cluster.inFlight.flatMap(({ type, to }) => (type === "TimeoutNow" ? [to] : []))
    return ["servers that receive TimeoutNow", receivers, ids]
  },
  untold: ({ cluster }) => ["TimeoutNow", cluster.inFlight.filter(({ type }) => type === "TimeoutNow"), []],

  // ---- Chapter 7: what a leader sends without waiting for replies.
  sent: measure("the last entry sent to", (appends) => [
    Math.max(0, ...appends.map(({ prevLogIndex, entries }) => prevLogIndex + entries.length)),
  ]),
  messages: measure("the number of AppendEntries to", (appends) => [appends.length]),
  loaded: measure("the number of messages with entries to", (appends) => [
    appends.filter(({ entries }) => entries.length > 0).length,
  ]),
  characters: measure("the number of characters in entries sent to", (appends) => [
    appends.reduce((sum, each) => sum + sizeOf(each), 0),
  ]),
}

/** Checks the last reply to a snapshot part. */
function answers({ effects, last }: Subject, index: string | undefined, fields: object): Claim {
  const to = last && "from" in last ? last.from : ""
  const answer = { to, lastIncludedIndex: natural(index), ...fields }
  return ["the reply to the part", sentOf(effects, "InstallSnapshotResponse").at(-1), answer]
}
