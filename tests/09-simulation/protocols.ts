import type { RaftEvent } from "../../projects/03-planning/contract.ts"
import type { SimulateOptions } from "../../projects/09-simulation/contract.ts"
import { logOf } from "../raft/build.ts"
import { lastIndex } from "../raft/reference.ts"
import {
  applyAtOnce,
  counter,
  gossip,
  note,
  instantApplier,
  reset,
  saving,
  sender,
  silent,
  stepsOf,
  toy,
} from "./toys.ts"

const heartbeatEvent = "heartbeatTimeout"
const noteEvent = "RequestVoteResponse"
const roles = ["follower", "candidate", "leader"] as const
const leading = { role: "leader", leader: "n1" } as const
const following = { role: "follower", leader: null } as const

export interface Protocol {
  /** A description for failure messages. */
  readonly what: string
  readonly node: SimulateOptions["node"]
}

const protocol = (what: string, node: Protocol["node"]): Protocol => ({ what, node })

/** Tiny protocols that a simulation runs in place of Raft. */
export const protocols = {
  counter: protocol("servers that only count their steps", counter),
  gossip: protocol("servers that send a message to all others at every heartbeat", gossip),
  changing: protocol(
    "servers whose role changes at every step",
    toy((node) => ({ set: { role: roles[stepsOf(node) % 3] ?? "follower" } })),
  ),
  busy: protocol(
    "servers that change their term, vote, log and role at every heartbeat, but never reset a timer",
    toy((node, { type }) => {
      if (type !== heartbeatEvent) return { set: { role: "candidate" } }
      return { save: true, set: { role: "leader", leader: node.id, votedFor: "n1", log: logOf(1) } }
    }),
  ),
  saving: protocol("servers that save something at every heartbeat", saving(heartbeatEvent)),
  resetting: protocol("servers that reset their election timers at every heartbeat", resetting(heartbeatEvent)),
  renewing: protocol(
    "servers that reset their election timers at every election timeout",
    resetting("electionTimeout"),
  ),
  resetting2nd: protocol(
    "servers that reset their election timers at every other heartbeat",
    toy(({ votesGranted }, { type }) => {
      if (type !== heartbeatEvent) return undefined
      const isSecond = votesGranted.length === 1
      return { set: { votesGranted: isSecond ? [] : ["n1"] }, effects: isSecond ? [reset] : [] }
    }),
  ),
  savingAndResetting: protocol(
    "servers that save something and reset their election timers at every heartbeat",
    toy((_, { type }) => (type === heartbeatEvent ? { save: true, effects: [reset] } : undefined)),
  ),
  sender: protocol("n1 sends a message to n2 and n3 at every heartbeat", sender("n2", "n3")),
  savingSender: protocol(
    "n1 saves something at every heartbeat and then sends a message to n2",
    toy(({ id }, { type }) => {
      return id === "n1" && type === heartbeatEvent ? { save: true, send: [note("n1", "n2", 1)] } : undefined
    }),
  ),
  senderToSaver: protocol("n1 sends a message to n2 at every heartbeat, and n2 saves what it receives", (id) =>
    id === "n1" ? sender("n2") : saving(noteEvent),
  ),

  instant: protocol("servers that apply each proposal immediately", instantApplier),
  silent: protocol("servers that lead and accept every proposal, but never apply any", silent),
  answering5th: protocol(
    "a leader that applies every fifth proposal and ignores the others",
    toy((node, event) => {
      // The number of proposals so far is kept in `matchIndex`.
      const asked = (node.matchIndex.asked ?? 0) + (event.type === "propose" ? 1 : 0)
      const reaction = asked % 5 === 0 ? applyAtOnce(node, event) : undefined
      return { ...reaction, set: { ...reaction?.set, ...leading, matchIndex: { asked } } }
    }),
  ),
  ignoringC1: protocol("a leader that applies all proposals except those from client c1", ignoring("c1")),
  ignoringC3: protocol("a leader that applies all proposals except those from client c3", ignoring("c3")),
  late: protocol(
    "servers that apply entries only at their heartbeats",
    toy((node, event) => {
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
    toy(({ id }, { type }) => {
      return type === "propose" ? { effects: [{ type: "refused", leader: id === "n1" ? "n2" : "n1" }] } : undefined
    }),
  ),
  refusing: protocol(
    "servers that refuse every proposal without naming a leader",
    toy((_, { type }) => (type === "propose" ? { effects: [{ type: "refused", leader: null }] } : undefined)),
  ),

  leading: protocol(
    "servers that lead from their first event onwards",
    toy(() => ({ set: leading })),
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
    toy(({ currentTerm }) => ({ set: currentTerm === 0 ? { ...leading, currentTerm: 1 } : {} })),
  ),
  leadingBy4: protocol(
    "n1 leads for four heartbeats, follows for four, and so on",
    toy((node, { type }) => {
      if (type !== heartbeatEvent || node.id !== "n1") return undefined
      return { set: stepsOf(node) % 8 < 4 ? leading : following }
    }),
  ),

  doubling: protocol("n1 sends a message to n2 at every heartbeat; each message gets two replies", answering(2)),
  endless: protocol("n1 sends a message to n2 at every heartbeat; each message gets one reply", answering(1)),
  sending3000: protocol(
    "n1 sends 3,000 messages to n2 at every heartbeat",
    toy(({ id }, { type }) => {
      if (id !== "n1" || type !== heartbeatEvent) return undefined
      return { send: Array.from({ length: 3_000 }, (_, i) => note("n1", "n2", i)) }
    }),
  ),
}

function resetting(at: RaftEvent["type"]) {
  return toy((_, { type }) => ({ effects: type === at ? [reset] : [] }))
}

function ignoring(client: string) {
  return toy((node, event) => {
    const isIgnored = event.type === "propose" && JSON.stringify(event.command).includes(`"${client}-`)
    const reaction = isIgnored ? undefined : applyAtOnce(node, event)
    return { ...reaction, set: { ...reaction?.set, ...leading } }
  })
}

function leadingAt(isLeader: (step: number) => boolean) {
  return toy((node) => ({ set: isLeader(stepsOf(node)) ? leading : following }))
}

function answering(times: number) {
  return toy(({ id }, { type }) => {
    if (type === heartbeatEvent && id !== "n1") return undefined

    const count = type === heartbeatEvent ? 1 : times
    const peer = id === "n1" ? "n2" : "n1"
    return { send: Array.from({ length: count }, (_, i) => note(id, peer, i)) }
  })
}
