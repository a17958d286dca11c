// Property-based tests for any Raft implementation. Each rule is stated once and tested on thousands of generated
// cases.

import type { Test } from "../../../projects/08-testing/contract.ts"
import { clusterTests } from "./tests/clusters.ts"
import { logTests } from "./tests/log.ts"
import { serviceTests } from "./tests/service.ts"
import { stepTests } from "./tests/steps.ts"

export const tests: readonly Test[] = [
  ...stepTests, // Figure 2, on one server; these catch the most bugs in the least time
  ...logTests,
  ...serviceTests,
  ...clusterTests, // Figure 3, on whole clusters
]
