import { usual, type Part } from "../level.ts"

export const majorities: Part = {
  title: "What “saved” means",
  levels: [
    {
      ...usual,
      id: "hasty-promise",
      title: "A hasty promise",
      raft: "commit-self-only",
      decidedIn: { project: 6, name: "commitment" },
      flaw: "A leader says “saved” as soon as it has a write itself.",
      goal: "lost write",
      news: "From here on, each Raft has one flaw. Find the moves that turn it into harm. “Par” is the fewest moves that can do it.",
      hints: [
        "Send a write to n1, and see who has it when n1 says “saved”.",
        "n2 and n3 are a majority without n1. They can hold an election by themselves.",
      ],
      solution: "write to n1; elect n2 with n3",
      rule: {
        name: "Saved means on a majority",
        text: "A leader says “saved” only when a majority has the write. Every later election needs a vote from one of those servers.",
        section: "5.3",
      },
    },
    {
      ...usual,
      id: "anyone-can-lead",
      title: "Anyone can lead",
      raft: "vote-any-log",
      decidedIn: { project: 7, name: "election" },
      flaw: "A server gives its vote without looking at the log of the one that asks.",
      goal: "lost write",
      hints: [
        "A write is saved once two of the three servers have it. The third need not hear of it.",
        "Get a write saved on n1 and n2. Then elect the server that does not have it.",
      ],
      solution: "write to n1; n1 copies to n2; elect n3 with n2",
      rule: {
        name: "No vote for a log that is behind",
        text: "A server refuses its vote if its own log is more up to date. A saved write is on a majority, so a server that lacks it cannot get enough votes.",
        section: "5.4.1",
      },
    },
  ],
}
