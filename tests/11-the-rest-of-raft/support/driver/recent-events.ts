/** Keeps the results of the events that the next assertions are about. */
import { assertMatches, failOnSlip } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect, FullEvent, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import type { RowClaim } from "../../../support/tables/claims.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"

/** What an assertion about one server can look at. */
export interface ClaimSubject {
  readonly cluster: FullCluster
  readonly id: ServerId
  readonly state: FullNode
  /** The server's state before the recent events. */
  readonly stateBefore: FullNode
  /** The server's effects in the recent events, except those of messages that the network has delivered. */
  readonly effects: readonly FullEffect[]
  readonly lastEvent: FullEvent | undefined
  /** The last `changeMembership` or `transferLeadership` event, even if it is not recent. */
  readonly lastOperatorRequest: FullEvent | undefined
}

export class RecentEvents {
  readonly cluster: FullCluster
  #before: readonly FullNode[] = []
  /** The length of the cluster's trace before the recent events. */
  #stepsBefore = 0
  #results: { readonly id: ServerId; readonly effects: readonly FullEffect[] }[] = []
  #lastEvent: FullEvent | undefined
  #lastOperatorRequest: FullEvent | undefined

  /** A failure will not show the steps that have set up the cluster. */
  constructor(cluster: FullCluster) {
    this.cluster = cluster
    cluster.beginTrace()
    this.#stepsBefore = cluster.history.length
  }

  /** Begins a new series of events. */
  begin(): void {
    this.#before = this.cluster.nodes
    this.#stepsBefore = this.cluster.history.length
    this.#results = []
  }

  handle(id: ServerId, event: FullEvent): void {
    this.#lastEvent = event
    if (event.type === "changeMembership" || event.type === "transferLeadership") this.#lastOperatorRequest = event
    this.addEffects(id, this.cluster.handle(id, event))
  }

  addEffects(id: ServerId, effects: readonly FullEffect[]): void {
    this.#results.push({ id, effects })
  }

  check(id: ServerId, claimAbout: (subject: ClaimSubject) => RowClaim): void {
    const results = this.#results.filter((result) => result.id === id)
    const before = this.#before.find((node) => node.id === id)
    const state = this.cluster.node(id)
    const { label, got, expected } = claimAbout({
      cluster: this.cluster,
      id,
      state,
      get stateBefore() {
        return before ?? failOnSlip("expected an input before an assertion about what has changed")
      },
      lastEvent: this.#lastEvent,
      lastOperatorRequest: this.#lastOperatorRequest,
      // A claim that something is not sent could not fail if there were no effects to look at.
      get effects() {
        if (results.length === 0) failOnSlip(`an assertion is about effects, but no event before it shows ${id}'s`)
        return results.flatMap(({ effects }) => effects)
      },
    })

    try {
      assertMatches(got, expected, `${id}: ${label}`)
    } catch (failure) {
      this.cluster.history.rethrowAboutOutcome(id, this.#stepsBefore, failure)
    }
  }
}
