import { expect, test } from "vitest"
import { inRunningOrder } from "../../run/test-session.ts"
import { usualOptions, type CheckInfo } from "../../suite/protocol.ts"

test("the failure that was shown runs first, then other failures, and long checks last", () => {
  const make = (id: string, more: Partial<CheckInfo> = {}): CheckInfo => ({
    ...usualOptions,
    id,
    title: "",
    group: "",
    rules: [],
    ...more,
  })
  const long = { timeFactor: 5 }
  const checks = [
    make("long", long),
    make("passed"),
    make("its sequel", { afterPrevious: true }),
    make("quiet"),
    make("failed"),
    make("shown", long),
  ]
  const order = inRunningOrder(checks, new Set(["long", "passed", "quiet"]), "shown")
  expect(order.map(({ id }) => id)).toEqual(["shown", "passed", "its sequel", "failed", "quiet", "long"])
})
