/**
 * Finds the rule that a step of a scene breaks. The step is compared with the rules of the specs, and never with the
 * reference Raft, from which a correct Raft may differ.
 */
import type { AppendEntries, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Project as TheLog } from "../../../projects/04-the-log/contract.ts"
import type { Project as Replication } from "../../../projects/05-log-replication/contract.ts"
import { isSame } from "../../lib/is-same.ts"
import type { BrokenRule, ObservedStep, RuleChecker } from "../invariants/rule-checker.ts"
import { entryAt, lastIndex } from "./replay.ts"
import { refusalReasonOf } from "./replies.ts"

/** The functions of earlier projects that a Raft exports besides `step`. */
export interface Helpers {
  readonly log?: Pick<TheLog, "appendEntries">
  readonly replication?: Pick<Replication, "lead">
}

/**
 * The rules that only make a cluster slow or unhelpful when they are broken, by project. They are about the size of
 * messages, `nextIndex`, and redirecting clients.
 */
const rulesForProgress: Readonly<Record<number, readonly number[]>> = { 5: [3, 4, 7, 11, 13, 17] }

/** Whether breaking this rule can lead to a safety violation. */
export const endangersSafety = ({ project, rules }: BrokenRule): boolean =>
  !rules.every((rule) => rulesForProgress[project]?.includes(rule))

/**
 * Returns the rule that a step breaks, or `null`. Of several, it returns the first that endangers safety.
 * @param project  the project whose `step` was called
 */
export function checkStep(
  checker: RuleChecker,
  step: ObservedStep,
  project: number,
  helpers: Helpers = {},
): BrokenRule | null {
  const all = checker.allBrokenRules(step, project)
  const broken = all.find(endangersSafety) ?? all[0]
  if (!broken) return null

  try {
    return blameAppendEntries(broken, step, helpers) ?? blameLead(broken, step, helpers) ?? broken
  } catch {
    return broken // the helper cannot be called on its own
  }
}

const cites = (broken: BrokenRule, project: number, rule: number): boolean =>
  broken.project === project && broken.rules.includes(rule)

/** Project 5 only says to store entries by the rules of project 4. If project 4 is at fault, this names its rule. */
function blameAppendEntries(broken: BrokenRule, { before, event, after }: ObservedStep, { log }: Helpers) {
  if (!log || event.type !== "AppendEntries" || !cites(broken, 5, 16)) return undefined

  const result = log.appendEntries(before.log, event.prevLogIndex, event.prevLogTerm, event.entries)
  const refusal = refusalReasonOf(before, event)
  const isWrongAnswer = result.success !== (refusal === null)
  const isWrongLog = !broken.got.includes("reply") && isSame(result.log, after.log)
  if (!isWrongAnswer && !isWrongLog) return undefined

  let rule: number = ruleForMerging(before, event)
  if (isWrongAnswer) rule = refusal?.kind === "missing entry" ? 5 : 6
  else if (refusal) rule = 8
  return { ...broken, project: 4, rules: [rule], functionName: "appendEntries" } as const
}

/** The rule of project 4 that says what a matching message does to this log. */
export function ruleForMerging({ log }: RaftNode, { prevLogIndex, entries }: AppendEntries): 9 | 10 | 11 | 12 {
  if (entries.length === 0) return 12

  const existing = entries.map((_, i) => entryAt(log, prevLogIndex + 1 + i))
  const hasConflict = existing.some((entry, i) => entry !== undefined && entry.term !== entries[i]?.term)
  if (hasConflict) return 10
  return prevLogIndex + entries.length <= lastIndex(log) ? 11 : 9
}

/** Project 7 only says that a winner calls `lead`. If `lead` is at fault, this names project 5's rule for it. */
function blameLead(broken: BrokenRule, { before }: ObservedStep, { replication }: Helpers) {
  if (!replication || !cites(broken, 7, 11)) return undefined

  const { matchIndex } = { ...before, ...replication.lead(before).set }
  const keepsOldValue = Object.entries(matchIndex).some(([id, index]) => id !== before.id && index !== 0)
  return keepsOldValue ? ({ ...broken, project: 5, rules: [1], functionName: "lead" } as const) : undefined
}
