/** Parses the events and fields that project 11 adds to `tests/support/tables/notation.ts`. `rows.ts` explains the notation. */
import type { AppendEntriesResponse, Conflict, RaftEvent, ServerId } from "../../../../projects/03-planning/contract.ts"
import type {
  Configuration,
  FullEffect,
  FullEvent,
  FullNode,
  FullRequestVote,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../../support/raft/build.ts"
import { lastIndex } from "../../../support/reference.ts"
import {
  eventOf,
  natural,
  phrasesOf,
  indexAndTermOf,
  valuesByName,
  type Phrase,
} from "../../../support/tables/notation.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"

/** The fields that project 11 adds to the Figure 2 messages. */
type AddedFields = Pick<AppendEntriesResponse, "conflict"> & Pick<FullRequestVote, "leadershipTransfer">

/** What the parser needs to know about a cluster in order to fill in an event's default values. */
interface ClusterView extends Pick<FullCluster, "node"> {
  readonly rounds: ReadonlySet<number>
  readonly machines: Pick<FullCluster["machines"], "externalSnapshotData">
}

/** Parses `text` as an event for server `id`. A message from several servers becomes one event per sender. */
export function parseEvents(text: string, cluster: ClusterView, id: ServerId): readonly FullEvent[] {
  const node = cluster.node(id)
  const [head, ...details] = phrasesOf(text.replace("success all", `success ${lastIndex(node.log)}`))
  const { name, values } = head ?? { name: "", values: [] }
  const valuesOf = valuesByName(details)

  const senders = valuesOf.get("from") ?? ["n2"]
  return senders.map((from) => {
    const words = { values, valuesOf, from, node, cluster }
    const parse = eventParsers(words)[name]
    const event = parse?.()
    if (event) return event

    const hasSender = name !== "propose" && !name.endsWith("Timeout")
    const basicText = hasSender ? formatBasicMessage({ name, values }, details, from) : text
    return withAddedFields(eventOf(basicText, node), words)
  })
}

/** Writes a message as `tests/support/tables/notation.ts` reads it: with one sender, and without project 11's fields. */
function formatBasicMessage(head: Phrase, details: readonly Phrase[], from: ServerId): string {
  const basic = details.filter(({ name }) => !["from", "conflict", "refusedIndex", "leadershipTransfer"].includes(name))
  const phrases = [head, ...basic].map(({ name, values }) => [name, ...values].join(" "))
  return `${phrases.join(", ")}, from ${from}`
}

/** Delivers the events described by `text` to a server. */
export function handleText(cluster: FullCluster, id: ServerId, text: string): readonly FullEffect[] {
  return parseEvents(text, cluster, id).flatMap((event) => cluster.handle(id, event))
}

/** Adds project 11's fields (`conflict`, `leadershipTransfer` and `refusedIndex`) to a message of Figure 2. */
function withAddedFields(basic: RaftEvent, { valuesOf, from, node }: EventText): FullEvent {
  const [conflict] = valuesOf.get("conflict") ?? []
  let added: AddedFields = {}
  if (conflict) added = { conflict: conflictOf(conflict) }
  if (valuesOf.has("leadershipTransfer")) added = { ...added, leadershipTransfer: true }

  const event = { ...basic, ...added }
  if (event.type !== "AppendEntriesResponse" || event.success) return event

  // Unless the row says otherwise, a refusal answers the heartbeat that the leader would send now.
  const prevLogIndex = (node.nextIndex[from] ?? 1) - 1
  return { ...event, refusedIndex: natural(valuesOf.get("refusedIndex")?.[0] ?? String(prevLogIndex)) }
}

/** An event's text, split into words, and what is needed to interpret it. */
interface EventText {
  /** The words after the event's name: `["7/4"]` in `InstallSnapshot 7/4, term 6`. */
  readonly values: readonly string[]
  /** The words after each field's name: `term` has `["6"]` in the same example. */
  readonly valuesOf: ReadonlyMap<string, readonly string[]>
  readonly from: ServerId
  readonly node: FullNode
  readonly cluster: ClusterView
}

/** Returns a parser for each event that project 11 adds, by the event's first word. */
function eventParsers(words: EventText): Readonly<Record<string, () => FullEvent | undefined>> {
  const { values, valuesOf, from, node, cluster } = words
  const numberOf = (field: string, otherwise: number) => natural(valuesOf.get(field)?.[0] ?? String(otherwise))
  const envelope = { from, to: node.id, term: numberOf("term", node.currentTerm) }
  const proposedTerm = numberOf("proposedTerm", envelope.term + 1)
  const round = (otherwise: number) => roundOf(valuesOf.get("round")?.[0] ?? String(otherwise), cluster)

  const snapshotReply = (received: number, installed: boolean): FullEvent => {
    const lastIncludedIndex = numberOf("lastIncludedIndex", node.snapshot.lastIncludedIndex)
    return { type: "InstallSnapshotResponse", ...envelope, lastIncludedIndex, received, installed }
  }

  return {
    minimumElectionTimeout: () => ({ type: "minimumElectionTimeout" }),
    transferLeadership: () => ({ type: "transferLeadership", to: values[1] ?? "" }),
    changeMembership: () => ({ type: "changeMembership", voters: values }),
    propose: () =>
      values.length === 0 ? undefined : { type: "propose", command: commandOfLength(natural(values[0])) },
    TimeoutNow: () => ({ type: "TimeoutNow", ...envelope }),
    Confirm: () => ({ type: "Confirm", ...envelope, round: round(1) }),
    ConfirmResponse: () => ({ type: "ConfirmResponse", ...envelope, round: round([...cluster.rounds].at(-1) ?? 1) }),
    PreVote: () => {
      const [lastLogIndex, lastLogTerm] = indexAndTermOf(valuesOf.get("lastLog")?.[0] ?? "0/0")
      return { type: "PreVote", ...envelope, proposedTerm, lastLogIndex, lastLogTerm }
    },
    PreVoteResponse: () => ({ type: "PreVoteResponse", ...envelope, proposedTerm, voteGranted: values[0] !== "false" }),
    InstallSnapshot: () => ({ type: "InstallSnapshot", ...envelope, ...chunkOf(words) }),
    received: () => snapshotReply(natural(values[0]), false),
    installed: () => snapshotReply(0, true),
  }
}

/** Parses the values of `InstallSnapshot 7/4 0-100 of 300`. */
function chunkOf({ values, valuesOf, from, node, cluster }: EventText) {
  const [indexAndTerm = "3/1", chunk = "0-300", _of, length = "300"] = values
  const [lastIncludedIndex, lastIncludedTerm] = indexAndTermOf(indexAndTerm)
  const [offset = 0, end = 0] = chunk.split("-").map(natural)
  const data = cluster.machines.externalSnapshotData(from, lastIncludedIndex, lastIncludedTerm, natural(length))

  const voters = valuesOf.get("voters")
  const configuration = voters
    ? { voters, oldVoters: valuesOf.get("oldVoters") ?? [] }
    : defaultSnapshotConfiguration(node)
  const done = end === data.length
  return { lastIncludedIndex, lastIncludedTerm, configuration, offset, data: data.slice(offset, end), done }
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
  const [index, term] = text.split("/")
  return { index: natural(index), term: term === "null" ? null : natural(term) }
}

const spaceBeforeFieldName = / (?=[a-z][A-Za-z]+\b)(?!true|false|null)/
const jsonLiteral = /^(\d+|true|false|null)$/

/**
 * Parses the fields of an expected message or effect, such as `to n2 n3 term 5 lastLog 4/2`. If a field is named
 * without a value, the message or effect must not have that field.
 */
export function parseFields(
  words: readonly string[],
  cluster: Pick<ClusterView, "rounds">,
): Readonly<Record<string, unknown>> {
  const phrases = words.join(" ").split(spaceBeforeFieldName).flatMap(phrasesOf)
  const fields = {}
  for (const phrase of phrases) Object.assign(fields, expectedField(phrase, cluster))
  return fields
}

function expectedField({ name, values }: Phrase, cluster: Pick<ClusterView, "rounds">): object {
  const [value = ""] = values
  if (name === "") return {}
  if (name === "lastLog") {
    const [lastLogIndex, lastLogTerm] = indexAndTermOf(value)
    return { lastLogIndex, lastLogTerm }
  }
  if (name === "round") return { round: roundOf(value, cluster) }

  if (values.length > 1) return { [name]: values }
  if (value === "") return { [name]: undefined }
  return { [name]: jsonLiteral.test(value) ? JSON.parse(value) : value }
}
