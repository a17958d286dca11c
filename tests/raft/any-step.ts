import { CheckFailure, forSeeds, rethrow, settings, show } from "#suite"
import type { Effect, RaftEvent, RaftNode, Stepped } from "../../projects/03-planning/contract.ts"
import { pick, random } from "../../projects/08-testing/given/random.ts"
import { formatActed, formatNode, formatStep } from "./format.ts"
import { obeyLaws } from "./history.ts"
import { moved, places } from "./places.ts"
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
const rulesIn = (stage: number) => (stage === 5 ? replicationRules : stage === 6 ? upToCommitment : figure2)

/** Checks that a server has done what Figure 2 specifies and nothing else. */
export function obeyFigure2(before: RaftNode, event: RaftEvent, after: RaftNode, effects: readonly Effect[]): void {
  const broken = brokenRule(rulesIn(settings().stage), before, event, after, effects)
  if (broken === null) return
  const rule = broken.replace(/\((\d): (.*)\)$/, "(project $1, rules $2)")
  const got = `${formatNode(after)}\neffects: ${show(effects)}`
  throw new CheckFailure({ kind: "broken", summary: `this must be true of every step: ${rule}`, expected: rule, got })
}

/**
 * Whether a check may give this event to this server. Only project 5's rules say what a whole step does if a term has
 * two leaders.
 */
function isFair(server: RaftNode, event: RaftEvent): boolean {
  const why = whyImpossible(server, event)
  return why === null || (why === twoLeaders && settings().stage === 5)
}

/**
 * Tests servers in random states with one event of each kind, then with a sequence of these events, since a request may
 * arrive again after the server has changed. The seed also selects the range of indexes and terms.
 * @param only  if given, only events of this type are tried
 */
export function tryAnyStep(project: Stepper, first: number, count: number, only?: RaftEvent["type"]): void {
  const hasElections = settings().stage === 7
  const step = (before: RaftNode, event: RaftEvent): RaftNode => {
    if (!isFair(before, event)) return before
    let acted: readonly string[] | undefined
    try {
      const { state, effects, because } = project.step(before, event)
      acted = because
      obeyLaws({ before, after: state, effects })
      obeyFigure2(before, event, state, effects)
      return state
    } catch (failure) {
      return rethrow(failure, formatStep(before, event) + formatActed(acted))
    }
  }
  forSeeds(first, count, (seed) => {
    const next = random(seed)
    const { server, events } = someSituation(next)
    if (hasWorkLeft(server) || (server.role === "candidate" && !hasElections)) return
    const place = places[seed % places.length] ?? places[0]
    const node = moved(server, place)
    const possible = events
      .filter(({ type }) => (only ? type === only : hasElections || !/^(electionTimeout|RequestVote.*)$/.test(type)))
      .map((event) => (hasElections || !("term" in event) ? event : { ...event, term: server.currentTerm }))
      // A non-voting server need not start an election.
      .filter(({ type }) => type !== "electionTimeout" || server.voters.includes(server.id))
      .map((event) => moved(event, place))
    for (const event of possible) step(node, event)
    // Test sequences only on followers that have peers. On other servers, two events could commit different entries at
    // the same index.
    if (server.role === "follower" && server.voters.length > 1) {
      for (let count = 0, state = node; count < 12; count++) state = step(state, pick(possible, next))
    }
  })
}
