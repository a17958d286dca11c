// 3c. The cluster's configuration.

import { notImplemented } from "../not-implemented.ts"
import type { Cluster } from "./contract.ts"

export function parseCluster(json: unknown): Cluster {
  // The `unknown` type means that `json` may be any value. How do you continue after the first problem?
  return notImplemented("parseCluster", "3, rules 14 to 18")
}
