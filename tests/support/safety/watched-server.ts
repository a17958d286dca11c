/**
 * The server under test in the safety tests (see `safety-test.ts`). It runs the project's `step` on each event, and
 * keeps the resulting state for the next event. It also keeps its own record of the messages that it has received,
 * against which the tests judge each step.
 */
import { settings } from "#suite"
import type {
  Effect,
  Index,
  Log,
  RaftEvent,
  RaftNode,
  RequestVote,
  ServerId,
  Term,
} from "../../../projects/03-planning/contract.ts"
import type { Project } from "../../../projects/05-log-replication/contract.ts"
import { trimToBase } from "../../../projects/11-the-rest-of-raft/given/trim-to-base.ts"
import { loadedExports } from "../../../workshop/test-runner/suite/load-project.ts"
import type { Stepper } from "../raft/any-step.ts"
import { leader, restarted } from "../raft/build.ts"
import { addServer, recordChange, recorded } from "../raft/recording.ts"
import { lastIndex } from "../reference.ts"
import { formatEventAt, formatLog, formatNode } from "../raft/format.ts"
import { changeResult, stepResult } from "../shapes.ts"
import { inTerm } from "../simulated-cluster/stepped-cluster.ts"
import { lenientSubject, returnsAnything } from "./mutated-arguments.ts"
import type { Observation, Trace } from "./safety-test.ts"
import type { History } from "./history.ts"
import type { LeaderLogs } from "./leader-logs.ts"
import { lastTermOf } from "./logs.ts"
import type { Members } from "./members.ts"

/**
 * What a server has received in one term. The tests rely on this record, and not on the project's own count of votes
 * and copies.
 */
class ReceivedInTerm {
  /** The highest index that each follower has confirmed. */
  readonly confirmed = new Map<ServerId, Index>()
  /** The servers that have granted this server their vote. */
  readonly votes = new Set<ServerId>()
  /** The candidates that this server may vote for: when they asked, their log was at least as up to date as its own. */
  readonly eligible = new Set<ServerId>()
  /** The leader of this term and its whole log, once an AppendEntries from it has arrived. */
  leader: { readonly id: ServerId; readonly log: Log } | undefined
}

/** One step of a `WatchedServer`, for the safety tests to check. */
export interface WatchedStep extends Observation {
  readonly before: RaftNode
  readonly event: RaftEvent | { readonly type: "lead" }
  readonly after: RaftNode
  readonly effects: readonly Effect[]
  readonly server: WatchedServer
}

/**
 * Positive if the log that a request describes is more up to date than `log`, and negative if it is less so (section
 * 5.4.1).
 */
export const compareLogs = ({ lastLogTerm, lastLogIndex }: RequestVote, log: Log): number =>
  lastLogTerm - lastTermOf(log) || lastLogIndex - lastIndex(log)

/**
 * Whether the project under test holds its own elections. Before project 7, the suite changes terms and appoints
 * leaders instead. (`stage` is the project's number.)
 */
export const hasElections = (): boolean => settings().stage >= 7

const project = recorded(
  lenientSubject<Stepper & Pick<Project, "lead">>({ step: returnsAnything, lead: returnsAnything }),
)

export class WatchedServer {
  node: RaftNode
  /**
   * The cluster's real `voters` and `oldVoters`. The tests use these, since faulty code might change them in `node`.
   */
  members: Members
  /**
   * Whether the suite has made this server the leader without calling the project's `lead`, while its state had fields
   * that the student added. `lead` might have reset those fields, so they may now be stale.
   */
  mayHaveStaleFields = false
  readonly id: ServerId
  readonly history: History
  readonly #trace: Trace
  readonly #receivedByTerm = new Map<Term, ReceivedInTerm>()

  constructor(node: RaftNode, history: History, trace: Trace) {
    this.node = node
    this.members = node
    this.id = node.id
    this.history = history
    this.#trace = trace

    if (node.votedFor !== null) this.receivedIn(node.currentTerm).eligible.add(node.votedFor)
    trace.push(() => formatNode(node))
    addServer(node)
  }

  receivedIn(term: Term): ReceivedInTerm {
    const received = this.#receivedByTerm.get(term) ?? new ReceivedInTerm()
    this.#receivedByTerm.set(term, received)
    return received
  }

  /** Passes an event to the project's `step`, and yields that step for the tests to judge. */
  *receive(arrived: RaftEvent): Generator<WatchedStep> {
    // Projects 5 to 7 need not handle a message that begins before the log's base. Project 11 introduces compaction,
    // and removes such entries from a message with `trimToBase` before `step` sees it. So the suite does the same.
    const event = arrived.type === "AppendEntries" ? trimToBase(arrived, this.node.log) : arrived

    // `trimToBase` may set prevLogTerm to the term of the log's base. If that term is newer than the message, no real
    // leader could have sent the result, so the message is treated as lost.
    if (event.type === "AppendEntries" && event.prevLogTerm > event.term) return

    // Before project 7, the suite handles terms: it drops a stale message, and moves the server to a newer term.
    if ("term" in event && !hasElections()) {
      if (event.term < this.node.currentTerm) return
      this.enterTerm(event.term)
    }

    const before = this.node
    const senderLog = this.#recordMessage(event)
    const sender = (): string => (senderLog ? `; the sender: ${formatLog(senderLog)}` : "")
    this.#trace.push(() => `${this.id} receives ${formatEventAt(before, event)}${sender()}`)

    const result = project.step(before, event)
    yield* this.#submit({
      before,
      event,
      after: result.state,
      effects: result.effects,
      result,
      shape: stepResult,
      server: this,
    })
  }

  /**
   * Makes the server the leader of `term`. Project 6 need not export `lead`; the suite then builds the state itself.
   */
  *lead(term: Term): Generator<WatchedStep> {
    const { id } = this
    this.replaceState(`wins term ${term}`, {
      ...inTerm(this.node, term),
      role: "candidate",
      votedFor: id,
      votesGranted: [id],
    })

    const before = this.node
    if (settings().stage !== 5 && !("lead" in loadedExports())) {
      // `restarted` returns exactly the contract's fields. If the state has more fields, the student has added them.
      this.mayHaveStaleFields = Object.keys(before).length > Object.keys(restarted(before)).length
      this.node = leader(id, { ...before, nextIndex: {}, matchIndex: {} })
      recordChange({ text: `${id} is made leader`, after: this.node })
      this.history.record(term, before.log)
      return
    }

    this.#trace.push(() => "lead is called")
    const result = project.lead(before)
    const after = { ...before, ...result.set }
    const effects = result.effects ?? []
    yield* this.#submit({ before, event: { type: "lead" }, after, effects, result, shape: changeResult, server: this })
  }

  enterTerm(term: Term): void {
    if (term > this.node.currentTerm) this.replaceState(`becomes a follower in term ${term}`, inTerm(this.node, term))
  }

  restart(): void {
    const { base, entries } = this.node.log
    const saved = { ...restarted(this.node), log: { base, entries } }
    this.replaceState("crashes and restarts", { ...saved, commitIndex: base.index, lastApplied: base.index })
  }

  /** Discards a random number of applied entries. */
  compact(leaders: LeaderLogs): void {
    const log = leaders.compact(this.node.log, Math.min(this.node.commitIndex, this.node.lastApplied))
    if (log.base.index > this.node.log.base.index) {
      this.replaceState(`discards its entries up to ${log.base.index}, for a snapshot`, { ...this.node, log })
    }
  }

  /** Replaces the server's state, as the code of a later project would. `description` says why, in the trace. */
  replaceState(description: string, node: RaftNode): void {
    this.#trace.push(() => `${this.id} ${description}`)
    recordChange({ text: `${this.id} ${description}`, after: node })
    this.node = node
  }

  /** Yields a step for the tests to judge. If the run goes on, the step was safe, and its result becomes the state. */
  *#submit(step: WatchedStep): Generator<WatchedStep> {
    const { before, after } = step
    this.#trace.push(() => `afterwards, ${formatNode(after)}`)
    yield step
    // The step was safe. The trace shows the state afterwards only for the unsafe step at its end.
    this.#trace.pop()

    this.node = after
    const hasNewLeaderLog = after.role === "leader" && (after.log !== before.log || before.role !== "leader")
    if (hasNewLeaderLog) {
      this.history.record(after.currentTerm, after.log)
    }
    this.history.commit(after.log, after.commitIndex)
  }

  /** Records what a message tells the server. Returns the sender's log, if the sender is a leader. */
  #recordMessage(event: RaftEvent): Log | undefined {
    if (!("term" in event)) return undefined

    const received = this.receivedIn(event.term)
    const { from } = event
    if (event.type === "RequestVote" && compareLogs(event, this.node.log) >= 0) received.eligible.add(from)
    if (event.type === "RequestVoteResponse" && event.voteGranted) received.votes.add(from)
    if (event.type === "AppendEntriesResponse" && event.success) {
      received.confirmed.set(from, Math.max(event.matchIndex, received.confirmed.get(from) ?? 0))
    }

    const log = event.type === "AppendEntries" ? this.history.logs.get(event.term) : undefined
    if (log) received.leader = { id: from, log }
    return log
  }
}
