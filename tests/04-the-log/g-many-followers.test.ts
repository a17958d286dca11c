// Tests of `appendEntries` on the logs in the paper's Figures 6 and 7, and on a compacted log.
// The shorthand for logs and messages is explained in `support/logs.ts`.
import { test, group } from "#suite"
import { append, compacted, logOf, assertEqualLogs, assertAccepts, assertRefuses } from "./support/logs.ts"
import { figure7 } from "../support/raft/two-logs.ts"

group("4g", "One leader, many followers", () => {
  const { leader, ...followers } = figure7

  test("4g.1", "a follower with terms 1 1 1 4 4 5 5 6 6 receives entry 10, from term 6", { rules: [9, 11] }, () => {
    assertAccepts({
      log: logOf(...followers.a),
      prevIndex: 9,
      prevTerm: 6,
      entryTerms: [6],
      expected: logOf(...leader),
    })
  })

  test("4g.2", "a follower with terms 1 1 1 4 receives entry 10, from term 6", { rules: [5, 8] }, () => {
    assertRefuses({ log: logOf(...followers.b), prevIndex: 9, prevTerm: 6, entryTerms: [6] })
  })

  test("4g.3", "a follower with terms 1 1 1 4 4 5 5 6 6 6 6 receives entry 10, from term 6", { rules: [9, 11] }, () => {
    assertAccepts({
      log: logOf(...followers.c),
      prevIndex: 9,
      prevTerm: 6,
      entryTerms: [6],
      expected: logOf(...followers.c),
    })
  })

  test(
    "4g.4",
    "a follower with terms 1 1 1 4 4 5 5 6 6 6 7 7 receives entry 10, from term 6",
    { rules: [9, 11] },
    () => {
      assertAccepts({
        log: logOf(...followers.d),
        prevIndex: 9,
        prevTerm: 6,
        entryTerms: [6],
        expected: logOf(...followers.d),
      })
    },
  )

  test("4g.5", "a follower with terms 1 1 1 4 4 4 4 receives entry 10, from term 6", { rules: [5, 8] }, () => {
    assertRefuses({ log: logOf(...followers.e), prevIndex: 9, prevTerm: 6, entryTerms: [6] })
  })

  test("4g.6", "a follower with terms 1 1 1 2 2 2 3 3 3 3 3 receives entry 10, from term 6", { rules: [6, 8] }, () => {
    assertRefuses({ log: logOf(...followers.f), prevIndex: 9, prevTerm: 6, entryTerms: [6] })
  })

  test("4g.7", "six different followers receive a new leader's first entry, at index 11", { rules: [10, 11] }, () => {
    assertRefuses({ log: logOf(...followers.a), prevIndex: 10, prevTerm: 6, entryTerms: [8] })
    assertRefuses({ log: logOf(...followers.b), prevIndex: 10, prevTerm: 6, entryTerms: [8] })
    assertAccepts({
      log: logOf(...followers.c),
      prevIndex: 10,
      prevTerm: 6,
      entryTerms: [8],
      expected: logOf(...leader, 8),
    })
    assertAccepts({
      log: logOf(...followers.d),
      prevIndex: 10,
      prevTerm: 6,
      entryTerms: [8],
      expected: logOf(...leader, 8),
    })
    assertRefuses({ log: logOf(...followers.e), prevIndex: 10, prevTerm: 6, entryTerms: [8] })
    assertRefuses({ log: logOf(...followers.f), prevIndex: 10, prevTerm: 6, entryTerms: [8] })
  })

  test("4g.8", "backing up one entry at a time makes every follower's log match", { rules: [5, 6, 10] }, () => {
    for (const terms of Object.values(followers)) {
      let log = logOf(...terms)
      for (let prev = leader.length; prev >= 0; prev--) {
        const result = append({
          log,
          prevIndex: prev,
          prevTerm: leader[prev - 1] ?? 0,
          entryTerms: [...leader.slice(prev), 8],
        })
        log = result.log
        if (result.success) break
      }

      assertEqualLogs(
        log,
        logOf(...leader, 8),
        `a follower with terms ${terms.join(" ")}, after trying prevIndex 10, 9, … until a message matches`,
      )
    }
  })

  test("4g.9", "sending the leader's whole log brings all four followers up to date", { rules: [5, 9, 11] }, () => {
    const whole = [1, 1, 1, 2, 3, 3, 3, 3]
    for (const length of [5, 8, 2, 7]) {
      assertAccepts({
        log: logOf(...whole.slice(0, length)),
        prevIndex: 0,
        prevTerm: 0,
        entryTerms: whole,
        expected: logOf(...whole),
      })
    }
    assertRefuses({ log: logOf(1, 1), prevIndex: 7, prevTerm: 3, entryTerms: [3] })
    assertAccepts({
      log: logOf(...whole.slice(0, 7)),
      prevIndex: 7,
      prevTerm: 3,
      entryTerms: [3],
      expected: logOf(...whole),
    })
  })

  test(
    "4g.10",
    "after a base, messages are matched and conflicts are removed by their indexes",
    { rules: [6, 10] },
    () => {
      assertAccepts({
        log: compacted({ index: 3, term: 2 }),
        prevIndex: 3,
        prevTerm: 2,
        entryTerms: [2, 4],
        expected: compacted({ index: 3, term: 2 }, 2, 4),
      })
      assertRefuses({ log: compacted({ index: 3, term: 2 }), prevIndex: 3, prevTerm: 1, entryTerms: [2] })
      assertRefuses({ log: compacted({ index: 3, term: 2 }, 2), prevIndex: 3, prevTerm: 3, entryTerms: [3] })
      assertAccepts({
        log: compacted({ index: 3, term: 2 }, 2, 2),
        prevIndex: 4,
        prevTerm: 2,
        entryTerms: [3],
        expected: compacted({ index: 3, term: 2 }, 2, 3),
      })
    },
  )
})
