/** Chooses the functions to show for a step: all that acted or, for a mistake, those that implement the broken rule. */
import type { Action } from "../../../projects/08-testing/contract.ts"
import type { BrokenRule } from "../../raft/loader/rule-checker.ts"
import { stepName, tableName, type tables } from "../../raft/scenes/function-tables.ts"
import type { LocatedFunctions } from "../../raft/scenes/locate-functions.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { serverStepAt } from "../trace/step.ts"

/** The projects of the reference solution's features. A student's are found in their files. */
const projectsOfFeatures: Readonly<Record<string, number>> = { replication: 5, commitment: 6, election: 7 }

/** The rules that the lessons put into a guard or a trigger, by project. All others are a handler's. */
const rulesOfGuards: Readonly<Record<number, readonly number[]>> = { 7: [1, 3, 4] }
const rulesOfTriggers: Readonly<Record<number, readonly number[]>> = { 6: [1, 2, 6, 7, 9], 7: [11, 13] }

/** The rules against changing a field. Any function that has acted may have broken those. */
const rulesOfEverybody: Readonly<Record<number, readonly number[]>> = { 5: [20], 7: [20] }

/** The rules of project 6 about applying entries, which its last trigger does. */
const rulesAboutApplying = [6, 7]

/** @param states  the run, in which step `at` breaks a rule */
export function suspectsFor(
  broken: BrokenRule,
  states: readonly ClusterState[],
  at: number,
  located: LocatedFunctions,
): readonly string[] {
  const { project, rules, functionName } = broken
  const step = serverStepAt(states, at)
  if (functionName) return [functionName]
  if (!step) return []

  const isAmong = (table: typeof rulesOfGuards): boolean => rules.some((rule) => table[project]?.includes(rule))
  const acted = [...new Set(states[at]?.stepRecord?.because)]
  if (isAmong(rulesOfEverybody)) return step.hasWon ? [...acted, "lead"] : acted
  if (project === 5 && step.hasWon) return ["lead"]

  const eventType = eventTypeOf(states[at]?.action)
  const projectOf = (part: string) => located[part]?.project ?? projectsOfFeatures[part.split(".")[0] ?? ""]
  const inProject = acted.filter((part) => projectOf(part) === project)
  const handlers = inProject.filter((part) => part.endsWith(`.${eventType}`))
  const triggers = inProject.filter((part) => !handlers.includes(part))

  // A function that wrongly does nothing is not among those that have acted. Then only its table can be named.
  const wholeTable = (table: (typeof tables)[number]): string => {
    const hasNoSuchTable = stepName(project) in located && !(tableName(table, project) in located)
    return hasNoSuchTable ? stepName(project) : tableName(table, project)
  }

  if (isAmong(rulesOfGuards)) return [wholeTable("guards")]

  if (project === 7 && rules.includes(10)) {
    // Who wins is decided by a handler and a trigger together.
    return step.hasWon ? inProject : [...handlers, wholeTable("triggers")]
  }

  if (isAmong(rulesOfTriggers)) {
    const isAboutApplying = project === 6 && rules.some((rule) => rulesAboutApplying.includes(rule))
    const field = isAboutApplying ? "lastApplied" : "commitIndex"
    const isOmission = project === 6 && step.before[field] === step.after[field]
    if (isOmission) return [wholeTable("triggers")]
    if (triggers.length > 0) return isAboutApplying || project === 7 ? triggers.slice(-1) : triggers.slice(0, 1)
  }

  if (project === 7 && eventType === "electionTimeout") return ["campaign", ...inProject]
  if (handlers.length > 0) return handlers
  return inProject.length > 0 ? inProject : [wholeTable("handlers")]
}

/** The type of the event that an action passes to `step`. It is also the name of that event's handlers. */
function eventTypeOf(action: Action | null | undefined): string {
  if (!action) return ""
  if ("message" in action) return action.message.type
  return { timeout: "electionTimeout", heartbeat: "heartbeatTimeout", propose: "propose", crash: "" }[action.type]
}
