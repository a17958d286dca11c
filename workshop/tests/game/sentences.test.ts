/**
 * Tests that every sentence that the game shows is true. The checks for each kind of sentence are in the files
 * `*-checks.ts`.
 */
import { expect, test } from "vitest"
import { playGame, sceneOf, type RaftPair } from "../../game/game.ts"
import { levels } from "../../game/levels/index.ts"
import { formatMoves, parseMoves } from "../../game/moves.ts"
import { replayOnRaft } from "../../game/trial.ts"
import { Audit } from "./audit.ts"
import { replayInLab, levelOf, raftsFor, randomGame, solutionOf } from "./games.ts"

const seeds = Array.from({ length: 6 }, (_, seed) => seed)

/** A game in which n1's committed entry B is overwritten by A, although no server ever applies A. */
const overwrite =
  "elect n3 with n2; write to n3; elect n2 with n1; n2 copies to n3; elect n3 with n1; n2 copies to n1; n3 copies to n1; elect n1 with n3; write to n2; n2 copies to n3; n1 copies to n2; elect n3 with n1"

/** Games for the sentences that random games seldom or never lead to. */
const handwrittenGames = [
  { levelId: "hasty-promise", moves: "write to n4" },
  { levelId: "hasty-promise", moves: "n1 copies to n1" },
  { levelId: "hasty-promise", moves: "restart n1" },
  { levelId: "hasty-promise", moves: "deliver" },
  { levelId: "hasty-promise", moves: "elect n1 with n2" },
  { levelId: "hasty-promise", moves: "write to n2" },
  { levelId: "vote-often", moves: "n1 asks n2" },
  { levelId: "late-post", moves: "n1 copies to n2, hold request; n1 copies to n3, hold request" },
  { levelId: "two-majorities", moves: "elect n4 with n5" },
  { levelId: "two-majorities", moves: "n1 copies to n4" },
  {
    levelId: "two-majorities",
    moves: "write to n1; n1 adds servers; n1 copies to n4; n1 copies to n5; n1 copies to n4",
  },
  {
    levelId: "two-majorities",
    moves: "write to n1; n1 adds servers; n1 copies to n4; n1 copies to n5; elect n5 with n1 n4",
  },
  { levelId: "two-majorities", moves: "elect n2 with n1; n2 adds servers" },
  { levelId: "yesterdays-vote", moves: "n1 times out; n1 asks n2, hold reply; n1 times out; n1 asks n2; deliver" },
  { levelId: "late-post", moves: "elect n2 with n3; n1 copies to n3, hold request" },
  { levelId: "old-king", moves: "elect n2 with n3; n1 copies to n2" },
  { levelId: "old-king", moves: overwrite },
  { levelId: "first-day", moves: "read from n1; elect n2 with n1" },
  { levelId: "first-day", moves: "elect n2 with n3; read from n1 with n3" },
  { levelId: "old-king", moves: "elect n2 with n3; write to n2; n2 copies to n3; write to n1; n1 copies to n2" },
]

test("all that the game says is true, and every kind of sentence occurs", async () => {
  const audit = new Audit()

  for (const level of levels) {
    const raftPair = await raftsFor(level)
    const games = seeds.map((seed) => randomGame(level, raftPair, { seed, length: 14 }))
    const chosen = handwrittenGames.filter(({ levelId }) => levelId === level.id).map(({ moves }) => parseMoves(moves))

    for (const moves of [solutionOf(level), ...chosen, ...games.map(({ moves }) => moves)]) {
      audit.checkGame(level, raftPair, moves)
      audit.checkTrial(level, raftPair, moves)
    }

    for (const moves of games.flatMap(({ refused }) => refused)) {
      audit.checkGame(level, raftPair, moves, moves.length - 1)
    }
    audit.checkGame(level, { ...raftPair, flawed: raftPair.real }, solutionOf(level))
  }

  const level = levelOf("vote-often")
  audit.checkGame(level, throwing(await raftsFor(level)), parseMoves("n1 times out"))

  // Only the exam has this flaw.
  const forgetful = {
    ...level,
    id: "exam",
    raft: "vote-not-saved",
    moveTypes: [...level.moveTypes, "restart"],
  } as const
  audit.checkGame(forgetful, await raftsFor(forgetful), parseMoves("n1 times out; n1 asks n2; restart n2"))

  expect([...audit.faults.values()]).toEqual([])
  expect(audit.unused).toEqual([])
})

function throwing({ real }: RaftPair): RaftPair {
  const step = (): never => {
    throw new Error("oops")
  }
  return { real, flawed: { initialNode: (id, servers) => real.initialNode(id, servers), step } }
}

test.each(levels)(
  "$id: random games are the same in the lab, and a rule saves real Raft from each win",
  async (level) => {
    const raftPair = await raftsFor(level)

    for (const seed of seeds.slice(0, 4)) {
      const { moves } = randomGame(level, raftPair, { seed, length: 14 })
      const { gameState, harm } = playGame(level, raftPair, moves)
      const { impossible, nodes } = await replayInLab(sceneOf(level, raftPair, moves), level.raft)
      const { broken, turningPoint } = replayOnRaft(raftPair.real, level, raftPair, moves)

      const message = formatMoves(moves)
      expect(impossible, message).toEqual([])
      expect(nodes, message).toEqual(gameState.nodes)
      expect(broken, message).toBeNull()
      if (harm) expect(turningPoint, message).not.toBeNull()
    }
  },
)
