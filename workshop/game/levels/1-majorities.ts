/** The first two levels, which show why commits and elections both need a majority. */
import { defaultSetup, type LevelGroup } from "../level.ts"

export const majorities: LevelGroup = {
  title: "What “saved” means",
  levels: [
    {
      ...defaultSetup,
      id: "hasty-promise",
      title: "A hasty promise",
      raft: "commit-self-only",
      decidedIn: { project: 6, name: "commitment" },
      flaw: "A leader says “saved” as soon as it has a write itself.",
      goal: "lost write",
      task: "*Lose a saved write:* let n1 say “saved”, then elect a leader that does not have that write.",
      victory:
        "Real Raft says “saved” only when most servers have the write, a rule that you write in project 6 of this course.",
      introduction:
        "*Raft* makes servers keep the same *log*: a list of *writes*, such as payments. A *leader* is in charge for a *term*, until two servers elect another.",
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
      ...defaultSetup,
      id: "anyone-can-lead",
      title: "Anyone can lead",
      raft: "vote-any-log",
      decidedIn: { project: 7, name: "election" },
      flaw: "A server gives its vote without looking at the log of the one that asks.",
      goal: "lost write",
      task: "*Crown the one that missed it:* get a write saved, then elect a server that does not have it.",
      victory: "A real server gives no vote to a log that is behind its own: you write that rule in project 7.",
      introduction:
        "This leader says “saved”, and fills the box, only when a *majority* has the write: two of three. So let it copy its log. Each election starts a new *term*, which has a number and a colour.",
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
