/** Chooses the functions to show for a step: all that acted or, for a mistake, those that implement the broken rule. */
import type { Action } from "../../../../projects/08-testing/contract.ts"
import type { BrokenRule } from "../../../raft/invariants/rule-checker.ts"
import { stepName, tableName } from "../../../raft/scenes/function-tables.ts"
import type { LocatedFunctions } from "../../../raft/scenes/locate-functions.ts"
import type { ClusterState } from "../../../raft/scenes/replay.ts"
import { serverStepAt } from "../trace/step.ts"
import type { ServerStep } from "../../../raft/scenes/server-step.ts"
import type { TableKind } from "../../../test-runner/student-code/features.ts"

/** The projects of the reference solution's features. A student's are found in their files. */
const projectsOfFeatures: Readonly<Record<string, number>> = { replication: 5, commitment: 6, election: 7 }

type RulesByProject = Readonly<Record<number, readonly number[]>>

/** The rules that the lessons put into a guard or a trigger, by project. All others are a handler's. */
const rulesOfGuards: RulesByProject = { 7: [1, 3, 4] }
const rulesOfTriggers: RulesByProject = { 6: [1, 2, 6, 7, 9], 7: [11, 13] }

/** The rules against changing a field. Any function that has acted may have broken those. */
const rulesOfEverybody: RulesByProject = { 5: [20], 7: [20] }

/** The rules of project 6 about applying entries, which its last trigger does. */
const rulesAboutApplying: RulesByProject = { 6: [6, 7] }

/** Project 7's rule that a candidate with a majority wins. */
const ruleAboutWinning: RulesByProject = { 7: [10] }

const isAmong = ({ project, rules }: BrokenRule, listed: RulesByProject): boolean =>
  rules.some((rule) => listed[project]?.includes(rule))

/** @param states  the run, in which step `at` breaks a rule */
export function suspectsFor(
  broken: BrokenRule,
  states: readonly ClusterState[],
  at: number,
  located: LocatedFunctions,
): readonly string[] {
  const { project, functionName } = broken
  if (functionName) return [functionName]

  const step = serverStepAt(states, at)
  if (!step) return []

  const acted = [...new Set(states[at]?.stepRecord?.because)]
  if (isAmong(broken, rulesOfEverybody)) return step.roleChange === "won" ? [...acted, "lead"] : acted
  if (project === 5 && step.roleChange === "won") return ["lead"]

  // The guard at fault has often let the event through, and so is not among the functions that have acted.
  if (isAmong(broken, rulesOfGuards)) return [wholeTable("guards", project, located)]

  const eventType = eventTypeOf(states[at]?.action)
  const inProject = acted.filter((part) => projectOf(part, located) === project)
  const handlers = inProject.filter((part) => part.endsWith(`.${eventType}`))
  const triggers = inProject.filter((part) => !handlers.includes(part))

  // Who wins is decided by a handler and a trigger together.
  if (isAmong(broken, ruleAboutWinning)) {
    return step.roleChange === "won" ? inProject : [...handlers, wholeTable("triggers", project, located)]
  }

  if (isAmong(broken, rulesOfTriggers)) {
    if (hasFailedToFire(broken, step)) return [wholeTable("triggers", project, located)]

    const trigger = triggerFor(broken, triggers)
    if (trigger !== undefined) return [trigger]
  }

  if (project === 7 && eventType === "electionTimeout") return ["campaign", ...inProject]
  if (handlers.length > 0) return handlers
  if (inProject.length > 0) return inProject
  return [wholeTable("handlers", project, located)]
}

function projectOf(part: string, located: LocatedFunctions): number | undefined {
  const [feature = ""] = part.split(".")
  return located[part]?.project ?? projectsOfFeatures[feature]
}

/** Names a table in which some function has wrongly done nothing, or else `step`, if the student has no such table. */
function wholeTable(table: TableKind, project: number, located: LocatedFunctions): string {
  const name = tableName(table, project)
  const hasNoSuchTable = stepName(project) in located && !(name in located)
  return hasNoSuchTable ? stepName(project) : name
}

/** Whether one of project 6's triggers has left its field as it was, although the broken rule is about that field. */
function hasFailedToFire(broken: BrokenRule, { before, after }: ServerStep): boolean {
  const field = isAmong(broken, rulesAboutApplying) ? "lastApplied" : "commitIndex"
  return broken.project === 6 && before[field] === after[field]
}

/** Of the triggers that have acted, project 6's first commits and its last applies. Project 7's last takes office. */
function triggerFor(broken: BrokenRule, triggers: readonly string[]): string | undefined {
  const isAboutCommitting = broken.project === 6 && !isAmong(broken, rulesAboutApplying)
  return isAboutCommitting ? triggers.at(0) : triggers.at(-1)
}

/** The type of the event that an action passes to `step`. It is also the name of that event's handlers. */
function eventTypeOf(action: Action | null | undefined): string {
  if (!action) return ""
  if ("message" in action) return action.message.type
  return { timeout: "electionTimeout", heartbeat: "heartbeatTimeout", propose: "propose", crash: "" }[action.type]
}
