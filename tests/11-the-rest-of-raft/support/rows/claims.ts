/**
 * The phrases that project 11 adds to the results of a row. Each phrase stands for an assertion, here called a claim.
 * `rows.ts` explains the notation.
 */
import { exactly } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { requestVote, sent, sentOfType } from "../../../support/raft/build.ts"
import { lastIndex } from "../../../support/reference.ts"
import {
  natural,
  type Phrase,
  indexAndTermOf,
  oneOf,
  readWords,
  serverId,
  type Words,
} from "../../../support/tables/words.ts"
import { claimOf, type RowClaim, claimIn, effectTypes } from "../../../support/tables/claims.ts"
import {
  appendCountClaim,
  basicOutcomeOf,
  claimInWords,
  effectsClaim,
  notSentClaim,
  peersClaim,
  prevLogIndexClaim,
  sentClaim,
} from "../driver/claims.ts"
import { messageTypes } from "../driver/inputs.ts"
import type { ClaimSubject, RecentEvents } from "../driver/recent-events.ts"
import { configurationsIn } from "../configurations.ts"
import { parseFields, leadingServers } from "./notation.ts"
import {
  chunkReplyClaim,
  answersPreVote,
  declines,
  figure2Fields,
  isUnchanged,
  leads,
  compareAppends,
  readsHaveResult,
  sizeOf,
  campaigns,
  takesProposals,
  type ClaimBuilder,
  parseBound,
} from "./claim-builders.ts"

/** Checks one phrase of a result. It is about n1, unless it begins with a server's id or with `all`. */
export function checkPhrase(row: RecentEvents, phrase: Phrase): void {
  const [name = "", ...values] = phrase.values
  if (phrase.name === "all") checkOnServers(row, row.cluster.ids, { name, values })
  else if (/^n\d$/.test(phrase.name)) checkOnServers(row, [phrase.name], { name, values })
  else checkOnServers(row, undefined, phrase)
}

/** @param named  the servers that the phrase begins with, if any */
function checkOnServers(row: RecentEvents, named: readonly ServerId[] | undefined, phrase: Phrase): void {
  for (const id of named ?? ["n1"]) {
    row.check(id, (subject) => claimOn(subject, phrase), named ? [id] : row.cluster.ids)
  }
}

/** Turns a phrase into a claim. A phrase that project 11 does not define is left to `tests/support/tables/claims.ts`. */
function claimOn(subject: ClaimSubject, phrase: Phrase): RowClaim {
  const special = claimIn(claims, phrase, subject)
  if (special) return special

  const isMessageType = /^[A-Z]/.test(phrase.name)
  if (isMessageType)
    return readWords(phrase, (words) => parseSentClaim(subject, oneOf(messageTypes)(phrase.name), words))

  return claimOf(phrase, basicOutcomeOf(subject))
}

const fullEffectTypes: readonly FullEffect["type"][] = [
  ...effectTypes,
  "restore",
  "readable",
  "notReadable",
  "declined",
]

/** `PreVote to n2 n3 term 5`: such messages go to exactly these servers, and the first to each has these fields. */
function parseSentClaim(subject: ClaimSubject, type: string, words: Words): RowClaim {
  words.expect("to")
  const receivers = leadingServers(words)
  return sentClaim(subject, type, receivers, parseFields(words, subject.cluster))
}

/**
 * The claims, by their whole phrase or by its first word. In these comments, "it" is the server that the phrase is
 * about.
 */
const claims: Readonly<Record<string, ClaimBuilder>> = {
  // ---- Any chapter.
  /** `no PreVote`: no message of that type is sent. */
  no: (subject, words) => notSentClaim(subject, words.take(oneOf(messageTypes))),

  /** `effects send apply`: the types of all effects, in order. `effects none` means that there are none. */
  effects: (subject, words) => effectsClaim(subject, words.takeList(oneOf(fullEffectTypes))),

  /** The server sends no message with an older term than its own. */
  "no stale messages": ({ effects, state }) => {
    return {
      label: "messages with a stale term",
      got: sent(effects).filter(({ term }) => term < state.currentTerm),
      expected: [],
    }
  },

  /** `lastIndex 3`: its log ends at index 3. */
  lastIndex: ({ state }, words) => ({
    label: "the end of its log",
    got: lastIndex(state.log),
    expected: words.take(natural),
  }),

  /** All servers' logs have the same length. */
  "equal log lengths": ({ cluster, state }) => {
    const ends = cluster.nodes.map(({ log }) => lastIndex(log))
    return { label: "the ends of all logs", got: ends, expected: ends.map(() => lastIndex(state.log)) }
  },

  /** `peers n2 n3`: the servers in its `nextIndex`. */
  peers: (subject, words) => peersClaim(subject, words.takeList(serverId)),

  /** `prevLogIndex n2 >= 5` must hold for every AppendEntries to n2. After a heartbeatTimeout, there must be one. */
  prevLogIndex: (subject, words) => prevLogIndexClaim(subject, words.take(serverId), parseBound(words)),

  // ---- Chapter 3: snapshots.
  /** `snapshot 4/1 voters n1 n2`: the last entry in the server's snapshot, and optionally its configuration. */
  snapshot: ({ state: { snapshot } }, words) => {
    const [lastIncludedIndex, lastIncludedTerm] = words.take(indexAndTermOf)
    const expected: Record<string, unknown> = { lastIncludedIndex, lastIncludedTerm }

    if (words.takeIf("voters")) {
      const voters = leadingServers(words)
      expected.configuration = { voters, oldVoters: words.takeIf("oldVoters") ? words.takeList(serverId) : [] }
    }
    return { label: "its snapshot", got: snapshot, expected }
  },

  /** Its snapshot has not changed. */
  "same snapshot": ({ state, stateBefore }) => ({
    label: "its snapshot",
    got: state.snapshot,
    expected: exactly(stateBefore.snapshot),
  }),

  /** `restore 7`: a `restore` effect has the snapshot that ends at index 7. */
  restore: ({ effects }, words) => {
    const got = effects.filter((effect) => effect.type === "restore").map(({ snapshot }) => snapshot.lastIncludedIndex)
    return { label: "the last index of each restored snapshot", got, expected: words.takeList(natural) }
  },

  /** `received 100 of 7`: the last reply to a chunk of the snapshot that ends at index 7. */
  received: (subject, words) => {
    const received = words.take(natural)
    words.expect("of")
    return chunkReplyClaim(subject, words.take(natural), { received, installed: false })
  },
  /** `installed 7`: its last reply to a chunk says that the snapshot that ends at index 7 is installed. */
  installed: (subject, words) => chunkReplyClaim(subject, words.take(natural), { installed: true }),

  /** `offset n2 1000`: all chunks sent to n2 start at 1000; `offset n2 none`: no chunk is sent to n2. */
  offset: ({ effects }, words) => {
    const id = words.take(serverId)
    const chunks = sentOfType(effects, "InstallSnapshot", id)
    const got = [...new Set(chunks.map(({ offset }) => offset))]
    return { label: `where the chunks for ${id} start`, got, expected: words.takeList(natural) }
  },

  /** `chunks n2 1`: n2 is sent at most one chunk. */
  chunks: ({ effects }, words) => {
    const id = words.take(serverId)
    const most = words.take(natural)

    const { length } = sentOfType(effects, "InstallSnapshot", id)
    return claimInWords(`the number of chunks sent to ${id}`, length <= most, `at most ${most}`, length)
  },

  // ---- Chapter 4: membership changes.
  /** `configurations 2`: the number of configuration entries in its log. */
  configurations: ({ state }, words) => ({
    label: "the number of configurations in its log",
    got: configurationsIn(state).length,
    expected: words.take(natural),
  }),

  /** It refuses a command that is proposed now, and does not name itself as the leader. */
  "redirects elsewhere": ({ cluster, id }) => {
    const [reply] = cluster.propose(id, "x")
    const isTrue = reply?.type === "refused" && reply.leader !== id
    return claimInWords("the reply to a proposal", isTrue, "refused, with another server or null as the leader", reply)
  },

  // ---- Chapter 5: reads. `readsServed 1 2` is about the first and second read of the row.
  readsServed: readsHaveResult("readable"),
  readsRefused: readsHaveResult("notReadable"),
  readsWaiting: readsHaveResult("no reply yet"),

  /** `notReadable read 1 leader n1`: the fields of its only `notReadable` effect. */
  notReadable: ({ cluster, effects }, words) => {
    return {
      label: "the reply",
      got: effects.filter(({ type }) => type === "notReadable"),
      expected: [parseFields(words, cluster)],
    }
  },

  /** `redirects to n2`: each of its `notReadable` effects names either n2 or no leader. */
  redirects: ({ effects }, words) => {
    words.expect("to")
    const id = words.take(serverId)

    const named = effects.filter((effect) => effect.type === "notReadable").map(({ leader }) => leader)
    const isTrue = named.every((leader) => leader === null || leader === id)
    return claimInWords("the leaders named in its replies", isTrue, `${id}, or none`, named)
  },

  /** The last `readable` effect comes after all `apply` effects. */
  "readable last": ({ effects }) => {
    const kinds = effects.map(({ type }) => type).filter((type) => type === "apply" || type === "readable")
    return { label: `the last of ${kinds.join(", ")}`, got: kinds.at(-1), expected: "readable" }
  },

  /** Only one round of Confirms has been started so far. */
  "one round": ({ cluster }) => ({ label: "the number of rounds", got: cluster.rounds.size, expected: 1 }),

  // ---- Chapter 6: pre-vote and leadership transfer.
  /** It has started an election, or has not. */
  campaigns: campaigns(true),
  "no election": campaigns(false),
  /** It grants the PreVote that it has just received, or refuses it. */
  "would vote": answersPreVote(true),
  "would refuse": answersPreVote(false),

  /** It ignores the RequestVotes and PreVotes that the test now sends, as after it has recently heard from a leader. */
  "ignores candidates": ({ cluster, id, state }) => {
    const { currentTerm: term, log } = state
    const preVote = {
      type: "PreVote",
      from: "n3",
      to: id,
      lastLogIndex: lastIndex(log) + 1,
      lastLogTerm: term,
    } as const
    // Requests from the current term and from newer ones. A candidate has no entry from the term of its election.
    const voteRequests = [
      requestVote({ from: "n3", to: id, term, lastLogIndex: term > 1 ? 9 : 0, lastLogTerm: term - 1 }),
      ...[1, 7].map((newer) =>
        requestVote({ from: "n3", to: id, term: term + newer, lastLogIndex: 9, lastLogTerm: term }),
      ),
    ]
    const preVotes = [0, 3].map((newer) => ({ ...preVote, term: term + newer, proposedTerm: term + newer + 1 }))
    const effects = [...voteRequests, ...preVotes].flatMap((event) => cluster.handle(id, event))

    const now = cluster.node(id)
    const isTrue = effects.length === 0 && isUnchanged({ effects }, state, now)
    const got = { effects, state: figure2Fields(now) }
    return claimInWords(
      "how it reacts to vote requests",
      isTrue,
      "no reaction: it has recently heard from a leader",
      got,
    )
  },

  /** The server votes for an up-to-date candidate in the next term. */
  "grants votes": ({ cluster, id, state: { currentTerm } }) => {
    const effects = cluster.handle(
      id,
      requestVote({ from: "n3", to: id, term: currentTerm + 1, lastLogIndex: 9, lastLogTerm: currentTerm }),
    )
    return {
      label: "its vote",
      got: sentOfType(effects, "RequestVoteResponse"),
      expected: [{ to: "n3", voteGranted: true }],
    }
  },

  /** Check-quorum has left it the leader, or has made it step down. */
  "still leads": leads(true),
  "steps down": leads(false),
  /** The operator's last request (a membership change or a transfer) is declined, or is not. */
  declined: declines(true),
  "not declined": declines(false),
  /** It accepts a command that is proposed now, or refuses it without naming a leader. */
  "takes proposals": takesProposals(true),
  "refuses proposals": takesProposals(false),

  /** `eventualTimeoutNow n2`: after two more heartbeats and their replies, a TimeoutNow is in flight to n2 only. */
  eventualTimeoutNow: ({ cluster }, words) => {
    for (let round = 0; round < 2; round++) {
      cluster.heartbeat("n1")
      cluster.deliverWhere(({ type }) => type !== "TimeoutNow")
    }
    const receivers = cluster.inFlight.filter(({ type }) => type === "TimeoutNow").map(({ to }) => to)
    return { label: "servers that receive TimeoutNow", got: receivers, expected: words.takeList(serverId) }
  },

  /** No TimeoutNow is in flight now. Unlike `eventualTimeoutNow`, this phrase delivers no messages first. */
  "no TimeoutNow in flight": ({ cluster }) => ({
    label: "TimeoutNow",
    got: cluster.inFlight.filter(({ type }) => type === "TimeoutNow"),
    expected: [],
  }),

  // ---- Chapter 7: flow control, which decides what a leader sends without waiting for replies.
  /** `lastIndexSent n2 = 9`: the index of the last entry sent to n2. */
  lastIndexSent: compareAppends("the last entry sent to", (appends) => [
    Math.max(0, ...appends.map(({ prevLogIndex, entries }) => prevLogIndex + entries.length)),
  ]),
  /** `messages n2 = 1`: the number of AppendEntries sent to n2. */
  messages: (subject, words) => appendCountClaim(subject, words.take(serverId), parseBound(words)),
  /** `messagesWithEntries n2 = 0`: the number of AppendEntries to n2 that have entries. */
  messagesWithEntries: compareAppends("the number of messages with entries to", (appends) => [
    appends.filter(({ entries }) => entries.length > 0).length,
  ]),
  /** `charactersSent n2 <= 1000`: the length, as JSON, of all entries sent to n2. */
  charactersSent: compareAppends("the number of characters in entries sent to", (appends) => [
    appends.reduce((sum, message) => sum + sizeOf(message), 0),
  ]),
}
