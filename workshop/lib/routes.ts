import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "./files.ts"
import { scratch, stagesOf, type Stage } from "./stages.ts"

/**
 * The orders in which a learner can take the projects. "Raft first" has elections second, so that the learner's own code elects a
 * leader early. Any order works, because our code fills in what is not written yet.
 */
const orders = {
  whole: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11],
  "raft-first": [4, 7, 5, 6, 8, 9, 10, 11, 1, 2, 3],
} as const

export type Route = keyof typeof orders

export const routes: readonly Route[] = ["whole", "raft-first"]

const file = join(scratch, "route.txt")

/** The route that the learner has chosen, if any. */
export function chosenRoute(): Route | undefined {
  const saved = existsSync(file) ? readFileSync(file, "utf8").trim() : ""
  return routes.find((route) => route === saved)
}

export function chooseRoute(route: Route): void {
  writeAtomically(file, route)
}

/** All projects, in the order of the learner's route. */
export function stagesOnRoute(): readonly Stage[] {
  return orders[chosenRoute() ?? "whole"].flatMap((n) => stagesOf([n]))
}
