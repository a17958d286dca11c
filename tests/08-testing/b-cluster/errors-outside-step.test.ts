/** Tests that `replay` reports only errors thrown by `step` as violations. Any other error is not a bug in Raft. */
import { test, group, assertThrows } from "#suite"
import { crash, heartbeat, scheduleOf } from "../support/actions.ts"
import { project } from "../support/project.ts"
import { referenceRaft } from "../../support/protocols/rafts.ts"
import { throwingProperty } from "../../support/protocols/toy-properties.ts"
import { failingRestart } from "../support/toy-protocols.ts"

group("8b", "The cluster", () => {
  test("8b.22", "an error that does not come from `step` is rethrown", { rules: [19], points: 0 }, () => {
    const schedule = scheduleOf(1, [heartbeat("n1"), crash("n1")])
    const scenario = "replay: n1 gets a heartbeat, and crashes; while it restarts, `initialNode` throws a RangeError"
    assertThrows(
      () => project.replay(failingRestart(referenceRaft), schedule, []),
      { name: "RangeError", mentions: ["no restart"] },
      scenario,
    )

    assertThrows(
      () => project.replay(referenceRaft, schedule, [throwingProperty]),
      { name: "RangeError", mentions: ["no verdict"] },
      "replay of a correct Raft, with a property whose `broken` throws a RangeError",
    )
  })
})
