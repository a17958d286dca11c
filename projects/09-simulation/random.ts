// 9a. Reproducible random numbers.

import { notImplemented } from "../not-implemented.ts"
import type { Random } from "./contract.ts"

export function createRandom(seed: number): Random {
  // What must a generator remember from one number to the next? Which parts of that may a fork depend on?
  return notImplemented("createRandom", "9, rules 1 to 4")
}
