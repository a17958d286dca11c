/** Tests that `replay` reports only errors thrown by `step` as violations. Any other error is not a bug in Raft. */
import { test, group, assertThrows } from "#suite"
import { crash, heartbeat, scheduleOf } from "../support/actions.ts"
import { project } from "../support/project.ts"
import { referenceRaft } from "../../support/protocols/rafts.ts"
import { failingRestart } from "../support/toy-protocols.ts"

group("8b", "The cluster", () => {
  test("8b.22", "an error in `act` that does not come from `step` is rethrown", { rules: [19] }, () => {
    const schedule = scheduleOf(1, [heartbeat("n1"), crash("n1")])
    const scenario = "replay: n1 gets a heartbeat, and crashes; while it restarts, `initialNode` throws a RangeError"
    assertThrows(
      () => project.replay(failingRestart(referenceRaft), schedule, []),
      { name: "RangeError", mentions: ["no restart"] },
      scenario,
    )
  })
})
