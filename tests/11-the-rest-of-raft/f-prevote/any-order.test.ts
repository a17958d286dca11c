/**
 * Tests pre-vote, check-quorum and leadership transfer (chapter 6) against the models in `../support/prevote/model.ts`,
 * with random and interleaved events.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group } from "#suite"
import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { electionTimeout, heartbeatTimeout, successFrom, voteFrom } from "../../support/inputs.ts"
import { lastIndex } from "../../support/reference.ts"
import { savedStateWith } from "../support/clusters/initial-states.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster } from "../support/driver/starts.ts"
import { preVoteResponseFrom } from "../support/inputs.ts"
import { PreVoteModel, TransferModel } from "../support/prevote/model.ts"
import { moveInElections } from "../support/prevote/moves.ts"
import { project, stepWith } from "../support/project.ts"
import { checkInterleavings } from "../support/random-walks/interleavings.ts"
import { RandomWalk, runRandomWalks, type InterferingChapter } from "../support/random-walks/walk.ts"

/** A membership change takes two entries, so this many rounds of replies are plenty. */
const maxRoundsToLeave = 10

group("11f", "Events in any order", { timeFactor: 3 }, () => {
  test("11f.67", "random events: pre-vote and check-quorum", { rules: [39, 40, 41, 42, 43, 44] }, () => {
    compareWithModel(["prevote"], { walks: 40 })
    compareWithModel(["prevote", "membership"], { walks: 20 })
    leaveDuringPreVote()
  })

  test("11f.68", "random events, with transfers", { rules: [39, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49] }, () => {
    compareWithModel(["transfer"], { walks: 20 })
    compareWithModel(["prevote", "transfer", "membership"], { walks: 40 })
  })

  test(
    "11f.69",
    "random events, while other chapters are busy",
    { rules: [39, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49] },
    () => {
      compareWithModel(["prevote", "transfer", "flow"], { walks: 13, interfering: ["snapshots", "reads"] })

      // The random walks may miss this case: a leader that has served a read still steps down once the replies stop.
      startingAs(leaderOfCluster({ chapters: ["prevote", "reads"], servers: 3 }), (n1) => {
        n1.read()
        n1.heartbeatAndSettle({ times: 2 })
        n1.handle(electionTimeout)
        n1.assertState({ role: "leader" })

        n1.handle(electionTimeout)
        n1.assertState({ role: "follower" })
      })
    },
  )

  // `checkInterleavings` interleaves the named activity with a snapshot, a read and so on. The model judges every step.
  test(
    "11f.70",
    "check-quorum is interleaved with the leader's other work",
    { rules: [39, 40, 41, 42, 43, 44] },
    () => {
      checkInterleavings("checkQuorum", (walk): undefined => {
        walk.models.push(new PreVoteModel(walk))
      })
    },
  )

  test("11f.71", "a transfer is interleaved with the leader's other work", { rules: [45, 46, 47, 49] }, () => {
    for (const name of ["transfer", "slowTransfer"] as const) {
      checkInterleavings(name, (walk): undefined => {
        walk.models.push(new TransferModel(walk))
      })
    }
  })
})

/**
 * Gives one server sequences of random events (random walks), while models compare each step with the spec.
 * @param interfering  other chapters, whose events are mixed in and must make no difference
 */
function compareWithModel(
  chapters: readonly Chapter[],
  { walks, interfering = [] }: { walks: number; interfering?: readonly InterferingChapter[] },
): void {
  runRandomWalks({
    chapters,
    interfering,
    count: walks,
    setUp: (walk) => {
      if (chapters.includes("prevote")) walk.models.push(new PreVoteModel(walk))
      if (chapters.includes("transfer")) walk.models.push(new TransferModel(walk))
      const transferWeight = chapters.includes("transfer") ? 1 : 0
      return (random) => moveInElections(walk, random, transferWeight)
    },
  })
}

/**
 * Plays an order that random walks rarely reach. A candidate begins another pre-vote, wins its election through a late
 * vote, and removes itself from the cluster. Then the grants for that pre-vote arrive.
 */
function leaveDuringPreVote(): void {
  const walk = new RandomWalk(project.startNode("n1", savedStateWith()), stepWith(["prevote", "membership"]))
  const acknowledgeLog = () => {
    const fields = { term: walk.node.currentTerm, matchIndex: lastIndex(walk.node.log) }
    for (const id of ["n2", "n3"]) walk.handle(successFrom(id, fields))
  }

  try {
    walk.timeOut()
    walk.handle(preVoteResponseFrom("n2", { voteGranted: true }))
    walk.timeOut()
    walk.handle(voteFrom("n2", { voteGranted: true }))
    if (walk.node.role !== "leader") return // a candidate may give up its election when it begins a pre-vote

    const term = walk.node.currentTerm
    walk.handle({ type: "proposeAll", commands: ["x"] })
    acknowledgeLog()
    walk.handle({ type: "changeMembership", voters: ["n2", "n3"] })
    for (let round = 0; round < maxRoundsToLeave && walk.node.role === "leader"; round++) {
      walk.handle(heartbeatTimeout)
      acknowledgeLog()
    }

    for (const id of ["n2", "n3"]) walk.handle(preVoteResponseFrom(id, { term, voteGranted: true }))
    walk.require(walk.node.currentTerm === term, "no election: n1 has left the cluster (rules 29 and 43)")
  } catch (failure) {
    walk.rethrow(failure)
  }
}
