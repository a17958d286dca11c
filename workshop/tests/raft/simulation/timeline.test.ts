/** Tests how a simulation's timeline shows faults that overlap. */
import { expect, test } from "vitest"
import type { TraceEvent } from "../../../../projects/09-simulation/contract.ts"
import { formatTimeline } from "../../../raft/simulation/simulation-timeline.ts"

const fault = (kind: "crash" | "pause", { at, begins }: { at: number; begins: boolean }): TraceEvent => ({
  type: "fault",
  at,
  fault: { kind, server: "n1", at: 0, for: 1 },
  begins,
})

test("a server that is down does not crash or pause, and restarts once", () => {
  const begin: TraceEvent = { type: "begin", at: 0, version: 1, seed: 1, servers: ["n1"], duration: 9000 }
  const faults = [
    fault("crash", { at: 1000, begins: true }),
    fault("pause", { at: 2000, begins: true }),
    fault("crash", { at: 3000, begins: true }),
    fault("crash", { at: 4000, begins: false }),
    fault("pause", { at: 5000, begins: false }),
    fault("crash", { at: 6000, begins: false }),
  ]

  const timeline = formatTimeline([begin, ...faults])

  const timesAndEvents = timeline.match(/\d\.000|n1 \w+/g)
  expect(timesAndEvents).toEqual(["1.000", "n1 crashes", "6.000", "n1 restarts"])
})
