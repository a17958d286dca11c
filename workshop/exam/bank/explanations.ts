/** The exam's essay questions, each with its rubric. */
import type { BankItem } from "./topics.ts"

/** A question that a person grades. */
interface Explanation extends BankItem {
  readonly text: string
  /** What a good answer says. */
  readonly rubric: readonly [string, string, string]
}

export const explanations: readonly Explanation[] = [
  {
    id: "one-entry-is-enough",
    topic: "log",
    text: "A follower checks only one entry before it accepts new ones: the previous entry, by its index and term. Explain why it then knows that its whole log up to there is the same as the leader's.",
    rubric: [
      "An index and a term identify one entry, because a term has at most one leader, and that leader creates only one entry for each index.",
      "The follower made the same check when it stored the previous entry, and so on back to the start of the log.",
      "The argument has a start and nothing undoes it: empty logs are the same, and a follower that replaces an entry also deletes all entries after it.",
    ],
  },
  {
    id: "deleting-is-safe",
    topic: "log",
    text: "Followers delete entries from their logs. Explain when a follower does so, why it must not do so at any other time, and why this never loses a write that a client was told is saved.",
    rubric: [
      "It deletes only on a conflict: the current leader has an entry with another term at that index. That entry goes, with all after it.",
      "Requests can be late. Deleting whatever follows a request's entries could remove entries that the follower has since confirmed.",
      "A saved write is on a majority that refuses older leaders. The leader that saved it, and all later ones, have it too, so those copies never conflict with a leader's log.",
    ],
  },
  {
    id: "guess-and-fact",
    topic: "replication",
    text: "A leader keeps two numbers for each follower, nextIndex and matchIndex. Explain what each one means, and what happens if each one is too high.",
    rubric: [
      "nextIndex is a guess at where to send from. matchIndex is how far the follower has confirmed, in this term, that its log is the leader's.",
      "If nextIndex is too high, the follower refuses and the leader goes back. That costs only time.",
      "If matchIndex is too high, the leader counts a copy that does not exist. It can commit an entry that no majority has, and a later leader can lack it.",
    ],
  },
  {
    id: "any-order",
    topic: "replication",
    text: "The network can lose an AppendEntries or its reply, deliver it twice, or deliver it late. Explain why none of these does harm to the logs, or to what the leader believes about them.",
    rubric: [
      "Lost: the leader sends again until it gets a confirmation, and a follower refuses entries that would leave a gap.",
      "A request that comes twice or late: the follower keeps the entries that it has, and deletes only on a conflict. A request from an older term is refused.",
      "A reply that comes twice or late: it says how far it confirms, so the leader believes no more than that. A reply from an older term is ignored.",
    ],
  },
  {
    id: "own-term",
    topic: "consensus",
    text: "A leader does not commit an entry from an earlier term, even if it knows that a majority has it. Explain what could go wrong if it did, and why an entry from its own term on a majority ends that danger.",
    rubric: [
      "A server that lacks the old entry can have a log that ends in a later term than that entry, so the servers that have the entry still vote for it.",
      "That server then leads, and replaces the entry, although a client was told that it is saved.",
      "Once a majority has an entry from the leader's term, their logs are more up to date than that server's, and they refuse it. They have the old entry too, since it comes earlier in the same log.",
    ],
  },
  {
    id: "no-reply",
    topic: "consensus",
    text: "A client sends a write to the leader, and the leader crashes before it replies. Explain what can become of the write, what decides that, and what can go wrong if the client sends it again.",
    rubric: [
      "It may be committed already, may be committed later by another leader, or may be replaced. The client cannot tell which.",
      "It survives if the next leaders have it. That is certain if a majority stored it during its own term, and possible even if fewer did.",
      "The second attempt is a new entry, so the write can be applied twice. Raft does not notice; the application has to recognize the repetition.",
    ],
  },
  {
    id: "two-leaders",
    topic: "elections",
    text: "Two servers can believe at the same moment that they are the leader. Explain how that comes about, why they cannot be in the same term, and why the older one cannot commit a new write.",
    rubric: [
      "A leader that is cut off does not hear of the next election, and goes on in its old term.",
      "Each server votes once in a term, and any two majorities have a server in common.",
      "A majority has moved to the later term to elect the new leader. The old one needs at least one of them, and they refuse messages from an older term.",
    ],
  },
  {
    id: "leader-has-all",
    topic: "elections",
    text: "An entry was committed in term 3 by the leader that created it. Explain why the next leader has it, although that leader may never have heard that it was committed, and why all later leaders have it too.",
    rubric: [
      "A majority has the entry, and a majority votes for the next leader, so at least one voter has it.",
      "That voter refuses a log that is less up to date than its own. No later term has entries yet, so the winner's log ends in term 3 and is at least as long, and includes the entry.",
      "A leader that has the entry puts its own entries after it. So a log that ends in a later term includes the entry too, and the same holds for every later election.",
    ],
  },
]
