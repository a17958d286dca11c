/**
 * Lets test 8d.6, in which the student's fuzzer must find the bug of Figure 8, fail early. A fuzzer that cannot find
 * that bug would otherwise search for a minute.
 *
 * The violation has a first half that is far more common: a leader commits an entry from an older term. A good fuzzer
 * gets that far in most schedules, and finds the whole violation in about 400 schedules. A fuzzer that almost never
 * gets that far can be recognized after a few seconds.
 */
import { remark } from "#suite"
import type { SearchOptions } from "../../../projects/08-testing/contract.ts"
import { count } from "../../../workshop/lib/text/style.ts"
import { termAt } from "../../support/reference.ts"
import { withStepCallback } from "../../support/protocols/toy-protocol.ts"
import { raftWithBug } from "../../support/protocols/rafts.ts"
import { failToFind } from "./searches.ts"

export const figure8 = {
  id: "commit-old-term",
  raft: await raftWithBug("commit-old-term"),
  servers: 3,
}

/** How many of the first schedules must reach the first half of Figure 8: see the fine print of rule 26. */
const halfway = { atLeast: 5, ofFirst: 1000 }

/** The Raft with the bug of Figure 8, and an `onProgress` that fails the test if the search gets nowhere. */
export function watchedFigure8(): Required<Pick<SearchOptions, "raft" | "onProgress">> {
  let isHalfway = false
  let halfwayCount = 0

  const raft = withStepCallback(figure8.raft, (_, before, { role, log, commitIndex, currentTerm }) => {
    const commits = role === "leader" && commitIndex > before.commitIndex
    if (commits && termAt(log, commitIndex) !== currentTerm) isHalfway = true
  })

  const onProgress: SearchOptions["onProgress"] = ({ schedules }) => {
    if (isHalfway) halfwayCount++
    isHalfway = false

    // This remark is shown if the test reaches its time limit.
    remark(`It had tried ${count(schedules, "schedule")}, and a good search needs about 400.`)
    if (schedules === halfway.ofFirst && halfwayCount < halfway.atLeast) failTooShallow(halfwayCount)
  }

  return { raft, onProgress }
}

function failTooShallow(halfwayCount: number): never {
  const how = `only ${halfwayCount} of the first ${count(halfway.ofFirst, "schedule")} get halfway to Figure 8`
  const advice =
    "Most schedules should get as far as a leader that commits an entry from an older term. That takes many " +
    "deliveries, and few crashes, losses and timeouts. Look at how often you choose each kind of action."
  return failToFind(figure8.id, how, advice)
}
