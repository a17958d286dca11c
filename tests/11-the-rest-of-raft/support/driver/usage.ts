/**
 * Refuses slips in a test's arguments. The types say the same, but no compiler checks an instructor's private tests.
 */
import { requireUsage, failOnSlip, show, requireOnlyFields } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, FullEvent, FullMessage } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { isServerId } from "../../../support/tables/words.ts"
import type { ServerInput } from "../inputs.ts"

const messageTypes: readonly FullMessage["type"][] = [
  "AppendEntries",
  "AppendEntriesResponse",
  "RequestVote",
  "RequestVoteResponse",
  "InstallSnapshot",
  "InstallSnapshotResponse",
  "Confirm",
  "ConfirmResponse",
  "PreVote",
  "PreVoteResponse",
  "TimeoutNow",
]

const eventTypes: readonly FullEvent["type"][] = [
  ...messageTypes,
  "propose",
  "heartbeatTimeout",
  "electionTimeout",
  "minimumElectionTimeout",
  "changeMembership",
  "transferLeadership",
]

/** The fields that a test can expect a message to have. */
export const messageFields: readonly string[] = [
  "to",
  "term",
  "proposedTerm",
  "prevLogIndex",
  "prevLogTerm",
  "entries",
  "leaderCommit",
  "success",
  "matchIndex",
  "refusedIndex",
  "conflict",
  "lastLogIndex",
  "lastLogTerm",
  "voteGranted",
  "leadershipTransfer",
  "lastIncludedIndex",
  "lastIncludedTerm",
  "configuration",
  "offset",
  "data",
  "done",
  "probe",
  "received",
  "installed",
  "round",
]

const chapterNames: readonly Chapter[] = [
  "backtracking",
  "snapshots",
  "membership",
  "reads",
  "prevote",
  "transfer",
  "flow",
]

export function requireChapters(chapters: readonly Chapter[]): void {
  const usage = `\`chapters\`: a list of some of ${chapterNames.join(", ")}`
  requireUsage(Array.isArray(chapters), usage)
  for (const name of chapters) requireUsage(chapterNames.includes(name), usage)
}

export function requireInput(input: ServerInput): void {
  const isInput = input instanceof Object && ("addressedTo" in input || eventTypes.includes(input.type))
  requireUsage(isInput, 'an input such as refusalFrom("n2") or heartbeatTimeout')
}

export function requireMessageType(type: FullMessage["type"]): void {
  requireUsage(messageTypes.includes(type), `one of ${messageTypes.join(", ")}`)
}

export function requireServerId(id: ServerId): void {
  requireUsage(typeof id === "string" && isServerId(id), 'a server\'s id, such as "n2"')
}

/** Refuses an expectation that has an unknown field, or that anything would match. */
export function requireSomeFields(expected: object, names: readonly string[]): void {
  requireOnlyFields(expected, names)
  requireUsage(Object.keys(expected).length > 0, `at least one of ${names.join(", ")}`)
}

/** Requires exactly these fields, each with a whole number. */
export function requireNumbers(fields: object, names: readonly string[]): void {
  requireOnlyFields(fields, names)
  const numbers = Object.values(fields).filter(Number.isInteger)
  requireUsage(numbers.length === names.length, `a whole number for ${names.join(" and ")}`)
}

/** Refuses arguments that would be ignored, such as the one in `assertDeclined(false)`. */
export function requireNoMore(more: readonly never[]): void {
  if (more.length > 0) failOnSlip(`expected no further argument, but got ${show(more[0])}`)
}
