/** The levels about granting and counting votes. */
import { defaultSetup, type LevelGroup } from "../level.ts"

export const votes: LevelGroup = {
  title: "One leader for each term",
  levels: [
    {
      ...defaultSetup,
      id: "vote-often",
      title: "Vote often",
      raft: "vote-twice",
      decidedIn: { project: 7, name: "election" },
      start: "",
      moveTypes: ["timeout", "requestVote"],
      flaw: "A server can vote for more than one candidate in the same term.",
      goal: "two leaders",
      task: "*Put two servers in charge at once:* get two leaders in the same term.",
      victory: "With one vote in each term, only one candidate can win: you write that rule in project 7.",
      introduction:
        "Now you run elections step by step. A server that hears no leader for a while times out: it adds 1 to its own term, and becomes a candidate. Then it asks for votes.",
      hints: [
        "At the start, all servers are in term 0. Any of them that starts an election is a candidate for term 1.",
        "Let n1 and n3 each start one election. Then let both ask n2.",
      ],
      solution: "n1 times out; n1 asks n2; n3 times out; n3 asks n2",
      rule: {
        name: "One vote in each term",
        text: "A server has one vote in each term, and keeps it on disk, so that a restart gives it no second one. Any two majorities have a server in common, so only one candidate can win.",
        section: "5.2",
      },
    },
    {
      ...defaultSetup,
      id: "echo",
      title: "Echo",
      raft: "count-dup-votes",
      decidedIn: { project: 7, name: "election" },
      servers: 5,
      start: "elect n1 with n2 n3",
      moveTypes: ["timeout", "requestVote"],
      flaw: "A candidate counts how often it hears “yes”, and not who said it.",
      goal: "two leaders",
      task: "*Win without a majority:* get a second leader in a term that already has one.",
      victory: "A candidate that notes who has voted, as project 7 requires, is not fooled by an echo.",
      introduction:
        "With five servers, a majority is three. A network can deliver a message twice, so a server that is asked again repeats its answer.",
      hints: [
        "n1, n2 and n3 have used their votes for term 1. Only n4 and n5 have not.",
        "n4 has its own vote, and needs to hear “yes” twice. Nothing stops it from asking the same server again.",
      ],
      solution: "n4 times out; n4 asks n5; n4 asks n5",
      rule: {
        name: "Count voters, not replies",
        text: "Any message can arrive twice. So a candidate notes who has voted for it, and counts each server once.",
        section: "5.2 and 5.5",
      },
    },
  ],
}
