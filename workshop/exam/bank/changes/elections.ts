import { changesOn } from "./change.ts"

/** Changes to the rules for elections, for a student to judge: first the plain ones, then the subtle ones. */
export const elections = changesOn(
  "elections",
  {
    unsafe: [
      {
        id: "count-dup-votes",
        text: "A candidate counts how many times it has heard “yes” in this term. It does not note who said it.",
        why: "The network can deliver one “yes” twice. With five servers, a candidate then wins with one voter, while the other three elect somebody else in the same term (section 5.2).",
      },
      {
        id: "candidate-no-own-vote",
        text: "A candidate counts its own vote, but leaves votedFor empty in its new term.",
        why: "It can also vote for a rival in the same term. Its vote then counts twice, and both can reach a majority (section 5.2).",
      },
    ],
    slow: [
      {
        id: "same-timeouts",
        text: "All election timers run for the same fixed time, instead of a random one.",
        why: "Raft's safety never depends on timing. But the servers tend to become candidates together and split the votes, again and again (section 5.2).",
      },
      {
        id: "four-votes",
        text: "In a cluster of five, a candidate needs four votes.",
        why: "Four votes include a majority, so every leader is one that real Raft could elect too. But with two servers down, nobody is elected.",
      },
    ],
    harmless: [
      {
        id: "asks-twice",
        text: "A candidate sends every RequestVote twice.",
        why: "The network may duplicate any message anyway. A voter repeats its answer, and the candidate counts each voter once.",
      },
      {
        id: "term-plus-two",
        text: "A server that starts an election adds 2 to its term instead of 1.",
        why: "Terms only have to go up. Real Raft skips a term too, when a server times out twice and its first requests are lost.",
      },
    ],
  },
  {
    unsafe: [
      {
        id: "count-old-votes",
        text: "A candidate also counts a vote that it was given in its previous election, if the reply arrives only now.",
        why: "The voter has promised nothing for the new term, and may vote for somebody else in it. Then both can reach a majority in the same term (section 5.1).",
      },
      {
        id: "vote-either",
        text: "A voter also accepts a candidate whose last entry is from an earlier term than its own, if the candidate's log is longer.",
        why: "A leader that was cut off can have many entries that nobody else has. With that long log, it wins against servers that hold a committed entry from a later term (section 5.4.1).",
      },
    ],
    slow: [
      {
        id: "strictly-newer",
        text: "A voter gives its vote only if the candidate's log is more up to date than its own. An equal log is not enough.",
        why: "It grants only votes that real Raft would grant too, so it is safe. But when all logs are equal, as they usually are, nobody is elected.",
      },
      {
        id: "later-and-longer",
        text: "A voter gives its vote only if the candidate's last entry is from at least as late a term as its own, and the candidate's log is also at least as long.",
        why: "It grants only votes that real Raft would grant too, so it is safe. But a short log with a later term and a long one with an earlier term now refuse each other, so two of three servers may never elect a leader.",
      },
    ],
    harmless: [
      {
        id: "votes-for-the-leader",
        text: "A server that hears from the leader of its term, and has not voted in that term, sets votedFor to that leader.",
        why: "It only refuses votes in a term that already has a leader. No other candidate could have won that term anyway.",
      },
      {
        id: "gives-up",
        text: "A candidate becomes a follower once a majority has refused its request for this term. (Refusals of its earlier requests do not count.) It keeps its term and its vote, and its election timer keeps running.",
        why: "It could not have won this term any more. It still refuses other candidates in this term, and starts its next election at the same time as before.",
      },
    ],
  },
)
