/** "Break this flawed Raft from this position": how such a question is made. */
import type { Random } from "../../../projects/08-testing/given/random.ts"
import { isSame } from "../lab/scene.ts"
import { harmIn, has, leadersIn } from "../game/harm.ts"
import { startOf } from "../game/level.ts"
import { formatMoves, parseMoves, renamingsOf, type Move, type Tool } from "../game/moves.ts"
import { offeredMoves } from "../game/offers.ts"
import { play, type Played } from "../game/play.ts"
import { nodeIn, type Position } from "../game/position.ts"
import { solve, type Puzzle } from "../game/solve.ts"
import { flaws, type Flaw } from "./bank/flaws.ts"
import { findItem } from "./bank/topics.ts"
import { randomHistory, serverIds } from "./history.ts"
import type { BreakQuestion } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"

/** The moves on the sheet that can help. For a lost write, an election in single steps does nothing that `elect` cannot do. */
const usefulMoves: Readonly<Record<Flaw["goal"], readonly Tool[]>> = {
  "lost write": ["elect", "write", "copy", "restart"],
  "two leaders": ["elect", "copy", "restart", "timeout", "ask"],
}

export function puzzleOf(flaw: Flaw, rafts: ExamRafts): Puzzle {
  const { goal } = flaw
  return {
    raft: rafts.withFlaw(flaw),
    movesIn: (position, left) =>
      offeredMoves(position, usefulMoves[goal]).filter((move) => left > 1 || mayWin(goal, position, move)),
    isWon: (position) => harmIn(position, goal) !== null,
  }
}

/** Most of a search is spent on the last move, and few moves can be that. */
function mayWin(goal: Flaw["goal"], position: Position, move: Move): boolean {
  if (goal === "two leaders") return move.kind === "ask"
  if (move.kind === "elect") return position.saved.some((write) => !has(nodeIn(position, move.server), write))
  return leadersIn(position).length > 1 // an old leader saves a write that the new one lacks
}

/** The position on the paper. */
export function positionOn({ flaw, start }: BreakQuestion, rafts: ExamRafts): Position {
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
 * Tries random positions until one has a win by the flaw's plan, has no shorter one, and is not too easy to guess.
 * @param neighbours  other papers' questions. Their solutions do not win this one, nor does its solution win theirs
 */
export function makeBreakQuestion(
  flaw: Flaw,
  rafts: ExamRafts,
  next: Random,
  neighbours: readonly BreakQuestion[] = [],
): BreakQuestion {
  const { plan } = flaw
  const puzzle = puzzleOf(flaw, rafts)
  const byPlan: Puzzle = {
    ...puzzle,
    movesIn: (position, left) => puzzle.movesIn(position, left).filter(({ kind }) => kind === plan.at(-left)),
  }
  const others = neighbours.map((each) => ({ start: positionOn(each, rafts), moves: parseMoves(each.solution) }))
  for (;;) {
    const history = randomHistory(rafts.real, flaw.opening, next)
    if (!history || !hasDifferentLogs(history.position)) continue
    const question = { kind: "break", flaw: flaw.id, start: formatMoves(history.moves), solution: "" } as const
    const start = positionOn(question, rafts)
    // The flaw must not have left its mark on the logs already.
    if (!isSame(logsIn(start), logsIn(history.position)) || !isSame(start.saved, history.position.saved)) continue
    if (others.some(({ moves }) => wins(puzzle, start, moves))) continue
    const found = solve(byPlan, start, { depth: plan.length })
    if (found.kind !== "win" || isEasyToGuess(puzzle, start, found.moves)) continue
    if (others.some((other) => wins(puzzle, other.start, found.moves))) continue
    if (solve(puzzle, start, { depth: plan.length - 1 }).kind === "none")
      return { ...question, solution: formatMoves(found.moves) }
  }
}

const logsIn = ({ nodes }: Position): readonly string[] => nodes.map(({ log }) => JSON.stringify(log))

const hasDifferentLogs = (position: Position): boolean => new Set(logsIn(position)).size >= 3

/** A student who knows the plan, but picks the servers blindly or copies them from a neighbour, must fail nine times out of ten. */
function isEasyToGuess(puzzle: Puzzle, start: Position, solution: readonly Move[]): boolean {
  const guesses = renamingsOf(formatMoves(solution), serverIds)
  return guesses.filter((moves) => wins(puzzle, start, moves)).length > guesses.length / 10
}
