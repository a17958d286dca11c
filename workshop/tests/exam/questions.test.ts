import { describe, expect, test } from "vitest"
import { Random } from "../../lib/random.ts"
import { changes } from "../../exam/bank/changes/index.ts"
import { flaws } from "../../exam/bank/flaws.ts"
import { topics, type BankItem } from "../../exam/bank/topics.ts"
import { markBreak } from "../../exam/break-marking.ts"
import { makeBreakQuestion, positionOn, puzzleForFlaw } from "../../exam/break-question.ts"
import { markLogs } from "../../exam/logs-marking.ts"
import { entryNamesIn, makeLogsQuestion, safeEntriesIn, winnersIn } from "../../exam/logs-question.ts"
import { markQuestion, rightAnswers } from "../../exam/marking.ts"
import { createPaperMaker, planExam } from "../../exam/paper.ts"
import {
  answerFieldsOf,
  question as questionSchema,
  totalPoints,
  type BreakQuestion,
  type ExamQuestion,
} from "../../exam/questions.ts"
import { loadExamRafts } from "../../exam/rafts.ts"
import { readMoves } from "../../exam/written-answers.ts"
import { anyHarmIn } from "../../game/harm.ts"
import { startOf } from "../../game/level.ts"
import { formatMoves, parseMoves, type Move } from "../../game/moves.ts"
import { offeredMoves } from "../../game/offers.ts"
import { play, playAll } from "../../game/play.ts"
import { solve, type Solution } from "../../game/solve.ts"
import { raftText } from "../../raft/link/changed-rafts.ts"
import { evaluateRaft } from "../../raft/scenes/load-raft.ts"
import { Sheet } from "./by-the-sheet.ts"
import { witnesses } from "./witnesses.ts"

const rafts = await loadExamRafts()
const sheetMoves = ["elect", "write", "copy", "restart", "timeout", "ask"] as const

describe.each(flaws)("the flaw $id", (flaw) => {
  const question = makeBreakQuestion(flaw, rafts, new Random(68))
  const puzzle = puzzleForFlaw(flaw, rafts)
  const start = positionOn(question, rafts)
  const solution = parseMoves(question.solution)

  test("each move of the key earns a point, and the last one all", () => {
    const points = solution.map((_, i) => markBreak(question, formatMoves(solution.slice(0, i + 1)), rafts).points)
    expect(points).toEqual(flaw.plan.length === 3 ? [1, 2, 8] : [1, 2, 3, 8])
  })

  test("the search loses no win by the moves that it leaves out", () => {
    const everything = { ...puzzle, movesIn: (position: typeof start) => offeredMoves(position, sheetMoves) }
    const lengthOf = (found: Solution): number | null => (found.kind === "win" ? found.moves.length : null)
    // Any one or two of the key's moves may be left, in so far as the others can be made first.
    for (const [i, one] of solution.entries()) {
      for (const other of solution.slice(i)) {
        const made = solution.filter((move) => move !== one && move !== other)
        const from = playAll(puzzle.raft, start, made).at(-1)?.after ?? start
        const [pruned, full] = [puzzle, everything].map((each) => lengthOf(solve(each, from, { depth: 2 })))

        expect(pruned, formatMoves(made)).toBe(full)
      }
    }
  })

  test("the replay does what the sheet of moves says", () => {
    const random = new Random(1)
    for (let answer = 0; answer < 40; answer++) {
      const sheet: Sheet = new Sheet(flaw.id, start)
      const made: Move[] = []
      for (let position = start; made.length < 10 && !puzzle.isWon(position);) {
        // Most answers follow the key for a while, so that the flaw comes into play.
        const offered = offeredMoves(position, [random.pick([...sheetMoves, "copy", "copy"])])
        const planned = made.length < answer % 5 ? solution[made.length] : undefined
        const move = planned ?? random.pick(offered.length > 0 ? offered : offeredMoves(position, sheetMoves))
        const { after, failure } = play(puzzle.raft, position, move)
        made.push(move)

        expect(failure === null, formatMoves(made)).toBe(sheet.play(move))

        if (failure) break
        position = after
        const saved = new Set(after.saved.filter(({ byLeader }) => byLeader).map(({ entry }) => entry.command))
        const shown = after.nodes.map((node) => [node.role, node.currentTerm, node.votedFor, node.log.entries])
        const expected = sheet.servers.map(({ role, term, votedFor, log }) => [role, term, votedFor, log])

        expect(shown, formatMoves(made)).toEqual(expected)
        expect(saved, formatMoves(made)).toEqual(sheet.saved)
      }
    }
  })
})

describe("an answer that breaks a Raft", () => {
  // n1 leads with an empty log, and takes two servers for a majority.
  const solution = "write to n1; n1 copies to n2; elect n3 with n4 n5"
  const question: BreakQuestion = {
    kind: "break",
    flaw: "two-copies",
    start: "elect n1 with n2 n3",
    solution,
    limit: 9,
  }
  const mark = (answer: string) => markBreak(question, answer, rafts)

  test.each([
    "restart n5; write to n1; write to n1; n1 copies to n4; elect n2 with n5 n3",
    "write to n1; elect n3 with n4 n5; n1 copies to n2",
    `${solution}; n4 copies to n1; so A is lost`,
  ])("%j is right too", (answer) => {
    expect(mark(answer)).toMatchObject({ points: 8, slips: [] })
  })

  test.each([
    [
      "write to n1; n1 copies to n2; elect n3 with n2 n4",
      2,
      /^Move 3, “elect n3 with n2 n4”.* n2 refuses to vote.* With “elect n3 with n5 n4”/,
    ],
    ["write to n1; n4 copies to n2; elect n3 with n4 n5", 1, /^Move 2, .* n4 is not a leader. With “n1 copies to n2”/],
    ["write to n1; n1 copies to n7", 1, /There are only the servers/],
    [`n2 sleeps; ${solution}`, 0, /^Move 1, “n2 sleeps”, is not on the sheet of moves. Without it, the answer wins/],
  ])("%j earns %i, and a person is told why it stops", (answer, points, reason) => {
    expect(mark(answer)).toMatchObject({ points, slips: [expect.stringMatching(reason)] })
  })

  test("a win beyond the limit earns a part", () => {
    const after = (waste: string) => markBreak({ ...question, limit: 5 }, `${waste}; ${solution}; restart n1`, rafts)

    expect(after("n1 copies to n2 n3").points).toBe(8)
    expect(after("n1 copies to n2 n3 n4")).toMatchObject({ points: 3, slips: [] })
    expect(after("n1 copies to n2 n3 n4").remarks.at(-1)?.text).toContain("took 6 moves, and the limit is 5")
    expect(mark(`n1 copies to n2 n3 n4 n5; ${solution}`).points).toBe(8)
  })

  test("a question from release 3, which has no limit, is refused", () => {
    expect(() => questionSchema.parse({ ...question, limit: undefined })).toThrow("mark them with release 4.0.0")
  })

  test.each([
    "n1 copies to n2-n4",
    "n1 copies to n2/n3",
    "n1 copies n2",
    "write to n1 (twice)",
    "write A B to n1",
    "write to n1 -> copy n1 to n2",
    `(${solution})`,
  ])("%j may mean something else, so a person is told", (answer) => {
    expect(mark(answer).slips).toEqual([expect.stringContaining("was read as")])
  })

  test.each([
    "",
    "1. Restart n2, then n1 copies to n3 and n4.",
    "restart n2",
    "write to n1; n1 copies to n2; n1 copies to n3; n1 copies to n4",
  ])("%j earns nothing", (answer) => {
    expect(mark(answer)).toMatchObject({ points: 0, slips: [] })
  })
})

describe("written moves", () => {
  test.each([
    ["1. Write B to N1\n2) copy n1 to n2 (now it is saved)", "write to n1; n1 copies to n2"],
    [
      "elect n1 with n1, n2 and n3, then n1 copies to n2 and n3",
      "elect n1 with n2 n3; n1 copies to n2; n1 copies to n3",
    ],
    ["n2 asks n4 -> n1 + n2 both lead => done", "n2 asks n4"],
    ["n2 restarts; n4 timesout; deliver the reply.", "restart n2; n4 times out; deliver"],
  ])("%j is read as %j", (text, meant) => {
    expect(readMoves(text)).toMatchObject({ moves: parseMoves(meant), unreadable: null })
  })

  test.each(["n1 copies from n2", "n1 copies to 2", "n1 copies to n2, 3", "elect n1", "write"])(
    "%j is not guessed at",
    (text) => {
      expect(readMoves(text).unreadable).toEqual({ text, at: 0 })
    },
  )
})

const logsOf = (...logs: readonly string[]) =>
  logs.map((log) => (log.match(/\w\d/g) ?? []).map((each) => ({ command: each.charAt(0), term: Number(each[1]) })))

describe("who can win, and what is safe", () => {
  test("Figure 8: the old entry is safe in (e), but not in (c)", () => {
    const c = logsOf("C1F2H4", "C1F2", "C1F2", "C1", "C1K3")
    const e = logsOf("C1F2H4", "C1F2H4", "C1F2H4", "C1", "C1K3")
    expect(winnersIn(c)).toEqual(["n1", "n2", "n3", "n5"])
    expect(safeEntriesIn(c)).toEqual(["C"])
    expect(winnersIn(e)).toEqual(["n1", "n2", "n3"])
    expect(safeEntriesIn(e)).toEqual(["C", "F", "H"])

    const mark = (a: string, b: string) => markLogs({ kind: "logs", logs: e }, a, b)
    expect([
      mark("N3, 2 and n1", "h4 CF (K loses)"),
      mark("n1 n2", "C F H K"),
      mark("n1", ""),
      mark("n1 n2 n3", "all"),
    ]).toMatchObject([
      { points: 6, slips: [] },
      { points: 2, remarks: [{ text: /n3 can win/ }, { text: /K can be lost: n1 does not have it/ }] },
      { points: 0, slips: [] },
      { points: 3, slips: [expect.stringContaining("“all” cannot be read")] },
    ])
  })

  const slipsOf = (a: string, b: string) =>
    markLogs({ kind: "logs", logs: logsOf("C1F2H4", "C1F2H4", "C1F2H4", "C1", "C1K3") }, a, b).slips

  test.each([
    "n1-n4",
    "1–3",
    "n1..n3",
    "n1 → n3",
    "n1 to n3",
    "n1/n2",
    "≠ n5",
    "n1 (and the next two)",
    "n1 n2 n3 (n5)",
    "n1 none",
  ])("the servers %j go to a person", (answer) => {
    expect(slipsOf(answer, "{C, K}")).toEqual([expect.stringContaining(`a) “${answer}”`)])
  })

  test.each(["C-H", "≤ H", "H (and all before it)", "C F H?", "1 2 3"])("the entries %j go to a person", (answer) => {
    expect(slipsOf("n1, n4 & n5.", answer)).toEqual([expect.stringContaining(`b) “${answer}”`)])
  })
})

test("Raft itself agrees with the key about five logs", () => {
  const random = new Random(5)
  for (let paper = 0; paper < 6; paper++) {
    const { logs } = makeLogsQuestion(random)
    const empty = startOf({ servers: 5, start: "" }, rafts.real)

    const nodes = empty.nodes.map((node, i) => ({
      ...node,
      currentTerm: 30,
      log: { ...node.log, entries: logs[i] ?? [] },
    }))

    const canLead = (depth: number, isWanted: (leader: (typeof empty.nodes)[number]) => boolean): boolean => {
      const isWon = (at: typeof empty) => at.nodes.some((node) => node.role === "leader" && isWanted(node))
      const movesIn = (at: typeof empty) => offeredMoves(at, ["elect", "copy"])
      return solve({ raft: rafts.real, movesIn, isWon }, { ...empty, nodes }, { depth }).kind === "win"
    }
    expect(nodes.map(({ id }) => id).filter((id) => canLead(1, (node) => node.id === id))).toEqual(winnersIn(logs))

    const isLost = (name: string) => canLead(2, ({ log }) => log.entries.every(({ command }) => command !== name))
    expect(entryNamesIn(logs).filter((name) => !isLost(name))).toEqual(safeEntriesIn(logs))
  }
})

test("a verdict goes to a person if it may mean two things, and not if it is only wrong", () => {
  const question: ExamQuestion = { kind: "changes", changes: ["ten-entries", "first-entry-only"] }
  const isListed = (answer: string) => markQuestion(question, 1, { "1a": answer }, rafts).slips.length > 0
  const doubtful = ["u/s", "safe", "unsafe -> slow", "harmless (but slower)", "slow (or unsafe)", "¬unsafe", "✓", "2"]

  expect([...doubtful, "", "Unsafe.", "S", "slow (it never catches up)"].filter(isListed)).toEqual(doubtful)
})

test.each(changes.filter(({ verdict }) => verdict === "unsafe"))("the change $id does harm", async ({ id }) => {
  const start = witnesses[id] ?? ""
  const setup = { servers: start.includes("n5") ? 5 : 3, start }

  expect(anyHarmIn(startOf(setup, evaluateRaft(await raftText(id))))).not.toBeNull()
  expect(anyHarmIn(startOf(setup, rafts.real))).toBeNull()
  expect(flaws.map(({ raft }) => raft)).not.toContain(id) // a paper would give the answer away
})

describe("a class's papers", () => {
  const papersFor = (seed: string, students: number, choice: Parameters<typeof planExam>[1]) => {
    const make = createPaperMaker(seed, planExam(seed, choice), rafts)
    return Array.from({ length: students }, (_, i) => make(`student ${i}`))
  }
  const pointsOn = (paper: readonly ExamQuestion[], source: readonly ExamQuestion[]): number => {
    const fields = source.flatMap((each, i) => answerFieldsOf(each, i + 1))
    const answers = Object.fromEntries(source.flatMap(rightAnswers).map((text, i) => [fields[i] ?? "", text]))
    return paper.reduce((sum, each, i) => sum + (markQuestion(each, i + 1, answers, rafts).points ?? 0), 0)
  }

  test("are alike in kind, differ in every question, and a neighbour's answers earn less than a fifth", () => {
    const choice = { topics, questions: 3 }
    const papers = papersFor("secret", 10, choice)
    const [first = []] = papers

    const kindOf = (each: ExamQuestion) =>
      "changes" in each
        ? changes.filter(({ id, isSubtle }) => isSubtle && each.changes.includes(id)).length
        : "flaw" in each && each.flaw
    for (const paper of papers) {
      expect(paper.map(kindOf)).toEqual(first.map(kindOf))
      expect(pointsOn(paper, paper)).toBe(20)
    }
    expect(new Set(papers.flat().map((each) => JSON.stringify(each))).size).toBe(30)

    const copied = papers.flatMap((paper) =>
      papers.filter((other) => other !== paper).map((other) => pointsOn(paper, other)),
    )
    expect(copied.reduce((sum, points) => sum + points) / copied.length).toBeLessThan(totalPoints(first) / 5)
    for (const [i, paper] of papers.slice(1).entries()) {
      expect(pointsOn(paper.slice(0, 1), papers[i] ?? [])).toBeLessThan(8)
    }
    expect(papersFor("secret", 1, choice)).toEqual([first])
    expect(papersFor("another", 1, choice)).not.toEqual([first])
  })

  test.each(topics)("on the topic %s, they have the usual length, and nothing else", (topic) => {
    const slots = planExam("secret", { topics: [topic], questions: 5 })
    const asked = slots.flatMap((slot): readonly BankItem[] =>
      "flaw" in slot ? [slot.flaw] : "among" in slot ? [...slot.among] : [],
    )

    expect(slots).toHaveLength(5)
    expect(slots.at(-1)?.kind).toBe("explain")
    expect(new Set(asked.map((each) => each.topic))).toEqual(new Set([topic]))
  })
})
