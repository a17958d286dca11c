/**
 * The notation for table-driven tests of single steps. A test is a heading (its id, the spec's rules that it checks,
 * and its title), followed by rows. A row is: a server | what happens to it | what must be true afterwards. Each cell
 * is a comma-separated list of *phrases*. A phrase in the third cell is an assertion, which the code calls a *claim*.
 *
 *     5c.1 [rule 8] a leader appends a command to its log, with its current term
 *       leader, log 1 3 | propose | log 1 3 5, accepted 3/5
 *
 * Read: a leader, whose two entries have the terms 1 and 3, receives a command. Afterwards its log has a third entry,
 * of term 5, and it has returned an `accepted` effect with index 3 and term 5. Names come from Figure 2 and project 3's
 * contract.
 *
 * The server is n1 of n1, n2 and n3, a follower in term 5 with an empty log, unless the first cell says otherwise:
 *
 *     leader              its role; but `leader n2` is the leader that it knows of
 *     servers 5           the voters are n1 to n5
 *     log (4/2) 3         entries 1 to 4 were discarded, and the last of them had term 2; entry 5 has term 3
 *     matchIndex n2=4     an index for a follower
 *     votesGranted none   an empty list
 *     currentTerm 7       any other field by its name: id, voters, oldVoters, votedFor, commitIndex, lastApplied,
 *                         nextIndex. By default, commitIndex is at the base, and lastApplied equals commitIndex
 *
 * Unless the cell says otherwise, a leader's nextIndex is just after its last entry and its matchIndex is 0, for every
 * follower. A candidate has voted for itself. A pair such as `4/2` always means index 4, term 2.
 *
 * The second cell is an event, or a call to `lead` or `campaign`. A message comes from n2, in the server's own term,
 * unless it says `from n3` or `term 6`:
 *
 *     AppendEntries, prevLog 2/1, entries 5 5   two entries of term 5, which follow entry 2 of term 1
 *     AppendEntries, leaderCommit 2             no entries; prevLog is 0/0 and leaderCommit is 0 unless given
 *     propose                                   a client proposes a command
 *     heartbeatTimeout                          the heartbeat timer fires; likewise `electionTimeout`
 *     RequestVote, lastLog 3/2                  the candidate's log ends with entry 3 of term 2
 *     success 4                                 an AppendEntriesResponse with matchIndex 4; or `success false`
 *     voteGranted                               a RequestVoteResponse; or `voteGranted false`
 *     answered heartbeat                        a heartbeatTimeout, and replies to heartbeats that hold entries back
 *     propose then again                        two events, whose effects are combined; `again` repeats the last one
 *
 * The third cell lists fields of the server, its reply, effects, and phrases from `claims.ts`. Anything not mentioned
 * is unchecked, but a list must be complete:
 *
 *     AppendEntries to n2    and to no other server
 *     matchIndex n2=4 n3=0   every follower
 *     success false 0        here `success` and `voteGranted` are the server's own reply: a refusal with matchIndex 0
 *     at most a refusal      it refuses, or has no effects at all
 *     unchanged but log      the last event has changed no other field; or `unchanged`, for none at all
 *     nextIndex none         it is empty
 *     apply 1/1 2/5          it applies entry 1 of term 1, then entry 2 of term 5
 *     accepted 3/5           it returns the effect `accepted` for a proposal, with index 3 and term 5
 *     refused n2             it refuses a proposal, and names n2 as the leader; or `refused null`
 *     needSnapshot to n2     it returns that effect for n2, and for no other server
 *     resetElectionTimer     it returns that effect; with `false`, it does not
 *     all committed          commitIndex is its last index
 *     retries before 3       if it sends any AppendEntries, one of them has a prevLogIndex below 3
 *     entry 4 to n2          n2 is sent an AppendEntries that starts with entry 4
 *     effects none           the types of all effects, in order
 *     indexes reset          nextIndex and matchIndex are those of a new leader
 *     messages consistent    all that it sends agrees with its state
 *     nextIndex above matchIndex
 *                            this is so for every follower
 *
 * `or` (between servers or events) means "each of": the row is checked once for each alternative, and all must pass.
 * A comma binds tightest, then `then`, then `or`. So `a, b then c or d` is `((a, b) then c) or d`.
 *
 * A row may continue with more cells: events and results alternate. A line that starts with `|` continues the row
 * above; `"` repeats the cell above it.
 *
 * Every word of a row must mean something. Otherwise the row is refused, with its file and line.
 */
import { resetCallTrace, lastCall, assertMatches, settings, failOnSlip } from "#suite"
import type { Change, Effect, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Failure, CallTrace } from "../../../workshop/test-runner/suite/protocol.ts"
import { currentRun } from "../../../workshop/test-runner/suite/runs.ts"
import { sentOfType } from "../raft/build.ts"
import { claimOf, type RowOutcome } from "./claims.ts"
import { findSpecViolation, type ObservedStep } from "../raft/spec-violations.ts"
import { formatEventAt, formatNode } from "../raft/format.ts"
import { findLogHint } from "./log-hints.ts"
import { eventOf, serverOf } from "./notation.ts"
import { phrasesOf } from "./words.ts"
import { beginRun, branchFrom } from "../raft/recording.ts"
import { hasWorkLeft, lastIndex, refusalWithIndex, twoLeaders, whyImpossible } from "../reference.ts"
import type { Stepper } from "../simulated-cluster/stepped-cluster.ts"
import { Trace, type TracedStep } from "../raft/trace.ts"
import { testsOf, withCells } from "./table.ts"

type Project = Stepper & Partial<Record<"lead" | "campaign", (node: RaftNode) => Change<RaftNode, Effect>>>

/** The outcome of the events in one cell, with each step and the code that ran in it. */
interface CellOutcome extends RowOutcome {
  readonly steps: readonly (ObservedStep & { readonly callTrace: CallTrace })[]
  /** All steps of the row so far, including those of earlier cells. */
  readonly played: readonly TracedStep<RaftNode>[]
}

/** Returns a function that defines tests of `project` from headings and rows. */
export const rowTestsFor = (project: Project) => testsOf(rowCheckerFor(project))

/** Returns a function that checks a single row, for tests that generate their rows. */
export function rowCheckerFor(project: Project) {
  return (row: string, rules: readonly number[] = []): void => {
    const checkRow = withCells(([servers = "", ...cells]) => {
      if (cells.length === 0 || cells.length % 2 === 1) failOnSlip("expected a server | an event | what must be true")

      for (const state of servers.split(" or ").map(serverOf)) {
        requirePossible(state, cells[0] ?? "", rules)
        beginRun()
        playCells(project, { before: state, state, effects: [], steps: [], played: [] }, cells, rules)
      }
    })
    checkRow(row)
  }
}

/**
 * Situations that correct servers never reach, but for which a spec has a rule anyway. The key is the project and the
 * rule: "5.17" is project 5's rule 17.
 */
const situationsByRule: Readonly<Record<string, string>> = {
  "5.11": refusalWithIndex,
  "5.17": twoLeaders,
  "5.18": twoLeaders,
  "7.19": twoLeaders,
}

/**
 * Throws if a row begins in a situation that correct servers never reach, because a student's code need not handle it.
 * The row is allowed if its test cites a rule in `situationsByRule` for that situation.
 */
function requirePossible(server: RaftNode, events: string, rules: readonly number[]): void {
  const { stage } = settings()
  // From project 6 on, each step commits and applies all that it can, so no step begins with such work left over.
  // (`stage` is the project's number.)
  if (stage > 5 && hasWorkLeft(server)) failOnSlip("a correct server would have left this state")

  const named = rules.map((rule) => situationsByRule[`${stage}.${rule}`])
  for (const alternative of events.split(" or ")) {
    const [first = ""] = alternative.split(" then ")
    if (["lead", "campaign", "answered heartbeat"].includes(first)) continue

    const why = whyImpossible(server, eventOf(first, server))
    if (why !== null && !named.includes(why)) failOnSlip(`this cannot happen: ${why}`)
  }
}

/** Plays the events in the first cell, checks the claims in the second, and goes on with the remaining cells. */
function playCells(project: Project, start: CellOutcome, cells: readonly string[], rules: readonly number[]): void {
  const [events = "", expected = "", ...more] = cells
  const runSoFar = currentRun()

  for (const alternative of events.split(" or ")) {
    resetCallTrace()
    branchFrom(runSoFar)
    let outcome: CellOutcome = { ...start, effects: [], steps: [] }
    for (const event of alternative.split(" then ")) outcome = playEvent(project, outcome, event)

    for (const phrase of phrasesOf(expected)) {
      const { label, got, expected: wanted } = claimOf(phrase, outcome)
      try {
        assertMatches(got, wanted, label)
      } catch (failure) {
        const advice = describeNewFields(outcome) ?? findLogHint(phrase.name, outcome)
        const location = locateFailure(outcome, phrase.name, rules)
        rethrowWithTrace(failure, outcome.played, { ...location, ...(advice && { advice }) })
      }
    }

    if (more.length > 0) playCells(project, outcome, more, rules)
  }
}

/**
 * Finds the step to blame for a failed claim: the first one that differs from Figure 2. Returns its call trace and the
 * rules that it breaks. Without this, a failure in a row with several steps and rules would point to all of them.
 */
function locateFailure({ steps }: CellOutcome, claim: string, cited: readonly number[]): Partial<Failure> {
  // The timer comes last on project 7's page. Until then it is never reset, which explains no other kind of failure.
  const isAboutTimer = claim === "resetElectionTimer" || claim === "effects"

  for (const { callTrace, ...step } of steps) {
    const broken = findSpecViolation(step, isAboutTimer)?.rules
    if (!broken) continue

    const hasKnownRules = broken.length > 0
    return hasKnownRules ? { callTrace, rules: chooseRules(broken, cited) } : { callTrace }
  }
  return {}
}

/** Chooses the rules that a failure message names, from those that a step broke and those that its test cites. */
function chooseRules(broken: readonly number[], cited: readonly number[]): readonly number[] {
  const inBoth = cited.filter((rule) => broken.includes(rule))
  if (inBoth.length > 0) return inBoth

  // If a row cites one rule, that may be the better explanation, so it is named too. For example, the comparison with
  // Figure 2 may report a missing reply, while the row is about a message that was wrongly dropped.
  const citesOneRule = cited.length === 1
  return citesOneRule ? [...broken.slice(0, 1), ...cited] : broken
}

/**
 * Plays the event `answered heartbeat`: a heartbeatTimeout, and then a successful reply to each heartbeat that has no
 * entries. Figure 2 allows such empty heartbeats, and a leader that uses them sends its entries only after the reply.
 * A follower that has every entry does not reply, since a failure would then end with that irrelevant event.
 */
function answeredHeartbeat(project: Project, start: CellOutcome): CellOutcome {
  let outcome = playEvent(project, start, "heartbeatTimeout")
  const heartbeats = sentOfType(outcome.effects.slice(start.effects.length), "AppendEntries")

  for (const { to, prevLogIndex, entries } of heartbeats) {
    const holdsEntriesBack = entries.length === 0 && prevLogIndex < lastIndex(start.state.log)
    if (holdsEntriesBack) outcome = playEvent(project, outcome, `success ${prevLogIndex}, from ${to}`)
  }
  return outcome
}

function playEvent(project: Project, start: CellOutcome, text: string): CellOutcome {
  if (text === "answered heartbeat") return answeredHeartbeat(project, start)

  const { state: before, event: last, effects } = start
  if (text === "lead" || text === "campaign") {
    const call = { id: before.id, before, formatEvent: () => `a call of \`${text}\`` }
    const { set = {}, effects: added = [] } = callIn([...start.played, call], () => project[text]?.(before)) ?? {}

    const state = { ...before, ...set }
    const played = [...start.played, { ...call, reaction: { after: state, effects: added } }]
    return { before, state, effects: [...effects, ...added], steps: [], played }
  }

  const event = text === "again" && last ? last : eventOf(text, before)
  const step = { id: before.id, before, formatEvent: () => formatEventAt(before, event) }
  const stepped = callIn([...start.played, step], () => project.step(before, event))

  const reaction = { after: stepped.state, effects: stepped.effects }
  return {
    before,
    event,
    state: stepped.state,
    effects: [...effects, ...stepped.effects],
    steps: [...start.steps, { before, event, ...reaction, callTrace: lastCall() }],
    played: [...start.played, { ...step, reaction }],
  }
}

/** Calls the project's code. If it throws, the failure shows the steps, which are easier to read than the arguments. */
function callIn<T>(played: CellOutcome["played"], call: () => T): T {
  try {
    return call()
  } catch (failure) {
    return rethrowWithTrace(failure, played, { callTrace: lastCall() })
  }
}

/** A row's alternatives share their first steps, so the trace is put together only after a failure. */
function rethrowWithTrace(thrown: unknown, played: CellOutcome["played"], more: Partial<Failure>): never {
  const trace = new Trace({ format: formatNode })
  const [first] = played
  if (first) trace.begin(first.before)

  for (const { before, formatEvent, reaction } of played) trace.step(before, formatEvent).reaction = reaction
  return trace.rethrowAbout(first?.id ?? "", thrown, more)
}

/**
 * Names the fields that a step has added to the state. A student may add fields on purpose. But a misspelt field name
 * causes no type error, and is then likely to be the cause of the failure.
 */
function describeNewFields({ before, state }: CellOutcome): string | undefined {
  const added = Object.keys(state).filter((field) => !Object.hasOwn(before, field))
  return added.length === 0 ? undefined : `it sets ${added.join(", ")}, which the contract does not have`
}
