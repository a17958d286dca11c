/** `--program`: presents an adapter's servers, whatever their design, as a Raft with a pure `step`. */

import type {
  Effect,
  Entry,
  Json,
  Message,
  RaftEvent,
  RaftNode,
  ServerId,
} from "../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import type { Adapter, Past } from "./adapter.ts"
import { Commands } from "./commands.ts"
import {
  blankNode,
  effectsOnLog,
  isFromLeader,
  messagesOf,
  observe,
  type Observed,
  type OpaqueMessage,
} from "./observe.ts"
import { AdapterError, RaftError, type Call, type Disk, type Reply } from "./protocol.ts"

/** What a Raft may rely on. */
export interface Assumptions {
  /** Messages between two servers may be lost or late, but they never overtake each other or arrive twice. */
  readonly ordered: boolean
  /** If not, a server that "crashes" keeps its memory. */
  readonly restarts: boolean
}

/** What has occurred so far. A check that depends on one of these has not been made without it. */
export type Occurrence = "vote" | "save" | "apply" | "reset" | "commit" | "restart" | "succession" | "old entries"

/** What we know about a server besides its `RaftNode`. */
interface Life {
  readonly past: Past
  readonly disk: Disk
  /** For `ordered`: the last serial number sent to and received from each server. They outlast a restart. */
  readonly sent: Readonly<Record<ServerId, number>>
  readonly heard: Readonly<Record<ServerId, number>>
  /** The index of the last command that the Raft itself has applied. */
  readonly applied: number
  /** How the last call applied a command wrongly. */
  readonly misapplied: string | null
  /** Commands that it did not append when it was the leader. */
  readonly refused: readonly Json[]
}

type Stepped = ReturnType<Raft["step"]>

/**
 * How many entries each server should put in a message, from n1 on. Some bugs need a follower to acknowledge only a part of a
 * leader's log, and others need several entries in one message: see ADR 31.
 */
const maxEntries = [1, 1, 100, 1, 2] as const

export class ProgramRaft implements Raft {
  readonly occurred = new Set<Occurrence>()
  readonly #adapter: Adapter
  readonly #assumptions: Assumptions
  readonly #lives = new WeakMap<RaftNode, Life>()
  #commands = new Commands()

  constructor(adapter: Adapter, assumptions: Assumptions) {
    this.#adapter = adapter
    this.#assumptions = assumptions
  }

  readonly initialNode = (id: ServerId, voters: readonly ServerId[]): RaftNode => {
    this.#commands = new Commands()
    try {
      return this.#start(blankNode(id, voters), { disk: {}, sent: {}, heard: {} })
    } catch (error) {
      if (!(error instanceof RaftError)) throw error
      const call = JSON.stringify(startCall(id, voters, {}))
      throw new AdapterError(call, `cannot start a new server: ${error.message}`, "A new server has an empty `disk`.")
    }
  }

  readonly restart = (node: RaftNode): RaftNode => {
    const life = this.#lifeOf(node)
    if (!this.#assumptions.restarts) return this.#with({ ...node, lastApplied: 0 }, life) // only our state machine starts again
    this.occurred.add("restart")
    return this.#start(blankNode(node.id, node.voters), life)
  }

  readonly step = (before: RaftNode, event: RaftEvent): Stepped => {
    const life = this.#lifeOf(before)
    const request = callFor(before, event, life, this.#commands)
    if (request === null) {
      const effects = event.type === "propose" ? [{ type: "refused", leader: before.leader } as const] : []
      return { state: before, effects, because: [] }
    }
    return this.#adapter.call(life.past, request, (reply, past) => {
      const seen = observe(before, event, past.call, reply, this.#commands)
      const proposed = request.call === "propose" ? this.#commands.decode(request.command) : undefined
      const effects = [...effectsOnLog(before, proposed, seen)]
      const refused = refusedAfter(life.refused, proposed, seen, past.call)
      if (reply.reset ?? resetsByFigure2(before, event, seen.node)) effects.push({ type: "resetElectionTimer" })
      const sent = { ...life.sent }
      for (const message of messagesOf(seen.node, reply)) {
        const serial = (sent[message.to] = (sent[message.to] ?? 0) + 1)
        effects.push(toEffect(this.#assumptions.ordered ? { ...message, serial } : message))
      }
      const heard =
        "from" in event && "serial" in event ? { ...life.heard, [event.from]: Number(event.serial) } : life.heard
      this.#note(event, reply, seen)
      const next = {
        past,
        sent,
        heard,
        refused,
        ...diskAfter(life.disk, reply),
        ...applying(life.applied, seen.node, reply, this.#commands),
      }
      return { state: this.#with(seen.node, next), effects, because: [] }
    })
  }

  /** Describes how the call that led to this state applied a command wrongly, if it did. */
  misapplied(node: RaftNode): string | null {
    return this.#lives.get(node)?.misapplied ?? null
  }

  #start(blank: RaftNode, { disk, sent, heard }: Pick<Life, "disk" | "sent" | "heard">): RaftNode {
    return this.#adapter.call(null, startCall(blank.id, blank.voters, disk), (reply, past) => {
      const { node } = observe(blank, null, past.call, reply, this.#commands)
      return this.#with(node, {
        past,
        sent,
        heard,
        refused: [],
        ...diskAfter(disk, reply),
        ...applying(0, node, reply, this.#commands),
      })
    })
  }

  #with(node: RaftNode, life: Life): RaftNode {
    this.#lives.set(node, life)
    return node
  }

  #lifeOf(node: RaftNode): Life {
    const life = this.#lives.get(node)
    if (!life) throw new Error("a program cannot be put in a state that it has not reached by itself")
    return life
  }

  #note(event: RaftEvent, { vote, save, apply, reset }: Reply, { node, added }: Observed): void {
    const { occurred } = this
    if (vote) occurred.add("vote")
    if (save && !occurred.has("save") && Object.keys(save).length > 0) occurred.add("save")
    if (apply?.length) occurred.add("apply")
    if (typeof reset === "boolean") occurred.add("reset")
    if ((node.log.entries[node.commitIndex - 1]?.command ?? null) !== null) occurred.add("commit")
    const isOld = ({ term, command }: Entry): boolean => command !== null && term < node.currentTerm
    if (node.role === "leader" && event.type === "RequestVoteResponse" && node.log.entries.some(isOld))
      occurred.add("succession")
    if (isFromLeader(event, node.currentTerm) && (added.at(-1)?.term ?? Infinity) < event.term)
      occurred.add("old entries")
  }
}

function startCall(id: ServerId, servers: readonly ServerId[], disk: Disk): Call {
  return { call: "start", id, servers, disk, maxEntries: maxEntries[servers.indexOf(id) % maxEntries.length] ?? 1 }
}

/**
 * Returns `null` if the server is not to see the event. In many designs, a follower has no heartbeat timer and a leader no
 * election timer, and a follower may pass a command on to the leader, which clients here would take for a refusal.
 */
function callFor({ id, role }: RaftNode, event: RaftEvent, { heard }: Life, commands: Commands): Call | null {
  switch (event.type) {
    case "electionTimeout":
      return role === "leader" ? null : { call: "timeout", id }
    case "heartbeatTimeout":
      return role === "leader" ? { call: "heartbeat", id } : null
    case "propose":
      return role === "leader" ? { call: "propose", id, command: commands.encode(event.command) } : null
    default:
      if ("serial" in event && Number(event.serial) <= (heard[event.from] ?? 0)) return null
      return { call: "receive", id, from: event.from, body: "body" in event ? event.body : null }
  }
}

/** The tools pass a message on without looking at more than its type and addresses. Whatever shows one asks for its `text`. */
const toEffect = (message: OpaqueMessage): Effect => ({ type: "send", message: message as unknown as Message })

const diskAfter = (disk: Disk, { save }: Reply): Pick<Life, "disk"> => ({ disk: save ? { ...disk, ...save } : disk })

/** For an adapter that does not report its timer: Figure 2, Rules for Servers. */
function resetsByFigure2(before: RaftNode, event: RaftEvent, { role, currentTerm, votedFor }: RaftNode): boolean {
  const hasVoted = event.type === "RequestVote" && votedFor === event.from
  return hasVoted || isFromLeader(event, currentTerm) || (before.role === "leader" && role !== "leader")
}

/** Compares the commands that the Raft has applied with the committed commands that come next in its log. */
function applying(
  applied: number,
  node: RaftNode,
  { apply }: Reply,
  commands: Commands,
): Pick<Life, "applied" | "misapplied"> {
  const { id, log, commitIndex } = node
  for (const text of apply ?? []) {
    if (text === null) continue
    while (log.entries[applied]?.command === null) applied++
    const next = applied < commitIndex ? log.entries[applied] : undefined
    if (!next || next.command !== commands.decode(text)) {
      const due = next
        ? `the next command is ${JSON.stringify(next.command)}, in entry ${applied + 1}`
        : `it has no committed command left to apply: its commit index is ${commitIndex}`
      return { applied, misapplied: `${id} applied ${JSON.stringify(text)}, but ${due}` }
    }
    applied++
  }
  return { applied, misapplied: null }
}

/**
 * A client is told that its command was refused unless it appears in the log at once. If it appeared later, the
 * Raft would be blamed for running a refused command. @returns the commands refused so far
 */
function refusedAfter(
  refused: readonly Json[],
  proposed: Json | undefined,
  { node, added }: Observed,
  call: string,
): readonly Json[] {
  if (node.role !== "leader") return []
  if (proposed !== undefined)
    return added.some(({ command }) => command === proposed) ? refused : [...refused, proposed]
  if (!added.some(({ command }) => refused.includes(command))) return refused
  throw new AdapterError(call, "appends a command from an earlier `propose`", "Let a leader append before you reply.")
}
