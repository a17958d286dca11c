import { changesOn } from "./change.ts"

/** Changes to the rules for the log, for a student to judge: first the plain ones, then the subtle ones. */
export const log = changesOn(
  "log",
  {
    unsafe: [
      {
        id: "log-prev-term-ignored",
        text: "A follower accepts an AppendEntries if it has any entry at prevLogIndex. It does not look at that entry's term.",
        why: "The follower can keep an old leader's entry and add the new leader's entries after it. When those are committed, it applies the old entry too, which no other server does (section 5.3).",
      },
      {
        id: "log-append-at-end",
        text: "A follower that accepts an AppendEntries deletes nothing. It adds only those entries that go beyond the end of its log.",
        why: "An old leader's entry stays where the new leader has a different one. The follower confirms that index, and later applies the wrong entry (section 5.3).",
      },
    ],
    slow: [
      {
        id: "first-entry-only",
        text: "A follower treats each AppendEntries as if it held only its first entry. It stores, confirms and commits nothing beyond that one.",
        why: "The leader could have sent that shorter request itself, so it is safe. But a follower that is behind now needs a round trip for each entry.",
      },
      {
        id: "ten-entries",
        text: "A follower ignores every AppendEntries that has more than ten entries. Leaders still send up to a hundred.",
        why: "An ignored request is like a lost one, and Raft is safe whatever is lost. But a follower that is far behind may never catch up.",
      },
    ],
    harmless: [
      {
        id: "compares-commands",
        text: "A follower takes two entries at the same index for a conflict if their terms differ, and also if their commands differ.",
        why: "A term's leader creates only one entry for each index. So entries with the same index and term have the same command, and the extra comparison never changes the result (Log Matching).",
      },
      {
        id: "overwrites-equal",
        text: "If a follower already has an entry of an AppendEntries, with the same index and term, it overwrites its copy with the one in the request. It keeps the entries after it.",
        why: "Entries with the same index and term are equal, so the log is the same afterwards (Log Matching).",
      },
    ],
  },
  {
    unsafe: [
      {
        id: "ae-heartbeat-unchecked",
        text: "A follower accepts an AppendEntries without entries, including its leaderCommit, and does not check the previous entry. The request would not change its log anyway.",
        why: "The follower may have an old leader's entry at prevLogIndex, and now applies it. And a leader that has already sent an entry, which was lost, takes the success for a copy of it (section 5.3).",
      },
      {
        id: "log-heartbeat-truncates",
        text: "When a follower accepts an AppendEntries without entries, it deletes everything after prevLogIndex. Those entries were not in the leader's log when it sent the request.",
        why: "The request may be late. The follower may have stored and confirmed a newer entry since. If that entry was committed with its copy, it is no longer on a majority, and an election can lose it.",
      },
    ],
    slow: [
      {
        id: "never-deletes",
        text: "A follower refuses any AppendEntries that would make it delete an entry.",
        why: "It confirms nothing that it does not have, and a refusal only makes the leader try again, so it is safe. But a follower with a conflicting entry is never repaired, and cannot help to commit.",
      },
      {
        id: "only-at-the-end",
        text: "A follower also refuses an AppendEntries unless prevLogIndex is the index of its own last entry.",
        why: "A refusal only makes the leader try again, so it is safe. But a follower whose last entry the leader does not have refuses for ever.",
      },
    ],
    harmless: [
      {
        id: "keeps-committed",
        text: "A follower refuses an AppendEntries that would make it delete an entry at or below its commitIndex.",
        why: "That never happens. The leader of the follower's term, or of a later one, has every entry that the follower knows to be committed (Leader Completeness). Older leaders are refused anyway.",
      },
      {
        id: "last-entry-decides",
        text: "If a follower already has the last entry of an AppendEntries, with the same index and term, it accepts the request without looking at the previous entry or the request's other entries. It still refuses requests from an older term.",
        why: "Two logs that share an entry are the same up to it (Log Matching). So those entries would all have matched, and nothing needs to be added.",
      },
    ],
  },
)
