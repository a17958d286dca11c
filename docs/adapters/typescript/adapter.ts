/**
 * An adapter with no Raft in it yet. Copy it to projects/my-raft/, and connect your Raft at the three TODO comments.
 * docs/test-your-raft/design-your-own.md gets you started, and protocol.md beside it describes every field.
 */
import { createInterface } from "node:readline"

/** What a server has saved: the latest value of each key. Nothing else survives a crash. */
type Disk = Record<string, unknown>

interface Start {
  readonly call: "start"
  readonly id: string
  /** All servers of the cluster, including this one. */
  readonly servers: readonly string[]
  readonly disk: Disk
  /** The most entries to send in one message. It is sometimes 1, because that brings out more bugs. */
  readonly maxEntries: number
}

/** Something that happens to a running server. */
type Event =
  /** Its election timer fires. A leader never gets this call. */
  | { readonly call: "timeout"; readonly id: string }
  /** Its heartbeat timer fires. Only a leader gets this call. */
  | { readonly call: "heartbeat"; readonly id: string }
  /** A client sends it a command. Only a leader gets this call. */
  | { readonly call: "propose"; readonly id: string; readonly command: string }
  /** A message arrives. `body` is a copy of what the server `from` has sent. */
  | { readonly call: "receive"; readonly id: string; readonly from: string; readonly body: unknown }

/** The workshop never looks inside a message's body, so it needs to be told what kind of message it is. */
type MessageType = "RequestVote" | "RequestVoteResponse" | "AppendEntries" | "AppendEntriesResponse"

/** What a server has done during one call. */
class Outputs {
  readonly send: { to: string; type: MessageType; body: unknown }[] = []
  readonly save: Disk = {}
  readonly apply: string[] = []
  reset = false
}

/** What the workshop needs to know about a server's state in order to judge it. */
interface Report {
  readonly role: "follower" | "candidate" | "leader"
  readonly term: number
  /** Whom it has voted for in this term. */
  readonly vote: string | null
  /** Its entries, from the first on. The command of a no-op entry is `null`. */
  readonly log: readonly (readonly [term: number, command: string | null])[]
  /** How many of those entries it knows to be committed. */
  readonly commit: number
}

/** One server and its surroundings, which take the place of its network, disk, timer and state machine. */
class Server {
  #outputs = new Outputs()
  readonly start: Start

  constructor(start: Start) {
    this.start = start
    // TODO: create your Raft from `start` alone. This also happens after every crash.
  }

  handle(event: Event): void {
    switch (event.call) {
      // TODO: pass each of these to your Raft.
      case "timeout":
      case "heartbeat":
      case "propose":
      case "receive":
        break
    }
  }

  report(): Report {
    // TODO: read these from your Raft.
    return { role: "follower", term: 0, vote: null, log: [], commit: 0 }
  }

  // Your Raft calls the next four methods. If it returns effects instead, call them from `handle`.

  /** @param body  any JSON value */
  send(to: string, type: MessageType, body: unknown): void {
    this.#outputs.send.push({ to, type, body: structuredClone(body) })
  }

  /** @param value  any JSON value. It is copied, so that later changes are not saved along with it */
  save(key: string, value: unknown): void {
    this.#outputs.save[key] = structuredClone(value)
  }

  /** Hands a committed command to the state machine. Leave out no-op entries. */
  apply(command: string): void {
    this.#outputs.apply.push(command)
  }

  resetElectionTimer(): void {
    this.#outputs.reset = true
  }

  /** Returns what the server has done since this was last called. */
  takeOutputs(): Outputs {
    const outputs = this.#outputs
    this.#outputs = new Outputs()
    return outputs
  }
}

// ---- You can stop reading here: the rest reads the workshop's calls, and writes the replies. ----

const servers = new Map<string, Server>()

/** A copy of each server's log, as the workshop last saw it. */
const reportedLogs = new Map<string, Report["log"]>()

// An error in an async function that nobody awaits would end the process. We report it like any other instead.
const asyncErrors: unknown[] = []
process.on("unhandledRejection", (error) => asyncErrors.push(error))

async function answer(call: Start | Event): Promise<object> {
  if (call.call === "start") {
    servers.set(call.id, new Server(call))
    reportedLogs.delete(call.id)
  }

  const server = servers.get(call.id)
  if (!server) throw new Error(`${call.id} has not been started`)
  if (call.call !== "start") server.handle(call)

  // If your Raft uses promises, this lets each `await` that can go on do so before we look at the result.
  await new Promise(setImmediate)
  const errors = asyncErrors.splice(0)
  if (errors.length > 0) throw errors[0]

  const report = server.report()
  return Object.assign(server.takeOutputs(), report, changesOfLog(call.id, report.log))
}

/** Leaves out the entries that the workshop has seen already, which makes long simulations much faster. */
function changesOfLog(id: string, log: Report["log"]): { keep: number; log: Report["log"] } {
  const before = reportedLogs.get(id) ?? []
  const copy = log.map(([term, command]) => [term, command] as const)
  reportedLogs.set(id, copy)

  const firstChange = log.findIndex(([term, command], i) => term !== before[i]?.[0] || command !== before[i][1])
  const keep = firstChange === -1 ? log.length : firstChange
  return { keep, log: log.slice(keep) }
}

function describeError(error: unknown): object {
  const firstFrame = error instanceof Error ? /[^/\\]+:\d+(?=:\d+\)?$)/m.exec(error.stack ?? "") : null
  return { error: String(error), where: firstFrame?.[0] }
}

// Standard output is for the replies, so whatever your Raft prints has to go elsewhere.
console.log = console.error

for await (const line of createInterface({ input: process.stdin })) {
  const reply = await answer(JSON.parse(line) as Start | Event).catch(describeError)
  process.stdout.write(JSON.stringify(reply) + "\n")
}
