/** Parses the events and fields that project 11 adds to `tests/support/tables/notation.ts`. `rows.ts` explains the notation. */
import type { Conflict, ServerId } from "../../../../projects/03-planning/contract.ts"
import type {
  Configuration,
  FullEffect,
  FullEvent,
  FullNode,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../../support/raft/build.ts"
import { lastIndex } from "../../../support/reference.ts"
import {
  natural,
  phrasesOf,
  indexAndTermOf,
  type Phrase,
  lookUp,
  oneOf,
  readDetails,
  readWords,
  requireDistinct,
  serverId,
  serverIdOrNull,
  isServerId,
  unreadable,
  type Words,
} from "../../../support/tables/words.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import { withRefusedIndex } from "../driver/inputs.ts"
import { envelopeOf, events, type EventText } from "../../../support/tables/notation.ts"

/** What the parser needs to know about a cluster in order to fill in an event's default values. */
interface ClusterView extends Pick<FullCluster, "node"> {
  readonly rounds: ReadonlySet<number>
  readonly machines: Pick<FullCluster["machines"], "externalSnapshotData">
}

/** Parses `text` as an event for server `id`. A message from several servers becomes one event per sender. */
export function parseEvents(text: string, cluster: ClusterView, id: ServerId): readonly FullEvent[] {
  const receiver = cluster.node(id)
  const [head = { name: "", values: [] }, ...details] = phrasesOf(text)
  const read =
    lookUp(fullEvents, head.name) ?? unreadable(head.name, `an action, or ${Object.keys(fullEvents).join(", ")}`)

  return forEachSender(details).map((phrases) =>
    readWords(head, (words) => readDetails(phrases, (detail) => read({ words, detail, receiver, cluster }))),
  )
}

/** Turns `from n2 n3, term 6` into `from n2, term 6` and `from n3, term 6`. */
function forEachSender(details: readonly Phrase[]): readonly (readonly Phrase[])[] {
  const at = details.findIndex(({ name, values }) => name === "from" && values.length > 1)
  return details[at]?.values.map((id) => details.with(at, { name: "from", values: [id] })) ?? [details]
}

/** Delivers the events described by `text` to a server. */
export function handleText(cluster: FullCluster, id: ServerId, text: string): readonly FullEffect[] {
  return parseEvents(text, cluster, id).flatMap((event) => cluster.handle(id, event))
}

interface FullEventText extends EventText {
  readonly receiver: FullNode
  readonly cluster: ClusterView
}

/** A parser for each event, by its first word. */
const fullEvents: Readonly<Record<string, (text: FullEventText) => FullEvent>> = {
  ...events,

  propose: (text) => {
    const length = text.words.takeOptional(natural)
    return length === undefined ? events.propose(text) : { type: "propose", command: commandOfLength(length) }
  },
  success: appendReplyOf,
  RequestVote: (text) => ({
    ...events.RequestVote(text),
    ...text.detail("leadershipTransfer", () => ({ leadershipTransfer: true }) as const),
  }),

  minimumElectionTimeout: () => ({ type: "minimumElectionTimeout" }),
  changeMembership: ({ words }) => ({ type: "changeMembership", voters: words.takeList(serverId) }),
  transferLeadership: ({ words }) => {
    words.expect("to")
    return { type: "transferLeadership", to: words.takeIf('""') ? "" : words.take(serverId) }
  },
  TimeoutNow: (text) => ({ type: "TimeoutNow", ...envelopeOf(text) }),

  Confirm: (text) => ({ type: "Confirm", ...envelopeOf(text), round: roundIn(text) ?? 1 }),
  ConfirmResponse: (text) => {
    const round = roundIn(text) ?? [...text.cluster.rounds].at(-1) ?? 1
    return { type: "ConfirmResponse", ...envelopeOf(text), round }
  },

  PreVote: (text) => {
    const { lastLogIndex, lastLogTerm } = events.RequestVote(text)
    return { type: "PreVote", ...preVoteEnvelopeOf(text), lastLogIndex, lastLogTerm }
  },
  PreVoteResponse: (text) => ({
    type: "PreVoteResponse",
    ...preVoteEnvelopeOf(text),
    voteGranted: text.words.takeBoolean(),
  }),

  InstallSnapshot: chunkOf,
  received: (text) => chunkReplyOf(text, { received: text.words.take(natural), installed: false }),
  installed: (text) => chunkReplyOf(text, { received: 0, installed: true }),
}

const aNumber = (words: Words): number => words.take(natural)
const someServers = (words: Words): readonly ServerId[] => words.takeList(serverId)

/** Parses `success 4`, `success all`, or `success false, conflict 3/2, refusedIndex 4`. */
function appendReplyOf(text: FullEventText): FullEvent {
  const { words, detail, receiver } = text
  if (words.takeIf("all")) {
    return { type: "AppendEntriesResponse", ...envelopeOf(text), success: true, matchIndex: lastIndex(receiver.log) }
  }

  const reply = { ...events.success(text), ...detail("conflict", (value) => ({ conflict: value.take(conflictOf) })) }
  if (reply.success) return reply

  return withRefusedIndex(
    { ...reply, ...detail("refusedIndex", (value) => ({ refusedIndex: aNumber(value) })) },
    receiver,
  )
}

function preVoteEnvelopeOf(text: FullEventText) {
  const envelope = envelopeOf(text)
  return { ...envelope, proposedTerm: text.detail("proposedTerm", aNumber) ?? envelope.term + 1 }
}

function roundIn({ detail, cluster }: FullEventText): number | undefined {
  return detail("round", (words) => words.take((word) => roundOf(word, cluster)))
}

function chunkReplyOf(text: FullEventText, progress: { received: number; installed: boolean }): FullEvent {
  const lastIncludedIndex = text.detail("lastIncludedIndex", aNumber) ?? text.receiver.snapshot.lastIncludedIndex
  return { type: "InstallSnapshotResponse", ...envelopeOf(text), lastIncludedIndex, ...progress }
}

/** Parses `InstallSnapshot 7/4 0-100 of 300`. */
function chunkOf(text: FullEventText): FullEvent {
  const { words, detail, receiver, cluster } = text
  const [lastIncludedIndex, lastIncludedTerm] = words.takeOptional(indexAndTermOf) ?? [3, 1]
  const [offset, end] = words.takeOptional(rangeOf) ?? [0, 300]
  const length = words.takeIf("of") ? words.take(natural) : 300

  const voters = detail("voters", someServers)
  const configuration = voters
    ? { voters, oldVoters: detail("oldVoters", someServers) ?? [] }
    : defaultSnapshotConfiguration(receiver)

  const envelope = envelopeOf(text)
  const data = cluster.machines.externalSnapshotData(envelope.from, lastIncludedIndex, lastIncludedTerm, length)
  const chunk = { offset, data: data.slice(offset, end), done: end === data.length }
  return { type: "InstallSnapshot", ...envelope, lastIncludedIndex, lastIncludedTerm, configuration, ...chunk }
}

/** Parses `0-100`. */
function rangeOf(word: string): readonly [number, number] {
  const [, from, to] = /^(\d+)-(\d+)$/.exec(word) ?? unreadable(word, "a range, such as 0-100")
  return [Number(from), Number(to)]
}

/**
 * Returns the configuration for a snapshot whose row names no voters. If the receiver's configuration is joint, the
 * snapshot has the same. Otherwise the voters are n1 to n3, or n2 to n4 if the receiver is a new server that knows of
 * no voters.
 */
function defaultSnapshotConfiguration({ snapshot: { configuration } }: FullNode): Configuration {
  if (configuration.oldVoters.length > 0) return configuration
  return { voters: configuration.voters.length > 0 ? servers(3) : servers(4).slice(1), oldVoters: [] }
}

/** A command whose entry is `length` characters long as JSON. */
export const commandOfLength = (length: number): string =>
  "x".repeat(length - JSON.stringify({ term: 5, command: "" }).length)

/** Parses a round's number. `#2` stands for the number of the second round so far. */
function roundOf(text: string, { rounds }: Pick<ClusterView, "rounds">): number {
  if (!text.startsWith("#")) return natural(text)

  const ordinal = natural(text.slice(1))
  return [...rounds][ordinal - 1] ?? 0
}

/** `3/2`: index 3 and term 2; `4/null` if there is no entry. */
function conflictOf(text: string): Conflict {
  const [, index, term] = /^(\d+)\/(\d+|null)$/.exec(text) ?? unreadable(text, "a conflict, such as 3/2 or 4/null")
  return { index: natural(index), term: term === "null" ? null : natural(term) }
}

/** Reads the servers up to the next word that is not one, as in `n2 n3 term 5`. There must be at least one. */
export function leadingServers(words: Words): readonly ServerId[] {
  const ids = [words.take(serverId)]
  while (isServerId(words.next)) ids.push(words.take(serverId))
  return ids
}

const numberFields = [
  "term",
  "proposedTerm",
  "prevLogIndex",
  "prevLogTerm",
  "leaderCommit",
  "matchIndex",
  "refusedIndex",
  "lastIncludedIndex",
  "lastIncludedTerm",
  "offset",
  "received",
  "read",
]
const booleanFields = ["success", "voteGranted", "leadershipTransfer", "done", "installed"]
const fieldName = oneOf([...numberFields, ...booleanFields, "from", "leader", "lastLog", "round"])

/**
 * Parses the fields of an expected message or effect, such as `term 5 lastLog 4/2`. The value `none` means that it must
 * not have that field.
 */
export function parseFields(words: Words, cluster: Pick<ClusterView, "rounds">): object {
  const fields: (readonly [string, unknown])[] = []
  while (words.next !== undefined) {
    const name = words.take(fieldName)
    fields.push(...Object.entries(words.take((value) => expectedField(name, value, cluster))))
  }

  requireDistinct(fields.map(([name]) => name))
  return Object.fromEntries(fields)
}

function expectedField(name: string, value: string, cluster: Pick<ClusterView, "rounds">): object {
  if (name === "lastLog") {
    const [lastLogIndex, lastLogTerm] = indexAndTermOf(value)
    return { lastLogIndex, lastLogTerm }
  }
  if (name === "round") return { round: roundOf(value, cluster) }

  if (value === "none") return { [name]: undefined }
  if (numberFields.includes(name)) return { [name]: natural(value) }
  if (booleanFields.includes(name)) return { [name]: oneOf(["true", "false"])(value) === "true" }
  return { [name]: serverIdOrNull(value) }
}
