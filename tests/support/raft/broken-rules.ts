/**
 * Compares a step of projects 5 to 7 with Figure 2 and the invariants, and says which rules of the specs it breaks. The
 * lab uses this file too, so it calls a step wrong only if the suites would. It also runs in a browser.
 */
import type { Message } from "../../../projects/03-planning/contract.ts"
import type { ObservedStep } from "../../../workshop/raft/invariants/rule-checker.ts"
import { sent } from "./build.ts"
import {
  brokenInvariant,
  commitmentRules,
  figure2,
  findBreach,
  findInconsistency,
  replicationRules,
  resetsTimer,
  whyImpossible,
  type Breach,
} from "../reference.ts"

/** A reference to a spec: the number of a project, and the numbers of some of its rules. */
type Citation = Pick<Breach, "project" | "rules">

const upToCommitment = [...replicationRules, ...commitmentRules]

/** The Figure 2 rules that project 5, 6 or 7 implements. */
function rulesIn(stage: number) {
  if (stage === 5) return replicationRules
  return stage === 6 ? upToCommitment : figure2
}

const rulesWithoutTimer = (stage: number) => rulesIn(stage).filter((rule) => rule !== resetsTimer)

/**
 * Returns the first rule that a step breaks, or `undefined` if the server did exactly what Figure 2 specifies.
 * @param stage  the project whose `step` was called
 * @param checksTimer  whether a wrong or missing `resetElectionTimer` counts
 */
export function findBrokenRule(step: ObservedStep, stage: number, checksTimer: boolean): Breach | undefined {
  const { before, event, after, effects } = step
  const toCheck = checksTimer ? rulesIn(stage) : rulesWithoutTimer(stage)
  const breach = findBreach(toCheck, before, event, after, effects) ?? findBrokenInvariant(step, stage)
  return breach && withCitation(breach, step, stage)
}

/**
 * Returns every rule that a step breaks, apart from those about the timer. A step in a situation that correct servers
 * never reach breaks none, because the mistake was made before.
 */
export function allBrokenRules(step: ObservedStep, stage: number): readonly Breach[] {
  const { before, event, after, effects } = step
  if (whyImpossible(before, event) !== null) return []

  const ofFigure2 = rulesWithoutTimer(stage).flatMap((rule) => findBreach([rule], before, event, after, effects) ?? [])
  const cited = ofFigure2.map((breach) => withCitation(breach, step, stage))
  return cited.concat(findBrokenInvariant(step, stage) ?? [])
}

function withCitation(breach: Breach, step: ObservedStep, stage: number): Breach {
  return stage === 7 ? { ...breach, ...asElectionRules(step, breach) } : breach
}

/** Some invariants demand more than Figure 2 does. These are the spec's rules to cite when one of them is violated. */
const rulesByInvariant: Readonly<Record<string, Citation>> = {
  "Committed entries stay in the log": { project: 6, rules: [5] },
  "Committed entries are applied in order, each once": { project: 6, rules: [6, 7] },
  "An accepted command is a new entry (project 5)": { project: 5, rules: [8] },
  "A snapshot is needed only for compacted entries (project 5)": { project: 5, rules: [7] },
}

/** The rules that say what a message must contain. */
const rulesByMessage: Readonly<Record<Message["type"], Citation>> = {
  AppendEntries: { project: 5, rules: [2] },
  AppendEntriesResponse: { project: 5, rules: [16, 19] },
  RequestVote: { project: 7, rules: [6] },
  RequestVoteResponse: { project: 7, rules: [14, 15] },
}

/**
 * Project 5's rule that a step changes nothing else. It is cited for a violated invariant that has no rule of its own,
 * or whose rule belongs to a later project than the one under test.
 */
const noOtherChanges: Citation = { project: 5, rules: [20] }

function findBrokenInvariant(step: ObservedStep, stage: number): Breach | undefined {
  const violation = brokenInvariant(step)
  if (!violation) return undefined

  const inconsistent = sent(step.effects).find(
    (message) => findInconsistency(step.before, step.after, message) !== null,
  )
  const cited = rulesByInvariant[violation.property] ?? (inconsistent && rulesByMessage[inconsistent.type])
  const citation = cited && cited.project <= stage ? cited : noOtherChanges
  return { ...citation, expected: violation.property, got: violation.what }
}

/**
 * Chooses the rule of project 7 to cite for a wrong step. Project 7's code decides which messages reach the handlers of
 * projects 5 and 6, and when a server leads. So its mistakes often show as a breach of an earlier project's rule. For
 * example, a server that accepts entries from a stale term has really overlooked project 7's rule 3. The numbers below
 * are those of the rules in project 7's README.
 */
function asElectionRules({ before, event, after }: ObservedStep, breach: Breach): Citation {
  const inProject7 = (rule: number): Citation => ({ project: 7, rules: [rule] })

  const hasStaleTerm = "term" in event && event.term < before.currentTerm
  const isAboutTimer = breach.project === 7 && breach.rules.includes(22)
  if (hasStaleTerm && !isAboutTimer) return inProject7(event.type.endsWith("Response") ? 4 : 3)
  if (breach.project === 7) return breach

  const hasWon = before.role !== "leader" && after.role === "leader"
  if (hasWon) return inProject7(breach.project === 6 ? 13 : 11)

  const isFromNewerTerm = "term" in event && event.term > before.currentTerm
  if (isFromNewerTerm && event.type !== "AppendEntries") return inProject7(1)
  return event.type === "electionTimeout" ? inProject7(5) : breach
}
