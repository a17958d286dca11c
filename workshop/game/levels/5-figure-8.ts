/** The level about Figure 8 of the Raft paper: committing an entry from an earlier term. */
import { defaultSetup, type LevelGroup } from "../level.ts"

export const figureEight: LevelGroup = {
  title: "The hard one",
  levels: [
    {
      ...defaultSetup,
      id: "figure-8",
      title: "Figure 8",
      raft: "commit-old-term",
      decidedIn: { project: 6, name: "commitment" },
      start: "",
      moveTypes: [...defaultSetup.moveTypes, "restart"],
      flaw: "A leader says “saved” for any entry that a majority has, even one from an earlier term.",
      goal: "lost write",
      task: "*Beat a majority:* elect a leader without a saved write, although two of three servers have it.",
      victory:
        "A leader that counts copies only of its own term's entries would not have said “saved” yet: you write that rule in project 6.",
      introduction:
        "This flaw sounds like the right rule, and Raft's inventors needed a picture, their Figure 8, to show why it is not. Voting works as in real Raft: if a candidate's last entry is from a later term than the voter's, it gets the vote, whatever it lacks.",
      hints: [
        "You need a server that lacks the saved write, and still gets a vote from one that has it. So its last entry must be from a later term.",
        "Elect n1, and give it A. Then elect n3 with n2's vote, and give it B. Copy neither of them.",
        "Bring n1 back: restart it, elect it with n2's vote, and copy A to n2. Now A is “saved”.",
        "B is from a later term than A, so n2 will vote for n3. Restart n3, and elect it.",
      ],
      solution:
        "elect n1 with n2; write to n1; elect n3 with n2; write to n3; restart n1; elect n1 with n2; n1 copies to n2; restart n3; elect n3 with n2",
      rule: {
        name: "An old entry is saved only with a new one",
        text: "An old entry can be on a majority and still lose to a log that ends in a later term. So a leader counts copies only for an entry of its own term. That saves all entries before it too.",
        section: "5.4.2",
      },
      challenge: { project: 6 },
    },
  ],
}
