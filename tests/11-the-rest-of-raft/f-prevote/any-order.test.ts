/**
 * Tests pre-vote, check-quorum and leadership transfer (chapter 6) against the models in `model.ts`, with random and
 * interleaved events.
 *
 * The notation of the rows is explained in `../rows/rows.ts`.
 */
import { test, group, rethrow } from "#suite"
import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { PreVoteModel, TransferModel } from "./model.ts"
import { moveInElections } from "./moves.ts"
import { checkInterleavings } from "../rows/interleavings.ts"
import { rowWith } from "../rows/rows.ts"
import { savedStateWith } from "../rows/initial-states.ts"
import { project, stepWith } from "../project.ts"
import { RandomWalk, runRandomWalks, type InterferingChapter } from "../random-walks/walk.ts"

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
 * vote, and steps down again. Then a grant for that pre-vote arrives.
 */
function winDuringPreVote(): void {
  const walk = new RandomWalk(project.startNode("n1", savedStateWith()), stepWith(["prevote"]))
  walk.models.push(new PreVoteModel(walk))

  try {
    walk.timeOut()
    walk.handle("PreVoteResponse, from n2")
    walk.timeOut()
    walk.handle("voteGranted, from n2")

    // A new leader may survive its first timeout without replies.
    for (let i = 0; i < 2 && walk.node.role === "leader"; i++) walk.timeOut()
    walk.handle("PreVoteResponse, from n3")
  } catch (failure) {
    rethrow(failure, walk.trace())
  }
}

group("11f", "Events in any order", { timeFactor: 3 }, () => {
  test("11f.61", [36, 37, 38, 39, 40, 41], "random events: pre-vote and check-quorum", () => {
    compareWithModel(["prevote"], { walks: 40 })
    compareWithModel(["prevote", "membership"], { walks: 20 })
    winDuringPreVote()
  })

  test("11f.62", [36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46], "random events, with transfers", () => {
    compareWithModel(["transfer"], { walks: 20 })
    compareWithModel(["prevote", "transfer", "membership"], { walks: 40 })
  })

  test("11f.69", [36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46], "random events, while other chapters are busy", () => {
    compareWithModel(["prevote", "transfer", "flow"], { walks: 13, interfering: ["snapshots", "reads"] })

    // The random walks may miss this case: a leader that has served a read still steps down once the replies stop.
    const row = "leads 3 | read then 2x heartbeat then electionTimeout | leader | electionTimeout | follower"
    rowWith(["prevote", "reads"])(row)
  })

  // `checkInterleavings` interleaves the named activity with a snapshot, a read and so on. The model judges every step.
  test("11f.70", [36, 37, 38, 39, 40, 41], "check-quorum is interleaved with the leader's other work", () => {
    checkInterleavings("checkQuorum", (walk): undefined => {
      walk.models.push(new PreVoteModel(walk))
    })
  })

  test("11f.71", [42, 43, 44, 46], "a transfer is interleaved with the leader's other work", () => {
    for (const name of ["transfer", "slowTransfer"] as const) {
      checkInterleavings(name, (walk): undefined => {
        walk.models.push(new TransferModel(walk))
      })
    }
  })
})
