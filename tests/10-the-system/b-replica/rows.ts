import { exactly, matches, same } from "#suite"
import type { Json, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Input, Request, RespValue } from "../../../projects/10-the-system/contract.ts"
import { appendEntries, leader } from "../../raft/build.ts"
import { formatValue } from "../../01-kv-server/machine-rows.ts"
import { eventOf, natural, phrasesOf, positionOf } from "../../raft/notation.ts"
import { checksOf, claimOf, reader } from "../../raft/rows.ts"
import { once, open, plain } from "../project.ts"

/**
 * Defines replica checks as rows: a server | inputs | the expected result | more inputs | …
 *
 *     10b.3 [13] a request gets its reply when its entry is applied
 *       leader | a: SET k v then b: INCR n | no replies
 *              | success 2                 | a OK, b 1
 *
 * - `a: SET k v` is a request from client a. `a: open` opens a session; `a: 1.2 INCR n` is command number 2 in
 *   session 1. `a gives up`. `n2 leads 3: SET k v; open (commit 1)` is a message from n2, the leader of term 3, with
 *   these requests at the start of its log, or after the given entry: `(commit 5, after 4/2)`. Other inputs are as in
 *   `tests/raft/rows.ts`. `then` separates inputs; those joined by `and` arrive together.
 * - In a result, `a OK, b 1, c "v", d null` lists all replies since the previous cell; order matters only with
 *   `in order`. Errors are named by their first word. `a waits`: client a has no reply yet. `saved`: each batch of
 *   inputs has one save, before any other output. `appended SET k v; open`: the new commands in the log. Server fields
 *   are as in `tests/raft/rows.ts`.
 */
export const replicaRows = (start: (text: string) => RowServer) =>
  checksOf(
    reader(([text = "", ...cells]) => {
      const server = start(text)
      let scenario = text
      for (let at = 0; at < cells.length; at += 2) {
        const [inputs = "", expected = ""] = cells.slice(at, at + 2)
        scenario += `\n${inputs === "" ? "no input" : inputs}`
        checkResult(handleCell(server, inputs), expected, scenario)
      }
    }),
  )

interface RowServer {
  readonly node: RaftNode
  readonly machine: unknown
  readonly replies: readonly Reply[]
  /** Handles inputs, given as text, that arrive together. */
  take(inputs: readonly string[]): readonly Output[]
}

interface Reply {
  readonly client: string
  readonly reply: RespValue
}

interface Output {
  readonly type: string
}

/** The result of handling one cell's inputs. */
interface Seen {
  readonly server: RowServer
  readonly old: Pick<RowServer, "node" | "machine">
  readonly replies: readonly Reply[]
  /** For each batch of inputs that arrived together: the server's state before and after, and the outputs. */
  readonly batches: readonly {
    readonly before: RaftNode
    readonly after: RaftNode
    readonly outputs: readonly Output[]
  }[]
}

function handleCell(server: RowServer, cell: string): Seen {
  const { length } = server.replies
  const old = { node: server.node, machine: server.machine }
  const batches = cell.split(" then ").map((batch) => {
    const before = server.node
    const outputs = server.take(batch.split(" and ").filter((input) => input !== ""))
    return { before, after: server.node, outputs }
  })
  return { server, old, batches, replies: server.replies.slice(length) }
}

function checkResult(seen: Seen, expected: string, scenario: string): void {
  const phrases = expected.split(", ").filter((phrase) => phrase !== "")
  const answers = phrases.filter((phrase) => /^\S (?!waits$)/.test(phrase))
  const got = seen.replies.map(formatReply)
  const isOrdered = phrases.includes("in order")
  if (answers.length > 0 || phrases.includes("no replies")) {
    same(isOrdered ? got : got.toSorted(), isOrdered ? answers : answers.toSorted(), `${scenario}\nthe replies`)
  }
  for (const phrase of phrases) if (!answers.includes(phrase)) claim(seen, phrase, scenario)
}

function claim({ server, old, batches }: Seen, phrase: string, scenario: string): void {
  const [name = "", ...words] = phrase.split(" ")
  const state = server.node
  if (phrase === "in order" || phrase === "no replies") return
  if (phrase === "saved") {
    for (const batch of batches) requireSaved(batch, scenario)
  } else if (phrase === "not saved") {
    same(
      batches.map(savesIn),
      batches.map(() => 0),
      `${scenario}\nthe number of saves`,
    )
  } else if (phrase === "same machine") {
    same(server.machine, old.machine, `${scenario}\nthe machine`)
  } else if (name === "appended") {
    const appended = state.log.entries.slice(old.node.log.entries.length).map(({ command }) => command)
    matches(appended, words.join(" ").split("; ").map(requestOf), `${scenario}\nthe new commands in the log`)
  } else if (words[0] === "waits") {
    const replies = server.replies.filter(({ client }) => client === name)
    same(replies, [], `${scenario}\nthe replies to ${name}`)
  } else {
    for (const field of phrasesOf(phrase)) {
      const [what, got, wanted] = claimOf(field, { before: old.node, state, effects: [], scenario })
      matches(got, wanted, `${scenario}\n${what}`)
    }
  }
}

const savesIn = ({ outputs }: Seen["batches"][number]): number => outputs.filter(({ type }) => type === "save").length

function requireSaved(batch: Seen["batches"][number], scenario: string): void {
  const { before, after, outputs } = batch
  const label = `${scenario}\noutputs: ${outputs.map(({ type }) => type).join(", ")}`
  same(savesIn(batch), 1, `${label}\nthe number of saves`)
  matches(outputs[0], { type: "save", before: exactly(before), after: exactly(after) }, `${label}\nthe first output`)
}

/** Parses any input of a row. */
export function inputOf(text: string, node: RaftNode): Input<string> {
  const event = clientInput(text, node) ?? eventOf(text, node)
  if (event.type === "propose") throw new SyntaxError("the replica makes its own proposals; write a request instead")
  return event
}

/** Parses a client input or a message containing requests. Returns undefined for any other text. */
export function clientInput(text: string, { id }: RaftNode): Input<string> | undefined {
  const [, client, request] = /^(\S+): (.+)$/.exec(text) ?? []
  if (client !== undefined && request !== undefined) return { type: "request", client, request: requestOf(request) }
  const [, gone] = /^(\S+) gives up$/.exec(text) ?? []
  if (gone !== undefined) return { type: "giveUp", client: gone }
  const form = /^(n\d) leads (\d+): ?(.*?) ?(?:\(commit (\d+)(?:, after (\d+\/\d+))?\))?$/
  const [, from, term, requests = "", commit = "0", after = "0/0"] = form.exec(text) ?? []
  if (from === undefined) return undefined
  const [index, baseTerm] = positionOf(after)
  const commands = requests.split("; ").filter((each) => each !== "")
  const entries = commands.map((each) => ({ term: natural(term), command: jsonOf(requestOf(each)) }))
  const log = { base: { index, term: baseTerm }, entries }
  return appendEntries(leader(from, { currentTerm: natural(term), log, commitIndex: natural(commit) }), id, index)
}

/** Parses a request such as `open`, `1.2 INCR n` or `INCR n`. */
export function requestOf(text: string): Request {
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
