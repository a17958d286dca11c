/**
 * Helpers for faults that coincide with other events. Each kind of fault begins and ends during a save (a write to the
 * simulated disk), while a message is in flight, during a client's request, and during each other kind of fault. Random
 * runs reach most of these combinations too rarely. `server-model.ts` computes the expected results.
 */
import { assertEqual } from "#suite"
import type { Property } from "../../../projects/08-testing/contract.ts"
import type { Fault, Millis } from "../../../projects/09-simulation/contract.ts"
import { assertRun } from "./assert-run.ts"
import { protocols } from "./protocols.ts"
import { constant, run, stepTimes, crash, linesOf, pause } from "./runs.ts"
import { ServerModel, messageExchange, timing } from "./server-model.ts"
import { stepsOf } from "./toy-protocols.ts"

type MakeFault = (from: Millis, to: Millis) => Fault

export const kinds = {
  pause: (at, to) => pause("n1", { at, for: to - at }),
  crash: (at, to) => crash("n1", { at, for: to - at }),
  // The odd fraction keeps the end of a save from coinciding with another event, as in `timing`.
  slowDisk: (at, to) => ({ kind: "slowDisk", server: "n1", extra: constant(13.0007), at, for: to - at }),
  drift: (at, to) => ({ kind: "drift", server: "n1", rate: 1.6, at, for: to - at }),
  partition: (at, to) => ({ kind: "partition", inside: ["n1"], at, for: to - at }),
} satisfies Readonly<Record<string, MakeFault>>

/**
 * The times at which faults begin and end. Without faults, n1 saves from 100 to 143, a message from n2 reaches it at
 * 119, and its own message is in flight from 143 to 162. So 60 is before the save, 110 and 131 are during it (before
 * and after n2's message), 155 is while n1's message is in flight, and 265 is after the next save.
 */
const faultTimes = [60, 110, 131, 155, 265]

/** All ways to choose `count` of the `faultTimes`, in order. */
function combinations(count: number, from = faultTimes): readonly (readonly Millis[])[] {
  if (count === 0) return [[]]
  return from.flatMap((first, i) => combinations(count - 1, from.slice(i + 1)).map((rest) => [first, ...rest]))
}

/**
 * The times for two overlapping faults: the first start, the second start, the earlier end, and the later end. The
 * extra list at the end has the save finish (at 143) between the two starts.
 */
const timesOfTwo = [...combinations(4), [110, 155, 180, 265]]

function describeFault(fault: Fault): string {
  let detail = ""
  if (fault.kind === "drift") detail = ` (rate ${fault.rate})`
  if (fault.kind === "slowDisk") detail = " (13 ms extra)"
  return `${fault.kind}${detail} from ${fault.at} to ${fault.at + fault.for}`
}

/** Formats a time. The tiny addition keeps a rounding error from turning x.25 into x.2. */
const formatTime = (at: Millis): string => (at + 1e-9).toFixed(1)

/** Runs the project's simulation with these faults, and counts how often a server goes down. */
function simulateWith(faults: readonly Fault[]) {
  const { heartbeat, election, disk, latency, duration } = timing
  let crashes = 0
  const counting: Property = {
    kind: "always",
    name: "counts the crashes",
    of: "step",
    broken: ({ after }) => {
      if (stepsOf(after) === 0) crashes++ // only a crash resets the step count
      return null
    },
  }

  const result = run({
    node: messageExchange.node,
    servers: 2,
    duration,
    timers: { heartbeat, election: constant(election) },
    disk: constant(disk),
    network: { latency: constant(latency) },
    properties: [counting],
    faults,
  })
  return { result, crashes }
}

/** Simulates these faults with the project's code, and compares n1's steps, messages and crashes with `ServerModel`. */
export function compareWithModel(faults: readonly Fault[]): void {
  const { heartbeat, election, disk, latency } = timing
  const { result, crashes } = simulateWith(faults)
  const model = new ServerModel(faults)
  const scenario = [
    messageExchange.description,
    `heartbeat ${heartbeat}, election ${election}, disk ${disk}, latency ${latency}`,
    `n1's faults: ${faults.map(describeFault).join("; ") || "none"}`,
  ].join("\n")

  const steps = linesOf(result.events, "step").filter(({ server }) => server === "n1")
  const got = steps.map(({ at, event }) => `${formatTime(at)} ${event}`)
  const expected = model.steps.map(({ at, event }) => `${formatTime(at)} ${event}`)
  for (let i = 0; i < Math.max(got.length, expected.length); i++) {
    if (got[i] === expected[i]) continue
    const before = `n1's finished steps so far: ${got.slice(0, i).join(", ") || "none"}`
    assertEqual(got[i] ?? "none", expected[i] ?? "none", `${scenario}\n${before}\nits next step`)
  }

  const terms = steps.map(({ node }) => node.term)
  const saves = model.steps.map(({ term }) => term)
  assertEqual(terms, saves, `${scenario}\nn1's finished steps: ${got.join(", ")}\nits term after each`)

  const arrivals = stepTimes(result, "n2", "RequestVoteResponse")
  assertEqual(arrivals.map(formatTime), model.arrivals.map(formatTime), `${scenario}\nwhen n1's messages reach n2`)
  assertEqual(crashes, model.crashes, `${scenario}\nhow often n1 goes down (calls of onCrash)`)
}

/** Tries a single fault of this kind, with every pair of `faultTimes` as its start and end. */
export function compareAlone(kind: MakeFault): void {
  for (const [from = 0, to = 0] of combinations(2)) compareWithModel([kind(from, to)])
}

/**
 * Tries two faults together. The second fault begins during the first, and ends either before or after the first ends.
 */
export function compareOverlapping(first: MakeFault, second: MakeFault): void {
  for (const [firstStart = 0, secondStart = 0, earlyEnd = 0, lateEnd = 0] of timesOfTwo) {
    compareWithModel([first(firstStart, lateEnd), second(secondStart, earlyEnd)])
    compareWithModel([first(firstStart, earlyEnd), second(secondStart, lateEnd)])
  }
}

/**
 * Checks when a client gets its reply despite a fault; `null` means never. Without a fault, the request reaches n1 at
 * 55, its entry is applied with the heartbeat at 100, and the reply arrives at 105.
 */
export function assertReply(fault: Fault, returned: Millis | null): void {
  const setup = { servers: 1, heartbeat: 100, duration: 140, workload: { clients: 1 } }
  assertRun(protocols.applyingAtHeartbeat, { ...setup, faults: [fault] }, { returned: [returned] })
}
