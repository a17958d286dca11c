// Tests of the log functions on all small logs and messages, and on very large ones.
// The shorthand for logs and messages is explained in `support/logs.ts`.
import { test, citing, group, isEqual, assertMatches, rethrow, assertEqual, settings, show } from "#suite"
import type { Entry, Log } from "../../projects/04-the-log/contract.ts"
import { Random } from "../../workshop/lib/random.ts"
import { withOffsets, boundaryOffsets } from "../support/raft/offsets.ts"
import { mustBeHandled } from "../support/reference.ts"
import { merge, termLists } from "../support/raft/two-logs.ts"
import {
  emptyJsonValues,
  compacted,
  entries,
  formatCall,
  formatLog,
  logOf,
  assertSameObject,
  assertResult,
  withCommand,
} from "./support/logs.ts"
import { assertReadsFewEntries } from "./support/lookups.ts"
import { sampledProject } from "./support/project.ts"
import { onFullStack } from "./support/full-stack.ts"

/** The log with these terms, after its entries up to `baseIndex` were discarded. */
function compactedAt(baseIndex: number, terms: readonly number[]): Log {
  return compacted({ index: baseIndex, term: terms[baseIndex - 1] ?? 0 }, ...terms.slice(baseIndex))
}

/**
 * Returns every `period`th item, starting at `offset`. The items come from nested loops. A period that is prime does
 * not divide the lengths of those loops, so the sample varies in every respect.
 */
function sample<T>(items: readonly T[], { period, offset }: { period: number; offset: number }): readonly T[] {
  return items.filter((_, i) => i % period === offset)
}

/** All logs of up to four entries with terms from 1 to 3, compacted at every possible index. */
const logs = termLists(4, 1, 3).flatMap((terms) =>
  Array.from({ length: terms.length + 1 }, (_, baseIndex) => compactedAt(baseIndex, terms)),
)

const maxSent = 3
const maxTerm = 3

/** All messages that follow this index and term, with up to `maxSent` entries whose terms go up to `maxTerm`. */
function messagesAfter(prevIndex: number, prevTerm: number) {
  return termLists(maxSent, prevTerm, maxTerm).map((terms) => ({
    prevIndex,
    prevTerm,
    sent: entries({ firstIndex: prevIndex + 1, terms }),
  }))
}

/** All messages of up to three entries. */
const messages = [0, 1, 2, 3, 4, 5].flatMap((prevIndex) =>
  [0, 1, 2, 3].flatMap((prevTerm) => messagesAfter(prevIndex, prevTerm)),
)

/** Every combination of a log and a message that can occur in a cluster, or for which the spec has a rule anyway. */
const cases = logs.flatMap((log) =>
  messages
    .filter(({ prevIndex, prevTerm, sent }) => mustBeHandled(log, prevIndex, prevTerm, sent))
    .map((message) => ({ log, ...message })),
)

type Case = (typeof cases)[number]
/** What a correct `appendEntries` does with a case. `replaced` means that it removes conflicting entries. */
type Kind = "refused" | "unchanged" | "appended" | "replaced"

/**
 * Returns the logs of a few successive leaders, as lists of terms. Each leader begins with a part of an earlier
 * leader's log, and appends entries of its own term. That is how all logs come about in Raft.
 */
function randomLeaderLogs(random: Random): readonly (readonly number[])[] {
  const leaderLogs: (readonly number[])[] = [[]]
  let term = random.below(50)

  for (let leaders = 1 + random.below(8); leaders > 0; leaders--) {
    term += random.pick([1, 1, 7])
    const earlier = random.pick(leaderLogs.slice(-2))
    const inherited = earlier.slice(0, Math.max(0, earlier.length - random.below(4)))
    leaderLogs.push([...inherited, ...Array<number>(random.below(8)).fill(term)])
  }
  return leaderLogs
}

/** Returns a random log, and a message from a leader in the same cluster. */
function randomCase(random: Random): Case {
  const leaderLogs = randomLeaderLogs(random)
  const leaderTerms = random.pick(leaderLogs.slice(-2))
  const followed = random.pick(leaderLogs.slice(-3))
  const followerTerms = followed.slice(0, Math.max(0, followed.length - random.below(4)))

  // The follower has discarded only committed entries, which the leader has too.
  const firstDifference = followerTerms.findIndex((term, i) => term !== leaderTerms[i])
  const sharedCount = firstDifference === -1 ? followerTerms.length : firstDifference
  const prevIndex = random.below(leaderTerms.length + 1)
  const baseIndex = random.chance(0.5) ? 0 : random.below(Math.min(prevIndex, sharedCount) + 1)

  const sent = entries({ firstIndex: prevIndex + 1, terms: leaderTerms.slice(prevIndex, prevIndex + random.below(12)) })
  return { log: compactedAt(baseIndex, followerTerms), prevIndex, prevTerm: leaderTerms[prevIndex - 1] ?? 0, sent }
}

const randomCaseCount = 300

/** All `cases`, each with its kind. This is computed on first use, since there are many cases. */
let classified: readonly { example: Case; kind: Kind }[] | undefined

/**
 * Calls `verify` with every case of the given kind, and then with random ones that have longer logs. An instructor
 * grades with other seeds, so that code cannot pass by being fitted to the cases that a student sees.
 */
function forCases(kind: Kind, verify: (example: Case) => void): void {
  classified ??= cases.map((example) => ({ example, kind: kindOf(example) }))
  for (const known of classified) {
    if (known.kind === kind) verify(known.example)
  }

  const random = new Random(settings().seedShift)
  for (let i = 0; i < randomCaseCount; i++) {
    const example = randomCase(random)
    if (kindOf(example) === kind) verify(example)
  }
}

const tryMessages = (kind: Kind) => () => forCases(kind, assertMerged)

function kindOf({ log, prevIndex, prevTerm, sent }: Case): Kind {
  const after = merge(log, prevIndex, prevTerm, sent)
  if (after === null) return "refused"
  if (areEqual(after, log.entries)) return "unchanged"
  return areEqual(after.slice(0, log.entries.length), log.entries) ? "appended" : "replaced"
}

/** Compares `appendEntries` with the simplest possible implementation of project 4's rules. */
function assertMerged({ log: before, prevIndex, prevTerm, sent }: Case): void {
  const merged = merge(before, prevIndex, prevTerm, sent)
  const after = merged ?? before.entries
  const isUnchanged = areEqual(after, before.entries)

  const { success, log } = sampledProject.appendEntries(before, prevIndex, prevTerm, sent)
  const hasBase = log.base.index === before.base.index && log.base.term === before.base.term
  const isLogRight = isUnchanged ? log === before : hasBase && areEqual(log.entries, after)
  const shouldSucceed = merged !== null
  if (success === shouldSucceed && isLogRight) return

  // Something is wrong. These slower assertions say what.
  const call = { log: before, prevIndex, prevTerm, sent }
  assertResult(call, { success, log }, { success: shouldSucceed, log: { ...before, entries: after } })
  // The contents are right, so the only mistake left is that an unchanged log was copied.
  citing([15], () => assertSameObject(log, before, formatCall(before, prevIndex, prevTerm, sent)))
}

/** Checks the functions other than `appendEntries` on one log. */
function assertRead(log: Log): void {
  const { base, entries } = log
  const end = base.index + entries.length
  const last = entries.at(-1)?.term ?? base.term
  const scenario = `a log with ${formatLog(log)}`
  citing([1], () => {
    assertEqual(sampledProject.lastIndex(log), end, `${scenario}: lastIndex`)
    assertEqual(sampledProject.lastTerm(log), last, `${scenario}: lastTerm`)
  })

  const edges = [base.index - 1, base.index, base.index + 1, end, end + 1].filter((index) => index >= 0)
  for (const index of edges) {
    const offset = index - base.index - 1
    const term = index === base.index ? base.term : (entries[offset]?.term ?? null)
    citing([2], () => assertEqual(sampledProject.termAt(log, index), term, `${scenario}: termAt ${index}`))
    if (index <= base.index) continue

    citing([3], () => {
      for (const max of [0, 1, 3, 2 ** 31, 2 ** 32]) {
        const expected = entries.slice(offset, offset + max)
        assertMatches(
          sampledProject.entriesFrom(log, index, max),
          expected,
          `${scenario}: entriesFrom ${index}, max ${max}`,
        )
      }
    })
  }

  citing([4], () => {
    assertMatches(
      sampledProject.appendNewCommand(log, last + 1, "x"),
      { base, entries: [...entries, { term: last + 1, command: "x" }] },
      `${scenario}: appendNewCommand, term ${last + 1}`,
    )
  })
}

/** The same log and message, with each entry repeated `times` times. */
function stretched({ log, prevIndex, prevTerm, sent }: Case, times: number): Case {
  const longer = (original: readonly Entry[]) => {
    const repeated = original.map((entry) => Array<Entry>(times).fill(entry))
    return Array<Entry>().concat(...repeated) // faster than `flat`
  }

  const base = { ...log.base, index: log.base.index * times }
  return { log: { base, entries: longer(log.entries) }, prevIndex: prevIndex * times, prevTerm, sent: longer(sent) }
}

function areEqual(got: readonly Entry[], expected: readonly Entry[]): boolean {
  const isSame = (a: Entry, b?: Entry) => a === b || (a.term === b?.term && isEqual(a.command, b.command))
  // Call `every` on `expected`, because `got` comes from the student's code, which could override that method.
  return got.length === expected.length && expected.every((entry, i) => isSame(entry, got[i]))
}

group("4h", "Properties of every log and every message", () => {
  test(
    "4h.1",
    "a message succeeds only when the log has prevTerm at prevIndex",
    { rules: [5, 6, 7, 8] },
    tryMessages("refused"),
  )

  test(
    "4h.2",
    "on success, the new entries are in the log, right after prevIndex",
    { rules: [9] },
    tryMessages("appended"),
  )

  test(
    "4h.3",
    "a conflicting entry is removed, along with all that follow it",
    { rules: [10] },
    tryMessages("replaced"),
  )

  test(
    "4h.4",
    "no entry is removed unless there is a conflict",
    { rules: [7, 11, 12, 13, 15] },
    tryMessages("unchanged"),
  )

  test("4h.5", "an index and a term identify an entry, regardless of its command", { rules: [14] }, () => {
    forCases("unchanged", ({ log, prevIndex, prevTerm, sent }) => {
      const copies = sent.map(({ term }, i) => ({ term, command: i === 0 ? "another" : i }))
      assertSameObject(
        sampledProject.appendEntries(log, prevIndex, prevTerm, copies).log,
        log,
        `${formatCall(log, prevIndex, prevTerm, sent)}, with different commands`,
      )
    })
  })

  test("4h.6", "messages are handled the same way when indexes and terms are large", { rules: [6, 9, 10, 11] }, () => {
    for (const [i, offsets] of boundaryOffsets.entries()) {
      const copiesPerEntry = i + 1
      for (const example of sample(cases, { period: 53, offset: i })) {
        assertMerged(withOffsets(stretched(example, copiesPerEntry), offsets))
      }
    }
  })

  test(
    "4h.7",
    "the other functions are correct for all small logs and for large numbers",
    { rules: [1, 2, 3, 4] },
    () => {
      const { seedShift } = settings()
      // Terms get a different offset than indexes, so that code that confuses the two fails.
      const termOffset = 1 + Math.floor(seedShift / 8)
      const seededOffsets = seedShift === 0 ? [] : [{ indexes: seedShift, terms: termOffset }]

      for (const offsets of [...seededOffsets, ...boundaryOffsets]) {
        for (const log of logs) assertRead(withOffsets(log, offsets))
      }
    },
  )

  test(
    "4h.8",
    "entries are treated alike, even if their commands are null, empty or equal",
    { rules: [1, 2, 3, 4, 6, 9, 10, 11] },
    () => {
      for (const [i, command] of emptyJsonValues.entries()) {
        try {
          for (const log of sample(logs, { period: 12, offset: i })) assertRead(withCommand(log, command))
          for (const example of sample(cases, { period: 101, offset: i })) {
            const sent = example.sent.map(({ term }) => ({ term, command }))
            assertMerged({ ...example, log: withCommand(example.log, command), sent })
          }
        } catch (failure) {
          rethrow(failure, `every entry's command is ${show(command)}`)
        }
      }
    },
  )

  test(
    "4h.9",
    "the functions handle long logs and messages",
    { rules: [1, 2, 3, 4, 9, 10, 11], timeFactor: 10 },
    () => {
      citing([1], () => assertReadsFewEntries("lastIndex", sampledProject.lastIndex))
      citing([2], () => assertReadsFewEntries("termAt index 500", (log) => sampledProject.termAt(log, 500)))

      const long = { base: { index: 0, term: 0 }, entries: Array<Entry>(150_000).fill({ term: 1, command: "x" }) }
      const scenario = "a log with 150,000 entries in term 1"
      citing([1], () => {
        assertEqual(sampledProject.lastIndex(long), 150_000, `${scenario}: lastIndex`)
        assertEqual(sampledProject.lastTerm(long), 1, `${scenario}: lastTerm`)
      })
      citing([2], () => assertEqual(sampledProject.termAt(long, 150_000), 1, `${scenario}: termAt the last index`))
      citing([3], () => {
        assertEqual(
          sampledProject.entriesFrom(long, 1).length,
          150_000,
          `${scenario}: the number of entries from index 1 on`,
        )
      })

      citing([4], () => {
        const longer = sampledProject.appendNewCommand(long, 2, "new")
        assertEqual(longer.entries.length, 150_001, `${scenario}, after appending a command: the number of entries`)
      })

      citing([9], () => {
        const { log } = sampledProject.appendEntries(long, 150_000, 1, entries({ firstIndex: 150_001, terms: [2, 2] }))
        assertEqual(log.entries.length, 150_002, `${scenario} receives two more from the leader: the number of entries`)
      })

      citing([11], () => {
        const late = sampledProject.appendEntries(long, 0, 0, long.entries.slice(0, 12_000))
        assertEqual(
          late.log.entries.length,
          150_000,
          `${scenario} receives the first 12,000 again: the number of entries`,
        )
      })

      citing([10], () => {
        const truncated = sampledProject.appendEntries(long, 10, 1, entries({ firstIndex: 11, terms: [2] }))
        assertEqual(
          truncated.log.entries.length,
          11,
          `${scenario} receives a conflicting entry at index 11: the number of entries`,
        )
      })

      for (const example of sample(cases, { period: 499, offset: 0 })) assertMerged(stretched(example, 500))

      const newEntries = entries({ firstIndex: 2, terms: Array<number>(12_000).fill(3) })
      for (const sharedCount of [0, 6_000]) {
        // The log is built here, since on a full stack V8 would have no room to compile `logOf`.
        const before = logOf(1, ...Array<number>(sharedCount).fill(3), 4)
        const appendAll = (): void => {
          const { success, log } = sampledProject.appendEntries(before, 1, 1, newEntries)
          const description = `12,000 term 3 entries, of which the log already has ${sharedCount}: success, and the number of entries`
          assertEqual([success, log.entries.length], [true, 12_001], description)
        }
        citing([9, 10], () => onFullStack(appendAll))
      }
    },
  )
})
