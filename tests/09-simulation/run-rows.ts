import { same } from "#suite"
import type { Fault, SimulateOptions, Workload } from "../../projects/09-simulation/contract.ts"
import { phrasesOf, unreadable, type Phrase } from "../raft/notation.ts"
import { checksOf, reader } from "../raft/rows.ts"
import { protocolOf } from "./protocols.ts"
import { always, distributionOf, linesOf, run, times, type Run } from "./runs.ts"

/**
 * Simulation checks, written as rows: a protocol | options and faults | the expected result.
 *
 *     counter | heartbeat 100, crash n1 250-550, duration 790 | n1 heartbeatTimeout 100 200 650 750, n2 steps 100 200 .. 700
 *
 * - Protocols are in `protocols.ts`. Times are in milliseconds; `5-9` is any time from 5 to 9; `100 200 .. 700` continues in equal steps.
 * - Options are named as in the contract. By default, three servers run for a second, latency is 5, and nothing else happens.
 *   `clients`, `think`, `patience` and `until` configure clients; by default, there is one client, which thinks for 50 ms.
 * - A fault's last value is its time span: from 300 to 600, `slowDisk n1 100 300-600` makes n1's saves take 100 ms longer, and
 *   `drift n1 2 300-600` makes its timers twice as fast.
 * - The result: when a server handled events of one kind (`n1 propose 60`) or of any kind (`n1 steps`), and the phrases in `claims`.
 */
export const runRow = reader(([name = "", options = "", expected = ""]) => {
  const [what, node] = protocolOf(name)
  const result = run({ node, ...phrasesOf(options).reduce(withOption, {}) })
  for (const [phrase, values] of phrasesOf(expected)) {
    const claim = claims[phrase]
    const [event = "", ...at] = values
    const got = claim ? claim(result, values) : times(result, phrase, event === "steps" ? undefined : eventOf(event))
    const exact = got.map((each) => (typeof each === "number" ? Number(each.toFixed(6)) : each))
    const label = claim ? phrase : `${phrase}: when it handled ${event}`
    same(exact, filled(claim ? values : at), `${what}\n${options}\n${label}`)
  }
})

export const runRows = checksOf(runRow)

const events = ["heartbeatTimeout", "electionTimeout", "propose", "RequestVoteResponse"] as const
const eventOf = (name: string) =>
  events.find((each) => each === name) ?? unreadable(name, `steps, ${events.join(", ")}`)

/** Parses numbers and fills gaps: `100 200 .. 500` is 100, 200, 300, 400, 500. */
function filled(values: readonly string[]): readonly unknown[] {
  const dots = values.indexOf("..")
  if (dots === -1) return values.map((value) => (/^\d/.test(value) && !value.includes("=") ? Number(value) : value))
  const [from = 0, next = 0, last = 0] = [dots - 2, dots - 1, dots + 1].map((i) => Number(values[i]))
  const between = Array.from(
    { length: Math.round((last - next) / (next - from)) - 1 },
    (_, i) => next + (i + 1) * (next - from),
  )
  return filled([...values.slice(0, dots), ...between.map(String), ...values.slice(dots + 1)])
}

/** Other claims a row can make about a simulation. */
const claims: Readonly<Record<string, (result: Run, values: readonly string[]) => readonly unknown[]>> = {
  missed: ({ events }) => linesOf(events, "missed").map(({ at, why }) => `${at}=${why}`),
  violation: ({ violation }) => (violation ? [violation.at, ...violation.property.split(" ")] : []),
  ends: ({ events }) => [events.at(-1)?.at],
  invoked: ({ history }) => history.map(({ invoked }) => invoked),
  returned: ({ history }) => history.map(({ returned }) => returned ?? "never"),
  /** The results that clients received for their `cas` requests. */
  learned: ({ history }) => history.flatMap((each) => (each.type === "cas" && each.done !== null ? [each.done] : [])),
  answered: ({ statistics }) => [statistics.operations.answered],
  gaveUp: ({ statistics }) => [statistics.operations.gaveUp],
  elections: ({ statistics }) => statistics.elections,
  unavailable: ({ statistics }) => [statistics.unavailable],
  /** The directions in which nothing arrived at the given time. */
  silentAt: (result, [at = ""]) => [Number(at), ...silent(result, Number(at))],
}

function silent({ events }: Run, at: number): readonly string[] {
  const steps = linesOf(events, "step")
  const sent = new Map(steps.flatMap((step) => step.sent.map(({ id, message }) => [id, message.from] as const)))
  const heard = steps
    .filter((step) => step.at === at)
    .map((step) => `${sent.get(step.message ?? 0) ?? ""}>${step.server}`)
  const servers = [...new Set(steps.map(({ server }) => server))].toSorted()
  const ways = servers.flatMap((from) => servers.filter((to) => to !== from).map((to) => `${from}>${to}`))
  return ways.filter((way) => !heard.includes(way))
}

// ---- Options. -----------------------------------------------------------------------------------------------------------

type Options = Partial<SimulateOptions> & { readonly faults?: readonly Fault[]; readonly workload?: Partial<Workload> }

/** One client, which thinks for 50 ms. */
export const one: Partial<Workload> = { clients: 1, keys: 1, think: always(50), patience: 500, until: 1_000_000 }

function withOption(all: Options, [name, values]: Phrase): Options {
  const [value = ""] = values
  switch (name) {
    case "servers":
    case "duration":
    case "recovery":
      return { ...all, [name]: Number(value) }
    case "disk":
      return { ...all, disk: distributionOf(value) }
    case "heartbeat":
      return { ...all, timers: { ...all.timers, heartbeat: Number(value) } }
    case "election":
      return { ...all, timers: { ...all.timers, election: distributionOf(value) } }
    case "latency":
      return { ...all, network: { ...all.network, latency: distributionOf(value) } }
    case "loss":
    case "duplicate":
      return { ...all, network: { latency: always(5), ...all.network, [name]: Number(value) } }
    case "clients":
    case "patience":
    case "until":
      return { ...all, workload: { ...one, ...all.workload, [name]: Number(value) } }
    case "writes": // only writes reveal which client sent the request, through the value written
      return { ...all, workload: { ...one, ...all.workload, mix: { read: 0, write: 1, cas: 0 } } }
    case "think":
      return { ...all, workload: { ...one, ...all.workload, think: distributionOf(value) } }
    default:
      return { ...all, faults: [...(all.faults ?? []), faultOf(name, values)] }
  }
}

function faultOf(kind: string, values: readonly string[]): Fault {
  const [from = 0, to = 0] = values.at(-1)?.split("-").map(Number) ?? []
  const time = { at: from, for: to - from }
  const [server = "", value = ""] = values
  switch (kind) {
    case "crash":
    case "pause":
      return { kind, server, ...time }
    case "slowDisk":
      return { kind, server, extra: distributionOf(value), ...time }
    case "drift":
      return { kind, server, rate: Number(value), ...time }
    case "partition":
      return { kind, inside: values.slice(0, -1), ...time }
    case "oneWay": {
      const [senders = "", receivers = ""] = server.split(">")
      return { kind, from: senders.split("+"), to: receivers.split("+"), ...time }
    }
    default:
      return unreadable(kind, "an option of `simulate`, or a kind of fault")
  }
}
