/**
 * The shorthand for tests of a simulation in which nothing is random. All times are in milliseconds. For example,
 *
 *     assertRun(
 *       protocols.counter,
 *       { heartbeat: 100, duration: 890, faults: [crash("n1", { at: 250, for: 300 })] },
 *       { heartbeatTimeout: { n1: [100, 200, 650, 750, 850], n2: every(100, { from: 100, to: 800 }) } },
 *     )
 *
 * runs a protocol from `protocols.ts` on three servers, of which n1 is down from 250 to 550. n1 and n2 must finish
 * handling a heartbeatTimeout at exactly the times listed. Most of these protocols send only messages that carry
 * nothing but a number, and have the type RequestVoteResponse.
 */
import { assertMatches, assertEqual, show, requireOnlyFields, requireUsage } from "#suite"
import type { Fault, Link, Millis, Operation, Workload } from "../../../projects/09-simulation/contract.ts"
import type { Protocol } from "./protocols.ts"
import { constant, linesOf, neverMs, run, stepTimes, type Run } from "./runs.ts"
import { servers } from "../../support/raft/build.ts"

/** A simulation in which nothing is random. By default, three servers run for a second, and messages take 5 ms. */
interface Setup {
  readonly servers?: number
  readonly duration?: Millis
  /** How long the cluster may take to have a leader after the last fault. */
  readonly recovery?: Millis
  /** The intervals of the two timers. By default, they never fire. */
  readonly heartbeat?: Millis
  readonly election?: Millis
  /** How long it takes to write persistent state to the disk. */
  readonly disk?: Millis
  readonly latency?: Millis
  readonly loss?: number
  readonly duplicate?: number
  /** How the clients differ from `oneClient`. Default: no clients. */
  readonly workload?: Partial<Workload>
  readonly faults?: readonly Fault[]
}

const setupFields: readonly (keyof Setup)[] = [
  "servers",
  "duration",
  "recovery",
  "heartbeat",
  "election",
  "disk",
  "latency",
  "loss",
  "duplicate",
  "workload",
  "faults",
]

/** One client, which thinks for 50 ms. */
export const oneClient: Partial<Workload> = {
  clients: 1,
  keys: 1,
  think: constant(50),
  timeoutMs: 500,
  until: 1_000_000,
}

const events = ["heartbeatTimeout", "electionTimeout", "propose", "RequestVoteResponse"] as const

/** The results that a test can expect of a whole simulation, each with the function that extracts it from a run. */
const measures = {
  /** The messages that did not reach their receiver, because the link was partitioned or the server was down. */
  missed: ({ events }: Run) => linesOf(events, "missed").map(({ at, why }) => ({ at, why })),
  violation: ({ violation }: Run) => violation && { at: rounded(violation.at), property: violation.property },
  /** The time of the trace's last line. */
  ends: ({ events }: Run) => rounded(events.at(-1)?.at ?? 0),
  // When each client request was sent, and when its reply arrived (`null` if it never did).
  invoked: ({ history }: Run) => history.map(({ invoked }) => rounded(invoked)),
  returned: ({ history }: Run) => history.map(({ returned }) => (returned === null ? null : rounded(returned))),
  casResults: ({ history }: Run) => casResultsIn(history),
  answered: ({ statistics }: Run) => statistics.operations.answered,
  gaveUp: ({ statistics }: Run) => statistics.operations.gaveUp,
  // The length of each period without a leader that an election ended, and the total time without a leader.
  elections: ({ statistics }: Run) => statistics.elections.map(rounded),
  unavailable: ({ statistics }: Run) => rounded(statistics.unavailable),
}

type Measures = { readonly [Name in keyof typeof measures]?: Readonly<ReturnType<(typeof measures)[Name]>> }

/** When each server handled events of one type, or of any type (`steps`). */
type Times = Readonly<Partial<Record<(typeof events)[number] | "steps", Readonly<Record<string, readonly Millis[]>>>>>

/** What a test expects of a simulation. Anything that it does not mention is not checked. */
interface RunExpectations extends Measures, Times {
  /** For each given time, the links on which no message arrives then. `n1>n2` is the link from n1 to n2. */
  readonly silentAt?: Readonly<Record<Millis, readonly string[]>>
}

/** The results that clients received for their `cas` requests. */
function casResultsIn(history: readonly Operation[]): readonly boolean[] {
  return history
    .filter((operation) => operation.type === "cas")
    .map(({ done }) => done)
    .filter((done) => done !== null)
}

/**
 * Runs a simulation. `loss`, `duplicate` and `disk` are passed only if given, so that their defaults are checked too.
 */
function runSetup(node: Protocol["node"], setup: Setup): Run {
  const { heartbeat = neverMs, election = neverMs, disk, latency = 5, loss, duplicate, workload, ...rest } = setup

  let network: Partial<Link> = { latency: constant(latency) }
  if (loss !== undefined) network = { ...network, loss }
  if (duplicate !== undefined) network = { ...network, duplicate }

  const options = {
    ...rest,
    node,
    timers: { heartbeat, election: constant(election) },
    network,
    workload: workload ? { ...oneClient, ...workload } : null,
  }
  return run(disk === undefined ? options : { ...options, disk: constant(disk) })
}

export function assertRun({ description, node }: Protocol, setup: Setup, expected: RunExpectations): void {
  requireOnlyFields(setup, setupFields)
  requireOnlyFields(expected, [...events, "steps", ...Object.keys(measures), "silentAt"])
  requireUsage(Object.keys(expected).length > 0, "at least one expectation")

  const result = runSetup(node, setup)
  const scenario = `${description}\n${show(setup)}`

  for (const event of [...events, "steps"] as const) {
    if (!(event in expected)) continue
    requireOnlyFields(expected[event] ?? {}, servers(setup.servers ?? 3))

    for (const [server, at] of Object.entries(expected[event] ?? {})) {
      const got = stepTimes(result, server, event === "steps" ? undefined : event).map(rounded)
      assertEqual(got, at, `${scenario}\n${server}: when it handled ${event}`)
    }
  }

  for (const [name, measure] of Object.entries(measures)) {
    if (name in expected) assertMatches(measure(result), Reflect.get(expected, name), `${scenario}\n${name}`)
  }

  for (const [at, links] of Object.entries(expected.silentAt ?? {})) {
    assertEqual(silentLinks(result, Number(at)), links, `${scenario}\nthe links on which nothing arrives at ${at}`)
  }
}

function rounded(ms: Millis): Millis {
  return Number(ms.toFixed(6))
}

function silentLinks({ events }: Run, at: Millis): readonly string[] {
  const steps = linesOf(events, "step")
  const sent = steps.flatMap((step) => step.sent)
  const senders = new Map(sent.map(({ id, message }) => [id, message.from]))
  const heard = steps
    .filter((step) => step.at === at)
    .map(({ message = 0, server }) => `${senders.get(message) ?? ""}>${server}`)

  const ids = [...new Set(steps.map(({ server }) => server))].toSorted()
  const links = ids.flatMap((from) => ids.filter((to) => to !== from).map((to) => `${from}>${to}`))
  return links.filter((link) => !heard.includes(link))
}
