/** Chooses the functions to show for a step: all that acted or, for a mistake, those that implement the broken rule. */
import type { Action } from "../../../projects/08-testing/contract.ts"
import type { BrokenRule } from "../../raft/loader/rule-checker.ts"
import type { LocatedFunctions } from "../../raft/scenes/locate-functions.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"

/** The projects of the reference solution's features. A student's are found in their files. */
const projectsOfFeatures: Readonly<Record<string, number>> = { replication: 5, commitment: 6, election: 7 }

/** The rules that the lessons put into a guard or a trigger, by project. All others are a handler's. */
const rulesOfGuards: Readonly<Record<number, readonly number[]>> = { 7: [1, 3, 4] }
const rulesOfTriggers: Readonly<Record<number, readonly number[]>> = { 6: [1, 2, 6, 7, 9], 7: [11, 13] }

/** The rules against changing a field. Any function that has acted may have broken those. */
const rulesOfEverybody: Readonly<Record<number, readonly number[]>> = { 5: [20], 7: [20] }

/** Of a project's triggers, the last one applies entries. */
const rulesAboutApplying = [6, 7]

/**
 * @param state  the cluster after the wrong step
 * @param hasWon  whether the server has become the leader in that step, and so has called `lead`
 */
export function suspectsFor(
  broken: BrokenRule,
  state: ClusterState,
  hasWon: boolean,
  located: LocatedFunctions,
): readonly string[] {
  const eventType = eventTypeOf(state.action)
  const { project, rules, functionName } = broken
  if (functionName) return [functionName]

  const isAmong = (table: typeof rulesOfGuards): boolean => rules.some((rule) => table[project]?.includes(rule))
  const acted = [...new Set(state.stepRecord?.because)]
  if (isAmong(rulesOfEverybody)) return hasWon ? [...acted, "lead"] : acted
  if (project === 5 && hasWon) return ["lead"]

  const projectOf = (part: string) => located[part]?.project ?? projectsOfFeatures[part.split(".")[0] ?? ""]
  const inProject = acted.filter((part) => projectOf(part) === project)
  const others = inProject.filter((part) => !part.endsWith(`.${eventType}`))

  // The guard at fault has often let the event through, and so has not acted.
  if (isAmong(rulesOfGuards)) return "guards" in located ? ["guards"] : inProject

  if (isAmong(rulesOfTriggers) && others.length > 0) {
    const isAboutApplying = project === 6 && rules.some((rule) => rulesAboutApplying.includes(rule))
    return isAboutApplying || project === 7 ? others.slice(-1) : others.slice(0, 1)
  }

  if (project === 7 && eventType === "electionTimeout") return ["campaign", ...inProject]

  // Who wins is decided by a handler and a trigger together.
  const isAboutWinning = project === 7 && rules.includes(10)
  const handlers = inProject.filter((part) => !others.includes(part))
  if (handlers.length > 0 && !isAboutWinning) return handlers
  return inProject.length > 0 ? inProject : acted
}

/** The type of the event that an action passes to `step`. It is also the name of that event's handlers. */
function eventTypeOf(action: Action | null): string {
  if (!action) return ""
  if ("message" in action) return action.message.type
  return { timeout: "electionTimeout", heartbeat: "heartbeatTimeout", propose: "propose", crash: "" }[action.type]
}
