/**
 * Property-based tests of `step` in projects 5 to 7: generates random servers and events, and compares each step with
 * Figure 2 of the Raft paper.
 */
import { TestFailure, forSeeds, lastCall, rethrowInStep, settings } from "#suite"
import type { Effect, RaftEvent, RaftNode, Stepped } from "../../../projects/03-planning/contract.ts"
import { pick, random } from "../../../projects/08-testing/given/random.ts"
import type { Reaction } from "./changes.ts"
import { formatEventAt, formatNode } from "./format.ts"
import { describeStep } from "./trace.ts"
import { findSpecViolation } from "./spec-violations.ts"
import { withOffsets, boundaryOffsets } from "./offsets.ts"
import { beginRun } from "./recording.ts"
import { hasWorkLeft, someSituation, twoLeaders, whyImpossible } from "../reference.ts"

/**
 * A project that has a `step` function. `step` is declared as a method, because TypeScript checks the parameters of
 * methods less strictly. That lets projects 5 and 6 fit this type, although their `step` accepts fewer kinds of events.
 */
export interface Stepper {
  step(node: RaftNode, event: RaftEvent): Stepped<RaftNode, Effect>
}

/**
 * Whether a test may pass this event to this server. It may if the situation can arise among correct servers. In
 * project 5, it may also send a message from a second leader of the same term, because that spec has rules for it.
 */
function mayBeTested(server: RaftNode, event: RaftEvent): boolean {
  const why = whyImpossible(server, event)
  return why === null || (why === twoLeaders && settings().stage === 5)
}

/** Runs one step and checks it, unless `mayBeTested` rules the event out. Returns the server's next state. */
function checkStep(project: Stepper, before: RaftNode, event: RaftEvent): RaftNode {
  if (!mayBeTested(before, event)) return before

  let reaction: Reaction | undefined
  try {
    const { state, effects } = project.step(before, event)
    reaction = { after: state, effects }

    const violation = findSpecViolation({ before, event, after: state, effects })
    if (violation) throw new TestFailure(violation)
    return state
  } catch (failure) {
    const step = { before, formatEvent: () => formatEventAt(before, event), reaction }
    return rethrowInStep(failure, { ...describeStep(step, formatNode), callTrace: lastCall() })
  }
}

const electionEvents = ["electionTimeout", "RequestVote", "RequestVoteResponse"]

/** The number of events that one server receives in a row. */
const sequenceLength = 12

interface AnyStepOptions {
  readonly firstSeed: number
  readonly seedCount: number
  /** If given, only events of this type are tried. */
  readonly only?: RaftEvent["type"]
}

/**
 * For each seed, generates a server in a random state, and events of every kind for it. Checks the step for each event
 * separately, and then a random sequence of the same events, since a request may arrive again after the server has
 * changed. The seed also selects how large the indexes and terms are.
 */
export function tryAnyStep(project: Stepper, { firstSeed, seedCount, only }: AnyStepOptions): void {
  const hasElections = settings().stage === 7

  forSeeds({ first: firstSeed, count: seedCount }, (seed) => {
    const next = random(seed)
    const { server, events } = someSituation(next)
    // Skip a state in which a trigger would still fire, since no step ends in one. Candidates begin with project 7.
    if (hasWorkLeft(server) || (server.role === "candidate" && !hasElections)) return

    // Shift all indexes and terms, so that large numbers are tested too.
    const offsets = boundaryOffsets[seed % boundaryOffsets.length] ?? boundaryOffsets[0]
    const node = withOffsets(server, offsets)
    const possible = selectEvents(server, events, only).map((event) => withOffsets(event, offsets))
    for (const event of possible) {
      beginRun()
      checkStep(project, node, event)
    }

    // Test sequences only on followers that have peers. On other servers, two events could commit different entries at
    // the same index.
    if (server.role === "follower" && server.voters.length > 1) {
      beginRun()
      let state = node
      for (let i = 0; i < sequenceLength; i++) state = checkStep(project, state, pick(possible, next))
    }
  })
}

/** Returns the events that the project under test must handle. Before project 7, all are in the server's own term. */
function selectEvents(server: RaftNode, events: readonly RaftEvent[], only?: RaftEvent["type"]): readonly RaftEvent[] {
  const isVoter = server.voters.includes(server.id) // a non-voting server need not start an election
  const selected = events
    .filter(({ type }) => only === undefined || type === only)
    .filter(({ type }) => isVoter || type !== "electionTimeout")
  if (settings().stage === 7) return selected

  return selected
    .filter(({ type }) => !electionEvents.includes(type))
    .map((event) => ("term" in event ? { ...event, term: server.currentTerm } : event))
}
