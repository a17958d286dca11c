/** One run of a test's steps, on one cluster. All its `TestServer`s share it. */
import { isEqual, requireUsage, resetCallTrace, failOnSlip, show } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect, FullEvent } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import type { ScenarioFacts } from "../clusters/every-configuration.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import type { ServerInput } from "../inputs.ts"
import type { ClaimBuilder } from "./claims.ts"
import { RecentEvents } from "./recent-events.ts"
import type { Start } from "./starts.ts"

export class Scenario {
  readonly cluster: FullCluster
  readonly #recent: RecentEvents
  #facts: ScenarioFacts
  #lastFromN2: FullEvent | undefined
  #lastStep: "start" | "input" | "ignoreResults" | "assertion" = "start"

  constructor(cluster: FullCluster, facts: Start["facts"]) {
    this.cluster = cluster
    this.#recent = new RecentEvents(cluster)
    this.#facts = { ...facts, anotherMayLead: false, mayBypassN2: false }
  }

  handle(id: ServerId, ...inputs: readonly ServerInput[]): void {
    this.requireRunning(id)
    this.#beforeInput()

    if (inputs.some((input) => "namesVoters" in input && input.namesVoters)) this.note({ namesVoters: true })

    const events = inputs.map((input) => this.cluster.eventFor(id, input))
    for (const event of events) {
      this.#noteFactsOf(id, event)
      this.#recent.handle(id, event)
    }
  }

  /** Plays an action that counts as an input, but whose effects no assertion sees. */
  act(action: (cluster: FullCluster) => void): void {
    this.#beforeInput()
    action(this.cluster)
  }

  /** Plays an action that returns a server's effects, and keeps these for the assertions. */
  actAndObserve(id: ServerId, action: (cluster: FullCluster) => readonly FullEffect[]): void {
    this.act((cluster) => this.#recent.addEffects(id, action(cluster)))
  }

  ignoreResults(): void {
    this.#lastStep = "ignoreResults"
  }

  check(id: ServerId, claimAbout: ClaimBuilder): void {
    this.requireRunning(id)
    requireUsage(this.#lastStep !== "ignoreResults", "an input between ignoreResults() and the next assertion")
    this.#lastStep = "assertion"
    this.#recent.check(id, claimAbout)
  }

  requireRunning(id: ServerId): void {
    const { ids } = this.cluster
    if (!ids.includes(id)) failOnSlip(`expected a server that runs (${ids.join(", ")}), but got ${show(id)}`)
  }

  /** Returns the facts that the start and the test's inputs have established. */
  end(): ScenarioFacts {
    requireUsage(this.#lastStep === "assertion", "steps that end with an assertion about a server")
    return this.#facts
  }

  #beforeInput(): void {
    if (this.#lastStep === "input") return

    this.#lastStep = "input"
    this.#lastFromN2 = undefined
    this.#recent.begin()
    resetCallTrace()
  }

  #noteFactsOf(id: ServerId, event: FullEvent): void {
    const campaigns = event.type === "electionTimeout" || event.type === "TimeoutNow"
    if (campaigns) this.note({ countsMajorities: true })
    if (campaigns && id !== "n1") this.note({ anotherMayLead: true })
    if (event.type === "transferLeadership") this.note({ anotherMayLead: true })
    if ("to" in event && event.to !== "n1" && event.to !== "n2") this.note({ mayBypassN2: true })
    if (!("from" in event) || event.from === "n1") return

    // A server that only repeats what n2 has just said forms no majority without n2.
    if (event.from === "n2") this.#lastFromN2 = event
    else if (!isEqual({ ...event, from: "n2" }, this.#lastFromN2)) this.note({ mayBypassN2: true })
  }

  /** Records what decides in which other configurations the steps can be repeated. */
  note(facts: Partial<ScenarioFacts>): void {
    this.#facts = { ...this.#facts, ...facts }
  }
}
