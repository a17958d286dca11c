import { matches, same, show } from "#suite"
import type { Fault, Millis, Workload } from "../../projects/09-simulation/contract.ts"
import type { Protocol } from "./protocols.ts"
import { always, linesOf, never, run, times, type Run } from "./runs.ts"

/** A simulation in which nothing is random. By default, three servers run for a second, and messages take 5 ms. */
export interface Setup {
  readonly servers?: number
  readonly duration?: Millis
  readonly recovery?: Millis
  readonly heartbeat?: Millis
  readonly election?: Millis
  readonly disk?: Millis
  readonly latency?: Millis
  readonly loss?: number
  readonly duplicate?: number
  /** How the clients differ from `one`. Default: no clients. */
  readonly workload?: Partial<Workload>
  readonly faults?: readonly Fault[]
}

/** One client, which thinks for 50 ms. */
export const one: Partial<Workload> = { clients: 1, keys: 1, think: always(50), patience: 500, until: 1_000_000 }

const events = ["heartbeatTimeout", "electionTimeout", "propose", "RequestVoteResponse"] as const

/** What a check can say about a whole simulation. */
const measures = {
  missed: ({ events }: Run) => linesOf(events, "missed").map(({ at, why }) => ({ at, why })),
  violation: ({ violation }: Run) => violation && { at: rounded(violation.at), property: violation.property },
  ends: ({ events }: Run) => rounded(events.at(-1)?.at ?? 0),
  invoked: ({ history }: Run) => history.map(({ invoked }) => rounded(invoked)),
  returned: ({ history }: Run) => history.map(({ returned }) => (returned === null ? null : rounded(returned))),
  /** The results that clients received for their `cas` requests. */
  learned: ({ history }: Run) =>
    history.flatMap((each) => (each.type === "cas" && each.done !== null ? [each.done] : [])),
  answered: ({ statistics }: Run) => statistics.operations.answered,
  gaveUp: ({ statistics }: Run) => statistics.operations.gaveUp,
  elections: ({ statistics }: Run) => statistics.elections.map(rounded),
  unavailable: ({ statistics }: Run) => rounded(statistics.unavailable),
}

type Measures = { readonly [Name in keyof typeof measures]?: Readonly<ReturnType<(typeof measures)[Name]>> }

/** When each server handled events of one type, or of any type (`steps`). */
type Times = Readonly<Partial<Record<(typeof events)[number] | "steps", Readonly<Record<string, readonly Millis[]>>>>>

/** Anything that is not mentioned is not checked. */
export interface Expected extends Measures, Times {
  /** By time, the links on which nothing arrived, such as `n1>n2`. */
  readonly silentAt?: Readonly<Record<Millis, readonly string[]>>
}

export function expectRun({ what, node }: Protocol, setup: Setup, expected: Expected): void {
  const { heartbeat = never, election = never, disk, latency = 5, loss, duplicate, workload, ...rest } = setup
  const result = run({
    ...rest,
    node,
    timers: { heartbeat, election: always(election) },
    network: {
      latency: always(latency),
      ...(loss !== undefined && { loss }),
      ...(duplicate !== undefined && { duplicate }),
    },
    workload: workload ? { ...one, ...workload } : null,
    ...(disk !== undefined && { disk: always(disk) }),
  })
  const scenario = `${what}\n${show(setup)}`
  for (const event of [...events, "steps"] as const) {
    for (const [server, at] of Object.entries(expected[event] ?? {})) {
      const got = times(result, server, event === "steps" ? undefined : event).map(rounded)
      same(got, at, `${scenario}\n${server}: when it handled ${event}`)
    }
  }
  for (const [name, measure] of Object.entries(measures)) {
    if (name in expected) matches(measure(result), Reflect.get(expected, name), `${scenario}\n${name}`)
  }
  for (const [at, links] of Object.entries(expected.silentAt ?? {})) {
    same(silentLinks(result, Number(at)), links, `${scenario}\nthe links on which nothing arrives at ${at}`)
  }
}

function rounded(ms: Millis): Millis {
  return Number(ms.toFixed(6))
}

function silentLinks({ events }: Run, at: Millis): readonly string[] {
  const steps = linesOf(events, "step")
  const sent = new Map(steps.flatMap((step) => step.sent.map(({ id, message }) => [id, message.from] as const)))
  const heard = steps
    .filter((step) => step.at === at)
    .map((step) => `${sent.get(step.message ?? 0) ?? ""}>${step.server}`)
  const servers = [...new Set(steps.map(({ server }) => server))].toSorted()
  const links = servers.flatMap((from) => servers.filter((to) => to !== from).map((to) => `${from}>${to}`))
  return links.filter((link) => !heard.includes(link))
}
