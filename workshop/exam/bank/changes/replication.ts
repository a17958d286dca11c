import { changesOn } from "./change.ts"

/** Changes to the rules for replication, for a student to judge: first the plain ones, then the subtle ones. */
export const replication = changesOn(
  "replication",
  {
    unsafe: [
      {
        id: "rep-ack-log-end",
        text: "After it accepts an AppendEntries, a follower confirms its whole log, up to its own last index.",
        why: "The follower's log may go on with an old leader's entries. The leader takes them for copies of its own, and can commit an entry that no majority has.",
      },
      {
        id: "leader-commit-own-end",
        text: "As leaderCommit, a leader sends the index of its last entry instead of its commitIndex.",
        why: "A follower applies an entry that may be on only two of five servers. The other three can elect a leader without it, and apply another entry at that index.",
      },
    ],
    slow: [
      {
        id: "one-at-a-time",
        text: "A leader puts at most one entry in an AppendEntries, and waits for the reply before it sends that follower the next one.",
        why: "Raft does not say how many entries a request must hold, so it is safe. But ten writes that arrive together now take ten round trips.",
      },
      {
        id: "with-the-heartbeat",
        text: "A leader does not send a new entry at once. It waits for the next heartbeat, and sends it with that.",
        why: "This is like a request that the network has delayed, so it is safe. But a write now waits for the heartbeat.",
      },
    ],
    harmless: [
      {
        id: "sent-twice",
        text: "A leader sends every AppendEntries twice.",
        why: "The network may duplicate any message anyway. The second copy finds its entries in the log, and changes nothing.",
      },
      {
        id: "refusal-with-length",
        text: "A refusal also says where the follower's log ends. If it answers the leader's latest request, and that lets the leader move nextIndex back by more than one, it does.",
        why: "nextIndex is only a guess, which the follower checks each time. The leader skips only indexes that the follower would have refused (end of section 5.3).",
      },
    ],
  },
  {
    unsafe: [
      {
        id: "rep-old-reply",
        text: "A leader also counts a follower's confirmation from an earlier term in which it was the leader too.",
        why: "In between, another leader may have replaced its entries. The old confirmation is then for other entries at the same indexes, so the leader counts a copy that does not exist (section 5.1).",
      },
      {
        id: "rep-no-reinit-match",
        text: "A server that becomes the leader for a second time keeps the matchIndex values from the first time.",
        why: "In between, another leader may have replaced entries on it or on the followers. It then counts copies that do not exist, and commits an entry that no majority has (Figure 2, State).",
      },
    ],
    slow: [
      {
        id: "confirms-one-less",
        text: "A follower that has accepted an AppendEntries confirms one entry less than it should.",
        why: "The leader believes less than is true, so it commits nothing too early. But the newest entry is not committed until another one follows it.",
      },
      {
        id: "next-from-one",
        text: "A new leader sets nextIndex to 1 for every follower. A request holds at most a hundred entries.",
        why: "nextIndex is only a guess, and a follower keeps the entries that it already has, so it is safe. But with a long log, a new write waits until the whole log has been sent again.",
      },
    ],
    harmless: [
      {
        id: "next-above-match",
        text: "After a refusal, a leader never moves nextIndex below matchIndex + 1.",
        why: "The follower has confirmed those entries in this term, and only a leader of a later term could remove them. So there is never a need to send them again.",
      },
      {
        id: "confirms-own-term",
        text: "After it accepts an AppendEntries, a follower whose last entry is from the leader's current term confirms its whole log, even beyond the entries in the request.",
        why: "Only this leader creates entries in this term, and it deletes none. So it has the follower's last entry, and the two logs are the same up to there (Log Matching). The confirmation is true.",
      },
    ],
  },
)
