import { group } from "#suite"
import type { Log, RaftEvent, RaftNode, RequestVote, ServerId } from "../../projects/03-planning/contract.ts"
import { endOf, logOf, sentOf, server, termIn, vote } from "../raft/build.ts"
import { formatEvent, formatMessage, formatNode } from "../raft/format.ts"
import { anyOf, safetyCheck, type Danger, type Trial, type Work } from "../raft/safety/check.ts"
import { keeps } from "../raft/safety/logs.ts"
import {
  changingTerms,
  following,
  leading,
  memberships,
  oldProgress,
  peersOf,
  timeouts,
  voting,
} from "../raft/safety/situations.ts"
import { anyStep, forgetting, hasQuorum, stepsIn, take, type Step } from "../raft/safety/steps.ts"
import { wrongApply, wrongCommit, wrongMatch, wrongReplication } from "../raft/safety/steps.ts"

const grants = ({ effects }: Step) => sentOf(effects, "RequestVoteResponse").filter(({ voteGranted }) => voteGranted)

/** Whether the server has stored, committed or confirmed any entry. */
function takesEntries({ before, after, effects }: Step): boolean {
  const confirms = sentOf(effects, "AppendEntriesResponse").some(({ success, matchIndex }) => success && matchIndex > 0)
  const isSameLog = keeps(after.log, before.log) && endOf(after.log) === endOf(before.log)
  return confirms || !isSameLog || after.commitIndex > before.commitIndex
}

const newerTermMissed: Danger<Step> = (step) => {
  const { before, event, after } = step
  if (!("term" in event) || event.term <= before.currentTerm) return null
  if (after.role === "leader" && after.currentTerm > before.currentTerm)
    return `it leads in term ${after.currentTerm}, in which it was not elected`
  const obeys = after.currentTerm < event.term && takesEntries(step)
  return obeys ? `it takes entries from the leader of term ${event.term}, but is in term ${after.currentTerm}` : null
}

const olderTermCounted: Danger<Step> = (step) => {
  const { before, event, after } = step
  if (!("term" in event) || event.term >= before.currentTerm) return null
  if (takesEntries(step)) return "it stores, commits or confirms entries because of that message"
  // To repeat a vote that it has given in this term does no harm.
  if (grants(step).some(({ to }) => to !== before.votedFor)) return "it grants its vote"
  if (after.role === "candidate" && after.votesGranted.includes(event.from)) return "it counts that vote"
  return wrongMatch(step)
}

/** The vote that a server had already given in the term that it is in after the step. */
const earlierVote = ({ before, after }: Step) => (after.currentTerm === before.currentTerm ? before.votedFor : null)

const secondVote: Danger<Step> = (step) => {
  const [granted] = grants(step)
  if (!granted) return null
  const earlier = earlierVote(step) ?? granted.to
  if (earlier !== granted.to) return `it votes for ${granted.to}, although it has voted for ${earlier} in this term`
  return step.after.votedFor === granted.to ? null : `it votes for ${granted.to}, but does not record that in votedFor`
}

/** Positive if the log that a request describes is more up to date than `log`, and negative if it is less so. */
const compare = ({ lastLogTerm, lastLogIndex }: RequestVote, log: Log): number =>
  lastLogTerm - (termIn(log, endOf(log)) ?? 0) || lastLogIndex - endOf(log)

const voteForWorseLog: Danger<Step> = (step) => {
  const { before, event } = step
  if (event.type !== "RequestVote" || grants(step).length === 0 || earlierVote(step) === event.from) return null
  return compare(event, before.log) < 0 ? "it grants its vote" : null
}

const unfairStart: Danger<Step> = ({ before, after, effects }) => {
  const asks = sentOf(effects, "RequestVote").length > 0
  if (after.role !== "candidate" || !asks) return null
  if (after.currentTerm <= before.currentTerm)
    return before.role === "candidate" ? null : `it stands in term ${after.currentTerm}, which is not a new term`
  if (after.votesGranted.some((id) => id !== after.id)) return "it keeps votes from an earlier term"
  return after.votesGranted.length > 0 && after.votedFor !== after.id
    ? "it counts its own vote, but votedFor does not record it"
    : null
}

const boast: Danger<Step> = ({ after, effects }) => {
  const wrong = sentOf(effects, "RequestVote").find((request) => compare(request, after.log) > 0)
  return wrong ? `it sends ${formatMessage(wrong)}` : null
}

/** The step in which a server wins, or else the last one. */
interface Election extends Step {
  /** The servers that have voted for it in its current term. */
  readonly votes: readonly ServerId[]
}

/** A reply to the candidate's latest request, or another timeout. */
type Turn = readonly [from: ServerId, voteGranted: boolean] | "timeout"

/** The states come from the project itself, so it does not matter how it keeps count. */
function elect(start: RaftNode, turns: readonly Turn[]): Election {
  let step = take({ before: start, event: { type: "electionTimeout" } })
  let votes = [start.id]
  const events: RaftEvent[] = [step.event]
  for (const turn of turns) {
    const before = step.after
    if (before.role === "leader") break
    const event =
      turn === "timeout" ? { type: "electionTimeout" as const } : vote(turn[0], "n1", before.currentTerm, turn[1])
    events.push(event)
    step = take({ before, event })
    if (step.after.currentTerm !== before.currentTerm) votes = [start.id]
    else if (turn !== "timeout" && turn[1]) votes.push(turn[0])
  }
  const story = events.map((event) => `it receives ${formatEvent(event)}`)
  return {
    ...step,
    votes,
    describe: () => [formatNode(start), ...story, `afterwards, ${formatNode(step.after)}`].join("\n"),
  }
}

/** In every cluster, the votes arrive one by one: as they are, twice each, after refusals, after a stranger's, and across two terms. */
const elections = (): readonly Trial<Election>[] =>
  memberships.flatMap((members) => {
    const peers = peersOf(members)
    const yes = peers.map((peer): Turn => [peer, true])
    const start = server("n1", { ...members, currentTerm: 4, log: logOf(1, 3), ...oldProgress(peers) })
    const orders: readonly (readonly Turn[])[] = [
      yes,
      yes.toReversed().flatMap((turn) => [turn, turn]),
      peers.map((peer) => [peer, false]),
      [["n9", true], ...yes],
      yes.flatMap((turn) => [turn, "timeout"]),
    ]
    return orders.map((turns) => () => elect(start, turns))
  })

const winWithoutQuorum: Danger<Election> = ({ after, votes }) => {
  if (after.role !== "leader" || hasQuorum(after, (id) => votes.includes(id))) return null
  return `it becomes the leader with the votes of ${[...new Set(votes)].join(", ")}`
}

const adopts: Work<Step> = [
  "takes a newer term from a message",
  ({ before, event, after }) => "term" in event && after.currentTerm > before.currentTerm,
]
const votes: Work<Step> = ["grants a vote", (step) => grants(step).length > 0]
const stands: Work<Step> = ["asks for a vote", ({ effects }) => sentOf(effects, "RequestVote").length > 0]
const wins: Work<Step> = [
  "wins an election by counting votes",
  ({ event, after }) => after.role === "leader" && event.type === "RequestVoteResponse",
]

group("7i", "Safety", () => {
  safetyCheck("7i.1", stepsIn(changingTerms), newerTermMissed, adopts)
  safetyCheck("7i.2", stepsIn(changingTerms), olderTermCounted, adopts)
  safetyCheck("7i.3", stepsIn(changingTerms), forgetting, adopts)
  safetyCheck("7i.4", stepsIn(changingTerms), secondVote, votes)
  safetyCheck("7i.5", stepsIn(voting, changingTerms), voteForWorseLog, votes)
  safetyCheck("7i.6", stepsIn(timeouts), unfairStart, stands)
  safetyCheck("7i.7", stepsIn(timeouts), boast, stands)
  safetyCheck("7i.8", elections, winWithoutQuorum, wins)
  safetyCheck<Step>("7i.9", elections, anyOf(wrongMatch, wrongCommit), wins)
  safetyCheck(
    "7i.10",
    stepsIn(changingTerms, following, leading),
    anyOf(wrongReplication, wrongCommit, wrongApply),
    anyStep,
  )
})
