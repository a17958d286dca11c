import type { Raft } from "../../projects/08-testing/contract.ts"
import { toy } from "../raft/toy.ts"
import { correct, withBugs } from "./rafts.ts"
import * as toys from "./toys.ts"

export interface Protocol {
  /** A description for failure messages. */
  readonly what: string
  readonly raft: Raft
}

const protocol = (what: string, raft: Raft): Protocol => ({ what, raft })

/** For a protocol with a parameter, which its description calls n. */
const withNumber = (what: string, make: (n: number) => Raft) => (n: number) => protocol(`${what}; n is ${n}`, make(n))

/** Tiny protocols that a search explores in place of Raft, and the reference Raft. */
export const protocols = {
  idlers: protocol(
    "servers that do nothing",
    toy(() => undefined),
  ),
  clocks: protocol("servers that count their timeouts as terms and send nothing", toys.clocks),
  counters: withNumber("servers that count heartbeats up to n and forget the count when they crash", toys.counters),
  rings: withNumber("servers that count heartbeats up to n - 1, then wrap around to 0", toys.rings),
  jumpers: protocol("servers that count heartbeats up to 9; a timeout takes them from 2 to 7", toys.jumpers),
  resetters: protocol("servers that count timeouts up to 2 and reset their timers on each heartbeat", toys.resetters),
  commandLoggers: protocol("servers that log every command and send nothing", toys.commandLoggers),
  timeoutLoggers: protocol("servers that log heartbeats and timeouts, three at most", toys.timeoutLoggers),
  callers: protocol(
    "servers that request votes from all others on a timeout and remember who asked them",
    toys.callers,
  ),
  throwers: protocol("servers that throw when they are asked for a vote after two heartbeats", toys.throwers),
  relays: withNumber("servers that forward a message to the next server, n times", toys.relays),
  pingPong: withNumber("servers that send a message back and forth n times", toys.pingPong),
  roleTogglers: protocol("servers that alternate between leader and follower in the same term", toys.roleTogglers),
  pollers: protocol("servers that remember who sent a heartbeat and who replied", toys.pollers),
  voteAnnouncers: protocol(
    "servers that grant every vote and tell all others about each vote received",
    toys.voteAnnouncers,
  ),
  random: withNumber("a random protocol (seed n)", toys.randomProtocol),
  correct: protocol("a correct Raft (ours)", correct),
}

const bugs = ["commit-old-term", "vote-twice", "count-refusals", "commit-self-only", "vote-any-log"] as const
const buggyRafts = await withBugs(bugs)

/** The reference Raft with a planted bug. */
export function planted(id: (typeof bugs)[number]): Protocol {
  const bug = buggyRafts.find((loaded) => loaded.id === id)
  if (!bug) throw new Error(`${id} was not loaded`)
  return protocol(`planted: ${id}`, bug.raft)
}
