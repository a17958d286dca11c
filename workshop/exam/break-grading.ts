/**
 * Grades an answer to "break this Raft" by replaying it. Any answer that reaches the goal within the limit is right.
 */
import { count } from "../lib/text/style.ts"
import { remarksOnFlaw } from "../game/game.ts"
import { harmIn } from "../game/harm.ts"
import { formatMove, formatMoves, maxMoves, parseMoves, serversIn, type Move } from "../game/moves.ts"
import { newNearMisses } from "../game/near-misses.ts"
import type { PlayedMove } from "../game/play.ts"
import { nodeIn, type GameState } from "../game/game-state.ts"
import { entryNames } from "../raft/scenes/replies.ts"
import { solve, type Puzzle } from "../game/solve.ts"
import { sentencesIn, narrate } from "../game/narration.ts"
import { flaws, type Flaw } from "./bank/flaws.ts"
import { findItem } from "./bank/topics.ts"
import { playUntilDecided, initialStateOf, puzzleForFlaw, wins } from "./break-question.ts"
import { serverIds } from "./history.ts"
import { pointsFor, pointsOverMoveLimit, type BreakQuestion, type QuestionResult } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { describeDoubt, readMoves, suggestMove, type WrittenMoves } from "./written-answers.ts"

export function gradeBreak(question: BreakQuestion, answer: string, examRafts: ExamRafts): QuestionResult {
  const written = readMoves(answer)
  if (written.moves.length > maxMoves) {
    const text = `This answer has ${written.moves.length} moves, too many to replay. The limit is ${question.limit}.`
    return { points: 0, remarks: [{ text }], reviewNotes: [text] }
  }

  const graded = gradeMoves(question, written, examRafts)
  if (written.isPlain || graded.points === pointsFor.break || graded.reviewNotes.length > 0) return graded

  return { ...graded, reviewNotes: [describeDoubt(answer, formatMoves(written.moves) || "no move")] }
}

/**
 * Grades the moves of an answer. A win within the move limit earns all points, and a win over the limit earns a fixed
 * part. Any other answer earns one point for each move by which it has shortened the shortest win. Grading stops at the
 * first move that cannot be read or made.
 */
function gradeMoves(
  question: BreakQuestion,
  { moves, unreadable }: WrittenMoves,
  examRafts: ExamRafts,
): QuestionResult {
  const flaw = findItem(flaws, question.flaw)
  const puzzle = puzzleForFlaw(flaw, examRafts)
  const start = initialStateOf(question, examRafts)
  if (!wins(puzzle, start, parseMoves(question.solution))) {
    throw new Error("the key's own answer does not win: the papers were made by another version of the workshop")
  }

  const all = playUntilDecided(puzzle, start, moves.slice(0, unreadable?.at))
  const remarks = all.map((played) => ({ move: formatMove(played.move), text: describeMove(played, flaw, examRafts) }))
  const legal = all.filter(({ failure }) => failure === null)
  const end = legal.at(-1)?.after ?? start

  const harm = harmIn(end, flaw.goal)
  const { limit } = question
  if (harm && legal.length > limit) {
    const text = `${harm.sentence} But that took ${legal.length} moves, and the limit is ${limit}.`
    return { points: pointsOverMoveLimit, remarks: [...remarks, { text }], reviewNotes: [] }
  }
  if (harm) {
    return { points: pointsFor.break, remarks: [...remarks, { text: `Right. ${harm.sentence}` }], reviewNotes: [] }
  }

  const shortestWin = flaw.plan.length
  const rest = legal.length === 0 ? undefined : solve(puzzle, end, { depth: shortestWin - 1 })
  const points = rest?.kind === "win" ? shortestWin - rest.moves.length : 0

  const failed = all.length > legal.length ? remarks.at(-1) : undefined
  const stopReason = failed
    ? `Move ${all.length}, “${failed.move}”, cannot be made.`
    : unreadable && `Move ${all.length + 1}, “${unreadable.text}”, is not on the sheet of moves.`

  let outcome = stopReason ?? (moves.length === 0 ? "No answer." : "These moves do not reach the goal.")
  const suggestion = unreadable && !failed ? suggestMove(unreadable.text) : undefined
  if (suggestion !== undefined) outcome += ` Did you mean “${suggestion}”?`
  if (legal.length > 0) outcome += ` ${describeNearness(points, shortestWin, stopReason !== null)}`

  const graded = { points, remarks: [...remarks, { text: outcome }], reviewNotes: [] }
  if (stopReason === null) return graded

  const advice = failed ? describeRepair(puzzle, start, moves, legal.length) : describeIfWins(puzzle, start, moves)
  const reviewNote = [stopReason, failed?.text, advice].filter((sentence) => sentence !== undefined)
  if (advice && moves.length > limit) {
    reviewNote.push(`As written, it has ${moves.length} moves, and the limit is ${limit}.`)
  }
  return { ...graded, reviewNotes: [reviewNote.join(" ")] }
}

/**
 * Tells the student how many moves were still needed to win.
 * @param wasStopped  whether grading stopped at a move that cannot be made or read
 */
function describeNearness(movesGained: number, shortestWin: number, wasStopped: boolean): string {
  if (movesGained === 0) {
    return `${wasStopped ? "Before that, you were" : "You are"} no nearer to the goal than at the start.`
  }

  const distance = count(shortestWin - movesGained, "move")
  return `${wasStopped ? "Before that, the goal was" : "It is"} ${distance} away; at the start, it was ${shortestWin}.`
}

function describeMove(played: PlayedMove, { goal }: Flaw, { real }: ExamRafts): string {
  const narration = narrate(played, remarksOnFlaw(played, real), played.failure ? [] : newNearMisses(played, goal))
  return [...sentencesIn(narration).map(({ text }) => text), ...describeKept(played)].join(" ")
}

/**
 * Mentions conflicting entries that a follower has kept. The game's own narration omits them, since it tells only
 * changes.
 */
function describeKept({ move, after, failure }: PlayedMove): readonly string[] {
  if (move.kind !== "replicate" || failure) return []

  const leader = nodeIn(after, move.server)
  const follower = nodeIn(after, move.other)
  const kept = follower.log.entries.filter(({ term }, i) => term !== (leader.log.entries[i]?.term ?? term))
  if (leader.role !== "leader" || kept.length === 0) return []

  return [`${follower.id} has confirmed ${leader.id}'s log, but keeps its own ${entryNames(kept)}.`]
}

const describeIfWins = (puzzle: Puzzle, start: GameState, moves: readonly Move[]): string | undefined =>
  wins(puzzle, start, moves) ? "Without it, the answer wins." : undefined

/**
 * Says whether the answer would win if its impossible move (at index `at`) were left out, or named one different
 * server. This helps the teacher to tell a slip of the pen from a misunderstanding.
 */
function describeRepair(puzzle: Puzzle, start: GameState, moves: readonly Move[], at: number): string | undefined {
  const without = describeIfWins(puzzle, start, moves.toSpliced(at, 1))
  const move = moves[at]
  if (without !== undefined || !move) return without

  const similar = serversIn(move).flatMap((id) =>
    serverIds.flatMap((other) => parseMoves(formatMove(move).replace(id, other))),
  )
  const repair = similar.find((candidate) => wins(puzzle, start, moves.with(at, candidate)))
  return repair && `With “${formatMove(repair)}” in its place, the answer wins.`
}
