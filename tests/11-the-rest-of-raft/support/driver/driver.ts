/**
 * Gives inputs to a server that runs the student's `step`, and checks the results.
 *
 *     startingAs(newLeader({ chapters: ["backtracking"], log: logOf(1, 1, 2) }), (n1) => {
 *       n1.handle(refusalFrom("n2", { conflict: { index: 2, term: null } }))
 *       n1.assertSent("AppendEntries", { to: ["n2"], prevLogIndex: 1 })
 *     })
 *
 * A test alternates between inputs and assertions. The assertions are about the *recent* inputs, which are those since
 * the previous group of assertions. Assertions that only one chapter needs are functions in that chapter's folder.
 */
import { requireUsage } from "#suite"
import type { Index, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullMessage, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../../support/raft/build.ts"
import { requireOnlyFields } from "../../../support/inputs.ts"
import {
  atMostRefusalClaim,
  fieldClaim,
  replyClaim,
  timerClaim,
  unchangedClaim,
  type RowClaim,
} from "../../../support/tables/claims.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import { inOtherConfigurations } from "../clusters/every-configuration.ts"
import {
  appendCountClaim,
  basicOutcomeOf,
  effectsClaim,
  notSentClaim,
  peersClaim,
  prevLogIndexClaim,
  sentClaim,
  type Bound,
} from "./claims.ts"
import { eventFor, messageFields, messageTypes, type ServerInput } from "./inputs.ts"
import type { ClaimSubject } from "./recent-events.ts"
import { Scenario } from "./scenario.ts"
import type { Start } from "./starts.ts"

/**
 * Brings n1 into a starting state, and plays the steps. Then does so again in each other kind of configuration, such as
 * a joint one, that cannot change their outcome: see `every-configuration.ts`.
 */
export function startingAs(start: Start, steps: (n1: TestServer) => void): void {
  requireUsage(typeof start?.build === "function", "startingAs(follower({ chapters }), (n1) => …), or another start")

  const playOn = (cluster: FullCluster) => {
    const scenario = new Scenario(cluster, start.facts)
    const returned: unknown = steps(new TestServer(scenario, "n1"))
    requireUsage(returned === undefined, "steps that return nothing, and are not async")
    return scenario.end()
  }

  const facts = playOn(start.build())
  inOtherConfigurations(facts, (kind) => playOn(start.build(kind.of(servers(facts.size)))))
}

type MessageFields<Type> = Partial<Omit<Extract<FullMessage, { type: Type }>, "type" | "from" | "to">>

export class TestServer {
  readonly #scenario: Scenario
  readonly #id: ServerId

  constructor(scenario: Scenario, id: ServerId) {
    this.#scenario = scenario
    this.#id = id
  }

  get node(): FullNode {
    return this.#scenario.cluster.node(this.#id)
  }

  // ---- Inputs. ----

  handle(input: ServerInput, ...more: readonly never[]): void {
    requireUsage(more.length === 0, "handle(input), with one input")
    this.#scenario.handle(this.#id, eventFor(input, this.node))
  }

  /** Leaves the results of the inputs so far unchecked: the next assertions are only about later inputs. */
  ignoreResults(): void {
    this.#scenario.ignoreResults()
  }

  // ---- Assertions about the server's state. ----

  /** The server has these fields. `nextIndex` and `matchIndex` must list every follower. */
  assertState(expected: Partial<FullNode>): void {
    requireSomeFields(expected, Object.keys(this.node))
    for (const [name, value] of Object.entries(expected))
      this.check(({ state }) => fieldClaim(state, { [name]: value }))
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

  /** Its `nextIndex` has exactly these servers. */
  assertPeers(expected: readonly ServerId[]): void {
    requireUsage(Array.isArray(expected), 'assertPeers(["n2", "n3"])')
    this.check((subject) => peersClaim(subject, expected))
  }

  // ---- Assertions about effects. ----

  assertNoEffects(): void {
    this.check((subject) => effectsClaim(subject, []))
  }

  assertElectionTimerReset(): void {
    this.check((subject) => timerClaim(basicOutcomeOf(subject), true))
  }

  /** Its only message is the reply to the last input, in its current term, with these fields. */
  assertReply(expected: { readonly success: boolean; readonly matchIndex?: Index }): void {
    requireSomeFields(expected, ["success", "matchIndex"])
    this.check((subject) => replyClaim(basicOutcomeOf(subject), expected))
  }

  /** It has refused the last input, or has had no effects at all. */
  assertRefusedOrIgnored(): void {
    this.check((subject) => atMostRefusalClaim(basicOutcomeOf(subject)))
  }

  /** Messages of this type have gone to exactly these servers, and the first to each has these fields. */
  assertSent<Type extends FullMessage["type"]>(
    type: Type,
    expected: { readonly to: readonly ServerId[] } & MessageFields<Type>,
  ): void {
    requireUsage(messageTypes.includes(type), `one of ${messageTypes.join(", ")}`)
    requireOnlyFields(expected, messageFields)
    const { to, ...fields } = expected
    requireUsage(Array.isArray(to) && to.length > 0, 'a list of receivers, as in { to: ["n2"] }')
    this.check((subject) => sentClaim(subject, type, to, fields))
  }

  assertNotSent(type: FullMessage["type"], ...more: readonly never[]): void {
    requireUsage(messageTypes.includes(type) && more.length === 0, `only one of ${messageTypes.join(", ")}`)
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
  check(claimAbout: (subject: ClaimSubject) => RowClaim): void {
    this.#scenario.check(this.#id, claimAbout)
  }
}

function requireSomeFields(expected: object, names: readonly string[]): void {
  requireOnlyFields(expected, names)
  requireUsage(Object.keys(expected).length > 0, `at least one of ${names.join(", ")}`)
}
