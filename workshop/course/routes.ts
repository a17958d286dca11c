/**
 * A route is an order in which a student takes the projects. This file defines the routes, stores the student's choice,
 * and works out which projects they have skipped.
 */
import { isFile, join, readText, writeAtomically } from "#host/files"
import { isInAnotherLanguage } from "./project-files.ts"
import { changedFiles } from "./skeletons.ts"
import { fullStage, stages, stagesOf, raftStages, type Stage } from "./stages.ts"
import { root } from "../lib/root.ts"

/**
 * The orders in which a student can take the projects. "Raft first" has elections second, so that the student's own
 * code elects a leader early. What comes later falls back to the reference solution: see
 * `test-runner/progress/project-fallbacks.ts`.
 */
const orders = {
  whole: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11],
  "raft-first": [4, 7, 5, 6, 8, 9, 10, 11, 1, 2, 3],
} as const

/**
 * The order of "Raft first" in Python or Go. There, project 7 is one program with 5 and 6, so those cannot fall back to
 * the reference.
 */
const raftFirstInAnotherLanguage = [4, 5, 6, 7, 8, 9, 10, 11, 1, 2, 3]

export type Route = keyof typeof orders

export const routes: readonly Route[] = ["whole", "raft-first"]

/**
 * The file that stores the chosen route. We ship it with only a comment, so that git already tracks it and the choice
 * is committed with the student's work.
 */
export const routeFile = {
  path: "projects/route.txt",
  shipped: "# npx workshop start --route NAME writes your choice below: whole or raft-first.\n",
} as const

/** The route that the student has chosen, if any. */
export function chosenRoute(sourceRoot = root): Route | undefined {
  const file = join(sourceRoot, routeFile.path)
  const lines = isFile(file) ? readText(file).split("\n") : []
  return lines.map((line) => line.trim()).find(isRoute)
}

const isRoute = (name: string): name is Route => Object.hasOwn(orders, name)

export function chooseRoute(route: Route): void {
  writeAtomically(join(root, routeFile.path), `${routeFile.shipped}${route}\n`)
}

/** All projects, in the order of a route. Default: the student's. */
export function stagesOnRoute(route = chosenRoute() ?? "whole"): readonly Stage[] {
  const usesAnotherLanguage = route === "raft-first" && raftStages.some((stage) => isInAnotherLanguage(stage))
  const order = usesAnotherLanguage ? raftFirstInAnotherLanguage : orders[route]
  return order.flatMap((n) => stagesOf([n]))
}

/** The projects that the student's route puts after the final project. No one is expected to write them. */
export function projectsLeftOut(): readonly Stage[] {
  const route = stagesOnRoute()
  return route.slice(route.indexOf(fullStage) + 1)
}

/**
 * The projects that the student has not begun, and is not expected to: those that they have passed over on their way to
 * a later one, and those that their route leaves out. We tell that from their files alone, so it does not matter which
 * commands they have typed, and a fresh clone knows it too. A project stops being skipped when they write in it.
 */
export function skippedProjects(sourceRoot = root): readonly Stage[] {
  const route = stagesOnRoute()
  const leftOut = projectsLeftOut()
  const begun = route.filter((stage) => changedFiles(stage, sourceRoot).length > 0)

  const furthest = begun.findLast((stage) => !leftOut.includes(stage))
  const passedOver = furthest ? route.slice(0, route.indexOf(furthest)) : []

  return stages.filter((stage) => (passedOver.includes(stage) || leftOut.includes(stage)) && !begun.includes(stage))
}
