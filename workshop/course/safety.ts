/**
 * The tests that decide whether a student's code keeps the rules on which safety rests: see
 * docs/contributing/design.md#the-cap. The tests' code is in group `i` of each suite. These tests earn no points, but a
 * project must pass all of them to get more than a capped score.
 */

const lostWrite = "a write that a client was told is saved"
const differentData = "two servers can apply different commands at one index"
const changedInPlace = `A server saves only what differs from its state before the step. A change that is made in that state is not saved, so ${lostWrite} can disappear.`

/** For each safety test, what can happen to a cluster's data if the test finds a fault. */
export const safetyConsequences = {
  "4i.1": `Elections compare the ends of logs. If one is misreported, a server can win without ${lostWrite}, and then erase it.`,
  "4i.2": `With a wrong term, logs that differ are taken to match, so ${differentData}.`,
  "4i.3": `If entries are skipped or changed when they are read, they are sent or applied at the wrong index, so ${differentData}.`,
  "4i.4":
    "If an append loses or changes a command, a client is told that a write is saved although the log does not have it.",
  "4i.5": `A follower that accepts a gap confirms entries that it lacks, and stores the next ones at the wrong index, so ${differentData}.`,
  "4i.6": `A follower that ignores the previous entry's term keeps entries that its leader does not have, so ${differentData}.`,
  "4i.7": `If a follower confirms a message but its log is not the leader's, ${differentData}.`,
  "4i.8": `If a late message removes an entry that the leader has already counted, ${lostWrite} can disappear.`,
  "4i.9": changedInPlace,
  "5i.1": `A new leader that counts old copies can commit an entry that no majority has, so ${lostWrite} can disappear.`,
  "5i.2": `Followers believe an AppendEntries. If it is false, or not from the leader, ${differentData}.`,
  "5i.3":
    "If a command is appended or reported wrongly, two commands can get the same index and term, or a client gets the result of another's command.",
  "5i.4": `A leader that counts unconfirmed copies can commit an entry that no majority has, so ${lostWrite} can disappear.`,
  "5i.5": `If a follower removes an entry that the leader has counted, ${lostWrite} can disappear. If it stores one that does not fit, ${differentData}.`,
  "5i.6": `If a follower confirms too much, the leader counts a copy that does not exist, so ${lostWrite} can disappear.`,
  "5i.7":
    "A server that forgets its vote can vote twice, which allows two leaders in one term. An entry that is committed too early can be lost.",
  "5i.8": changedInPlace,
  "6i.1": `If no majority has a committed entry, the other servers can elect a leader without it, and ${lostWrite} disappears.`,
  "6i.2": `A follower that commits too far applies a command that may be replaced later, so ${differentData}.`,
  "6i.3": "A server that applies other commands than the rest, or in another order, has different data for good.",
  "6i.4": `A later leader can replace an entry from an older term even if a majority has it (Figure 8), and then ${lostWrite} disappears.`,
  "6i.5": `Commitment relies on the logs and on matchIndex. If they are wrong, ${differentData}.`,
  "6i.6": "If the state machine misses a command or gets one twice, a saved write is missing or counted twice.",
  "6i.7": "A client that is told `applied` wrongly relies on a write that may never happen, or on a wrong result.",
  "6i.8": "A client that is wrongly told that its command is lost sends it again, and it is applied twice.",
  "7i.1":
    "A server that misses a newer term can go on leading, or obey an older leader, so two leaders overwrite each other's entries.",
  "7i.2":
    "If stale messages count, a deposed leader can overwrite committed entries, and a stale reply passes for a vote or a copy that was never given.",
  "7i.3":
    "If a candidate reuses a term or old votes, or does not record its own, a vote counts twice. That allows two leaders in one term.",
  "7i.4": `A candidate that overstates its log can win without ${lostWrite}, and then erases it from the other logs.`,
  "7i.5":
    "If a server leads without a quorum, another can win the same term, and two leaders store different commands under the same index and term.",
  "7i.6": `A new leader that commits too early commits entries that a later leader can replace, so ${lostWrite} can disappear.`,
  "7i.7":
    "With two votes from one server, two candidates can win one term, and store different commands under the same index and term.",
  "7i.8": `A candidate with an outdated log can win without ${lostWrite}, and then erases it from the other logs.`,
  "7i.9":
    "A server that forgets its term or its vote can vote twice in one term, which allows two leaders in that term.",
  "7i.10": `Elections cannot protect an entry that was replicated or committed wrongly, so ${lostWrite} can disappear.`,
}

export type SafetyId = keyof typeof safetyConsequences

export const isSafetyId = (id: string): id is SafetyId => Object.hasOwn(safetyConsequences, id)

/**
 * Whether a safety test has seen unsafe behaviour. Any other kind of failure means only that the code is not written,
 * or does not get far enough to be judged.
 */
export const showsSafetyViolation = (id: string, failure: { readonly kind: string } | undefined): boolean =>
  isSafetyId(id) && failure?.kind === "wrong-result"
