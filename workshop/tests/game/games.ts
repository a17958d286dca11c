/** What the tests of the game have in common: its Rafts, random games, and the lab's view of a game. */
import { expect } from "vitest"
import { pick, random } from "../../../projects/08-testing/given/random.ts"
import { memoize } from "../../lib/memoize.ts"
import { loadRaftPair } from "../../game/requests.ts"
import { playGame, type Playable, type RaftPair } from "../../game/game.ts"
import { harmIn } from "../../game/harm.ts"
import { startOf, type Level } from "../../game/level.ts"
import { findLevel } from "../../game/levels/index.ts"
import { parseMoves, type Move } from "../../game/moves.ts"
import { offeredMoves } from "../../game/offers.ts"
import { play } from "../../game/play.ts"
import { raftText } from "../../raft/loader/changed-rafts.ts"
import { evaluateRaft, loadLabRaft } from "../../raft/scenes/load-raft.ts"
import { statesFromRecords } from "../../raft/scenes/replay.ts"
import type { Scene } from "../../raft/scenes/scene.ts"

const load = memoize(async (name: string) => evaluateRaft(await raftText(name)))
const loadInLab = memoize((name: string) => loadLabRaft(name))

export const raftsFor = (level: Playable): Promise<RaftPair> => loadRaftPair(level, load)

export const levelOf = (id: string): Level => findLevel(id) ?? expect.fail(`there is no level ${id}`)

export const solutionOf = ({ solution }: Level): readonly Move[] => parseMoves(solution ?? "")

interface RandomGame {
  /** The moves that count. They end with the win, if there is one. */
  readonly moves: readonly Move[]
  /** For each random move that the game refused: the moves up to then, followed by the refused move. */
  readonly refused: readonly (readonly Move[])[]
}

/**
 * Plays a random game. The moves of the level's solution are mixed in, in their order, since purely random moves would
 * seldom trigger the flaw.
 */
export function randomGame(
  level: Level,
  { flawed }: RaftPair,
  { seed, length }: { seed: number; length: number },
): RandomGame {
  const next = random(seed)
  const plan = [...solutionOf(level)]
  const chanceOfPlannedMove = pick([0, 0.5, 0.8], next)
  const moves: Move[] = []
  const refused: Move[][] = []
  let gameState = startOf(level, flawed)

  for (let i = 0; i < length && !harmIn(gameState, level.goal); i++) {
    const offered = offeredMoves(gameState, level.moveTypes)
    const planned = next() < chanceOfPlannedMove ? plan.shift() : undefined
    const move = offered.find((candidate) => isSame(candidate, planned)) ?? pick(offered, next)
    const { after, failure } = play(flawed, gameState, move)

    if (failure || isSame(after, gameState)) {
      refused.push([...moves, move])
    } else {
      moves.push(move)
      gameState = after
    }
  }

  return { moves, refused }
}

export const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

export const gameOf = async (level: Playable, moves: string) =>
  playGame(level, await raftsFor(level), parseMoves(moves))

/** Replays a scene in the lab's own replayer. */
export async function replayInLab({ servers, actions }: Scene, raft: string) {
  const { replay } = await loadInLab(raft)
  const { initial, stepRecords } = replay({ servers, actions })

  return {
    impossible: actions.filter((_, at) => stepRecords[at]?.possible !== true),
    broken: stepRecords.map(({ broken }) => broken?.property).filter((property) => property !== undefined),
    nodes: statesFromRecords(initial, stepRecords, actions).at(-1)?.nodes,
  }
}
