/**
 * The parts of the reference solution that the suites use for any project under test: the rules of Raft, the fuzzer,
 * the model checker, replay, and the simulated clock. No other file of the suites imports from `solutions/`.
 */

export {
  commitmentRules,
  figure2,
  findBreach,
  replicationRules,
  type Breach,
} from "../../solutions/tools/figure-2/index.ts"
export { resetsTimer } from "../../solutions/tools/figure-2/election.ts"
export { merge, termLists } from "../../solutions/08-testing/optional/tests/log.ts"
export { hasWorkLeft, refusalWithIndex, twoLeaders, whyImpossible } from "../../solutions/tools/situations/possible.ts"
export { canCoexist, mustBeHandled } from "../../solutions/08-testing/optional/tests/possible-logs.ts"
export { someSituation } from "../../solutions/tools/situations/generate.ts"
export { exhaust } from "../../solutions/08-testing/optional/exhaust.ts"
export { normalize } from "../../solutions/08-testing/optional/exhaust/normalize.ts"
export { emptyHistory, remember } from "../../solutions/08-testing/history.ts"
export { findInconsistency } from "../../solutions/tools/invariants/inconsistency.ts"
export { brokenInvariant, type Stepped } from "../../solutions/tools/invariants/invariants.ts"
export { entriesBetween, entryAt, sameEntry } from "../../projects/08-testing/given/entries.ts"
export { lastDifference, lastIndex, termAt } from "../../solutions/08-testing/log.ts"
export { figure3, inspect, properties } from "../../solutions/08-testing/properties.ts"
export { search, runRandomSchedule } from "../../solutions/08-testing/search.ts"
export { termsOf } from "../../solutions/08-testing/format.ts"
export { act, begin, replay } from "../../solutions/08-testing/world.ts"
export { createClock } from "../../solutions/09-simulation/clock.ts"
