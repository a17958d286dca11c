/** "Break this flawed Raft from this position": how such a question is made. */
import type { Random } from "../lib/random.ts"
import { harmIn, hasWrite, leadersIn } from "../game/harm.ts"
import { startOf } from "../game/level.ts"
import { formatMoves, parseMoves, renamingsOf, type Move } from "../game/moves.ts"
import { offeredMoves } from "../game/offers.ts"
import { play, type Played } from "../game/play.ts"
import type { Position } from "../game/position.ts"
import { majorityOf } from "../game/reasons.ts"
import { solve, type Puzzle } from "../game/solve.ts"
import { flaws, type Flaw } from "./bank/flaws.ts"
import { findItem } from "./bank/topics.ts"
import { randomHistory, serverIds } from "./history.ts"
import type { BreakQuestion } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { isSame } from "../lib/is-same.ts"

export function puzzleForFlaw(flaw: Flaw, rafts: ExamRafts): Puzzle {
  return {
    raft: rafts.withFlaw(flaw),
    movesIn: flaw.goal === "two leaders" ? movesTowardsTwoLeaders : movesTowardsLostWrite,
    isWon: (position) => harmIn(position, flaw.goal) !== null,
  }
}

// A search spends most of its time on the last moves, and few of those can lead to a win. The next two functions return
// only the moves that can.

/** `elect` always takes a new term, so the second leader must collect its votes one by one. The first is its own. */
function movesTowardsTwoLeaders(position: Position, movesLeft: number): readonly Move[] {
  const votesMissing = position.nodes.map(
    (node) => majorityOf(node) - (node.role === "candidate" ? node.votesGranted.length : 0),
  )
  const missing = Math.min(...votesMissing)

  if (movesLeft < missing) return []
  return offeredMoves(
    position,
    movesLeft === missing ? ["timeout", "ask"] : ["elect", "copy", "restart", "timeout", "ask"],
  )
}

/**
 * The last move elects a server without a saved write, or lets an old leader save one that the new leader lacks. An
 * election just before it is never needed: the two can be swapped, or a restart does as well. Nor is an election in
 * single steps, or a follower's restart.
 */
function movesTowardsLostWrite(position: Position, movesLeft: number): readonly Move[] {
  const leaders = leadersIn(position).map(({ id }) => id)
  const lacking = position.nodes
    .filter((node) => position.saved.some((write) => !hasWrite(node, write)))
    .map(({ id }) => id)
  const mayElect = movesLeft > 2 || lacking.length > 0

  const offered = offeredMoves(
    position,
    mayElect ? ["elect", "write", "copy", "restart"] : ["write", "copy", "restart"],
  )
  return offered.filter((move) => {
    if (move.kind === "elect") return movesLeft > 2 || lacking.includes(move.server)
    if (move.kind === "restart") return movesLeft > 1 && leaders.includes(move.server)
    return movesLeft > 1 || leaders.length > 1
  })
}

/** The position on the exam paper. */
export function positionOn({ flaw, start }: Pick<BreakQuestion, "flaw" | "start">, rafts: ExamRafts): Position {
  return startOf({ servers: serverIds.length, start }, rafts.withFlaw(findItem(flaws, flaw)))
}

/** Plays moves until they win, or one fails. */
export function playUntilDecided({ raft, isWon }: Puzzle, start: Position, moves: readonly Move[]): readonly Played[] {
  const all: Played[] = []

  for (const move of moves) {
    const played = play(raft, all.at(-1)?.after ?? start, move)
    all.push(played)
    if (played.failure || isWon(played.after)) break
  }

  return all
}

export function wins(puzzle: Puzzle, start: Position, moves: readonly Move[]): boolean {
  const last = playUntilDecided(puzzle, start, moves).at(-1)
  return last?.failure === null && puzzle.isWon(last.after)
}

/**
 * How many moves an answer may have beyond the shortest win. That is enough for a needless write and copy, but not for
 * making all logs equal, after which the same moves win on every exam paper.
 */
const spareMoves = 2

/**
 * Tries random positions until one has a win by the flaw's plan, has no shorter one, and is not too easy to guess.
 * @param neighbours  other exam papers' questions. Their solutions do not win this one, nor does its solution win
 *   theirs
 */
export function makeBreakQuestion(
  flaw: Flaw,
  rafts: ExamRafts,
  random: Random,
  neighbours: readonly BreakQuestion[] = [],
): BreakQuestion {
  const { plan } = flaw
  const puzzle = puzzleForFlaw(flaw, rafts)

  const byPlan: Puzzle = {
    ...puzzle,
    movesIn: (position, movesLeft) =>
      puzzle.movesIn(position, movesLeft).filter(({ kind }) => kind === plan.at(-movesLeft)),
  }

  const others = neighbours.map((neighbour) => ({
    start: positionOn(neighbour, rafts),
    moves: parseMoves(neighbour.solution),
  }))

  for (;;) {
    const history = randomHistory(rafts.real, flaw.opening, random)
    if (!history || !hasDifferentLogs(history.position)) continue

    const question = { kind: "break", flaw: flaw.id, start: formatMoves(history.moves) } as const
    const start = positionOn(question, rafts)

    // The flaw must not have changed the logs already.
    if (!isSame(logsIn(start), logsIn(history.position)) || !isSame(start.saved, history.position.saved)) continue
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

const logsIn = ({ nodes }: Position): readonly string[] => nodes.map(({ log }) => JSON.stringify(log))

const minDistinctLogs = 3

const hasDifferentLogs = (position: Position): boolean => new Set(logsIn(position)).size >= minDistinctLogs

/**
 * A student who knows the plan, but picks the servers blindly or copies them from a neighbour, must fail nine times out
 * of ten.
 */
function isEasyToGuess(puzzle: Puzzle, start: Position, solution: readonly Move[]): boolean {
  const guesses = renamingsOf(formatMoves(solution), serverIds)
  return guesses.filter((moves) => wins(puzzle, start, moves)).length > guesses.length / 10
}
