/**
 * The named toy protocols that the tests of `simulate` use. `toy-protocols.ts` has their building blocks. To *save* is
 * to change persistent state, which the simulator must then write to its disk.
 */
import type { RaftEvent } from "../../../projects/03-planning/contract.ts"
import type { SimulateOptions } from "../../../projects/09-simulation/contract.ts"
import { logOf } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import {
  applyAtOnce,
  counter,
  gossip,
  numberedMessage,
  instantApplier,
  reset,
  raftThatSavesOn,
  sender,
  neverApplying,
  stepsOf,
  toyProtocol,
} from "./toy-protocols.ts"

const heartbeatEvent = "heartbeatTimeout"
const messageEvent = "RequestVoteResponse"
const roles = ["follower", "candidate", "leader"] as const
const leading = { role: "leader", leader: "n1" } as const
const following = { role: "follower", leader: null } as const

export interface Protocol {
  /** A description for failure messages. */
  readonly description: string
  readonly node: SimulateOptions["node"]
}

const protocol = (description: string, node: Protocol["node"]): Protocol => ({ description, node })

/** The toy protocols that a simulation runs in place of Raft. */
export const protocols = {
  counter: protocol("servers that only count their steps", counter),
  gossip: protocol("servers that send a message to all others at every heartbeat", gossip),
  changingRoles: protocol(
    "servers whose role changes at every step",
    toyProtocol((node) => ({ set: { role: roles[stepsOf(node) % 3] ?? "follower" } })),
  ),
  changingState: protocol(
    "servers that change their term, vote, log and role at every heartbeat, but never reset a timer",
    toyProtocol((node, { type }) => {
      if (type !== heartbeatEvent) return { set: { role: "candidate" } }
      return { save: true, set: { role: "leader", leader: node.id, votedFor: "n1", log: logOf(1) } }
    }),
  ),
  saving: protocol("servers that save something at every heartbeat", raftThatSavesOn(heartbeatEvent)),
  resetting: protocol("servers that reset their election timers at every heartbeat", resetting(heartbeatEvent)),
  resettingOnTimeout: protocol(
    "servers that reset their election timers at every election timeout",
    resetting("electionTimeout"),
  ),
  resettingEveryOtherHeartbeat: protocol(
    "servers that reset their election timers at every other heartbeat",
    toyProtocol(({ votesGranted }, { type }) => {
      if (type !== heartbeatEvent) return undefined
      const isSecond = votesGranted.length === 1
      return { set: { votesGranted: isSecond ? [] : ["n1"] }, effects: isSecond ? [reset] : [] }
    }),
  ),
  savingAndResetting: protocol(
    "servers that save something and reset their election timers at every heartbeat",
    toyProtocol((_, { type }) => (type === heartbeatEvent ? { save: true, effects: [reset] } : undefined)),
  ),
  sender: protocol("n1 sends a message to n2 and n3 at every heartbeat", sender("n2", "n3")),
  savingSender: protocol(
    "n1 saves something at every heartbeat and then sends a message to n2",
    toyProtocol(({ id }, { type }) => {
      return id === "n1" && type === heartbeatEvent ? { save: true, send: [numberedMessage("n1", "n2", 1)] } : undefined
    }),
  ),
  senderToSaver: protocol("n1 sends a message to n2 at every heartbeat, and n2 saves what it receives", (id) =>
    id === "n1" ? sender("n2") : raftThatSavesOn(messageEvent),
  ),

  applyingAtOnce: protocol("servers that apply each proposal immediately", instantApplier),
  neverApplying: protocol("servers that lead and accept every proposal, but never apply any", neverApplying),
  applyingEvery5th: protocol(
    "a leader that applies every fifth proposal and ignores the others",
    toyProtocol((node, event) => {
      // The number of proposals so far is kept in `matchIndex`.
      const proposals = (node.matchIndex.proposals ?? 0) + (event.type === "propose" ? 1 : 0)
      const reaction = proposals % 5 === 0 ? applyAtOnce(node, event) : undefined
      return { ...reaction, set: { ...reaction?.set, ...leading, matchIndex: { proposals } } }
    }),
  ),
  ignoringC1: protocol("a leader that applies all proposals except those from client c1", ignoring("c1")),
  ignoringC3: protocol("a leader that applies all proposals except those from client c3", ignoring("c3")),
  applyingAtHeartbeat: protocol(
    "servers that apply entries only at their heartbeats",
    toyProtocol((node, event) => {
      if (event.type === "propose") {
        const { effects = [], set = {} } = applyAtOnce(node, event) ?? {}
        return { set, effects: effects.filter(({ type }) => type === "accepted") }
      }

      const entries = node.log.entries.slice(node.lastApplied)
      return {
        set: { lastApplied: lastIndex(node.log) },
        effects: entries.map((entry, i) => ({ type: "apply", index: node.lastApplied + i + 1, entry })),
      }
    }),
  ),
  redirecting: protocol(
    "two servers that refuse every proposal and redirect to each other",
    toyProtocol(({ id }, { type }) => {
      return type === "propose" ? { effects: [{ type: "refused", leader: id === "n1" ? "n2" : "n1" }] } : undefined
    }),
  ),
  refusing: protocol(
    "servers that refuse every proposal without naming a leader",
    toyProtocol((_, { type }) => (type === "propose" ? { effects: [{ type: "refused", leader: null }] } : undefined)),
  ),

  leading: protocol(
    "servers that lead from their first event onwards",
    toyProtocol(() => ({ set: leading })),
  ),
  leadingAt13: protocol(
    "servers that lead only from event 13 to event 14",
    leadingAt((step) => step === 12),
  ),
  leadingFrom16: protocol(
    "servers that lead from their 16th event onwards",
    leadingAt((step) => step >= 15),
  ),
  leadingOnce: protocol(
    "servers that lead from their first event onwards, but never lead again after a crash",
    toyProtocol(({ currentTerm }) => ({ set: currentTerm === 0 ? { ...leading, currentTerm: 1 } : {} })),
  ),
  leadingFor4Heartbeats: protocol(
    "n1 leads for four heartbeats, follows for four, and so on",
    toyProtocol((node, { type }) => {
      if (type !== heartbeatEvent || node.id !== "n1") return undefined
      return { set: stepsOf(node) % 8 < 4 ? leading : following }
    }),
  ),

  doublingMessages: protocol(
    "n1 sends a message to n2 at every heartbeat; each message gets two replies",
    answering(2),
  ),
  endlessExchange: protocol("n1 sends a message to n2 at every heartbeat; each message gets one reply", answering(1)),
  sending3000: protocol(
    "n1 sends 3,000 messages to n2 at every heartbeat",
    toyProtocol(({ id }, { type }) => {
      if (id !== "n1" || type !== heartbeatEvent) return undefined
      return { send: Array.from({ length: 3_000 }, (_, i) => numberedMessage("n1", "n2", i)) }
    }),
  ),
}

/** Servers that reset their election timers on every event of the type `at`. */
function resetting(at: RaftEvent["type"]) {
  return toyProtocol((_, { type }) => ({ effects: type === at ? [reset] : [] }))
}

/** A leader that applies all proposals except those from `client`, whose written values begin with its name. */
function ignoring(client: string) {
  return toyProtocol((node, event) => {
    const isIgnored = event.type === "propose" && JSON.stringify(event.command).includes(`"${client}-`)
    const reaction = isIgnored ? undefined : applyAtOnce(node, event)
    return { ...reaction, set: { ...reaction?.set, ...leading } }
  })
}

/** Servers that lead after exactly those steps for which `isLeader` is true. Steps are counted from 0. */
function leadingAt(isLeader: (stepIndex: number) => boolean) {
  return toyProtocol((node) => ({ set: isLeader(stepsOf(node)) ? leading : following }))
}

/** n1 sends a message to n2 at every heartbeat, and both servers reply `times` times to every message. */
function answering(times: number) {
  return toyProtocol(({ id }, { type }) => {
    if (type === heartbeatEvent && id !== "n1") return undefined

    const count = type === heartbeatEvent ? 1 : times
    const peer = id === "n1" ? "n2" : "n1"
    return { send: Array.from({ length: count }, (_, i) => numberedMessage(id, peer, i)) }
  })
}
