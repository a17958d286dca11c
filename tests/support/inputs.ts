/**
 * The inputs that tests give to a server or a replica: clients' requests, timeouts, and messages from other servers.
 */
import { requireUsage, requireOnlyFields } from "#suite"
import type {
  AppendEntries,
  AppendEntriesResponse,
  Entry,
  Envelope,
  Index,
  Json,
  RaftNode,
  RequestVote,
  RequestVoteResponse,
  ServerId,
  Term,
} from "../../projects/03-planning/contract.ts"
import type { Request } from "../../projects/10-the-system/contract.ts"
import { abridged, formatBriefly } from "./raft/changes.ts"
import { lastIndex } from "./reference.ts"
import { plain } from "./store/requests.ts"

export const heartbeatTimeout = { type: "heartbeatTimeout" } as const
export const electionTimeout = { type: "electionTimeout" } as const

// ---- Clients. ----

/** A request, or a Redis command such as "INCR n", which stands for a request without a session. */
export type RequestOrCommand = Request | string

/** When a request arrives, and on which connection. Only project 11 looks at these. */
interface Arrival {
  readonly now?: number
  readonly connection?: number
}

interface RequestInput<Client> extends Arrival {
  readonly type: "request"
  readonly client: Client
  readonly request: Request
}

interface GiveUpInput {
  readonly type: "giveUp"
  readonly client: string
}

export function request<Client>(
  client: Client,
  content: RequestOrCommand,
  arrival: Arrival = {},
): RequestInput<Client> {
  requireOnlyFields(arrival, ["now", "connection"])
  return { type: "request", client, request: toRequest(content), ...arrival }
}

export function giveUp(client: string): GiveUpInput {
  requireUsage(typeof client === "string", 'giveUp("a"), with the name of a client')
  return { type: "giveUp", client }
}

export function toRequest(content: RequestOrCommand): Request {
  if (typeof content === "string") return plain(content)

  requireUsage(["plain", "open", "once"].includes(content?.type), 'a command such as "INCR n", `open`, or `once(…)`')
  return content
}

/** The request as it appears in an entry that arrives over the network. */
export const jsonOf = (content: RequestOrCommand): Json => JSON.parse(JSON.stringify(toRequest(content))) as Json

export function formatClientInput(input: RequestInput<string> | GiveUpInput): string {
  if (input.type === "giveUp") return `giveUp for client ${input.client}`

  const { type: _type, client, request, ...arrival } = input
  return `a request of client ${client}: ${formatRequest(request)}${formatFields(arrival)}`
}

const maxWordLength = 40

export function formatRequest(content: RequestOrCommand): string {
  const request = toRequest(content)
  if (request.type === "open") return "open"

  const words = [request.command.name, ...request.command.args]
  const line = words.map((word) => (word.length > maxWordLength ? formatBriefly(word) : word)).join(" ")
  return request.type === "once" ? `session ${request.session}, number ${request.sequence}: ${line}` : line
}

// ---- Messages. ----

/** A message that is completed when it arrives, because some fields, such as `to`, depend on the receiver. */
export interface Incoming<Message, Receiver = { readonly node: RaftNode }> {
  readonly addressedTo: (receiver: Receiver) => Message
  readonly describe: () => string
}

export interface InTerm {
  /** Default: the receiver's current term. */
  readonly term?: Term
}

interface AppendEntriesFields extends InTerm {
  readonly prevLogIndex?: Index
  readonly prevLogTerm?: Term
  readonly leaderCommit?: Index
  readonly entries?: readonly Entry[]
  /** Short for `entries` that hold these requests, and have the message's term. */
  readonly requests?: readonly RequestOrCommand[]
}

/** An AppendEntries. By default it has no entries, starts at the beginning of the log, and commits nothing. */
export function appendEntriesFrom(from: ServerId, fields: AppendEntriesFields = {}): Incoming<AppendEntries> {
  requireOnlyFields(fields, ["term", "prevLogIndex", "prevLogTerm", "leaderCommit", "entries", "requests"])
  requireUsage(!fields.entries || !fields.requests, "`entries` or `requests`, but not both")
  const { requests = [], ...given } = fields

  return {
    addressedTo: ({ node }) => {
      const header = envelope(from, node, given)
      const entries = requests.map((content) => ({ term: header.term, command: jsonOf(content) }))
      return { type: "AppendEntries", ...header, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 0, ...given }
    },
    describe: () => {
      const contents = requests.length === 0 ? "" : ` with ${abridged(requests, formatRequest, "; ")}`
      return `AppendEntries from ${from}${formatFields(given)}${contents}`
    },
  }
}

/** A follower acknowledges the entries up to `matchIndex`. With "last", that is the receiver's whole log. */
export function successFrom(
  from: ServerId,
  fields: InTerm & { readonly matchIndex: Index | "last" },
): Incoming<AppendEntriesResponse> {
  requireOnlyFields(fields, ["term", "matchIndex"])
  requireUsage(
    fields.matchIndex === "last" || Number.isInteger(fields.matchIndex),
    'a `matchIndex`: a number or "last"',
  )

  return {
    addressedTo: ({ node }) => {
      const matchIndex = fields.matchIndex === "last" ? lastIndex(node.log) : fields.matchIndex
      return { type: "AppendEntriesResponse", ...envelope(from, node, fields), success: true, matchIndex }
    },
    describe: () => `AppendEntriesResponse from ${from}${formatFields({ success: true, ...fields })}`,
  }
}

interface RefusalFields extends InTerm, Pick<AppendEntriesResponse, "conflict"> {
  /** In project 11, the prevLogIndex of the refused message. Default: that of the leader's next heartbeat. */
  readonly refusedIndex?: Index
}

/** A follower refuses an AppendEntries. */
export function refusalFrom(from: ServerId, fields: RefusalFields = {}): Incoming<AppendEntriesResponse> {
  requireOnlyFields(fields, ["term", "conflict", "refusedIndex"])
  if (fields.conflict) requireOnlyFields(fields.conflict, ["index", "term"])

  return {
    addressedTo: ({ node }) => ({
      type: "AppendEntriesResponse",
      ...envelope(from, node),
      success: false,
      matchIndex: 0,
      ...fields,
    }),
    describe: () => `AppendEntriesResponse from ${from}${formatFields({ success: false, ...fields })}`,
  }
}

/** A candidate asks for a vote. By default, its log is empty. Only project 11 looks at `leadershipTransfer`. */
export function requestVoteFrom(
  from: ServerId,
  fields: InTerm & {
    readonly lastLogIndex?: Index
    readonly lastLogTerm?: Term
    readonly leadershipTransfer?: true
  } = {},
): Incoming<RequestVote> {
  requireOnlyFields(fields, ["term", "lastLogIndex", "lastLogTerm", "leadershipTransfer"])
  return {
    addressedTo: ({ node }) => ({
      type: "RequestVote",
      ...envelope(from, node),
      lastLogIndex: 0,
      lastLogTerm: 0,
      ...fields,
    }),
    describe: () => `RequestVote from ${from}${formatFields(fields)}`,
  }
}

/** A server answers a RequestVote. */
export function voteFrom(
  from: ServerId,
  fields: InTerm & { readonly voteGranted: boolean },
): Incoming<RequestVoteResponse> {
  requireOnlyFields(fields, ["term", "voteGranted"])
  requireUsage(typeof fields.voteGranted === "boolean", "`voteGranted`: true or false")
  return {
    addressedTo: ({ node }) => ({ type: "RequestVoteResponse", ...envelope(from, node), ...fields }),
    describe: () => `RequestVoteResponse from ${from}${formatFields(fields)}`,
  }
}

export function envelope(
  from: ServerId,
  receiver: RaftNode,
  { term = receiver.currentTerm }: InTerm = {},
): Omit<Envelope, "type"> {
  requireUsage(typeof from === "string", 'a message\'s sender, such as "n2", as the first argument')
  return { from, to: receiver.id, term }
}

/** Formats fields as ` (term 2, matchIndex 1)`, or as nothing if there are none. */
export function formatFields(fields: object): string {
  const texts = Object.entries(fields).map(([name, value]) => `${name} ${formatBriefly(value)}`)
  return texts.length === 0 ? "" : ` (${texts.join(", ")})`
}
