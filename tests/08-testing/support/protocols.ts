/** The protocols that the tests of the model checker explore, each with a description for failure messages. */
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { toyProtocol } from "../../support/protocols/toy-protocol.ts"
import { referenceRaft, mutantsWithBugs } from "../../support/protocols/rafts.ts"
import * as toyProtocols from "./toy-protocols.ts"

export interface Protocol {
  /** A description for failure messages. */
  readonly description: string
  readonly raft: Raft
}

const protocol = (description: string, raft: Raft): Protocol => ({ description, raft })

/** Like `protocol`, for a protocol that takes a number. The description refers to that number as n. */
const withNumber = (description: string, make: (n: number) => Raft) => (n: number) =>
  protocol(`${description}; n is ${n}`, make(n))

/** The toy protocols that the model checker explores in place of Raft, and the reference Raft. */
export const protocols = {
  idlers: protocol(
    "servers that do nothing",
    toyProtocol(() => undefined),
  ),
  timeoutCounters: protocol(
    "servers that count their timeouts as terms and send nothing",
    toyProtocols.timeoutCounters,
  ),
  heartbeatCounters: withNumber(
    "servers that count heartbeats up to n and forget the count when they crash",
    toyProtocols.heartbeatCounters,
  ),
  wrappingCounters: withNumber(
    "servers that count heartbeats up to n - 1, then wrap around to 0",
    toyProtocols.wrappingCounters,
  ),
  jumpingCounters: protocol(
    "servers that count heartbeats up to 9; a timeout takes them from 2 to 7",
    toyProtocols.jumpingCounters,
  ),
  timerResetters: protocol(
    "servers that count timeouts up to 2 and reset their timers on each heartbeat",
    toyProtocols.timerResetters,
  ),
  commandLoggers: protocol("servers that log every command and send nothing", toyProtocols.commandLoggers),
  timeoutLoggers: protocol("servers that log heartbeats and timeouts, three at most", toyProtocols.timeoutLoggers),
  voteRequesters: protocol(
    "servers that request votes from all others on a timeout and remember who asked them",
    toyProtocols.voteRequesters,
  ),
  throwingVoters: protocol(
    "servers that throw when they are asked for a vote after two heartbeats",
    toyProtocols.throwingVoters,
  ),
  relays: withNumber("servers that forward a message to the next server, n times", toyProtocols.relays),
  pingPong: withNumber("servers that send a message back and forth n times", toyProtocols.pingPong),
  roleTogglers: protocol(
    "servers that alternate between leader and follower in the same term",
    toyProtocols.roleTogglers,
  ),
  heartbeatRecorders: protocol(
    "servers that remember who sent a heartbeat and who replied",
    toyProtocols.heartbeatRecorders,
  ),
  voteAnnouncers: protocol(
    "servers that grant every vote and tell all others about each vote received",
    toyProtocols.voteAnnouncers,
  ),
  random: withNumber("a random protocol (seed n)", toyProtocols.randomProtocol),
  correct: protocol("the reference Raft", referenceRaft),
}

const bugs = ["commit-old-term", "vote-twice", "count-refusals", "commit-self-only", "vote-any-log"] as const
const buggyRafts = await mutantsWithBugs(bugs)

/** The reference Raft with a planted bug. */
export function protocolWithBug(id: (typeof bugs)[number]): Protocol {
  const bug = buggyRafts.find((loaded) => loaded.id === id)
  if (!bug) throw new Error(`${id} was not loaded`)
  return protocol(`planted bug: ${id}`, bug.raft)
}
