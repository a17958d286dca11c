/** What a scenario may need from the cluster, the options or the adapter. Without it, the scenario is not reached. */

import type { Assumptions } from "../assumptions.ts"
import type { Coverage } from "../coverage.ts"
import { giveUp } from "./outcome.ts"
import type { ScriptedCluster } from "./scripted-cluster.ts"

export interface ScenarioContext {
  readonly assumptions: Assumptions
  readonly occurred: Coverage["occurred"]
}

export function requireServers(cluster: ScriptedCluster, servers: number): void {
  if (cluster.all.length < servers) giveUp(`it needs at least ${servers} servers`)
}

export function requireRestarts({ assumptions }: ScenarioContext): void {
  if (!assumptions.restarts) giveUp("it needs restarts (--no-restarts)")
}

export function requireDuplicates({ assumptions }: ScenarioContext): void {
  if (assumptions.ordered) giveUp("it needs repeated messages (--ordered)")
  if (!assumptions.duplicates) giveUp("it needs repeated messages (--no-duplicates)")
}

export function requireField(field: "reset" | "apply", { occurred }: ScenarioContext): void {
  if (!occurred.has(field)) giveUp(`the adapter reports no \`${field}\``)
}
