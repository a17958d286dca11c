/**
 * The shorthand for logs and messages, and assertions about `appendEntries`. An entry is written as its term:
 *
 *     logOf(1, 1, 2)                              entries 1 to 3, with the terms 1, 1 and 2
 *     compacted({ index: 3, term: 2 }, 4, 4)      that base, and then entries 4 and 5, both with term 4
 *     entries({ firstIndex: 5, terms: [2, 4] })   entries 5 and 6, with the terms 2 and 4
 */
import { citing, fail, assertTrue, isEqual, assertEqual, requireUsage } from "#suite"
import type { AppendResult, Entry, Index, Log, Term } from "../../../projects/04-the-log/contract.ts"
import { entries, logOf } from "../../support/raft/build.ts"
import { lastIndex, termsOf } from "../../support/reference.ts"
import { project } from "./project.ts"

export { emptyJsonValues, compacted, entries, logOf, withCommand } from "../../support/raft/build.ts"

export const emptyLog = logOf()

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

/** A log, and the message that it receives. */
interface Example {
  readonly log: Log
  readonly prevIndex: Index
  readonly prevTerm: Term
  /** The message has one entry for each of these terms. */
  readonly entryTerms: readonly Term[]
}

function toCall(example: Example): AppendCall {
  const { log, prevIndex, prevTerm, entryTerms } = example
  const isComplete = [log, prevIndex, prevTerm, entryTerms].every((field) => field !== undefined)
  requireUsage(isComplete && Object.keys(example).length === 4, "{ log, prevIndex, prevTerm, entryTerms }")

  return { log, prevIndex, prevTerm, sent: entries({ firstIndex: prevIndex + 1, terms: entryTerms }) }
}

/** Calls `appendEntries`. */
export function append(example: Example): AppendResult {
  const { log, prevIndex, prevTerm, sent } = toCall(example)
  return project.appendEntries(log, prevIndex, prevTerm, sent)
}

/** Checks that `appendEntries` succeeds, and returns exactly the expected log. */
export function assertAccepts({ expected, ...example }: Example & { readonly expected: Log }): void {
  assertResult(toCall(example), append(example), { success: true, log: expected })
}

/** Checks that `appendEntries` refuses the message, and leaves the log unchanged. */
export function assertRefuses(example: Example): void {
  assertResult(toCall(example), append(example), { success: false, log: example.log })
}

/** The arguments of `appendEntries`. */
interface AppendCall {
  readonly log: Log
  readonly prevIndex: Index
  readonly prevTerm: Term
  readonly sent: readonly Entry[]
}

/** Compares a call's result with the right one. A failure cites the rules for the part that differs. */
export function assertResult(call: AppendCall, got: AppendResult, expected: AppendResult): void {
  const scenario = formatCall(call.log, call.prevIndex, call.prevTerm, call.sent)
  // Rule 8 says that a refusal changes nothing.
  const aboutLog = expected.success ? ruleForChange(call, expected.log) : 8

  // The numbers are rules of project 4's spec. If the message has no entries (rule 12) or only entries that the log
  // already has (rule 11), that may be why `success` is wrong, so that rule is cited too.
  const aboutSuccess = [ruleForMatch(call)]
  if (call.sent.length === 0) aboutSuccess.push(12)
  else if (aboutLog === 11) aboutSuccess.push(11)

  citing(aboutSuccess, () => assertEqual(got.success, expected.success, `${scenario}: result.success`))
  citing([aboutLog], () => assertEqualLogs(got.log, expected.log, scenario))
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
export function assertEqualLogs(got: Log, expected: Log, scenario: string): void {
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
export function assertReturnsSameLog(example: Example): void {
  const { log, prevIndex, prevTerm, sent } = toCall(example)
  assertSameObject(append(example).log, log, formatCall(log, prevIndex, prevTerm, sent))
}

/** Checks that `got` is the same object as `given`. A failure says whether it is an equal copy or a different log. */
export function assertSameObject(got: Log, given: Log, scenario: string): void {
  if (got === given) return
  const isCopy = isEqual(got, given)
  assertTrue(false, {
    scenario,
    expected: "the object that was passed in",
    got: isCopy ? "a copy of it" : formatLog(got),
  })
}
