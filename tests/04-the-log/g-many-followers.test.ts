// Tests of `appendEntries` on the logs in the paper's Figures 6 and 7, and on a compacted log.
// The shorthand for logs and messages is explained in `logs.ts`.
import { test, group } from "#suite"
import { accepts, append, compacted, declines, logOf, sameLog } from "./support/logs.ts"
import { figure7 } from "../support/raft/two-logs.ts"

group("4g", "One leader, many followers", () => {
  const { leader, ...followers } = figure7

  // `after` is null for a follower that must refuse the entry.
  const cases = [
    { id: "4g.1", rules: [9, 11], terms: followers.a, after: leader },
    { id: "4g.2", rules: [5, 8], terms: followers.b, after: null },
    { id: "4g.3", rules: [9, 11], terms: followers.c, after: followers.c },
    { id: "4g.4", rules: [9, 11], terms: followers.d, after: followers.d },
    { id: "4g.5", rules: [5, 8], terms: followers.e, after: null },
    { id: "4g.6", rules: [6, 8], terms: followers.f, after: null },
  ]

  for (const { id, rules, terms, after } of cases) {
    test(id, `a follower with terms ${terms.join(" ")} receives entry 10, from term 6`, { rules }, () => {
      const before = logOf(...terms)
      if (after === null) declines(before, 9, 6, [6])
      else accepts(before, 9, 6, [6], logOf(...after))
    })
  }

  test("4g.7", "six different followers receive a new leader's first entry, at index 11", { rules: [10, 11] }, () => {
    declines(logOf(...followers.a), 10, 6, [8])
    declines(logOf(...followers.b), 10, 6, [8])
    accepts(logOf(...followers.c), 10, 6, [8], logOf(...leader, 8))
    accepts(logOf(...followers.d), 10, 6, [8], logOf(...leader, 8))
    declines(logOf(...followers.e), 10, 6, [8])
    declines(logOf(...followers.f), 10, 6, [8])
  })

  test("4g.8", "backing up one entry at a time makes every follower's log match", { rules: [5, 6, 10] }, () => {
    for (const terms of Object.values(followers)) {
      let log = logOf(...terms)
      for (let prev = leader.length; prev >= 0; prev--) {
        const result = append(log, prev, leader[prev - 1] ?? 0, [...leader.slice(prev), 8])
        log = result.log
        if (result.success) break
      }

      sameLog(
        log,
        logOf(...leader, 8),
        `a follower with terms ${terms.join(" ")}, after trying prevIndex 10, 9, … until a message matches`,
      )
    }
  })

  test("4g.9", "sending the leader's whole log brings all four followers up to date", { rules: [5, 9, 11] }, () => {
    const whole = [1, 1, 1, 2, 3, 3, 3, 3]
    for (const length of [5, 8, 2, 7]) accepts(logOf(...whole.slice(0, length)), 0, 0, whole, logOf(...whole))
    declines(logOf(1, 1), 7, 3, [3])
    accepts(logOf(...whole.slice(0, 7)), 7, 3, [3], logOf(...whole))
  })

  test(
    "4g.10",
    "after a base, messages are matched and conflicts are removed by their indexes",
    { rules: [6, 10] },
    () => {
      accepts(compacted(3, 2), 3, 2, [2, 4], compacted(3, 2, 2, 4))
      declines(compacted(3, 2), 3, 1, [2])
      declines(compacted(3, 2, 2), 3, 3, [3])
      accepts(compacted(3, 2, 2, 2), 4, 2, [3], compacted(3, 2, 2, 3))
    },
  )
})
