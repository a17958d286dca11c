/** Project 8's ticket: five Rafts, of which four are the reference solution with a planted bug. */
import type { Suspect } from "../../../workshop/raft/loader/secrets.ts"

export const fiveRafts: readonly Suspect[] = [
  {
    name: "Alder",
    bug: "vote-term-only",
    report: "It loses a write about once a week, whenever the leader changes under load.",
    hints: [
      "Any fuzzer that gets entries committed in two terms should catch one of the five. Measure yours: npx workshop run docs/examples/08-search.ts",
    ],
    cause: "A voter compares only the last terms of the logs, and not their lengths.",
  },
  {
    name: "Birch",
    report: "We saw two leaders at once. Later, an entry that was on two of three servers disappeared.",
    hints: [],
    cause:
      "It is correct. An old leader may not know yet that it has been replaced, and an entry on a majority may be overwritten as long as it is not committed.",
  },
  {
    name: "Cedar",
    bug: "commit-last-term",
    report: "One write in two years, on a night when the leader changed every few seconds.",
    hints: [
      "Cedar needs several leaders in a row, each of which keeps its entries to itself. How often does your fuzzer produce that?",
      "Step 7 has a score for this: npx workshop run docs/examples/08-search.ts 2000. With 15 or more, Cedar should fall. If you vary the faults from one schedule to the next, let a good share of the schedules be aimed.",
    ],
    cause: "A leader commits by counting if an entry has its log's last term, which need not be the current term.",
  },
  {
    name: "Elm",
    bug: "count-dup-votes",
    report: "Two leaders in one term, in production. Our test cluster runs the same build, and has never shown it.",
    hints: [
      "What might Elm's production have that its test cluster lacks? In a cluster of three, how many votes does a candidate need besides its own?",
      "Try --servers 5. If Elm survives that too, check that your fuzzer sometimes delivers a vote twice. One fixed mix of faults rarely suits every bug, so you could draw a new mix for each schedule, from its seed. That is called swarm testing.",
    ],
    cause: "A candidate counts a vote twice if it arrives twice. Among three servers, one vote is enough anyway.",
  },
  {
    name: "Fir",
    bug: "rep-no-reinit-match",
    report: "Nothing is lost so far. But the leader's dashboard once showed a follower as up to date, and it wasn't.",
    hints: [
      "Your fuzzer probably reaches Fir's mistake already. But much more must go wrong before one of the five invariants notices. What does that dashboard show, and what should always be true of it?",
      'Figure 2 says that matchIndex[id] is the highest entry that is "known to be replicated" on that server. Write that as an invariant, at the end of your list of properties.',
      "A follower in a later term than the leader may have met a newer leader, who has overwritten the entry with every right, so excuse such followers. The mistake needs a server that leads twice, so aimed faults help here too.",
    ],
    cause: "A server that leads for the second time keeps its old matchIndex, and counts copies that are gone.",
  },
]
