/**
 * Tests that the exam's questions have correct keys and that exam papers are fair. `grading.test.ts` tests the grading.
 */
import { describe, expect, test } from "vitest"
import { Random } from "../../lib/random.ts"
import { changes } from "../../exam/bank/changes/index.ts"
import { flaws } from "../../exam/bank/flaws.ts"
import { topics, type BankItem } from "../../exam/bank/topics.ts"
import { gradeBreak } from "../../exam/break-grading.ts"
import { makeBreakQuestion, initialStateOf, puzzleForFlaw } from "../../exam/break-question.ts"
import { entryNamesIn, makeLogsQuestion, safeEntriesIn, winnersIn } from "../../exam/logs-question.ts"
import { gradeQuestion, rightAnswers } from "../../exam/grading.ts"
import { createPaperMaker, planExam } from "../../exam/exam-paper.ts"
import { answerFieldsOf, totalPoints, type ExamQuestion } from "../../exam/questions.ts"
import { loadExamRafts } from "../../exam/rafts.ts"
import { anyHarmIn } from "../../game/harm.ts"
import { startOf } from "../../game/level.ts"
import { formatMoves, parseMoves, type Move } from "../../game/moves.ts"
import { offeredMoves } from "../../game/offers.ts"
import { play, playAll } from "../../game/play.ts"
import type { GameState } from "../../game/game-state.ts"
import { solve, type Solution } from "../../game/solve.ts"
import { raftText } from "../../raft/loader/changed-rafts.ts"
import { evaluateRaft } from "../../raft/scenes/load-raft.ts"
import { Sheet } from "./by-the-sheet.ts"
import { witnesses } from "./witnesses.ts"

const examRafts = await loadExamRafts()
const sheetMoves = ["elect", "write", "replicate", "restart", "timeout", "requestVote"] as const

function expectSameAsSheet(gameState: GameState, sheet: Sheet, message: string): void {
  const replayed = gameState.nodes.map(({ role, currentTerm, votedFor, log }) => ({
    role,
    term: currentTerm,
    votedFor,
    log: log.entries,
  }))
  const expected = sheet.servers.map(({ role, term, votedFor, log }) => ({ role, term, votedFor, log }))
  expect(replayed, message).toEqual(expected)

  const saved = gameState.saved.filter(({ byLeader }) => byLeader).map(({ entry }) => entry.command)
  expect(new Set(saved), message).toEqual(sheet.saved)
}

/** Picks a move that is on offer. Copying is three times as likely as each other kind. */
function pickMove(gameState: GameState, random: Random, planned: Move | undefined): Move {
  const kind = random.pick([...sheetMoves, "replicate", "replicate"] as const)
  if (planned) return planned

  const offered = offeredMoves(gameState, [kind])
  return random.pick(offered.length > 0 ? offered : offeredMoves(gameState, sheetMoves))
}

describe.each(flaws)("the flaw $id", (flaw) => {
  const question = makeBreakQuestion(flaw, examRafts, new Random(68))
  const puzzle = puzzleForFlaw(flaw, examRafts)
  const start = initialStateOf(question, examRafts)
  const solution = parseMoves(question.solution)

  test("each move of the key earns a point, and the last one all", () => {
    const partialAnswers = solution.map((_, i) => formatMoves(solution.slice(0, i + 1)))
    const points = partialAnswers.map((answer) => gradeBreak(question, answer, examRafts).points)

    expect(points).toEqual(flaw.plan.length === 3 ? [1, 2, 8] : [1, 2, 3, 8])
  })

  test("the search loses no win by the moves that it leaves out", () => {
    const everything = { ...puzzle, movesIn: (gameState: GameState) => offeredMoves(gameState, sheetMoves) }
    const lengthOf = (found: Solution): number | null => (found.kind === "win" ? found.moves.length : null)

    // Compare the pruned search with a full one near the end of a win: make all of the key's moves except one or two,
    // and search from there.
    for (const [i, one] of solution.entries()) {
      for (const other of solution.slice(i)) {
        const made = solution.filter((move) => move !== one && move !== other)
        const from = playAll(puzzle.raft, start, made).at(-1)?.after ?? start
        const pruned = lengthOf(solve(puzzle, from, { depth: 2 }))
        const full = lengthOf(solve(everything, from, { depth: 2 }))

        expect(pruned, formatMoves(made)).toBe(full)
      }
    }
  })

  test("the replay does what the sheet of moves says", () => {
    const random = new Random(1)

    for (let answer = 0; answer < 40; answer++) {
      const sheet: Sheet = new Sheet(flaw.id, start)
      const made: Move[] = []
      let gameState = start

      // Most answers follow the key for a while, so that the flaw comes into play.
      const plannedMoves = solution.slice(0, answer % 5)

      while (made.length < 10 && !puzzle.isWon(gameState)) {
        const move = pickMove(gameState, random, plannedMoves[made.length])
        const { after, failure } = play(puzzle.raft, gameState, move)
        made.push(move)

        expect(failure === null, formatMoves(made)).toBe(sheet.play(move))
        if (failure) break

        expectSameAsSheet(after, sheet, formatMoves(made))
        gameState = after
      }
    }
  })
})

/** Whether a server for which `isWanted` holds can become the leader within `depth` moves, in the real Raft. */
function canLead(
  start: GameState,
  isWanted: (node: GameState["nodes"][number]) => boolean,
  limits: { depth: number },
): boolean {
  const isWon = ({ nodes }: GameState) => nodes.some((node) => node.role === "leader" && isWanted(node))
  const movesIn = (gameState: GameState) => offeredMoves(gameState, ["elect", "replicate"])

  return solve({ raft: examRafts.real, movesIn, isWon }, start, limits).kind === "win"
}

test("Raft itself agrees with the key about five logs", () => {
  const random = new Random(5)
  for (let paper = 0; paper < 6; paper++) {
    const { logs } = makeLogsQuestion(random)
    const empty = startOf({ servers: 5, start: "" }, examRafts.real)

    const nodes = empty.nodes.map((node, i) => ({
      ...node,
      currentTerm: 30,
      log: { ...node.log, entries: logs[i] ?? [] },
    }))
    const start = { ...empty, nodes }

    const canWin = (id: string) => canLead(start, (node) => node.id === id, { depth: 1 })
    expect(nodes.map(({ id }) => id).filter(canWin)).toEqual(winnersIn(logs))

    const isLost = (name: string) =>
      canLead(start, ({ log }) => log.entries.every(({ command }) => command !== name), { depth: 2 })
    expect(entryNamesIn(logs).filter((name) => !isLost(name))).toEqual(safeEntriesIn(logs))
  }
})

test.each(changes.filter(({ verdict }) => verdict === "unsafe"))("the change $id violates safety", async ({ id }) => {
  const start = witnesses[id] ?? ""
  const setup = { servers: start.includes("n5") ? 5 : 3, start }
  const changedRaft = evaluateRaft(await raftText(id))

  expect(anyHarmIn(startOf(setup, changedRaft))).not.toBeNull()
  expect(anyHarmIn(startOf(setup, examRafts.real))).toBeNull()
  expect(flaws.map(({ raft }) => raft)).not.toContain(id) // a paper would give the answer away
})

describe("a class's exam papers", () => {
  const papersFor = (seed: string, students: number, choice: Parameters<typeof planExam>[1]) => {
    const make = createPaperMaker(seed, planExam(seed, choice), examRafts)
    return Array.from({ length: students }, (_, i) => make(`student ${i}`))
  }

  /** The points that `paper` gets for the right answers to `source`. */
  const pointsOn = (paper: readonly ExamQuestion[], source: readonly ExamQuestion[]): number => {
    const fields = source.flatMap((question, i) => answerFieldsOf(question, i + 1))
    const answers = Object.fromEntries(source.flatMap(rightAnswers).map((text, i) => [fields[i] ?? "", text]))

    const points = paper.map((question, i) => gradeQuestion(question, i + 1, answers, examRafts).points ?? 0)
    return points.reduce((sum, value) => sum + value, 0)
  }

  /** What makes questions equally hard: the same flaw, or the same number of subtle changes. */
  function kindOf(question: ExamQuestion): string | number | undefined {
    if ("flaw" in question) return question.flaw
    if (!("changes" in question)) return undefined
    return changes.filter(({ id, isSubtle }) => isSubtle && question.changes.includes(id)).length
  }

  test("are alike in kind, differ in every question, and a neighbour's answers earn less than a fifth", () => {
    const choice = { topics, questions: 3 }
    const papers = papersFor("secret", 10, choice)
    const [first = []] = papers

    for (const paper of papers) {
      expect(paper.map(kindOf)).toEqual(first.map(kindOf))
      expect(pointsOn(paper, paper)).toBe(20)
    }

    const distinctQuestions = new Set(papers.flat().map((question) => JSON.stringify(question)))
    expect(distinctQuestions.size).toBe(30)

    const copied = papers.flatMap((paper) =>
      papers.filter((other) => other !== paper).map((other) => pointsOn(paper, other)),
    )
    const averageIfCopied = copied.reduce((sum, points) => sum + points) / copied.length
    expect(averageIfCopied).toBeLessThan(totalPoints(first) / 5)

    // The previous student's answer never solves the first question.
    for (const [i, paper] of papers.slice(1).entries()) {
      expect(pointsOn(paper.slice(0, 1), papers[i] ?? [])).toBeLessThan(8)
    }

    expect(papersFor("secret", 1, choice)).toEqual([first])
    expect(papersFor("another", 1, choice)).not.toEqual([first])
  })

  test.each(topics)("on the topic %s, they have the usual length, and nothing else", (topic) => {
    const slots = planExam("secret", { topics: [topic], questions: 5 })

    const asked: BankItem[] = []
    for (const slot of slots) {
      if ("flaw" in slot) asked.push(slot.flaw)
      else if ("among" in slot) asked.push(...slot.among)
    }

    expect(slots).toHaveLength(5)
    expect(slots.at(-1)?.kind).toBe("explain")
    expect(new Set(asked.map((item) => item.topic))).toEqual(new Set([topic]))
  })
})
