/**
 * Lets the test for Figure 8 fail early. A fuzzer that cannot find that safety violation would need a minute to show
 * that. But the violation has a first half, which is far more common: a leader commits an entry from an older term.
 * Good fuzzers get that far in most schedules, and need about 200 such schedules. A fuzzer that almost never gets there
 * can be recognized after a few seconds.
 */
import { fail, remark } from "#suite"
import type { SearchOptions } from "../../projects/08-testing/contract.ts"
import { count } from "../../workshop/lib/text/style.ts"
import { termAt } from "../raft/reference.ts"
import { watched } from "../raft/toy-protocol.ts"
import { withBug } from "./rafts.ts"

const figure8 = await withBug("commit-old-term")

/** How many of the first schedules must reach the first half of Figure 8: see the fine print of rule 26. */
const halfway = { atLeast: 5, ofFirst: 1000 }

/** The Raft with the bug of Figure 8, and an `onProgress` that fails the test if the search gets nowhere. */
export function watchedFigure8(): Required<Pick<SearchOptions, "raft" | "onProgress">> {
  let isHalfway = false
  let halfwayCount = 0

  const raft = watched(figure8, (_, before, { role, log, commitIndex, currentTerm }) => {
    const commits = role === "leader" && commitIndex > before.commitIndex
    if (commits && termAt(log, commitIndex) !== currentTerm) isHalfway = true
  })

  const onProgress: SearchOptions["onProgress"] = ({ schedules }) => {
    if (isHalfway) halfwayCount++
    isHalfway = false

    remark(`It had tried ${count(schedules, "schedule")}, and a good search needs about 200.`) // in case time runs out
    if (schedules === halfway.ofFirst && halfwayCount < halfway.atLeast) failTooShallow(halfwayCount)
  }

  return { raft, onProgress }
}

function failTooShallow(halfwayCount: number): never {
  const got = `${halfwayCount} of the first ${count(halfway.ofFirst, "schedule")}`
  return fail("wrong-result", `the schedules do not get far enough for Figure 8: only ${got} get halfway`, {
    scenario: "a search for Figure 8, which begins when a leader commits an entry from an older term",
    expected: "most schedules to get that far. That takes many deliveries, and few crashes, losses and timeouts",
    got: `${got}. Look at how often you choose each kind of action`,
  })
}
