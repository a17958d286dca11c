/**
 * Plays random moves on a correct Raft. The cluster states in "Break this Raft" are made this way, so each can really
 * occur.
 */
import type { Random } from "../lib/random.ts"
import { moveTypeOf, type Move, type MoveType } from "../game/moves.ts"
import { offeredMoves } from "../game/offers.ts"
import { play } from "../game/play.ts"
import { newGameState, nodeIn, type GameRaft, type GameState } from "../game/game-state.ts"

/**
 * The servers in every exam question. There are five, because three would leave so few choices that a neighbour's
 * answer would often work.
 */
export const serverIds: readonly string[] = ["n1", "n2", "n3", "n4", "n5"]

/** The most entries that a history leaves in a log. */
const longestLog = 4

const minMoves = 10
const maxExtraMoves = 14

/** The more often a kind of move is listed, the more often it is drawn. */
const weightedMoveTypes: readonly MoveType[] = [
  "elect",
  "elect",
  "write",
  "write",
  "write",
  "replicate",
  "replicate",
  "replicate",
  "restart",
]

interface History {
  readonly moves: readonly Move[]
  readonly gameState: GameState
}

/**
 * Plays random elections, writes and replication, and then restarts all servers. After that, their terms, votes and
 * logs are their whole state, so a picture can show all of it.
 * @param opening  the kinds of move to make after the restarts
 * @returns `null` if one of the `opening` moves is not possible
 */
export function randomHistory(raft: GameRaft, opening: readonly MoveType[], random: Random): History | null {
  let history: History = { moves: [], gameState: newGameState(raft, serverIds.length) }

  const isUseful = (move: Move): boolean =>
    move.kind !== "write" || nodeIn(history.gameState, move.server).log.entries.length < longestLog

  const length = minMoves + random.next() * maxExtraMoves
  for (let i = 0; i < length; i++) {
    const moveType = random.pick(weightedMoveTypes)
    history = withRandomMove(raft, history, moveType, random, isUseful) ?? history
  }

  for (const { id } of history.gameState.nodes) {
    history = withMove(raft, history, { kind: "restart", server: id }) ?? history
  }

  for (const moveType of opening) {
    const longer = withRandomMove(raft, history, moveType, random)
    if (!longer) return null
    history = longer
  }

  return history
}

/** @returns `null` if no move of that kind is possible */
function withRandomMove(
  raft: GameRaft,
  history: History,
  moveType: MoveType,
  random: Random,
  isUseful: (move: Move) => boolean = () => true,
): History | null {
  const moves = offeredMoves(history.gameState, [moveType]).filter(
    (move) => moveTypeOf(move) === moveType && isUseful(move),
  )
  for (const move of random.shuffled(moves)) {
    const longer = withMove(raft, history, move)
    if (longer) return longer
  }
  return null
}

function withMove(raft: GameRaft, { moves, gameState }: History, move: Move): History | null {
  const { after, failure } = play(raft, gameState, move)
  return failure ? null : { moves: [...moves, move], gameState: after }
}
