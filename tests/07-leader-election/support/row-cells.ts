/** Servers and events that many rows of this suite have in common, in the notation of the tables. */

/** Joins servers or events with `or`, so that a row is checked with each of them. */
export const anyOf = (...texts: readonly string[]): string => texts.join(" or ")

export const followers = anyOf("log 1 2 3", "log 1 2 3, votedFor n3, leader n3")
export const candidate = "candidate, log 1 2 3"
export const leading = "leader, log 1 2 3"
export const anyRole = anyOf(followers, candidate, leading)

// Messages by their term. The server is in term 5, so term 8 is newer, and term 4 is stale.
export const newer = anyOf(
  "RequestVote, term 8, lastLog 1/1", // the candidate's log is not up to date, so the vote is refused
  "voteGranted false, term 8",
  "voteGranted, term 8",
  "success false, term 8",
  "success 3, term 8",
  "AppendEntries, term 8, prevLog 3/3",
)

export const staleRequests = anyOf(
  "RequestVote, term 4, lastLog 9/3",
  "AppendEntries, term 4, prevLog 3/3",
  "AppendEntries, term 4, prevLog 3/3, entries 4, leaderCommit 3",
)

export const stale = anyOf(staleRequests, "voteGranted, term 4", "success false, term 4", "success 3, term 4")
export const answers = anyOf("voteGranted false", "success false", "success 3")
