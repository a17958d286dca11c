// Checks that a Raft implementation is correct. Each rule is stated once and tested on thousands of generated cases.

import type { Check } from "../../projects/08-testing/contract.ts"
import { clusterChecks } from "./checks/clusters.ts"
import { logChecks } from "./checks/log.ts"
import { serviceChecks } from "./checks/service.ts"
import { stepChecks } from "./checks/steps.ts"

export const checks: readonly Check[] = [
  ...stepChecks, // Figure 2, on one server; these catch the most bugs in the least time
  ...logChecks,
  ...serviceChecks,
  ...clusterChecks, // Figure 3, on whole clusters
]
