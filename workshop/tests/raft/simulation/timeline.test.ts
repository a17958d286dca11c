import { expect, test } from "vitest"
import type { TraceEvent } from "../../../../projects/09-simulation/contract.ts"
import { formatTimeline } from "../../../raft/simulation/simulation-timeline.ts"

const fault = (kind: "crash" | "pause", at: number, begins: boolean): TraceEvent => ({
  type: "fault",
  at,
  fault: { kind, server: "n1", at: 0, for: 1 },
  begins,
})

test("a server that is down does not crash or pause, and restarts once", () => {
  const begin: TraceEvent = { type: "begin", at: 0, version: 1, seed: 1, servers: ["n1"], duration: 9000 }
  const faults = [true, false].flatMap((begins) =>
    (["crash", "pause", "crash"] as const).map((kind, i) => fault(kind, 1000 * (begins ? 1 + i : 4 + i), begins)),
  )

  expect(formatTimeline([begin, ...faults]).match(/\d\.000|n1 \w+/g)).toEqual([
    "1.000",
    "n1 crashes",
    "6.000",
    "n1 restarts",
  ])
})
