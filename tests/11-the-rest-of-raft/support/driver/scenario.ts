/** One run of a test's steps, on one cluster. All its `TestServer`s share it. */
import { isEqual, requireUsage, resetCallTrace } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEvent } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import type { RowClaim } from "../../../support/tables/claims.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import type { ScenarioFacts } from "../clusters/every-configuration.ts"
import { RecentEvents, type ClaimSubject } from "./recent-events.ts"
import type { Start } from "./starts.ts"

export class Scenario {
  readonly cluster: FullCluster
  readonly #recent: RecentEvents
  #facts: ScenarioFacts
  #lastFromN2: FullEvent | undefined
  #lastStep: "none" | "input" | "assertion" = "none"

  constructor(cluster: FullCluster, facts: Start["facts"]) {
    this.cluster = cluster
    this.#recent = new RecentEvents(cluster)
    this.#facts = { ...facts, anotherMayLead: false, mayBypassN2: false }
  }

  handle(id: ServerId, event: FullEvent): void {
    this.#beforeInput()
    this.#noteFactsOf(id, event)
    this.#recent.handle(id, event)
  }

  ignoreResults(): void {
    this.#lastStep = "none"
  }

  check(id: ServerId, claimAbout: (subject: ClaimSubject) => RowClaim): void {
    requireUsage(this.#lastStep !== "none", "an input before an assertion about its results")
    this.#lastStep = "assertion"
    this.#recent.check(id, claimAbout)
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
    if (campaigns) this.#note({ countsMajorities: true })
    if (campaigns && id !== "n1") this.#note({ anotherMayLead: true })
    if (event.type === "transferLeadership") this.#note({ anotherMayLead: true })
    if ("to" in event && event.to !== "n1" && event.to !== "n2") this.#note({ mayBypassN2: true })
    if (!("from" in event) || event.from === "n1") return

    // A server that only repeats what n2 has just said forms no majority without n2.
    if (event.from === "n2") this.#lastFromN2 = event
    else if (!isEqual({ ...event, from: "n2" }, this.#lastFromN2)) this.#note({ mayBypassN2: true })
  }

  #note(facts: Partial<ScenarioFacts>): void {
    this.#facts = { ...this.#facts, ...facts }
  }
}
