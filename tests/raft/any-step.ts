/** Compares steps of projects 5 to 7 with Figure 2, and generates random servers and events to compare. */
import { CheckFailure, forSeeds, rethrow, settings, show } from "#suite"
import type { Effect, RaftEvent, RaftNode, Stepped } from "../../projects/03-planning/contract.ts"
import { pick, random } from "../../projects/08-testing/given/random.ts"
import { formatActed, formatNode, formatStep } from "./format.ts"
import { checkLaws } from "./history.ts"
import { withOffsets, boundaryOffsets } from "./offsets.ts"
import {
  brokenRule,
  commitmentRules,
  figure2,
  hasWorkLeft,
  replicationRules,
  someSituation,
  twoLeaders,
  whyImpossible,
} from "./reference.ts"

/**
 * A project's `step`. TypeScript checks method parameters less strictly, so declaring it as a method lets it accept
 * fewer kinds of events.
 */
export interface Stepper {
  step(node: RaftNode, event: RaftEvent): Stepped<RaftNode, Effect>
}

const upToCommitment = { ...replicationRules, ...commitmentRules }

/** The Figure 2 rules that project 5, 6 or 7 implements. */
function rulesIn(stage: number) {
  if (stage === 5) return replicationRules
  return stage === 6 ? upToCommitment : figure2
}

/** The end of a rule's text, such as "(5: 10, 11)": a project, and rules of its spec. */
const citation = /\((\d): (.*)\)$/

/** Checks that a server has done what Figure 2 specifies and nothing else. */
export function requireFigure2(before: RaftNode, event: RaftEvent, after: RaftNode, effects: readonly Effect[]): void {
  const broken = brokenRule(rulesIn(settings().stage), before, event, after, effects)
  if (broken === null) return

  const rule = broken.replace(citation, "(project $1, rules $2)")
  const got = `${formatNode(after)}\neffects: ${show(effects)}`
  throw new CheckFailure({ kind: "broken", summary: `this must be true of every step: ${rule}`, expected: rule, got })
}

/**
 * Whether a check may give this event to this server: only if that can happen among correct servers. The exception is a
 * second leader in one term, for which project 5's spec has rules.
 */
function isFair(server: RaftNode, event: RaftEvent): boolean {
  const why = whyImpossible(server, event)
  return why === null || (why === twoLeaders && settings().stage === 5)
}

/** Runs one step and checks it, unless the event is not fair. Returns the server's next state. */
function checkStep(project: Stepper, before: RaftNode, event: RaftEvent): RaftNode {
  if (!isFair(before, event)) return before

  let acted: readonly string[] | undefined
  try {
    const { state, effects, because } = project.step(before, event)
    acted = because
    checkLaws({ before, after: state, effects })
    requireFigure2(before, event, state, effects)
    return state
  } catch (failure) {
    return rethrow(failure, formatStep(before, event) + formatActed(acted))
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
 * Tests servers in random states with one event of each kind, then with a sequence of these events, since a request may
 * arrive again after the server has changed. The seed also selects the range of indexes and terms.
 */
export function tryAnyStep(project: Stepper, { firstSeed, seedCount, only }: AnyStepOptions): void {
  const hasElections = settings().stage === 7

  forSeeds(firstSeed, seedCount, (seed) => {
    const next = random(seed)
    const { server, events } = someSituation(next)
    if (hasWorkLeft(server) || (server.role === "candidate" && !hasElections)) return

    // Shift all indexes and terms, so that large numbers are tested too.
    const offsets = boundaryOffsets[seed % boundaryOffsets.length] ?? boundaryOffsets[0]
    const node = withOffsets(server, offsets)
    const possible = selectEvents(server, events, only).map((event) => withOffsets(event, offsets))
    for (const event of possible) checkStep(project, node, event)

    // Test sequences only on followers that have peers. On other servers, two events could commit different entries at
    // the same index.
    if (server.role === "follower" && server.voters.length > 1) {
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
