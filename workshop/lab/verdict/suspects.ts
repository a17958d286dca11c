/** Chooses the functions to show for a step: all that acted or, for a mistake, those that implement the broken rule. */
import type { BrokenRule } from "../../raft/loader/rule-checker.ts"
import type { LocatedFunctions } from "../../raft/scenes/locate-functions.ts"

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
 * @param because  the guards, handlers and triggers that have acted in the step, in order
 * @param eventType  the type of the step's event, which is also the name of its handlers
 */
export function suspectsFor(
  broken: BrokenRule,
  because: readonly string[],
  eventType: string,
  located: LocatedFunctions,
): readonly string[] {
  const { project, rules, functionName } = broken
  if (functionName) return [functionName]

  const isAmong = (table: typeof rulesOfGuards): boolean => rules.some((rule) => table[project]?.includes(rule))
  const acted = [...new Set(because)]
  if (isAmong(rulesOfEverybody)) return acted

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
