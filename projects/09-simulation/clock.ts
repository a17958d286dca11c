// 9b. Virtual time, which jumps from one callback to the next.

import { notImplemented } from "../not-implemented.ts"
import type { VirtualClock } from "./contract.ts"

export function createClock(): VirtualClock {
  // A hundred thousand callbacks may be pending. Do you ever need all of them in order, or only the first? Which one
  // runs first when two are scheduled for the same time?
  return notImplemented("createClock", "9, rules 8 to 13")
}
