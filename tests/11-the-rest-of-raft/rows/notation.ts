import type { AppendEntriesResponse, Conflict, ServerId } from "../../../projects/03-planning/contract.ts"
import type {
  Configuration,
  FullEffect,
  FullEvent,
  FullNode,
  FullRequestVote,
} from "../../../projects/11-the-rest-of-raft/contract.ts"
import { endOf, servers } from "../../raft/build.ts"
import { eventOf, natural, phrasesOf, positionOf, type Phrase } from "../../raft/notation.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"

/** The events from `tests/raft/notation.ts`, plus those added by project 11. */

/** The fields that project 11 adds to the Figure 2 messages. */
type Added = Pick<AppendEntriesResponse, "conflict"> & Pick<FullRequestVote, "leadershipTransfer">

/** The parts of a cluster that a row may refer to. */
interface Context extends Pick<FullCluster, "node"> {
  readonly rounds: ReadonlySet<number>
  readonly machines: Pick<FullCluster["machines"], "writtenElsewhere">
}

/** Parses `text` as an event for server `id`. A message from several servers becomes one event per sender. */
export function eventsOf(text: string, cluster: Context, id: ServerId): readonly FullEvent[] {
  const node = cluster.node(id)
  const [[name, values] = ["", []], ...fields] = phrasesOf(text.replace("success all", `success ${endOf(node.log)}`))
  const given = new Map(fields)
  return (given.get("from") ?? ["n2"]).map((from) => {
    const event = newEvents({ values, given, from, node, cluster })[name]?.()
    if (event) return event
    const own = fields.filter(([field]) => !["from", "conflict", "refusedIndex", "leadershipTransfer"].includes(field))
    const phrases = [[name, values] as const, ...own, ["from", [from]] as const].map(([field, more]) =>
      [field, ...more].join(" "),
    )
    const old = {
      ...eventOf(/^[a-z]+Timeout$|^propose$/.test(name) ? text : phrases.join(", "), node),
      ...added(given),
    }
    if (old.type !== "AppendEntriesResponse" || old.success) return old
    // Unless the row says otherwise, it refuses what a heartbeat would ask now.
    return { ...old, refusedIndex: natural(given.get("refusedIndex")?.[0] ?? String((node.nextIndex[from] ?? 1) - 1)) }
  })
}

/** Delivers the events described by `text` to a server. */
export function handleText(cluster: FullCluster, id: ServerId, text: string): readonly FullEffect[] {
  return eventsOf(text, cluster, id).flatMap((event) => cluster.handle(id, event))
}

function added(given: ReadonlyMap<string, readonly string[]>): Added {
  const [conflict] = given.get("conflict") ?? []
  return {
    ...(conflict && { conflict: conflictOf(conflict) }),
    ...(given.has("leadershipTransfer") && { leadershipTransfer: true }),
  }
}

interface Words {
  /** The words after the event name, and after each field name. */
  readonly values: readonly string[]
  readonly given: ReadonlyMap<string, readonly string[]>
  readonly from: ServerId
  readonly node: FullNode
  readonly cluster: Context
}

function newEvents(words: Words): Readonly<Record<string, () => FullEvent | undefined>> {
  const { values, given, from, node, cluster } = words
  const number = (field: string, otherwise: number) => natural(given.get(field)?.[0] ?? String(otherwise))
  const envelope = { from, to: node.id, term: number("term", node.currentTerm) }
  const proposedTerm = number("proposedTerm", envelope.term + 1)
  const round = (otherwise: number) => roundOf(given.get("round")?.[0] ?? String(otherwise), cluster)
  const answer = (received: number, installed: boolean): FullEvent => {
    const lastIncludedIndex = number("lastIncludedIndex", node.snapshot.lastIncludedIndex)
    return { type: "InstallSnapshotResponse", ...envelope, lastIncludedIndex, received, installed }
  }
  return {
    minimumElectionTimeout: () => ({ type: "minimumElectionTimeout" }),
    transferLeadership: () => ({ type: "transferLeadership", to: values[1] ?? "" }),
    changeMembership: () => ({ type: "changeMembership", voters: values }),
    propose: () => (values.length === 0 ? undefined : { type: "propose", command: commandOf(natural(values[0])) }),
    TimeoutNow: () => ({ type: "TimeoutNow", ...envelope }),
    Confirm: () => ({ type: "Confirm", ...envelope, round: round(1) }),
    ConfirmResponse: () => ({ type: "ConfirmResponse", ...envelope, round: round([...cluster.rounds].at(-1) ?? 1) }),
    PreVote: () => {
      const [lastLogIndex, lastLogTerm] = positionOf(given.get("lastLog")?.[0] ?? "0/0")
      return { type: "PreVote", ...envelope, proposedTerm, lastLogIndex, lastLogTerm }
    },
    PreVoteResponse: () => ({ type: "PreVoteResponse", ...envelope, proposedTerm, voteGranted: values[0] !== "false" }),
    InstallSnapshot: () => ({ type: "InstallSnapshot", ...envelope, ...partOf(words) }),
    received: () => answer(natural(values[0]), false),
    installed: () => answer(0, true),
  }
}

/**
 * `InstallSnapshot 7/4`: a whole snapshot; `InstallSnapshot 7/4 0-100`: the first 100 of its 300 characters;
 * `0-0 of 0`: an empty one.
 */
function partOf({ values: [place = "3/1", part = "0-300", , length = "300"], given, from, node, cluster }: Words) {
  const [lastIncludedIndex, lastIncludedTerm] = positionOf(place)
  const [offset = 0, end = 0] = part.split("-").map(natural)
  const data = cluster.machines.writtenElsewhere(from, lastIncludedIndex, lastIncludedTerm, natural(length))
  const voters = given.get("voters")
  const configuration = voters ? { voters, oldVoters: given.get("oldVoters") ?? [] } : usualConfiguration(node)
  const done = end === data.length
  return { lastIncludedIndex, lastIncludedTerm, configuration, offset, data: data.slice(offset, end), done }
}

/**
 * A leader's snapshot has the receiver's joint configuration, or else three voters, which a new server is not among.
 */
function usualConfiguration({ snapshot: { configuration } }: FullNode): Configuration {
  if (configuration.oldVoters.length > 0) return configuration
  return { voters: configuration.voters.length > 0 ? servers(3) : servers(4).slice(1), oldVoters: [] }
}

/** A command whose entry is `length` characters long as JSON. */
export const commandOf = (length: number): string =>
  "x".repeat(length - JSON.stringify({ term: 5, command: "" }).length)

const roundOf = (text: string, { rounds }: Pick<Context, "rounds">): number =>
  text.startsWith("#") ? ([...rounds][natural(text.slice(1)) - 1] ?? 0) : natural(text)

/** `3/2`: index 3 and term 2; `4/null` if there is no entry. */
function conflictOf(text: string): Conflict {
  const [index, term] = text.split("/")
  return { index: natural(index), term: term === "null" ? null : natural(term) }
}

/**
 * The fields of an expected message or effect: `to n2 n3 term 5 lastLog 4/2`. A field without a value must be absent.
 */
export function fieldsOf(
  words: readonly string[],
  cluster: Pick<Context, "rounds">,
): Readonly<Record<string, unknown>> {
  const phrases = words.join(" ").split(/ (?=[a-z][A-Za-z]+\b)(?!true|false|null)/)
  return Object.assign({}, ...phrases.map((phrase) => expectedField(phrasesOf(phrase)[0], cluster)))
}

function expectedField([name, values]: Phrase = ["", []], cluster: Pick<Context, "rounds">): object {
  const [value = ""] = values
  if (name === "") return {}
  if (name === "lastLog") return { lastLogIndex: positionOf(value)[0], lastLogTerm: positionOf(value)[1] }
  if (name === "round") return { round: roundOf(value, cluster) }
  if (values.length > 1) return { [name]: values }
  return { [name]: value === "" ? undefined : /^(\d+|true|false|null)$/.test(value) ? JSON.parse(value) : value }
}
