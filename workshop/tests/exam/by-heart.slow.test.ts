/**
 * Tests that a student who has learned answers by heart, and does not look at the cluster in the question, gets few
 * points.
 */
import { expect, test } from "vitest"
import { Random } from "../../lib/random.ts"
import { flaws } from "../../exam/bank/flaws.ts"
import { gradeBreak } from "../../exam/break-grading.ts"
import { makeBreakQuestion, initialStateOf } from "../../exam/break-question.ts"
import { serverIds } from "../../exam/history.ts"
import { gradeLogs } from "../../exam/logs-grading.ts"
import { entryNamesIn, holdersOf, makeLogsQuestion, type Logs } from "../../exam/logs-question.ts"
import { pointsFor } from "../../exam/questions.ts"
import { loadExamRafts } from "../../exam/rafts.ts"
import { leadersIn } from "../../game/harm.ts"
import type { GameState } from "../../game/game-state.ts"

const examRafts = await loadExamRafts()

const equalizeLogs = "write to L; L copies to a; L copies to b; L copies to c; L copies to d; "
const firstLeader = "a times out; a asks c; a asks L; "

/**
 * What a "parrot" has memorized for each flaw: make all logs equal, and then play the game's solution. L and a to d
 * stand for servers: see `recite`.
 */
const recipes: Readonly<Record<string, string>> = {
  "second-vote": equalizeLogs + "a times out; a asks c; a asks d; b times out; b asks c; b asks d",
  "unsaved-vote": equalizeLogs + firstLeader + "restart c; b times out; b asks c; b asks d",
  "copy-clears-vote": equalizeLogs + firstLeader + "a copies to c; b times out; b asks c; b asks d",
  "leader-votes": equalizeLogs + firstLeader + "b times out; b asks a; b asks d",
  "two-copies": equalizeLogs + "write to L; L copies to a; elect b with c d",
  "term-only": equalizeLogs + "write to L; L copies to a; L copies to b; elect c with a d",
  "length-only":
    equalizeLogs +
    "write to L; elect a with b c; write to a; a copies to b; a copies to c; restart L; elect L with b d",
  "old-entry":
    "elect L with a b; " +
    equalizeLogs +
    "write to L; elect a with b c; write to a; restart L; elect L with b c; L copies to b; L copies to c; restart a; elect a with b c",
  "late-reply": equalizeLogs + "write to L; deliver; L copies to a; elect b with c d",
  "late-request": equalizeLogs + "write to L; L copies to d; L copies to a; deliver; elect b with c d",
  "keeps-own-entry":
    "write to L; ".repeat(4) +
    equalizeLogs +
    "write to L; elect a with b c; write to a; a copies to L; a copies to b; elect L with c d",
}

type Node = GameState["nodes"][number]

function byNewestLog(a: Node, b: Node): number {
  const lastTerm = ({ log }: Node) => log.entries.at(-1)?.term ?? 0
  return lastTerm(b) - lastTerm(a) || b.log.entries.length - a.log.entries.length
}

/**
 * Turns a recipe into an answer by naming its servers. L is the leader, or else the server with the newest log. If a
 * message is in flight, d is the server at its other end.
 */
function recite(recipe: string, gameState: GameState): string {
  const { nodes, held } = gameState
  const leader = leadersIn(gameState)[0] ?? nodes.toSorted(byNewestLog)[0]
  const endsOfMessage = held ? [held.from, held.to] : []
  const uninvolved = serverIds.filter((id) => !endsOfMessage.includes(id))

  const roles = ["L", "a", "b", "c", "d"]
  const servers = [...new Set([leader?.id, ...uninvolved, ...endsOfMessage])]
  return recipe.replace(/\b[La-d]\b/g, (role) => servers[roles.indexOf(role)] ?? role)
}

test.each(flaws)("the parrot breaks $id, but with the limit it gets under 40 per cent", (flaw) => {
  const question = makeBreakQuestion(flaw, examRafts, new Random(84))
  const answer = recite(recipes[flaw.id] ?? "", initialStateOf(question, examRafts))

  expect(gradeBreak({ ...question, limit: Infinity }, answer, examRafts).points).toBe(pointsFor.break)
  expect(gradeBreak(question, answer, examRafts).points).toBeLessThan(0.4 * pointsFor.break)
})

/** Rules of thumb by name. Each picks servers or entries from five logs, without looking at terms. */
type Rules = Readonly<Record<string, (logs: Logs) => readonly string[]>>

const lengthOf = (logs: Logs, id: string) => logs[serverIds.indexOf(id)]?.length ?? 0
const shortestFirst = (logs: Logs) => serverIds.toSorted((a, b) => lengthOf(logs, a) - lengthOf(logs, b))
const heldByAtLeast = (logs: Logs, servers: number) =>
  entryNamesIn(logs).filter((name) => holdersOf(logs, name).length >= servers)

const whoWins: Rules = {
  all: () => serverIds,
  "all but the shortest": (logs) => shortestFirst(logs).slice(1),
  "the three longest": (logs) => shortestFirst(logs).slice(2),
  "the three shortest": (logs) => shortestFirst(logs).slice(0, 3),
  "those with a last entry of their own": (logs) =>
    serverIds.filter((_, i) => holdersOf(logs, logs[i]?.at(-1)?.command ?? "").length === 1),
  "those with all that a majority has": (logs) =>
    serverIds.filter((id) => heldByAtLeast(logs, 3).every((name) => holdersOf(logs, name).includes(id))),
}

const whatIsSafe: Rules = {
  "in three rows": (logs) => heldByAtLeast(logs, 3),
  "in four rows": (logs) => heldByAtLeast(logs, 4),
  "in all rows": (logs) => heldByAtLeast(logs, 5),
  "in three rows, except the last": (logs) => heldByAtLeast(logs, 3).slice(0, -1),
  "the first three": (logs) => heldByAtLeast(logs, 3).slice(0, 3),
}

test("no pair of rules that ignore terms averages half of the question about five logs", () => {
  const random = new Random(84)
  const questions = Array.from({ length: 48 }, () => makeLogsQuestion(random))

  for (const [winnerRule, pickWinners] of Object.entries(whoWins)) {
    for (const [safeRule, pickSafe] of Object.entries(whatIsSafe)) {
      let total = 0
      for (const question of questions) {
        const winners = pickWinners(question.logs).join()
        const safeEntries = pickSafe(question.logs).join()
        total += gradeLogs(question, winners, safeEntries).points ?? 0
      }

      expect(total / questions.length, `${winnerRule}; ${safeRule}`).toBeLessThan(pointsFor.logs / 2)
    }
  }
})
