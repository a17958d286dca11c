import type { Action, World } from "../../../projects/08-testing/contract.ts"
import { random, type Random } from "../../../projects/08-testing/given/random.ts"
import { choose, drawFaultMix } from "../../08-testing/search.ts"

/** Returns a random action for a cluster that the caller controls. The fault mix changes with the term. */
export function suggest(world: World, next: Random): Action {
  const term = Math.max(...world.nodes.map(({ currentTerm }) => currentTerm))
  return choose(world, drawFaultMix(random(term)), next, Math.floor(next() * 1_000))
}
