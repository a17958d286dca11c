/**
 * The wrapper through which the tests call project 4, and their shorthand for logs and messages. An entry is written as
 * its term:
 *
 *     logOf(1, 1, 2)          entries 1 to 3, with the terms 1, 1 and 2
 *     compacted(3, 2, 4, 4)   a base at index 3 with term 2, then entries 4 and 5, both with term 4
 *     entries(5, [2, 4])      entries 5 and 6, with the terms 2 and 4
 *
 * `accepts`, `declines` and `unchanged` take the arguments of `appendEntries`. So in
 *
 *     accepts(logOf(1, 1, 2), 2, 1, [3], logOf(1, 1, 3))
 *
 * the log 1 1 2 receives prevIndex 2, prevTerm 1 and one entry with term 3, and must become the log 1 1 3.
 */
import { citing, fail, assertTrue, isEqual, assertEqual } from "#suite"
import type { AppendResult, Entry, Index, Log, Term } from "../../../projects/04-the-log/contract.ts"
import { entries, logOf } from "../../support/raft/build.ts"
import { lastIndex, termsOf } from "../../support/reference.ts"
import { project } from "./project.ts"

export { emptyJsonValues, compacted, entries, logOf, withCommand } from "../../support/raft/build.ts"

/** Formats a log as a list of its terms, as in the paper's figures. */
export function formatLog({ base, entries }: Log): string {
  const terms = entries.length === 0 ? "no entries" : `terms ${termsOf({ entries })}`
  return base.index === 0 ? terms : `base (index ${base.index}, term ${base.term}), then ${terms}`
}

/** Formats a call to `appendEntries`. */
export function formatCall(before: Log, prevIndex: Index, prevTerm: Term, sent: readonly Entry[]): string {
  const description =
    sent.length === 0 ? "no entries" : `entries with ${formatLog({ base: { index: 0, term: 0 }, entries: sent })}`
  return `a log with ${formatLog(before)}; appendEntries with prevIndex ${prevIndex}, prevTerm ${prevTerm} and ${description}`
}

/** Calls `appendEntries` with one entry for each of `terms`, right after `prevIndex`. */
export function append(before: Log, prevIndex: Index, prevTerm: Term, terms: readonly Term[]): AppendResult {
  return project.appendEntries(before, prevIndex, prevTerm, entries(prevIndex + 1, terms))
}

/** Checks that the call succeeds and returns exactly `after`. */
export function accepts(before: Log, prevIndex: Index, prevTerm: Term, terms: readonly Term[], after: Log): void {
  const call = { log: before, prevIndex, prevTerm, sent: entries(prevIndex + 1, terms) }
  sameResult(call, append(before, prevIndex, prevTerm, terms), { success: true, log: after })
}

/** Checks that the call is refused and leaves the log unchanged. */
export function declines(before: Log, prevIndex: Index, prevTerm: Term, terms: readonly Term[]): void {
  const call = { log: before, prevIndex, prevTerm, sent: entries(prevIndex + 1, terms) }
  sameResult(call, append(before, prevIndex, prevTerm, terms), { success: false, log: before })
}

/** The arguments of `appendEntries`. */
export interface AppendCall {
  readonly log: Log
  readonly prevIndex: Index
  readonly prevTerm: Term
  readonly sent: readonly Entry[]
}

/** Compares a call's result with the right one. A failure cites the rules for the part that differs. */
export function sameResult(call: AppendCall, got: AppendResult, expected: AppendResult): void {
  const scenario = formatCall(call.log, call.prevIndex, call.prevTerm, call.sent)
  // Rule 8 says that a refusal changes nothing.
  const aboutLog = expected.success ? ruleForChange(call, expected.log) : 8

  // The numbers are rules of project 4's spec. If the message has no entries (rule 12) or only entries that the log
  // already has (rule 11), that may be why `success` is wrong, so that rule is cited too.
  const aboutSuccess = [ruleForMatch(call)]
  if (call.sent.length === 0) aboutSuccess.push(12)
  else if (aboutLog === 11) aboutSuccess.push(11)

  citing(aboutSuccess, () => assertEqual(got.success, expected.success, `${scenario}: result.success`))
  citing([aboutLog], () => sameLog(got.log, expected.log, scenario))
}

/**
 * The number of the spec's rule that decides whether this message matches the log: 5 if it would leave a gap, 7 if it
 * begins at the start of the log, and otherwise 6, which compares the terms.
 */
function ruleForMatch({ log, prevIndex, prevTerm }: AppendCall): number {
  if (prevIndex > lastIndex(log)) return 5
  return prevIndex === 0 && prevTerm === 0 ? 7 : 6
}

/**
 * The number of the spec's rule that says how a matching message turns the log into `after`: 12 if it has no entries,
 * 11 if the log has them all, 10 if one conflicts, and otherwise 9, which appends them.
 */
function ruleForChange({ log, sent }: AppendCall, after: Log): number {
  if (sent.length === 0) return 12
  if (isEqual(after, log)) return 11

  const hasConflict = log.entries.some(({ term }, i) => after.entries[i]?.term !== term)
  return hasConflict ? 10 : 9
}

/** Compares logs by the fields in the contract. If their terms differ, a failure shows only the terms. */
export function sameLog(got: Log, expected: Log, scenario: string): void {
  const plain = ({ base, entries }: Log) => ({
    base: { index: base.index, term: base.term },
    entries: entries.map(({ term, command }) => ({ term, command })),
  })

  if (isEqual(plain(got), plain(expected))) return
  if (formatLog(got) === formatLog(expected)) {
    assertEqual(plain(got), plain(expected), scenario)
    return
  }

  fail("wrong-result", `expected ${formatLog(expected)}, got ${formatLog(got)}`, {
    scenario,
    expected: formatLog(expected),
    got: formatLog(got),
  })
}

/** Checks that the call returns the same log object it was given. */
export function unchanged(before: Log, prevIndex: Index, prevTerm: Term, terms: readonly Term[]): void {
  const { log } = append(before, prevIndex, prevTerm, terms)
  sameObject(log, before, formatCall(before, prevIndex, prevTerm, entries(prevIndex + 1, terms)))
}

/** Checks that `got` is the same object as `given`. A failure says whether it is an equal copy or a different log. */
export function sameObject(got: Log, given: Log, scenario: string): void {
  if (got === given) return
  const isCopy = isEqual(got, given)
  assertTrue(false, {
    scenario,
    expected: "the object that was passed in",
    got: isCopy ? "a copy of it" : formatLog(got),
  })
}

export const emptyLog = logOf()
