/** The network of a scenario. A message stays in flight until the test has it delivered or lost. */
import { requireUsage, requireOnlyFields } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullMessage } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import type { Scenario } from "./scenario.ts"
import { requireMessageType, requireNoMore, requireServerId } from "./usage.ts"

/** The messages of one type, or those for some servers. */
type Selection = { readonly type: FullMessage["type"] } | { readonly to: readonly ServerId[] }

export class TestNetwork {
  readonly #scenario: Scenario

  constructor(scenario: Scenario) {
    this.#scenario = scenario
  }

  /** Delivers messages until none is in flight. */
  settle(...more: readonly never[]): void {
    requireNoMore(more)
    this.#scenario.act((cluster) => cluster.settleOrFail())
  }

  /** Like `settle`, but the selected messages stay in flight. */
  deliverAllExcept(selection: Selection): void {
    const isSelected = this.#select(selection)
    this.#scenario.act((cluster) => cluster.deliverWhere((message) => !isSelected(message)))
  }

  /** Delivers a copy of each message in flight, newest first. The originals stay in flight. */
  deliverCopies(...more: readonly never[]): void {
    requireNoMore(more)
    this.#scenario.act((cluster) => {
      for (let at = cluster.inFlight.length - 1; at >= 0; at--) cluster.deliver(at, { keep: true })
    })
  }

  /** Drops the selected messages that are in flight now. */
  lose(selection: Selection): void {
    const isSelected = this.#select(selection)
    this.#scenario.act((cluster) => cluster.loseWhere(isSelected))
  }

  loseAll(...more: readonly never[]): void {
    requireNoMore(more)
    this.#scenario.act((cluster) => cluster.loseWhere(() => true))
  }

  /** A network partition separates these servers from the others, until `heal`. */
  partition(...ids: readonly ServerId[]): void {
    requireUsage(ids.length > 0, 'partition("n2", "n3"), with at least one server')
    for (const id of ids) this.#scenario.requireRunning(id)

    if (ids.some((id) => id !== "n1")) this.#scenario.note({ mayBypassN2: true })
    this.#scenario.act((cluster) => cluster.partition(...ids))
  }

  heal(...more: readonly never[]): void {
    requireNoMore(more)
    this.#scenario.act((cluster) => cluster.heal())
  }

  #select(selection: Selection): (message: FullMessage) => boolean {
    requireOnlyFields(selection, ["type", "to"])
    requireUsage(Object.keys(selection).length === 1, "either `type` or `to`")

    if ("type" in selection) {
      requireMessageType(selection.type)
      return ({ type }) => type === selection.type
    }

    requireUsage(Array.isArray(selection.to) && selection.to.length > 0, 'a list of receivers, as in { to: ["n2"] }')
    for (const id of selection.to) requireServerId(id)

    if (selection.to.includes("n2")) this.#scenario.note({ mayBypassN2: true })
    return ({ to }) => selection.to.includes(to)
  }
}
