/** Follows a membership change by the entries that it appends: first the joint configuration, then the new one. */
import { configurationsIn } from "../configurations.ts"
import type { TestServer } from "../driver/test-server.ts"
import { requireNumbers } from "../driver/usage.ts"

export function assertConfigurationsInLog(server: TestServer, expected: { readonly count: number }): void {
  requireNumbers(expected, ["count"])
  server.check(({ state }) => ({
    label: "the number of configurations in its log",
    got: configurationsIn(state).length,
    expected: expected.count,
  }))
}

/** Delivers one message at a time, with a heartbeat if none is in flight, until the leader's log has that many. */
export function deliverUntil(leader: TestServer, goal: { readonly configurationsInLog: number }): void {
  requireNumbers(goal, ["configurationsInLog"])

  leader.act((cluster) => {
    for (let i = 0; i < 200 && configurationsIn(leader.node).length < goal.configurationsInLog; i++) {
      if (cluster.inFlight.length === 0) cluster.heartbeat(leader.id)
      cluster.deliver()
    }
  })
}
