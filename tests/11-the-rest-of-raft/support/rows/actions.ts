/**
 * Plays the events of a row, and defines the actions that a row can name. An action, such as `partition` or `elect`, is
 * something that the test does to the cluster, beyond delivering one event. `rows.ts` explains the notation.
 */
import { fail, resetCallTrace, assertEqual } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect, FullMessage, InstallSnapshot } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { successReply, refusalReply, sentOfType, vote } from "../../../support/raft/build.ts"
import {
  natural,
  indexAndTermOf,
  lookUp,
  oneOf,
  readWords,
  serverId,
  isServerId,
  unreadable,
  type Words,
} from "../../../support/tables/words.ts"
import { configurationsIn } from "../configurations.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import { messageTypes } from "../driver/inputs.ts"
import type { RecentEvents } from "../driver/recent-events.ts"
import { parseEvents, handleText } from "./notation.ts"

/** Matches `3x: propose then heartbeat`, a cell that is repeated. */
const repeatedCell = /^(?<rounds>[1-9]\d*)x: (?<text>.+)$/

/** Matches `3x n2 electionTimeout`. The count and the server are optional. */
const eventPattern = /^(?:(?<times>[1-9]\d*)x )?(?:(?<target>n\d|all) )?(?<event>.+)$/

const actionOnNetwork = /^(settle|partition|heal|lose|duplicate|deliverExcept)\b/

/** Plays the events in a cell, and records their results in `row`. */
export function playCell(row: RecentEvents, cell: string): void {
  row.begin()
  if (cell !== "") resetCallTrace()

  const { rounds = "1", text = cell } = repeatedCell.exec(cell)?.groups ?? {}
  const events = text.split(" then ").filter((event) => event !== "")
  for (let round = 0; round < natural(rounds); round++) {
    for (const event of events) playEvent(row, event)
  }
}

function playEvent(row: RecentEvents, text: string): void {
  const { times = "1", target, event = "" } = eventPattern.exec(text)?.groups ?? {}
  const ids = target === "all" ? row.cluster.ids : [target ?? "n1"]
  if (target !== undefined && actionOnNetwork.test(event)) unreadable(text, "no server before an action on the network")

  for (let time = 0; time < natural(times); time++) {
    for (const id of ids) handle(row, id, event)
  }
}

function handle(row: RecentEvents, id: ServerId, text: string): void {
  const [name = "", ...values] = text.trim().split(/\s+/)
  const action = lookUp(actions, name)
  if (!action) {
    for (const event of parseEvents(text, row.cluster, id)) row.handle(id, event)
    return
  }

  const effects = readWords({ name, values }, (words) => action(row.cluster, id, words))
  if (effects) row.addEffects(name === "has" ? "n1" : id, effects)
}

type Action = (cluster: FullCluster, id: ServerId, words: Words) => readonly FullEffect[] | undefined

/** Turns a function that returns nothing into an `Action`. The row's results do not see the effects that it causes. */
const withoutEffects =
  (action: (...args: Parameters<Action>) => void): Action =>
  (...args) => {
    action(...args)
    return undefined
  }

/** The actions, by their first word in a row. Each gets the server that the row names, and the remaining words. */
const actions: Readonly<Record<string, Action>> = {
  /** Fires the minimum election timeout, and then the election timeout. */
  timeout: (cluster, id) => cluster.timeout(id),

  /** Sends a read, optionally with a time. If the read's round has not started yet, a heartbeat starts it. */
  read: (cluster, id, words) => {
    const effects = cluster.read(id, words.takeOptional(natural))
    const hasStarted =
      cluster.machines.readResults.has(cluster.reads) || cluster.inFlight.some(({ type }) => type === "Confirm")
    return hasStarted ? effects : [...effects, ...cluster.heartbeat(id)]
  },

  /**
   * `answered heartbeat`: fires the heartbeat timer, and answers each AppendEntries without entries with a success. A
   * leader may send new entries only after such a reply, and project 5 allows that.
   */
  answered: (cluster, id, words) => {
    words.expect("heartbeat")

    const effects = cluster.heartbeat(id)
    const empty = sentOfType(effects, "AppendEntries").filter(({ entries }) => entries.length === 0)
    const replies = empty.map(({ to, term, prevLogIndex }) =>
      successReply({ from: to, to: id, term, matchIndex: prevLogIndex }),
    )
    return [...effects, ...replies.flatMap((reply) => cluster.handle(id, reply))]
  },

  /** The server learns that another server is in a newer term. */
  deposed: (cluster, id) =>
    cluster.handle(id, vote({ from: "n3", to: id, term: cluster.node(id).currentTerm + 1, voteGranted: false })),
  /** `compact 3`: the server compacts its log up to that index (default: lastApplied). */
  compact: (cluster, id, words) => cluster.compact(id, words.takeOptional(natural)),

  /** `n2 has 5`: n2 replies to n1 as if it had n1's log up to index 5. */
  has: (cluster, id, words) => replyOnBehalfOf(cluster, id, words.take(natural)),

  /** The server is sent a snapshot from the beginning and acknowledges every chunk except the last one. */
  acksChunks: withoutEffects(acknowledgeChunks),

  /** `remainingChunks 7/4`: n2 sends the remaining chunks of that snapshot, after those the server already has. */
  remainingChunks: (cluster, id, words) => sendRemainingChunks(cluster, id, words.take(indexAndTermOf).join("/")),

  /** Fires the heartbeat timer, and delivers messages until none is in flight. */
  heartbeat: withoutEffects((cluster, id) => cluster.heartbeatRounds(id, 1)),
  /** The server times out, and messages are delivered, until it is the leader. */
  elect: withoutEffects((cluster, id) => cluster.elect(id)),
  /** The server crashes, and restarts from its persistent state. */
  restart: withoutEffects((cluster, id) => cluster.restart(id)),
  /** Delivers messages until none is in flight. */
  settle: withoutEffects((cluster) => cluster.settleOrFail()),
  /** `partition n2 n3`: a network partition separates those servers from the others, until `heal`. */
  partition: withoutEffects((cluster, _, words) => cluster.partition(...words.takeSome(serverId))),
  heal: withoutEffects((cluster) => cluster.heal()),

  /** Drops the messages in flight that have the given types or receivers (default: all messages). */
  lose: withoutEffects((cluster, _, words) => {
    const names = words.next === undefined ? [] : words.takeSome(typeOrReceiver)
    cluster.loseWhere(({ type, to }) => names.length === 0 || names.includes(type) || names.includes(to))
  }),

  /** Delivers copies of all messages in flight, newest first; the originals stay in flight. */
  duplicate: withoutEffects((cluster) => {
    for (let at = cluster.inFlight.length - 1; at >= 0; at--) cluster.deliver(at, { keep: true })
  }),

  /** Delivers all messages in flight, except those with the given types or receivers. */
  deliverExcept: withoutEffects((cluster, _, words) => {
    const names = words.takeSome(typeOrReceiver)
    cluster.deliverWhere(({ type, to }) => !names.includes(type) && !names.includes(to))
  }),

  /** `until 2 configurations`: delivers messages until the server's log has that many configurations. */
  until: withoutEffects((cluster, id, words) => {
    const count = words.take(natural)
    words.take(oneOf(["configuration", "configurations"]))

    for (let i = 0; i < 200 && configurationsIn(cluster.node(id)).length < count; i++) {
      if (cluster.inFlight.length === 0) cluster.heartbeat(id)
      cluster.deliver()
    }
  }),
}

const typeOrReceiver = (word: string): string => (isServerId(word) ? word : oneOf(messageTypes)(word))

/** Removes and returns the oldest message to the given server. */
function takeMessageTo(cluster: FullCluster, id: ServerId): FullMessage | undefined {
  const at = cluster.inFlight.findIndex(({ to }) => to === id)
  const message = cluster.inFlight[at]
  if (message) cluster.lose(at)
  return message
}

/**
 * Replies to n1's messages on behalf of the server `id`, as if that server had n1's log up to the index `end`. Stops
 * after the first successful reply, or when n1 sends a snapshot chunk.
 */
function replyOnBehalfOf(cluster: FullCluster, id: ServerId, end: number): readonly FullEffect[] {
  const effects: FullEffect[] = []
  for (let tries = 0; tries < 60; tries++) {
    const message = takeMessageTo(cluster, id)
    const { currentTerm } = cluster.node("n1")
    if (!message) effects.push(...cluster.heartbeat("n1"))
    if (message?.type === "InstallSnapshot") return effects
    if (message?.type !== "AppendEntries") continue

    const { prevLogIndex, entries } = message
    if (prevLogIndex <= end) {
      const success = successReply({ from: id, to: "n1", term: currentTerm, matchIndex: prevLogIndex + entries.length })
      return [...effects, ...cluster.handle("n1", success)]
    }

    const refusal = { ...refusalReply({ from: id, to: "n1", term: currentTerm }), refusedIndex: prevLogIndex }
    effects.push(...cluster.handle("n1", refusal))
  }

  return fail("wrong-result", `${id} has n1's log up to ${end}, but never receives the entries after that`, {
    scenario: cluster.trace(),
    expected: `${id} to be sent matching entries or an InstallSnapshot`,
    got: "neither",
  })
}

/**
 * Fires n1's heartbeat timer, and returns the snapshot chunk that n1 sends to `id`. Rule 19 lets n1 first send a probe,
 * which asks whether the chunk has arrived. In that case, this function replies that it has not, and returns the chunk
 * that n1 sends next.
 */
function chunkInFlight(cluster: FullCluster, id: ServerId): InstallSnapshot | undefined {
  const [message] = sentOfType(cluster.heartbeat("n1"), "InstallSnapshot", id)
  if (message?.probe === undefined) return message

  const { term, lastIncludedIndex, offset, probe } = message
  const missing = { term, lastIncludedIndex, received: offset, installed: false, probe }
  const effects = cluster.handle("n1", { type: "InstallSnapshotResponse", from: id, to: "n1", ...missing })
  return sentOfType(effects, "InstallSnapshot", id)[0]
}

/**
 * Acknowledges n1's snapshot chunks on behalf of `id` until n1 sends the last one, and checks that they have no gaps.
 */
function acknowledgeChunks(cluster: FullCluster, id: ServerId): void {
  cluster.loseAll()

  let end = 0
  for (let chunks = 0; chunks < 40; chunks++) {
    const message = chunkInFlight(cluster, id)
    if (!message) break
    assertEqual(message.offset, end, `${cluster.trace()}\nwhere the next chunk for ${id} starts`)
    if (message.done) return

    end += message.data.length
    handleText(cluster, "n1", `received ${end}, from ${id}`)
  }

  fail("wrong-result", `${id} acknowledges each chunk of the snapshot, but never receives the last one`, {
    scenario: cluster.trace(),
    expected: "a chunk with `done` set",
    got: "none",
  })
}

/**
 * Sends the server `id` the rest of a snapshot, starting where its last reply says. As in every row, the snapshot has
 * 300 characters by default. A chunk has at most 100.
 */
function sendRemainingChunks(cluster: FullCluster, id: ServerId, indexAndTerm: string): readonly FullEffect[] {
  const effects: FullEffect[] = []
  for (let tries = 0; tries < 5; tries++) {
    const reply = cluster.inFlight.findLast((message) => message.type === "InstallSnapshotResponse")
    if (!reply || reply.installed) break

    const chunk = `${reply.received}-${Math.min(reply.received + 100, 300)}`
    effects.push(...handleText(cluster, id, `InstallSnapshot ${indexAndTerm} ${chunk}`))
  }
  return effects
}
