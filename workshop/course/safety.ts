/**
 * The rules on which safety rests, and the tests that decide whether a student's code keeps them: see ADR 14. The
 * tests' code is in group `i` of each suite. These tests earn no points, but a project must pass all of them to get
 * more than a capped score.
 */

interface SafetyTest {
  readonly rules: readonly number[]
  readonly title: string
  /** What can happen to a cluster's data if the test finds a fault. */
  readonly consequence: string
}

const lostWrite = "a write that a client was told is saved"
const differentData = "two servers can apply different commands at one index"
const changedInPlace = `A server saves only what differs from its state before the step. A change that is made in that state is not saved, so ${lostWrite} can disappear.`

export const safetyTests = {
  "4i.1": {
    rules: [1],
    title: "the end of a log is never misreported",
    consequence: `Elections compare the ends of logs. If one is misreported, a server can win without ${lostWrite}, and then erase it.`,
  },
  "4i.2": {
    rules: [2],
    title: "`termAt` never gives a term that the entry does not have",
    consequence: `With a wrong term, logs that differ are taken to match, so ${differentData}.`,
  },
  "4i.3": {
    rules: [3],
    title: "`entriesFrom` never skips or changes an entry",
    consequence: `If entries are skipped or changed when they are read, they are sent or applied at the wrong index, so ${differentData}.`,
  },
  "4i.4": {
    rules: [4],
    title: "a new command is never lost or changed, and neither is an earlier entry",
    consequence:
      "If an append loses or changes a command, a client is told that a write is saved although the log does not have it.",
  },
  "4i.5": {
    rules: [5],
    title: "a message that would leave a gap is never accepted",
    consequence: `A follower that accepts a gap confirms entries that it lacks, and stores the next ones at the wrong index, so ${differentData}.`,
  },
  "4i.6": {
    rules: [6],
    title: "a message is never accepted after an entry from another term",
    consequence: `A follower that ignores the previous entry's term keeps entries that its leader does not have, so ${differentData}.`,
  },
  "4i.7": {
    rules: [9, 10],
    title: "an accepted message is never stored in part, or mixed with entries that it replaces",
    consequence: `If a follower confirms a message but its log is not the leader's, ${differentData}.`,
  },
  "4i.8": {
    rules: [11, 12],
    title: "an entry that the leader also has is never removed",
    consequence: `If a late message removes an entry that the leader has already counted, ${lostWrite} can disappear.`,
  },
  "4i.9": {
    rules: [15],
    title: "the log that was passed in is never changed",
    consequence: changedInPlace,
  },
  "5i.1": {
    rules: [1],
    title: "a new leader never counts copies from an earlier term as leader",
    consequence: `A new leader that counts old copies can commit an entry that no majority has, so ${lostWrite} can disappear.`,
  },
  "5i.2": {
    rules: [2, 5],
    title: "only a leader sends AppendEntries, and never with wrong entries or too high a leaderCommit",
    consequence: `Followers believe an AppendEntries. If it is false, or not from the leader, ${differentData}.`,
  },
  "5i.3": {
    rules: [8, 9],
    title: "only a leader appends a command, once, in its own term, and it reports the right entry",
    consequence:
      "If a command is appended or reported wrongly, two commands can get the same index and term, or a client gets the result of another's command.",
  },
  "5i.4": {
    rules: [10, 11],
    title: "a leader never counts a copy that the follower has not confirmed",
    consequence: `A leader that counts unconfirmed copies can commit an entry that no majority has, so ${lostWrite} can disappear.`,
  },
  "5i.5": {
    rules: [16],
    title: "a follower never removes an entry that its leader has, or stores one that does not fit",
    consequence: `If a follower removes an entry that the leader has counted, ${lostWrite} can disappear. If it stores one that does not fit, ${differentData}.`,
  },
  "5i.6": {
    rules: [16, 19],
    title: "a follower never confirms an entry that it lacks, or that is not its leader's",
    consequence: `If a follower confirms too much, the leader counts a copy that does not exist, so ${lostWrite} can disappear.`,
  },
  "5i.7": {
    rules: [20],
    title: "replication never forgets a term or a vote, and makes no leader or commit without reason",
    consequence:
      "A server that forgets its vote can vote twice, which allows two leaders in one term. An entry that is committed too early can be lost.",
  },
  "5i.8": {
    rules: [20],
    title: "the log, the term and the vote that were passed in are never changed",
    consequence: changedInPlace,
  },
  "6i.1": {
    rules: [1, 2],
    title: "only a leader commits by counting, and never without a majority",
    consequence: `If no majority has a committed entry, the other servers can elect a leader without it, and ${lostWrite} disappears.`,
  },
  "6i.2": {
    rules: [3, 4],
    title: "a follower never commits an entry that its leader has not committed",
    consequence: `A follower that commits too far applies a command that may be replaced later, so ${differentData}.`,
  },
  "6i.3": {
    rules: [6, 7],
    title: "no command is skipped, or applied twice, out of order or before it is committed",
    consequence:
      "A server that applies other commands than the rest, or in another order, has different data for good.",
  },
  "6i.4": {
    rules: [9],
    title: "an entry from an older term is never committed by counting",
    consequence: `A later leader can replace an entry from an older term even if a majority has it (Figure 8), and then ${lostWrite} disappears.`,
  },
  "6i.5": {
    rules: [11],
    title: "with commitment added, a step still keeps the safety rules of project 5",
    consequence: `Commitment relies on the logs and on matchIndex. If they are wrong, ${differentData}.`,
  },
  "6i.6": {
    rules: [13],
    title: "the machine never misses a command, or gets one twice",
    consequence: "If the state machine misses a command or gets one twice, a saved write is missing or counted twice.",
  },
  "6i.7": {
    rules: [14, 17],
    title: "a client is never told `applied` too early, or with another command's result",
    consequence:
      "A client that is told `applied` wrongly relies on a write that may never happen, or on a wrong result.",
  },
  "6i.8": {
    rules: [17],
    title: "a client is never told that its command is lost while it can still be applied",
    consequence: "A client that is wrongly told that its command is lost sends it again, and it is applied twice.",
  },
  "7i.1": {
    rules: [1],
    title: "a server never acts on a message from a newer term without becoming a follower in that term",
    consequence:
      "A server that misses a newer term can go on leading, or obey an older leader, so two leaders overwrite each other's entries.",
  },
  "7i.2": {
    rules: [3, 4],
    title: "a message with a stale term never counts",
    consequence:
      "If stale messages count, a deposed leader can overwrite committed entries, and a stale reply passes for a vote or a copy that was never given.",
  },
  "7i.3": {
    rules: [5],
    title: "an election never reuses a term or old votes, and the candidate's own vote is recorded",
    consequence:
      "If a candidate reuses a term or old votes, or does not record its own, a vote counts twice. That allows two leaders in one term.",
  },
  "7i.4": {
    rules: [6],
    title: "a candidate never claims a log that is more up to date than its own",
    consequence: `A candidate that overstates its log can win without ${lostWrite}, and then erases it from the other logs.`,
  },
  "7i.5": {
    rules: [9, 10],
    title: "a server never becomes the leader without a quorum of votes from that term",
    consequence:
      "If a server leads without a quorum, another can win the same term, and two leaders store different commands under the same index and term.",
  },
  "7i.6": {
    rules: [11, 13],
    title: "a new leader never counts old copies, or commits older entries at once",
    consequence: `A new leader that commits too early commits entries that a later leader can replace, so ${lostWrite} can disappear.`,
  },
  "7i.7": {
    rules: [14],
    title: "a server never votes for two candidates in one term",
    consequence:
      "With two votes from one server, two candidates can win one term, and store different commands under the same index and term.",
  },
  "7i.8": {
    rules: [16, 17],
    title: "a server never votes for a candidate whose log is less up to date",
    consequence: `A candidate with an outdated log can win without ${lostWrite}, and then erases it from the other logs.`,
  },
  "7i.9": {
    rules: [20],
    title: "a term never decreases, and a vote is never withdrawn",
    consequence:
      "A server that forgets its term or its vote can vote twice in one term, which allows two leaders in that term.",
  },
  "7i.10": {
    rules: [23],
    title: "with elections added, a step still keeps the safety rules of projects 5 and 6",
    consequence: `Elections cannot protect an entry that was replicated or committed wrongly, so ${lostWrite} can disappear.`,
  },
} as const satisfies Readonly<Record<string, SafetyTest>>

export type SafetyId = keyof typeof safetyTests

export const isSafetyId = (id: string): id is SafetyId => Object.hasOwn(safetyTests, id)

/**
 * Whether a safety test has seen unsafe behaviour. Any other kind of failure means only that the code is not written,
 * or does not get far enough to be judged.
 */
export const showsSafetyViolation = (id: string, failure: { readonly kind: string } | undefined): boolean =>
  isSafetyId(id) && failure?.kind === "wrong-result"
