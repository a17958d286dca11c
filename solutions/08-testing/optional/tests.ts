// Tests for any Raft implementation. Those of a single step come first, since they find most bugs in the least time.

import type { Test } from "../../../projects/08-testing/contract.ts"
import { clusterTests } from "./tests/clusters.ts"
import { commitmentTests } from "./tests/commitment.ts"
import { electionTests } from "./tests/election.ts"
import { logTests } from "./tests/log.ts"
import { replicationTests } from "./tests/replication.ts"
import { serviceTests } from "./tests/service.ts"

/** Optional, rules 41 to 43. */
export const tests: readonly Test[] = [
  ...replicationTests,
  ...commitmentTests,
  ...electionTests,
  ...logTests,
  ...serviceTests,
  ...clusterTests,
]
