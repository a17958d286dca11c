/** The capstone's milestones, which `--milestone` names. docs/test-your-raft/design-your-own.md describes them. */

import { UsageError } from "../../lib/usage-error.ts"
import type { Assumptions } from "./assumptions.ts"

export interface Milestone {
  readonly n: number
  readonly title: string
  /** The command whose exit code says whether the milestone is reached. */
  readonly command: "search" | "simulate"
  readonly assumptions: Assumptions
}

const friendlyNetwork: Assumptions = { ordered: true, duplicates: false, restarts: false }
const realNetwork: Assumptions = { ordered: false, duplicates: true, restarts: false }
const withCrashes: Assumptions = { ordered: false, duplicates: true, restarts: true }

/** Each milestone demands everything that the earlier ones do. */
export const milestones = {
  adapter: { n: 1, title: "Connect an empty adapter", command: "search", assumptions: friendlyNetwork },
  election: { n: 2, title: "Elect a leader", command: "search", assumptions: friendlyNetwork },
  commit: { n: 3, title: "Replicate and commit", command: "search", assumptions: friendlyNetwork },
  network: { n: 4, title: "Survive a real network", command: "search", assumptions: realNetwork },
  crashes: { n: 5, title: "Survive crashes", command: "search", assumptions: withCrashes },
  clients: { n: 6, title: "Serve clients", command: "simulate", assumptions: withCrashes },
} as const satisfies Record<string, Milestone>

export const allMilestones: readonly Milestone[] = Object.values(milestones)

export const findMilestone = (n: number | undefined): Milestone | undefined =>
  allMilestones.find((milestone) => milestone.n === n)

/**
 * Returns the milestone that a command was asked to test, if any.
 * @throws UsageError if another command tests it
 */
export function milestoneFor(command: Milestone["command"], n: number | undefined): Milestone | undefined {
  const milestone = findMilestone(n)
  if (!milestone || milestone.command === command) return milestone

  throw new UsageError(`to test milestone ${n}, run npx workshop ${milestone.command} --milestone ${n}`)
}
