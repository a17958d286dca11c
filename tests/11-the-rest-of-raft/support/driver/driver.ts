/**
 * Gives inputs to servers that run the student's `step`, and checks the results.
 *
 *     startingAs(leaderOfCluster({ chapters: ["flow"], servers: 3 }), (n1, { n3, network }) => {
 *       network.partition("n3")
 *       n1.handle(proposal)
 *       n1.assertSent("AppendEntries", { to: ["n2", "n3"], prevLogIndex: 1 })
 *
 *       n1.heartbeatAndSettle()
 *       n3.assertLastIndex(1)
 *     })
 *
 * A test alternates between inputs and assertions. An assertion about effects or changes covers the *recent* inputs,
 * which are those since the previous group of assertions, or since `ignoreResults()`. It does not see the effects of
 * messages that the network delivers. Whatever no assertion mentions is left to the chapters' rules, which check every
 * step (`../random-walks/step-rules.ts`).
 *
 * - `starts.ts` has the states in which n1 can start. A follower is in term 5, a new leader in term 6, and the leader
 *   of a running cluster in term 1.
 * - `logOf(1, 1, 2)` lists the terms of a log's entries. `compacted({ index: 4, term: 2 }, 3)` is a log whose snapshot
 *   ends with that entry, and which has one more entry, from term 3.
 * - `tests/support/inputs.ts` and `../inputs.ts` build the inputs. A message has its receiver's current term, unless it
 *   names one.
 * - `test-server.ts` and `test-network.ts` have the general actions and assertions. Those of one chapter are functions
 *   in that chapter's folder.
 *
 * The spec numbers the chapters, and a start switches them on by name: 2 `backtracking`, 3 `snapshots`, 4 `membership`,
 * 5 `reads`, 6 `prevote` and `transfer`, 7 `flow`.
 */
import { requireUsage } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import { servers } from "../../../support/raft/build.ts"
import { inOtherConfigurations } from "../clusters/every-configuration.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import { Scenario } from "./scenario.ts"
import type { Start } from "./starts.ts"
import { TestNetwork } from "./test-network.ts"
import { TestServer } from "./test-server.ts"

/**
 * Brings n1 into a starting state, and plays the steps. Then does so again in each other kind of configuration, such as
 * a joint one, that cannot change their outcome: see `../clusters/every-configuration.ts`. A test that names its
 * `voters` runs only once.
 */
export function startingAs(start: Start, steps: (n1: TestServer, others: Others) => void): void {
  requireUsage(typeof start?.build === "function", "startingAs(follower({ chapters }), (n1) => …), or another start")

  const playOn = (cluster: FullCluster) => {
    const scenario = new Scenario(cluster, start.facts)
    const returned: unknown = steps(new TestServer(scenario, "n1"), othersIn(scenario))
    requireUsage(returned === undefined, "steps that return nothing, and are not async")
    return scenario.end()
  }

  const facts = playOn(start.build())
  inOtherConfigurations(facts, (kind) => playOn(start.build(kind.of(servers(facts.size)))))
}

/** What a test can use besides n1. It is an error to use a server that its start does not run. */
interface Others extends Readonly<Record<"n2" | "n3" | "n4" | "n5" | "n6", TestServer>> {
  /** Every server that runs, including n1. */
  readonly allServers: readonly TestServer[]
  readonly network: TestNetwork
}

function othersIn(scenario: Scenario): Others {
  const server = (id: ServerId) => new TestServer(scenario, id)
  return {
    n2: server("n2"),
    n3: server("n3"),
    n4: server("n4"),
    n5: server("n5"),
    n6: server("n6"),
    allServers: scenario.cluster.ids.map(server),
    network: new TestNetwork(scenario),
  }
}
