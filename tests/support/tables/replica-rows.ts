/**
 * The notation for tests of a replica. A row is: a server | inputs | the expected result | more inputs | …
 * Headings, servers, their fields and Raft's events are written as in `tests/support/tables/rows.ts`.
 *
 *     10b.3 [13] a request gets its reply when its entry is applied
 *       leader | a: SET k v then b: INCR n | no replies
 *              | success 2                 | a OK, b 1
 *
 * Read: a leader receives a request from client a, then one from client b, and replies to neither. When n2 has
 * acknowledged entry 2, client a gets OK and client b gets 1.
 *
 * Inputs are separated by `then`. Those joined by `and` arrive together, in one batch.
 *
 *     a: open                                  client a opens a session
 *     a: 1.2 INCR n                            command number 2 in session 1
 *     a gives up                               a `giveUp` input
 *     n2 leads 3: SET k v; open (commit 1)     an AppendEntries of term 3, with entries 1 and 2, and leaderCommit 1
 *     n2 leads 3: open (commit 5, after 4/2)   one whose entry follows entry 4 of term 2
 *
 * In the result, these phrases may follow each other, separated by commas:
 *
 *     a OK, b 1, c "v", d UNKNOWN   all replies since the previous result; an error is named by its first word
 *     in order                      the order of those replies matters
 *     a waits                       client a has no reply yet; or `no replies`
 *     saved                         each batch has one save, before any other output; or `not saved`
 *     appended SET k v; open        the new commands in the log
 *     same machine                  the state machine has not changed
 */
import { exactly, assertMatches, assertEqual } from "#suite"
import type { Json, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Input, Request, RespValue } from "../../../projects/10-the-system/contract.ts"
import { appendEntries, leader } from "../raft/build.ts"
import { formatValue } from "./machine-rows.ts"
import { eventOf } from "./notation.ts"
import { natural, phrasesOf, indexAndTermOf } from "./words.ts"
import { claimOf } from "./claims.ts"
import { formatNode } from "../raft/format.ts"
import { testsOf, withCells } from "./table.ts"
import { Trace } from "../raft/trace.ts"
import { once, open, plain } from "../store/requests.ts"

/** Returns a function that defines tests from rows. `start` creates the server in a row's first cell. */
export const replicaRows = (start: (text: string) => RowServer) =>
  testsOf(
    withCells(([text = "", ...cells]) => {
      const server = start(text)
      const trace = new Trace({ format: formatNode })
      trace.begin(stateOf(server.replica))

      for (let at = 0; at < cells.length; at += 2) {
        const [inputs = "", expected = ""] = cells.slice(at, at + 2)
        try {
          checkResult(handleCell(server, inputs, trace), expected)
        } catch (failure) {
          if (failure instanceof SyntaxError) throw failure // a mistake in the row
          trace.rethrowAbout(server.node.id, failure)
        }
      }
    }),
  )

interface RowServer {
  readonly node: RaftNode
  readonly machine: unknown
  readonly replica: { readonly node: RaftNode; readonly service: object }
  readonly replies: readonly Reply[]
  /** Handles inputs, given as text, that arrive together. */
  handleText(inputs: readonly string[]): readonly Output[]
}

/** A replica as a trace sees it: its node, with the replica's other fields added. */
export function stateOf({ node, service, ...others }: RowServer["replica"]): RaftNode {
  return { ...node, ...service, ...others }
}

interface Reply {
  readonly client: string
  readonly reply: RespValue
}

interface Output {
  readonly type: string
}

/** The result of handling one cell's inputs. */
interface CellResult {
  readonly server: RowServer
  readonly old: Pick<RowServer, "node" | "machine">
  readonly replies: readonly Reply[]
  readonly batches: readonly Batch[]
}

/** The result of inputs that arrived together. */
interface Batch {
  readonly before: RaftNode
  readonly after: RaftNode
  readonly outputs: readonly Output[]
}

function handleCell(server: RowServer, cell: string, trace: Trace<RaftNode>): CellResult {
  const earlierReplies = server.replies.length
  const old = { node: server.node, machine: server.machine }

  const batches = cell.split(" then ").map((batch) => {
    const before = server.node
    const step = trace.step(stateOf(server.replica), () => formatBatch(batch))
    const outputs = server.handleText(batch.split(" and ").filter((input) => input !== ""))

    step.reaction = { after: stateOf(server.replica), effects: outputs }
    return { before, after: server.node, outputs }
  })
  return { server, old, batches, replies: server.replies.slice(earlierReplies) }
}

/** Puts the shortest phrases of the notation into words. The others are readable as they are. */
function formatBatch(batch: string): string {
  if (batch === "") return "no input"

  const inputs = batch.split(" and ").map((input) =>
    input
      .replace(
        /^(\S): (.+)/,
        (_, client: string, request: string) => `a request of client ${client}: ${formatRequest(request)}`,
      )
      .replace(/^(\S+) gives up$/, "giveUp for client $1")
      .replace(/^success (\d+)/, "AppendEntriesResponse, success, matchIndex $1")
      .replace(/^(n\d) leads (\d+)/, "AppendEntries from $1 in term $2"),
  )
  return inputs.join(" and ")
}

/** Matches a phrase that is a reply, such as `a OK`, but not `a waits`. */
const replyPhrase = /^\S (?!waits$)/

function checkResult(result: CellResult, expected: string): void {
  const phrases = expected.split(", ").filter((phrase) => phrase !== "")
  const answers = phrases.filter((phrase) => replyPhrase.test(phrase))

  const got = result.replies.map(formatReply)
  const isOrdered = phrases.includes("in order")
  if (answers.length > 0 || phrases.includes("no replies")) {
    assertEqual(isOrdered ? got : got.toSorted(), isOrdered ? answers : answers.toSorted(), "the replies")
  }

  for (const phrase of phrases) if (!answers.includes(phrase)) checkPhrase(result, phrase)
}

function checkPhrase({ server, old, batches }: CellResult, phrase: string): void {
  const [name = "", ...words] = phrase.split(" ")
  const state = server.node
  if (phrase === "in order" || phrase === "no replies") return

  if (phrase === "saved") {
    for (const batch of batches) requireSaved(batch)
  } else if (phrase === "not saved") {
    const zeros = batches.map(() => 0)
    assertEqual(batches.map(savesIn), zeros, "the number of saves")
  } else if (phrase === "same machine") {
    assertEqual(server.machine, old.machine, "the machine")
  } else if (name === "appended") {
    const appended = state.log.entries.slice(old.node.log.entries.length).map(({ command }) => command)
    assertMatches(appended, words.join(" ").split("; ").map(parseRequest), "the new commands in the log")
  } else if (words[0] === "waits") {
    const replies = server.replies.filter(({ client }) => client === name)
    assertEqual(replies, [], `the replies to ${name}`)
  } else {
    for (const field of phrasesOf(phrase)) {
      const { label, got, expected: wanted } = claimOf(field, { before: old.node, state, effects: [] })
      assertMatches(got, wanted, label)
    }
  }
}

const savesIn = ({ outputs }: Batch): number => outputs.filter(({ type }) => type === "save").length

function requireSaved(batch: Batch): void {
  const { before, after, outputs } = batch
  const types = outputs.map(({ type }) => type).join(", ") || "none"
  assertEqual(savesIn(batch), 1, `the number of saves among the outputs (${types})`)
  assertMatches(
    outputs[0],
    { type: "save", before: exactly(before), after: exactly(after) },
    `the first of the outputs (${types})`,
  )
}

/** Parses any input of a row. */
export function parseInput(text: string, node: RaftNode): Input<string> {
  const event = parseClientInput(text, node) ?? eventOf(text, node)
  if (event.type === "propose") throw new SyntaxError("the replica makes its own proposals; write a request instead")
  return event
}

/** Parses a client input or a message containing requests. Returns undefined for any other text. */
export function parseClientInput(text: string, { id }: RaftNode): Input<string> | undefined {
  const [, client, request] = /^(\S+): (.+)$/.exec(text) ?? []
  if (client !== undefined && request !== undefined) return { type: "request", client, request: parseRequest(request) }

  const [, gone] = /^(\S+) gives up$/.exec(text) ?? []
  if (gone !== undefined) return { type: "giveUp", client: gone }

  return parseLeaderMessage(text, id)
}

/** Matches `n2 leads 3: SET k v; open (commit 5, after 4/2)`. */
const leaderMessage =
  /^(?<from>n\d) leads (?<term>\d+): ?(?<requests>.*?) ?(?:\(commit (?<commit>\d+)(?:, after (?<after>\d+\/\d+))?\))?$/

function parseLeaderMessage(text: string, to: string): Input<string> | undefined {
  const { from, term, requests = "", commit = "0", after = "0/0" } = leaderMessage.exec(text)?.groups ?? {}
  if (from === undefined) return undefined

  const [index, baseTerm] = indexAndTermOf(after)
  const lines = requests.split("; ").filter((line) => line !== "")
  const entries = lines.map((line) => ({ term: natural(term), command: jsonOf(parseRequest(line)) }))
  const log = { base: { index, term: baseTerm }, entries }

  const sender = leader(from, { currentTerm: natural(term), log, commitIndex: natural(commit) })
  return appendEntries(sender, to, index)
}

/** Puts a request's session into words: `1.2 INCR n` is number 2 in session 1. */
export const formatRequest = (text: string): string => text.replace(/^(\d+)\.(\d+) /, "session $1, number $2: ")

/** Parses a request such as `open`, `1.2 INCR n` or `INCR n`. */
export function parseRequest(text: string): Request {
  const [, session, sequence, line] = /^(\d+)\.(\d+) (.+)$/.exec(text) ?? []
  if (session !== undefined && line !== undefined) return once(session, natural(sequence), line)
  return text === "open" ? open : plain(text)
}

/** The request as it appears in an entry that arrives over the network. */
export const jsonOf = (request: Request): Json => JSON.parse(JSON.stringify(request)) as Json

/** Formats a reply, for example as `a OK`, `a "v"` or `a UNKNOWN`. */
export function formatReply({ client, reply }: Reply): string {
  if (reply.type !== "error") return `${client} ${formatValue(reply)}`

  const [word = "", ...reason] = reply.value.split(" ")
  if (word === "MOVED") return `${client} ${reply.value}`
  return `${client} ${word}${reason.length === 0 ? ", without a reason" : ""}`
}
