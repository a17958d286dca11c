/**
 * Generates the question "Break this Raft". The student gets a flawed Raft and a cluster's state, and writes moves of
 * the game (see `game/moves.ts`) that lead to a safety violation. That is called a "win".
 */
import type { Random } from "../lib/random.ts"
import { harmIn, hasWrite, leadersIn } from "../game/harm.ts"
import { startOf } from "../game/level.ts"
import { formatMoves, parseMoves, renamingsOf, type Move } from "../game/moves.ts"
import { offeredMoves } from "../game/offers.ts"
import { play, type PlayedMove } from "../game/play.ts"
import type { GameState } from "../game/game-state.ts"
import { solve, type Puzzle } from "../game/solve.ts"
import { flaws, type Flaw } from "./bank/flaws.ts"
import { findItem } from "./bank/topics.ts"
import { randomHistory, serverIds } from "./history.ts"
import type { BreakQuestion } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { isSame } from "../lib/is-same.ts"
import { majorityOf } from "../raft/scenes/replay.ts"

export function puzzleForFlaw(flaw: Flaw, examRafts: ExamRafts): Puzzle {
  return {
    raft: examRafts.withFlaw(flaw),
    movesIn: flaw.goal === "two leaders" ? movesTowardsTwoLeaders : movesTowardsLostWrite,
    isWon: (gameState) => harmIn(gameState, flaw.goal) !== null,
  }
}

// A search spends most of its time on the last moves, and few of those can lead to a win. The next two functions return
// only the moves that can.

/**
 * Returns the moves that can still lead to two leaders in one term within `movesLeft` moves. The move `elect` always
 * starts a new term, so the second leader must collect its votes one at a time: its own by a timeout, and the others by
 * asking.
 */
function movesTowardsTwoLeaders(gameState: GameState, movesLeft: number): readonly Move[] {
  const votesMissing = gameState.nodes.map(
    (node) => majorityOf(node) - (node.role === "candidate" ? node.votesGranted.length : 0),
  )
  const missing = Math.min(...votesMissing)

  if (movesLeft < missing) return []
  return offeredMoves(
    gameState,
    movesLeft === missing ? ["timeout", "requestVote"] : ["elect", "replicate", "restart", "timeout", "requestVote"],
  )
}

/**
 * Returns the moves that can still lead to a lost write within `movesLeft` moves.
 * A winning last move either elects a server that lacks a committed write, or lets an old leader commit a write that
 * the new leader lacks. Any other election in the last two moves is left out: the two moves could be swapped, or a
 * restart would have the same effect. Single timeouts, single vote requests and restarts of followers are never needed.
 */
function movesTowardsLostWrite(gameState: GameState, movesLeft: number): readonly Move[] {
  const leaders = leadersIn(gameState).map(({ id }) => id)
  const lacking = gameState.nodes
    .filter((node) => gameState.saved.some((write) => !hasWrite(node, write)))
    .map(({ id }) => id)
  const mayElect = movesLeft > 2 || lacking.length > 0

  const offered = offeredMoves(
    gameState,
    mayElect ? ["elect", "write", "replicate", "restart"] : ["write", "replicate", "restart"],
  )
  return offered.filter((move) => {
    if (move.kind === "elect") return movesLeft > 2 || lacking.includes(move.server)
    if (move.kind === "restart") return movesLeft > 1 && leaders.includes(move.server)
    return movesLeft > 1 || leaders.length > 1
  })
}

/** Returns the cluster state that the exam paper shows, in which the student's moves begin. */
export function initialStateOf(
  { flaw, start }: Pick<BreakQuestion, "flaw" | "start">,
  examRafts: ExamRafts,
): GameState {
  return startOf({ servers: serverIds.length, start }, examRafts.withFlaw(findItem(flaws, flaw)))
}

/** Plays moves until they win, or one fails. */
export function playUntilDecided(
  { raft, isWon }: Puzzle,
  start: GameState,
  moves: readonly Move[],
): readonly PlayedMove[] {
  const all: PlayedMove[] = []

  for (const move of moves) {
    const played = play(raft, all.at(-1)?.after ?? start, move)
    all.push(played)
    if (played.failure || isWon(played.after)) break
  }

  return all
}

export function wins(puzzle: Puzzle, start: GameState, moves: readonly Move[]): boolean {
  const last = playUntilDecided(puzzle, start, moves).at(-1)
  return last?.failure === null && puzzle.isWon(last.after)
}

/**
 * How many moves an answer may have beyond the shortest win. That is enough for a needless write and copy, but not for
 * making all logs equal, after which the same moves win on every exam paper.
 */
const spareMoves = 2

/**
 * Generates a question. It tries random cluster states until it finds one that can be won with the flaw's `plan`, has
 * no shorter win, and is not too easy to guess.
 * @param neighbours  the questions of students who may sit nearby. Their solutions must not win the new question, and
 *   its solution must not win theirs
 */
export function makeBreakQuestion(
  flaw: Flaw,
  examRafts: ExamRafts,
  random: Random,
  neighbours: readonly BreakQuestion[] = [],
): BreakQuestion {
  const { plan } = flaw
  const puzzle = puzzleForFlaw(flaw, examRafts)

  const byPlan: Puzzle = {
    ...puzzle,
    movesIn: (gameState, movesLeft) =>
      puzzle.movesIn(gameState, movesLeft).filter(({ kind }) => kind === plan.at(-movesLeft)),
  }

  const others = neighbours.map((neighbour) => ({
    start: initialStateOf(neighbour, examRafts),
    moves: parseMoves(neighbour.solution),
  }))

  for (;;) {
    const history = randomHistory(examRafts.real, flaw.opening, random)
    if (!history || !hasDifferentLogs(history.gameState)) continue

    const question = { kind: "break", flaw: flaw.id, start: formatMoves(history.moves) } as const
    const start = initialStateOf(question, examRafts)

    // The history was played on the correct Raft. It must give the same logs and committed writes on the flawed one.
    if (!isSame(logsIn(start), logsIn(history.gameState)) || !isSame(start.saved, history.gameState.saved)) continue
    if (others.some(({ moves }) => wins(puzzle, start, moves))) continue

    const found = solve(byPlan, start, { depth: plan.length })
    if (found.kind !== "win" || isEasyToGuess(puzzle, start, found.moves)) continue
    if (others.some((other) => wins(puzzle, other.start, found.moves))) continue

    const isShortest = solve(puzzle, start, { depth: plan.length - 1 }).kind === "none"
    if (isShortest) {
      return { ...question, solution: formatMoves(found.moves), limit: plan.length + spareMoves }
    }
  }
}

const logsIn = ({ nodes }: GameState): readonly string[] => nodes.map(({ log }) => JSON.stringify(log))

const minDistinctLogs = 3

const hasDifferentLogs = (gameState: GameState): boolean => new Set(logsIn(gameState)).size >= minDistinctLogs

/**
 * Whether the solution still wins under more than a tenth of all ways to rename the servers. If so, a student could
 * pass by knowing the kinds of move, and picking the servers blindly or copying them from a neighbour.
 */
function isEasyToGuess(puzzle: Puzzle, start: GameState, solution: readonly Move[]): boolean {
  const guesses = renamingsOf(formatMoves(solution), serverIds)
  return guesses.filter((moves) => wins(puzzle, start, moves)).length > guesses.length / 10
}
