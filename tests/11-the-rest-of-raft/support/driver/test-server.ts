/** One server of a scenario, with the inputs and assertions that several chapters need. `driver.ts` introduces it. */
import { requireUsage, requireOnlyFields } from "#suite"
import type { Index, Log, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect, FullMessage, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { voteFrom } from "../../../support/inputs.ts"
import { lastIndex } from "../../../support/reference.ts"
import {
  atMostRefusalClaim,
  effectListClaim,
  fieldClaim,
  replyClaim,
  timerClaim,
  unchangedClaim,
} from "../../../support/tables/claims.ts"
import { isServerId } from "../../../support/tables/words.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import type { ServerInput } from "../inputs.ts"
import {
  appendCountClaim,
  basicOutcomeOf,
  claimInWords,
  declines,
  notSentClaim,
  peersClaim,
  prevLogIndexClaim,
  sentClaim,
  takesProposals,
  type Bound,
  type ClaimBuilder,
} from "./claims.ts"
import { replyOnBehalfOf } from "./follower-replies.ts"
import type { Scenario } from "./scenario.ts"
import { grantAllVotes } from "./starts.ts"
import {
  messageFields,
  requireInput,
  requireMessageType,
  requireNoMore,
  requireNumbers,
  requireSomeFields,
} from "./usage.ts"
import { sortedLists } from "../configurations.ts"

type MessageFields<Type> = Omit<Extract<FullMessage, { type: Type }>, "type" | "from" | "to">

/** A field that is expected to be `undefined` must be missing. */
type Expected<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined }

export class TestServer {
  readonly #scenario: Scenario
  readonly id: ServerId

  constructor(scenario: Scenario, id: ServerId) {
    this.#scenario = scenario
    this.id = id
  }

  get node(): FullNode {
    this.#scenario.requireRunning(this.id)
    return this.#scenario.cluster.node(this.id)
  }

  /** The numbers of the rounds of Confirms in the cluster so far. */
  get rounds(): readonly number[] {
    return [...this.#scenario.cluster.rounds]
  }

  // ---- Inputs. What the server sends stays in flight. ----

  handle(input: ServerInput, options: Repetition = {}): void {
    requireInput(input)
    repeat(options, () => this.#scenario.handle(this.id, input))
  }

  /** Several servers send at the same time, so the first message cannot affect the default values of the others. */
  handleFromEach(senders: readonly ServerId[], messageFrom: (id: ServerId) => ServerInput): void {
    const usage = 'handleFromEach(["n2", "n3"], (id) => refusalFrom(id))'
    requireUsage(Array.isArray(senders) && senders.length > 0 && typeof messageFrom === "function", usage)

    const inputs = senders.map((id) => messageFrom(id))
    for (const input of inputs) requireInput(input)
    this.#scenario.handle(this.id, ...inputs)
  }

  /** Fires the minimum election timeout, and then the election timeout. */
  timeOut(options: Repetition = {}): void {
    this.#noteCampaign()
    repeat(options, () => this.actAndObserve((cluster) => cluster.timeout(this.id)))
  }

  /** A refused vote from n3 tells the server that the next term has begun. */
  learnOfNewerTerm(...more: readonly never[]): void {
    requireNoMore(more)
    const refusal = voteFrom("n3", { term: this.node.currentTerm + 1, voteGranted: false })
    this.actAndObserve((cluster) => cluster.handle(this.id, refusal))
  }

  /** Takes a snapshot and compacts the log, by default up to `lastApplied`. */
  compact(options: { readonly upTo?: Index } = {}): void {
    requireOnlyFields(options, ["upTo"])
    this.actAndObserve((cluster) => cluster.compact(this.id, options.upTo))
  }

  /** A client's read arrives, optionally with the time in ms. If its round does not start, a heartbeat starts it. */
  read(options: { readonly now?: number } = {}): void {
    requireOnlyFields(options, ["now"])
    this.actAndObserve((cluster) => {
      const effects = cluster.read(this.id, options.now)
      const hasStarted =
        cluster.machines.readResults.has(cluster.reads) || cluster.inFlight.some(({ type }) => type === "Confirm")
      return hasStarted ? effects : [...effects, ...cluster.heartbeat(this.id)]
    })
  }

  /** The test replies for a follower, until n1 sends it an AppendEntries that matches its log, or a snapshot chunk. */
  handleRepliesFrom(follower: ServerId, options: { readonly hasLogUpTo: Index }): void {
    requireNumbers(options, ["hasLogUpTo"])
    requireUsage(this.id === "n1" && isServerId(follower), 'n1.handleRepliesFrom("n2", { hasLogUpTo })')

    if (follower !== "n2") this.#scenario.note({ mayBypassN2: true })
    this.actAndObserve((cluster) => replyOnBehalfOf(cluster, follower, options.hasLogUpTo))
  }

  /** Makes an input from a function that returns this server's effects. */
  actAndObserve(action: (cluster: FullCluster) => readonly FullEffect[]): void {
    this.#scenario.requireRunning(this.id)
    this.#scenario.actAndObserve(this.id, action)
  }

  /** Leaves the results so far unchecked: the next assertions, and their failure messages, are about later inputs. */
  ignoreResults(): void {
    this.#scenario.ignoreResults()
  }

  // ---- Inputs whose effects no assertion sees. ----

  /** Fires the heartbeat timer, and delivers messages until none is in flight. */
  heartbeatAndSettle(options: Repetition = {}): void {
    repeat(options, () => this.act((cluster) => cluster.heartbeatRounds(this.id, 1)))
  }

  /** The server times out, and messages are delivered, until it is the leader. */
  winElection(...more: readonly never[]): void {
    requireNoMore(more)
    this.#noteCampaign()
    this.act((cluster) => cluster.elect(this.id))
  }

  /** Where only n1 runs: the messages in flight are lost, n1 times out, and all others vote for it. */
  winAllVotes(...more: readonly never[]): void {
    requireNoMore(more)
    requireUsage(this.id === "n1", "n1.winAllVotes()")
    this.#noteCampaign()
    this.act((cluster) => {
      cluster.loseAll()
      cluster.timeout(this.id)
      grantAllVotes(cluster)
    })
  }

  /** The server crashes, and restarts from its persistent state. */
  restart(...more: readonly never[]): void {
    requireNoMore(more)
    this.act((cluster) => cluster.restart(this.id))
  }

  /** Makes an input from a function. */
  act(action: (cluster: FullCluster) => void): void {
    this.#scenario.requireRunning(this.id)
    this.#scenario.act(action)
  }

  #noteCampaign(): void {
    this.#scenario.note({ countsMajorities: true })
    if (this.id !== "n1") this.#scenario.note({ anotherMayLead: true })
  }

  // ---- Assertions about the server's state. ----

  /** The server has these fields. `nextIndex` and `matchIndex` must list every follower, and voters are sorted. */
  assertState(expected: Partial<FullNode>): void {
    requireSomeFields(expected, Object.keys(this.node))
    for (const [name, value] of Object.entries(expected)) {
      this.check(({ state }) => fieldClaim({ ...state, ...sortedLists(state) }, { [name]: value }))
    }
  }

  assertUnchanged(options: { readonly except?: readonly (keyof FullNode)[] } = {}): void {
    requireOnlyFields(options, ["except"])
    const { except = [] } = options
    requireUsage(
      except.every((name) => name in this.node),
      "`except`: a list of a server's fields",
    )
    this.check(({ stateBefore, state }) => unchangedClaim(stateBefore, state, except))
  }

  assertLastIndex(expected: Index): void {
    requireUsage(Number.isInteger(expected), "assertLastIndex(3), with the index of the log's last entry")
    this.check(({ state }) => ({ label: "the end of its log", got: lastIndex(state.log), expected }))
  }

  /** Its `nextIndex` has exactly these servers. */
  assertPeers(expected: readonly ServerId[]): void {
    requireUsage(Array.isArray(expected), 'assertPeers(["n2", "n3"])')
    this.check((subject) => peersClaim(subject, expected))
  }

  // ---- Assertions about effects. ----

  assertNoEffects(...more: readonly never[]): void {
    requireNoMore(more)
    this.check(({ effects }) => ({ label: "the effects", got: effects, expected: [] }))
  }

  assertElectionTimerReset(...more: readonly never[]): void {
    requireNoMore(more)
    this.check((subject) => timerClaim(basicOutcomeOf(subject), true))
  }

  assertElectionTimerNotReset(...more: readonly never[]): void {
    requireNoMore(more)
    this.check((subject) => timerClaim(basicOutcomeOf(subject), false))
  }

  /** It has applied exactly these entries, in this order. */
  assertApplied(entries: readonly Log["base"][]): void {
    requireUsage(Array.isArray(entries), "assertApplied([{ index: 4, term: 2 }])")
    this.check((subject) => effectListClaim(basicOutcomeOf(subject), "apply", entries.map(formatPosition)))
  }

  /** It has accepted exactly one proposal, as this entry. */
  assertProposalAccepted(entry: Log["base"]): void {
    this.check((subject) => effectListClaim(basicOutcomeOf(subject), "accepted", [formatPosition(entry)]))
  }

  /** It has refused exactly one proposal, and named this leader. */
  assertProposalRefused(expected: { readonly leader: ServerId | null }): void {
    requireSomeFields(expected, ["leader"])
    this.check((subject) => effectListClaim(basicOutcomeOf(subject), "refused", [expected.leader]))
  }

  /** It has had exactly one `declined` effect, for the kind of request that the operator has made last. */
  assertDeclined(...more: readonly never[]): void {
    requireNoMore(more)
    this.check(declines(true))
  }

  assertNotDeclined(...more: readonly never[]): void {
    requireNoMore(more)
    this.check(declines(false))
  }

  /** Proposes one more command, which the server must accept. */
  assertAcceptsProposals(...more: readonly never[]): void {
    requireNoMore(more)
    this.check(takesProposals(true))
  }

  /** Proposes one more command, which the server must refuse without naming a leader. */
  assertRefusesProposals(...more: readonly never[]): void {
    requireNoMore(more)
    this.check(takesProposals(false))
  }

  /** Proposes one more command, which the server must refuse without naming itself as the leader. */
  assertRedirectsProposals(...more: readonly never[]): void {
    requireNoMore(more)
    this.check(({ cluster, id }) => {
      const [reply] = cluster.propose(id, "x")
      const isTrue = reply?.type === "refused" && reply.leader !== id
      return claimInWords(
        "the reply to a proposal",
        isTrue,
        "refused, with another server or null as the leader",
        reply,
      )
    })
  }

  /** Its only message is the reply to the last input, in its current term, with these fields. */
  assertReply(
    expected: { readonly success: boolean; readonly matchIndex?: Index } | { readonly voteGranted: boolean },
  ): void {
    requireSomeFields(expected, ["success", "matchIndex", "voteGranted"])
    this.check((subject) => replyClaim(basicOutcomeOf(subject), expected))
  }

  /** It has refused the last input, or has had no effects at all. */
  assertRefusedOrIgnored(...more: readonly never[]): void {
    requireNoMore(more)
    this.check((subject) => atMostRefusalClaim(basicOutcomeOf(subject)))
  }

  /** Messages of this type have gone to exactly these servers, and the first to each has these fields. */
  assertSent<Type extends FullMessage["type"]>(
    type: Type,
    expected: { readonly to: readonly ServerId[] } & Expected<MessageFields<Type>>,
  ): void {
    requireMessageType(type)
    requireSomeFields(expected, messageFields)
    const { to, ...fields } = expected
    requireUsage(Array.isArray(to) && to.length > 0, 'a list of receivers, as in { to: ["n2"] }')
    this.check((subject) => sentClaim(subject, type, to, fields))
  }

  assertNotSent(type: FullMessage["type"], ...more: readonly never[]): void {
    requireMessageType(type)
    requireNoMore(more)
    this.check((subject) => notSentClaim(subject, type))
  }

  assertAppendEntriesCount({ to, ...bound }: { readonly to: ServerId } & Bound): void {
    this.check((subject) => appendCountClaim(subject, to, bound))
  }

  /** Checks each AppendEntries to that server. There need not be any, unless the last input was a heartbeatTimeout. */
  assertEveryPrevLogIndex({ to, ...bound }: { readonly to: ServerId } & Bound): void {
    this.check((subject) => prevLogIndexClaim(subject, to, bound))
  }

  /** Makes an assertion from a comparison. A failure shows the student the steps that led to it. */
  check(claimAbout: ClaimBuilder): void {
    this.#scenario.check(this.id, claimAbout)
  }
}

/** Makes a chapter's assertion that has no argument but the server. */
export function assertionOf(claimAbout: ClaimBuilder) {
  return (server: TestServer, ...more: readonly never[]): void => {
    requireNoMore(more)
    server.check(claimAbout)
  }
}

interface Repetition {
  /** Default: once. */
  readonly times?: number
}

function repeat(options: Repetition, action: () => void): void {
  requireOnlyFields(options, ["times"])
  const { times = 1 } = options
  requireUsage(Number.isInteger(times) && times > 0, "`times`: a whole number above 0")

  for (let i = 0; i < times; i++) action()
}

function formatPosition(entry: Log["base"]): string {
  requireNumbers(entry, ["index", "term"])
  return `index ${entry.index} of term ${entry.term}`
}
