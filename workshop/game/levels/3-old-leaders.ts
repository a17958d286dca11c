/** The levels about leaders that have been replaced, and the conflicting logs that they leave behind. */
import { defaultSetup, type LevelGroup } from "../level.ts"

export const oldLeaders: LevelGroup = {
  title: "Old leaders, different logs",
  levels: [
    {
      ...defaultSetup,
      id: "old-king",
      title: "The old king",
      raft: "term-goes-back",
      decidedIn: { project: 7, name: "election" },
      flaw: "A server takes the term of any message that it gets, even an older one, and so obeys a leader that has been replaced.",
      goal: "disagreement",
      task: "*Make the copies disagree:* get two different writes saved in the same place of the log.",
      victory: "The old leader gets nowhere once servers refuse older terms, which you make them do in project 7.",
      introduction:
        "An election is one move again. A leader that has not heard of a later term still takes writes. A filled box is one that its server treats as saved. Filled boxes above each other must have the same write.",
      hints: [
        "Elect n2 without n1. Then n1 still thinks that it leads, and both take writes.",
        "Each of the two leaders needs just one more server for a majority, and n3 obeys both.",
      ],
      solution: "elect n2 with n3; write to n2; n2 copies to n3; write to n1; n1 copies to n3",
      rule: {
        name: "Older terms are refused",
        text: "A server's term never goes down. It refuses a message from an older term, so a leader that has been replaced cannot reach a majority.",
        section: "5.1",
      },
    },
    {
      ...defaultSetup,
      id: "longest-log",
      title: "The longest log",
      raft: "vote-length-only",
      decidedIn: { project: 7, name: "election" },
      moveTypes: [...defaultSetup.moveTypes, "restart"],
      flaw: "A server votes for any log that is at least as long as its own, however old its entries are.",
      goal: "lost write",
      task: "*Let a stale log win:* elect a server that has enough entries, but lacks a saved one.",
      victory: "Comparing the last terms before the lengths, as project 7 requires, makes the stale log lose.",
      introduction:
        "A real server prefers the log whose last entry is from the later term. Also: a leader that you restart is a follower again, so you can elect it anew. It keeps its log, and only forgets which boxes were filled.",
      hints: [
        "A leader that nobody hears can still add writes to its own log. They are not saved, but they make it longer.",
        "Give n1 a write that it copies to nobody. Let n2 and n3 save another one without n1.",
        "n1's log is now as long as theirs. Restart n1, and elect it.",
      ],
      solution: "write to n1; elect n2 with n3; write to n2; n2 copies to n3; restart n1; elect n1 with n3",
      rule: {
        name: "The later term wins",
        text: "Of two logs, the one whose last entry is from the later term is more up to date. Length counts only if those terms are equal.",
        section: "5.4.1",
      },
    },
    {
      ...defaultSetup,
      id: "close-enough",
      title: "Close enough",
      start: "elect n1 with n2; write to n1; restart n1; elect n2 with n3",
      raft: "log-prev-term-ignored",
      decidedIn: { project: 4, name: "appendEntries" },
      flaw: "Asked “Do you have this entry?”, a follower says yes if it has any entry in that place, even a different one.",
      goal: "lost write",
      task: "*Count a copy that is none:* get a write saved, then elect a server that never got it.",
      victory:
        "A follower that also compares the entry's term would have said no, and you write that check in project 4.",
      introduction:
        "When a new leader copies its log, it sends only the writes that it has taken since its election, and asks whether the follower has the entry before them. A yes counts as a copy of the whole log. After a no, the leader goes back until the logs agree, and replaces the rest.",
      hints: [
        "You need two servers with different writes in the same place. An old leader and a new one can each take a write.",
        "Give n2 a write too. Then elect n1 again, without n2, give it a new write, and let it copy to n2.",
        "n1 now believes that n2 has both of its writes, but n2 lacks the first. Elect n2.",
      ],
      solution: "write to n2; elect n1 with n3; write to n1; n1 copies to n2; elect n2 with n3",
      rule: {
        name: "Same place and same term",
        text: "A follower says yes only if its entry in that place is from the same term as the leader's. Then the two logs are the same up to there. If not, the leader goes back and repairs the log.",
        section: "5.3",
      },
    },
  ],
}
