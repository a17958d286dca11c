import { usual, type Part } from "../level.ts"

export const oldLeaders: Part = {
  title: "Old leaders, different logs",
  levels: [
    {
      ...usual,
      id: "old-king",
      title: "The old king",
      raft: "term-goes-back",
      decidedIn: { project: 7, name: "election" },
      flaw: "A server takes the term of any message that it gets, even an older one, and so obeys a leader that has been replaced.",
      goal: "disagreement",
      news: "A log's entries are numbered from the left: 1, 2, 3. A filled entry is one that this server treats as saved. Those must be the same on all servers.",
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
      ...usual,
      id: "longest-log",
      title: "The longest log",
      raft: "vote-length-only",
      decidedIn: { project: 7, name: "election" },
      tools: [...usual.tools, "restart"],
      flaw: "A server votes for any log that is at least as long as its own, however old its entries are.",
      goal: "lost write",
      news: "Each entry shows the term in which it was written. A leader starts no election: to elect it again, restart it first.",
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
      ...usual,
      id: "bad-join",
      title: "A bad join",
      raft: "log-prev-term-ignored",
      decidedIn: { project: 4, name: "appendEntries" },
      flaw: "Before a follower adds new entries, it checks only that its log is long enough, and not that it has the same entries as the leader.",
      goal: "disagreement",
      news: "A leader first asks “Do you have my last entry?”. After a no, it goes back until the logs agree, and replaces the rest. A follower here says yes if it has any entry in that place.",
      hints: [
        "Give n1 a write that nobody else gets. Then let a new leader put another write in the same place, as entry 1.",
        "If the new leader has only that one entry, n1 keeps its own, but has no reason to treat it as saved. Give the new leader a second write.",
        "With A on n1, and B and C on the new leader, copy to n1. It adds C after A.",
      ],
      solution: "write to n1; elect n2 with n3; write to n2; write to n2; n2 copies to n1",
      rule: {
        name: "Check the entry before",
        text: "A follower adds entries only if the entry before them is from the same term as the leader's. If so, the two logs are the same up to there. If not, the leader goes back and repairs the log.",
        section: "5.3",
      },
    },
  ],
}
