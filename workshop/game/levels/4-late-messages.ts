/**
 * The levels about delayed messages. One of them cannot be broken, so each offers `claims`: reasons why it might be
 * safe.
 */
import { defaultSetup, type LevelGroup } from "../level.ts"

/**
 * The introductions to the two new moves. Every level repeats one, since a student may come to it straight from a
 * project.
 */
const holdReply =
  "Messages can be late. Here, you can let a server's request arrive, but hold back the reply to it, and deliver that later."
const holdRequest =
  "Messages can be late. Here, you can hold back a leader's request before it arrives, and deliver it later."

/** A reason for "it cannot be broken". It is right in the level `no-reply`, and wrong in the others. */
const likeTheNetwork = "By losing or delaying messages, I could make real Raft behave just like this one."

export const lateMessages: LevelGroup = {
  title: "Late messages",
  levels: [
    {
      ...defaultSetup,
      id: "yesterdays-vote",
      title: "Yesterday's vote",
      raft: "count-old-votes",
      decidedIn: { project: 7, name: "election" },
      start: "",
      moveTypes: ["timeout", "requestVote", "requestVote, hold reply"],
      flaw: "A candidate counts a vote even if it was given in an earlier term.",
      goal: "two leaders",
      task: "*Win one election twice,* if you can: get two leaders in the same term.",
      victory:
        "The old vote is worthless to a candidate that ignores replies from earlier terms, as project 7 requires.",
      introduction: holdReply,
      hints: [
        "It can be broken. A server that has voted in term 1 is free to vote for another one in term 2.",
        "Hold back n2's vote for n1 in term 1. Then let n1 start another election, for term 2.",
        "n2 can win term 2 with n3's vote. n1 wins it too, when the old vote arrives.",
      ],
      solution: "n1 times out; n1 asks n2, hold reply; n1 times out; n2 times out; n2 asks n3; deliver",
      claims: [
        {
          reason: "Each server still votes only once in each term.",
          isRight: false,
          reply: "It does. But this candidate may count that vote for another term, in which the voter votes again.",
        },
        {
          reason: "The voter did want this candidate, so the vote is genuine.",
          isRight: false,
          reply: "It wanted this candidate in that term. It has promised nothing for the next one.",
        },
        {
          reason: likeTheNetwork,
          isRight: false,
          reply: "The network can delay a vote, but it cannot change the term that is written on it.",
        },
      ],
      rule: {
        name: "A vote is for one term",
        text: "Every message carries its sender's term. A server ignores a reply from an older term, since the voter may have voted again since.",
        section: "5.1",
      },
      challenge: { project: 7 },
    },
    {
      ...defaultSetup,
      id: "yes-to-what",
      title: "Yes to what?",
      raft: "rep-match-guess",
      decidedIn: { project: 5, name: "replication" },
      moveTypes: [...defaultSetup.moveTypes, "replicate, hold reply"],
      flaw: "When a follower replies “Got it”, the leader assumes that the follower has its whole log.",
      goal: "lost write",
      task: "*Mislead the leader,* if you can: let it say “saved”, then elect a server without that write.",
      victory:
        "In project 5, you make the leader believe only as much as a reply confirms, so that a late one saves nothing new.",
      introduction: holdReply,
      hints: [
        "It can be broken. The leader's log can grow while a reply is on its way.",
        "Hold back a “Got it” from n2. Send a write to n1, and only then deliver the reply.",
        "Now n1 has said “saved” for a write that only n1 has. Elect another server.",
      ],
      solution: "n1 copies to n2, hold reply; write to n1; deliver; elect n2 with n3",
      claims: [
        {
          reason: "A leader sends all that a follower lacks, so “Got it” does mean the whole log.",
          isRight: false,
          reply: "It means the whole log as it was when the leader sent it.",
        },
        {
          reason: "The leader still waits for a majority before it says “saved”.",
          isRight: false,
          reply: "It waits until it believes that a majority has the write. This leader can be wrong about that.",
        },
        {
          reason: likeTheNetwork,
          isRight: false,
          reply: "The network can delay a reply, but it cannot make it confirm more than it did.",
        },
      ],
      rule: {
        name: "A reply confirms only its request",
        text: "A reply says how far the follower's log matched when it was sent. The leader believes that, and no more.",
        section: "5.3 and Figure 2",
      },
      challenge: { project: 5 },
    },
    {
      ...defaultSetup,
      id: "no-reply",
      title: "No reply",
      raft: "silent-to-the-past",
      moveTypes: [...defaultSetup.moveTypes, "replicate, hold request"],
      flaw: "A server ignores a message from an older term without a reply, so it does not tell an old leader to stop.",
      goal: "lost write",
      task: "*Use the silence,* if you can: get a write saved that a later leader does not have.",
      victory:
        "Nothing had to stop you: the refusal that you write in project 7 only lets an old leader give up sooner.",
      introduction: holdRequest,
      hints: [
        "Replace n1 without telling it. Can it still get a write saved?",
        "You decide which messages arrive. Could you make real Raft look just like this one?",
        "This is the one that cannot be broken. A reply that is never sent is like a reply that is lost.",
      ],
      solution: null,
      claims: [
        {
          reason: "An old leader always hears of the new term before it takes another write.",
          isRight: false,
          reply: "No: an old leader can take writes for as long as it hears nothing. Try it.",
        },
        {
          reason: "I have tried many moves, and none of them did any harm.",
          isRight: false,
          reply: "That does not show that none can. Some flaws need nine exact moves.",
        },
        {
          reason: likeTheNetwork,
          isRight: true,
          reply:
            "Right. If you lose every reply to an old leader, real Raft looks exactly like this one. And real Raft is safe whatever is lost.",
        },
      ],
      rule: {
        name: "Any message may be lost",
        text: "Raft's safety never depends on a message arriving. The reply to an old leader only saves time.",
        section: "2 and 5.1",
      },
    },
    {
      ...defaultSetup,
      id: "late-post",
      title: "Late post",
      raft: "log-truncate-always",
      decidedIn: { project: 4, name: "appendEntries" },
      moveTypes: [...defaultSetup.moveTypes, "replicate, hold request"],
      flaw: "When a follower is sent entries, it deletes everything that comes after them in its log.",
      goal: "lost write",
      task: "*Undo a copy,* if you can: make a saved write vanish from a follower, and elect a leader without it.",
      victory:
        "A follower that deletes only on a conflict, as project 4 requires, keeps the write however late the post is.",
      introduction: holdRequest,
      hints: [
        "It can be broken. An older message from the same leader has fewer entries.",
        "Hold back the request that carries A to n2. Then get a second write, B, saved on n2.",
        "When the old request arrives, n2 deletes B. Now only n1 has it.",
      ],
      solution: "write to n1; n1 copies to n2, hold request; write to n1; n1 copies to n2; deliver; elect n2 with n3",
      claims: [
        {
          reason:
            "A leader always sends up to the end of its log, so anything after that is left over from an old leader.",
          isRight: false,
          reply: "It sends up to where its log ends at that time. The message may arrive much later.",
        },
        {
          reason: "The leader will send the deleted entries again.",
          isRight: false,
          reply: "Only if it gets the chance. There can be an election first.",
        },
        {
          reason: likeTheNetwork,
          isRight: false,
          reply: "The network can lose an entry on its way, but it cannot take one out of a log.",
        },
      ],
      rule: {
        name: "Delete only on a conflict",
        text: "A follower deletes entries only if the leader has different ones in their place. So a late message changes nothing.",
        section: "5.3 and Figure 2",
      },
      challenge: { project: 4 },
    },
  ],
}
