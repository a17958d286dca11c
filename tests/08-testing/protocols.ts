import type { Raft } from "../../projects/08-testing/contract.ts"
import { natural, unreadable } from "../raft/notation.ts"
import { toy } from "../raft/toy.ts"
import { correct, withBugs } from "./rafts.ts"
import * as toys from "./toys.ts"

/** Protocols, keyed by the names used in rows, each with a description for failure messages. `n` is the number after the name. */
const protocols: Readonly<Record<string, readonly [what: string, raft: Raft | ((n: number) => Raft)]>> = {
  idlers: ["servers that do nothing", toy(() => undefined)],
  clocks: ["servers that count their timeouts as terms and send nothing", toys.clocks],
  counters: ["servers that count heartbeats up to n and forget the count when they crash", toys.counters],
  rings: ["servers that count heartbeats up to n - 1, then wrap around to 0", toys.rings],
  jumpers: ["servers that count heartbeats up to 9; a timeout takes them from 2 to 7", toys.jumpers],
  resetters: ["servers that count timeouts up to 2 and reset their timers on each heartbeat", toys.resetters],
  commandLoggers: ["servers that log every command and send nothing", toys.commandLoggers],
  timeoutLoggers: ["servers that log heartbeats and timeouts, three at most", toys.timeoutLoggers],
  callers: ["servers that request votes from all others on a timeout and remember who asked them", toys.callers],
  throwers: ["servers that throw when they are asked for a vote after two heartbeats", toys.throwers],
  relays: ["servers that forward a message to the next server, n times", toys.relays],
  pingPong: ["servers that send a message back and forth n times", toys.pingPong],
  roleTogglers: ["servers that alternate between leader and follower in the same term", toys.roleTogglers],
  pollers: ["servers that remember who sent a heartbeat and who replied", toys.pollers],
  voteAnnouncers: ["servers that grant every vote and tell all others about each vote received", toys.voteAnnouncers],
  random: ["a random protocol (seed n)", toys.randomProtocol],
  correct: ["a correct Raft (ours)", correct],
}

const wrong = await withBugs("commit-old-term vote-twice count-refusals commit-self-only vote-any-log")

/** @param name  a key of `protocols`, or the id of a planted bug */
export function protocolOf(name: string, n?: string): readonly [what: string, raft: Raft] {
  const bug = wrong.find(({ id }) => id === name)
  if (bug) return [`planted: ${name}`, bug.raft]
  const [what, raft] = protocols[name] ?? unreadable(name, `${Object.keys(protocols).join(", ")}, or a planted bug`)
  return typeof raft === "function" ? [`${what}; n is ${n}`, raft(natural(n))] : [what, raft]
}
