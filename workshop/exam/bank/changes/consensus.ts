import { changesOn } from "./change.ts"

/** Changes to the rules for committing, for a student to judge: first the plain ones, then the subtle ones. */
export const consensus = changesOn(
  "consensus",
  {
    unsafe: [
      {
        id: "apply-uncommitted",
        text: "A server applies an entry as soon as it is in its log. A leader then replies to the client.",
        why: "The entry may be on one server only. The others can elect a leader without it, and the write that the client was told about is lost.",
      },
      {
        id: "commit-last-new",
        text: "When leaderCommit is above its own commitIndex, a follower commits all entries of the request, even those beyond leaderCommit.",
        why: "With five servers, such an entry may be only on the leader and this follower. The other three can elect a leader without it, and apply another entry at that index.",
      },
    ],
    slow: [
      {
        id: "waits-for-all",
        text: "A leader commits an entry only when all servers have it.",
        why: "It commits only entries that real Raft would commit too, so it is safe. But one slow server delays every write, and one that is down stops them all.",
      },
      {
        id: "once-a-second",
        text: "A leader looks for entries to commit only once a second, and not after every reply.",
        why: "It commits the same entries by the same rule, only later. A write can wait for up to a second more.",
      },
    ],
    harmless: [
      {
        id: "commit-on-disk",
        text: "A server also writes its commitIndex to disk, in the background, once the entries up to it are there. After a restart, it starts from that value instead of 0.",
        why: "A committed entry stays committed, and stays in this server's log. So the old value is still true after a restart.",
      },
      {
        id: "tells-at-once",
        text: "Whenever a leader commits an entry, it sends an extra heartbeat to every follower.",
        why: "A leader may send a heartbeat at any time. The followers only learn sooner what is committed.",
      },
    ],
  },
  {
    unsafe: [
      {
        id: "commit-on-mismatch",
        text: "A follower takes over leaderCommit, as far as its log goes, even from an AppendEntries that it refuses because the previous entry does not match.",
        why: "The refusal shows that its log is not the leader's. It applies an old leader's entry at an index where the leader has committed a different one (Figure 2, step 5 comes after step 2).",
      },
      {
        id: "commit-any-own",
        text: "A leader commits an entry from an earlier term once a majority has it, provided that its own log already has an entry from its current term.",
        why: "The new entry protects the old one only when it is on a majority too. Until then, a server whose log ends in a term between the two can win, and replace the old entry (Figure 8).",
      },
    ],
    slow: [
      {
        id: "without-itself",
        text: "When a leader counts the copies of an entry, it leaves out its own. It still needs more than half of all servers.",
        why: "It commits only entries that real Raft would commit too, so it is safe. But it waits for one more follower, and three servers can no longer work with one of them down.",
      },
      {
        id: "waits-for-the-next",
        text: "Before a leader commits an entry, it also waits until the entry after it is from its own term and on a majority.",
        why: "Real Raft would commit the later entry, and this one with it, so it is safe. But each write waits for the next one, and the last waits for ever.",
      },
    ],
    harmless: [
      {
        id: "old-entry-on-all",
        text: "A leader also commits an entry from an earlier term as soon as all servers have confirmed it in the current term.",
        why: "Only a leader that lacks the entry could remove it, and there is no server left that lacks it (section 5.4.2 mentions this case).",
      },
      {
        id: "follower-of-three",
        text: "In a cluster of three, a follower treats an entry from the leader's current term as committed as soon as it has stored it on disk. (The leader has it on disk before it sends it.)",
        why: "The leader and this follower are a majority, and both stored the entry during its own term. That is all that real Raft asks for. The follower only knows it before the leader does.",
      },
    ],
  },
)
