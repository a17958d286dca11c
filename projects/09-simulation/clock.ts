// 9b. Virtual time, which jumps from one callback to the next.

import { notImplemented } from "../not-implemented.ts"
import type { VirtualClock } from "./contract.ts"

export function createClock(): VirtualClock {
  // A hundred thousand callbacks may be pending. Do you ever need all of them in order, or only the first? And which one
  // comes first when two have the same time?
  return notImplemented("createClock", "9, rules 8 to 13")
}
