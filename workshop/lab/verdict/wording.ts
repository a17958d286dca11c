/** Says in one short sentence what a mistake or a violation is. */
import { formatNumbered } from "../../lib/text/list.ts"
import type { BrokenRule } from "../../raft/invariants/rule-checker.ts"
import { freshReads } from "../../raft/requests/reads.ts"
import { serverOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { expectedReply } from "../../raft/scenes/replies.ts"
import { countedCopies, highlightsAt } from "../../web/board/highlights.ts"
import { nameIfAmbiguous, type ShownEntry } from "../../web/board/row.ts"
import type { Citation } from "../trace/reasons.ts"
import { formatEntries, nodesAround, serverStepAt } from "../trace/step.ts"
import { stepErrors, type Mistake, type ViolationAt } from "./findings.ts"
import { entriesBetween, type ServerStep } from "../../raft/scenes/server-step.ts"

export const formatCitation = ({ project, rules }: Citation): string =>
  `project ${project}, ${formatNumbered("rule", rules.map(String))}`

export function describeMistake(states: readonly ClusterState[], mistake: Mistake): string {
  const step = serverStepAt(states, mistake.at)
  if (mistake.kind === "invariant" || !step) return describeBrokenInvariant(mistake, step)

  const { project, rules } = mistake.broken
  const clause = clausesByRule[`${project}.${rules[0] ?? 0}`]?.(step, mistake.broken) || describeAnyMistake(step)
  return `${step.after.id} ${clause}.`
}

const maxSentenceLength = 60

function describeBrokenInvariant({ broken }: Mistake, step: ServerStep | undefined): string {
  const isShort = "what" in broken && broken.what.length <= maxSentenceLength
  return isShort ? `${broken.what.replace(/^in /, "In ")}.` : `${step?.after.id ?? "A server"} breaks an invariant.`
}

function describeAnyMistake({ received }: ServerStep): string {
  return received ? `mishandles ${received.from}'s ${received.type}` : "mishandles an event"
}

/**
 * What a server has done wrong, as a clause. Most rules can be broken in several ways, so a function returns `false`
 * unless the step shows the very thing that it would say.
 */
type Clause = (step: ServerStep, broken: BrokenRule) => string | false

const wrongAnswer: Clause = ({ before, received, accepts }) => {
  if (received?.type !== "AppendEntries" || accepts === undefined) return false
  if (accepts === expectedReply(received, before).accepts) return false
  return accepts
    ? `accepts ${received.from}'s message, which doesn't match its log`
    : "refuses a message that matches its log"
}

const needlessRemoval: Clause = ({ before, removed }) =>
  removed.length > 0 && `removes ${formatEntries(removed, [before])}, although nothing conflicts`

const wrongLog: Clause = (_step, { got }) => /^(a log|an empty log|entry)/.test(got) && "ends up with the wrong log"

const wrongMatchIndex: Clause = (_step, { got, expected }) =>
  got.startsWith("matchIndex") && `records the wrong matchIndex for ${expected.split(" ").at(-1) ?? "a follower"}`

/** @param why  follows "commits x=1" if the server has committed too much */
const wrongCommit =
  (why: string): Clause =>
  ({ after }, { expected }) => {
    const allowed = Number(/^commitIndex (\d+)$/.exec(expected)?.[1])
    if (after.commitIndex < allowed) return `fails to commit entry ${allowed}`
    if (!(after.commitIndex > allowed)) return false

    const entries = entriesBetween(after, allowed + 1, after.commitIndex)
    return `commits ${entries.length > 0 ? formatEntries(entries, [after]) : `up to entry ${after.commitIndex}`} ${why}`
  }

const staleMessage: Clause = ({ received }) => {
  const what = received?.type === "RequestVoteResponse" && received.voteGranted ? "counts a vote" : "acts on a message"
  return `${what} from the stale term ${received?.term ?? 0}`
}

const wrongWinner: Clause = ({ roleChange, after }, { expected }) => {
  if (roleChange === "won") return `becomes the leader of term ${after.currentTerm} without a majority`
  return expected === "role leader" && "has a majority, but doesn't become the leader"
}

const wrongVote: Clause = ({ before, after, received, accepts }, { got }) => {
  if (got.startsWith("votedFor")) return accepts === true && "votes, but doesn't record its vote"
  if (received?.type !== "RequestVote" || !got.startsWith("voteGranted")) return false
  if (!accepts) return `refuses a vote that ${received.from} is due`

  const hasVoted = before.currentTerm === after.currentTerm && ![null, received.from].includes(before.votedFor)
  return hasVoted
    ? `votes a second time in term ${after.currentTerm}`
    : `votes for ${received.from}, whose log is behind its own`
}

/** The keys are a project and the number of a rule in its spec. */
const clausesByRule: Readonly<Record<string, Clause>> = {
  "4.5": wrongAnswer,
  "4.6": wrongAnswer,
  "4.8": () => "changes its log for a message that doesn't match",
  "4.9": wrongLog,
  "4.10": () => "doesn't replace its conflicting entries properly",
  "4.11": (step, broken) => needlessRemoval(step, broken) || wrongLog(step, broken),
  "4.12": (step, broken) => needlessRemoval(step, broken) || wrongLog(step, broken),

  "5.1": () => "takes office without starting afresh",
  "5.2": () => "sends an inaccurate AppendEntries",
  "5.5": ({ after }) => (after.role === "leader" ? "leaves out a heartbeat" : `sends AppendEntries as a ${after.role}`),
  "5.8": () => "doesn't accept the command properly",
  "5.9": ({ added, after }) => added.length > 0 && `accepts a command as a ${after.role}`,
  "5.10": wrongMatchIndex,
  "5.11": wrongMatchIndex,
  "5.12": wrongMatchIndex,
  "5.16": (step, broken) => wrongAnswer(step, broken) || wrongLog(step, broken),
  "5.19": ({ received, sent }) => {
    const proven = received?.type === "AppendEntries" ? received.prevLogIndex + received.entries.length : 0
    const isTooMuch = sent.some((reply) => reply.type === "AppendEntriesResponse" && reply.matchIndex > proven)
    return isTooMuch ? "acknowledges more than the message proves" : "replies with the wrong matchIndex"
  },

  "6.1": (step, broken) =>
    wrongCommit(step.after.role === "leader" ? "without a majority" : "on its own")(step, broken),
  "6.3": wrongCommit("beyond what the message allows"),
  "6.4": wrongCommit("on a message that doesn't match"),
  "6.5": () => "takes back a commit",
  "6.6": ({ after }) =>
    after.lastApplied > after.commitIndex ? "applies an uncommitted entry" : "leaves a committed entry unapplied",
  "6.9": wrongCommit("too early"),

  "7.1": ({ before, after, received }) => {
    if (!received || received.term <= before.currentTerm) return false
    if (after.currentTerm === before.currentTerm) return `doesn't adopt the newer term ${received.term}`
    return after.role === "follower"
      ? `doesn't enter term ${received.term} properly`
      : `stays a ${after.role} in the newer term ${received.term}`
  },
  "7.3": staleMessage,
  "7.4": staleMessage,
  "7.5": () => "doesn't start its election properly",
  "7.6": () => "doesn't request the votes properly",
  "7.9": wrongWinner,
  "7.10": wrongWinner,
  "7.11": () => "doesn't take office properly",
  "7.13": wrongCommit("just by winning"),
  "7.14": wrongVote,
  "7.16": wrongVote,
  "7.17": wrongVote,
  "7.18": () => "doesn't yield to the leader of its term",
  "7.19": () => "steps down in its own term",
  "7.20": ({ before, after }) => {
    if (after.currentTerm !== before.currentTerm) return "changes its term without cause"
    return (
      before.votedFor !== null &&
      `${after.votedFor === null ? "forgets" : "changes"} its vote in term ${after.currentTerm}`
    )
  },
}

export function describeViolation(states: readonly ClusterState[], violation: ViolationAt): string {
  const { at, property, what } = violation
  const action = states[at]?.action
  const error = stepErrors.get(property)
  if (error !== undefined) return `${action ? `${serverOf(action)}'s step` : "A step"} ${error}.`
  if (property === "Election Safety") return `${what}.`

  const [first, second] = highlightsAt(states, at)
  const { target, index, missing } = first ?? {}
  if (index === undefined) return `“${property}” does not hold.`

  const name = (entry: ShownEntry = {}) => nameIfAmbiguous(nodesAround(states, at), index, entry) ?? entry.label

  const sentences: Readonly<Record<string, string>> = {
    "Leader Append-Only": `The leader ${target} deletes ${name(missing)}.`,
    "Log Matching": `${target} and ${second?.target} share an entry, but differ at index ${index}.`,
    "Leader Completeness": `${target} leads without ${name(missing)}, which was committed.`,
    "State Machine Safety": `Servers apply different entries at index ${index}.`,
    [freshReads.name]: `${target} answers a read without ${name(missing)}.`,
    [countedCopies]: second
      ? `${target} wrongly believes that ${second.target} has ${name(second.missing)}.`
      : `${target}'s matchIndex points beyond its own log.`,
  }
  return sentences[property] ?? `“${property}” does not hold.`
}

/** Project 8 writes a log as "a log with terms 1 1", which is easily misread away from its tables. */
export const withLogsAsLists = (text: string): string =>
  text.replace(
    /a log with terms (\d+(?: \d+)*)(?![ \d]*…)/g,
    (_, terms: string) => `a log with the terms [${terms.replaceAll(" ", ", ")}]`,
  )
