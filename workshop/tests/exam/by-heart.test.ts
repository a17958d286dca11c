/** What a student gets who has learned answers by heart, and does not read the position. */
import { expect, test } from "vitest"
import { Random } from "../../lib/random.ts"
import { flaws } from "../../exam/bank/flaws.ts"
import { markBreak } from "../../exam/break-marking.ts"
import { makeBreakQuestion, positionOn } from "../../exam/break-question.ts"
import { serverIds } from "../../exam/history.ts"
import { markLogs } from "../../exam/logs-marking.ts"
import { entryNamesIn, holdersOf, makeLogsQuestion, type Logs } from "../../exam/logs-question.ts"
import { pointsFor } from "../../exam/questions.ts"
import { loadExamRafts } from "../../exam/rafts.ts"
import { leadersIn } from "../../game/harm.ts"
import type { Position } from "../../game/position.ts"

const rafts = await loadExamRafts()

const level = "write to L; L copies to a; L copies to b; L copies to c; L copies to d; "
const firstLeader = "a times out; a asks c; a asks L; "

/** The parrot makes all logs equal, and then plays the game's solution. */
const recipes: Readonly<Record<string, string>> = {
  "second-vote": level + "a times out; a asks c; a asks d; b times out; b asks c; b asks d",
  "unsaved-vote": level + firstLeader + "restart c; b times out; b asks c; b asks d",
  "copy-clears-vote": level + firstLeader + "a copies to c; b times out; b asks c; b asks d",
  "leader-votes": level + firstLeader + "b times out; b asks a; b asks d",
  "two-copies": level + "write to L; L copies to a; elect b with c d",
  "term-only": level + "write to L; L copies to a; L copies to b; elect c with a d",
  "length-only":
    level + "write to L; elect a with b c; write to a; a copies to b; a copies to c; restart L; elect L with b d",
  "old-entry":
    "elect L with a b; " +
    level +
    "write to L; elect a with b c; write to a; restart L; elect L with b c; L copies to b; L copies to c; restart a; elect a with b c",
  "late-reply": level + "write to L; deliver; L copies to a; elect b with c d",
  "late-request": level + "write to L; L copies to d; L copies to a; deliver; elect b with c d",
  "keeps-own-entry":
    "write to L; ".repeat(4) +
    level +
    "write to L; elect a with b c; write to a; a copies to L; a copies to b; elect L with c d",
}

/** L is the leader, or else the server with the newest log. If a message is on its way, d is at its other end. */
function recite(recipe: string, position: Position): string {
  const { nodes, held } = position
  const newestFirst = nodes.toSorted(
    ({ log: { entries: a } }, { log: { entries: b } }) =>
      (b.at(-1)?.term ?? 0) - (a.at(-1)?.term ?? 0) || b.length - a.length,
  )

  const leader = (leadersIn(position)[0] ?? newestFirst[0])?.id
  const ends = held ? [held.from, held.to] : []
  const cast = [...new Set([leader, ...serverIds.filter((id) => !ends.includes(id)), ...ends])]
  return recipe.replace(/\b[La-d]\b/g, (role) => cast["Labcd".indexOf(role)] ?? role)
}

test.each(flaws)("the parrot breaks $id, but with the limit it gets under 40 per cent", (flaw) => {
  const question = makeBreakQuestion(flaw, rafts, new Random(84))
  const answer = recite(recipes[flaw.id] ?? "", positionOn(question, rafts))

  expect(markBreak({ ...question, limit: Infinity }, answer, rafts).points).toBe(pointsFor.break)
  expect(markBreak(question, answer, rafts).points).toBeLessThan(0.4 * pointsFor.break)
})

type Rules = Readonly<Record<string, (logs: Logs) => readonly string[]>>

const lengthOf = (logs: Logs, id: string) => logs[serverIds.indexOf(id)]?.length ?? 0
const shortestFirst = (logs: Logs) => serverIds.toSorted((a, b) => lengthOf(logs, a) - lengthOf(logs, b))
const inRows = (logs: Logs, least: number) => entryNamesIn(logs).filter((name) => holdersOf(logs, name).length >= least)

const whoWins: Rules = {
  all: () => serverIds,
  "all but the shortest": (logs) => shortestFirst(logs).slice(1),
  "the three longest": (logs) => shortestFirst(logs).slice(2),
  "the three shortest": (logs) => shortestFirst(logs).slice(0, 3),
  "those with a last entry of their own": (logs) =>
    serverIds.filter((_, i) => holdersOf(logs, logs[i]?.at(-1)?.command ?? "").length === 1),
  "those with all that a majority has": (logs) =>
    serverIds.filter((id) => inRows(logs, 3).every((name) => holdersOf(logs, name).includes(id))),
}

const whatIsSafe: Rules = {
  "in three rows": (logs) => inRows(logs, 3),
  "in four rows": (logs) => inRows(logs, 4),
  "in all rows": (logs) => inRows(logs, 5),
  "in three rows, except the last": (logs) => inRows(logs, 3).slice(0, -1),
  "the first three": (logs) => inRows(logs, 3).slice(0, 3),
}

test("no pair of rules that ignore terms averages half of the question about five logs", () => {
  const random = new Random(84)
  const questions = Array.from({ length: 48 }, () => makeLogsQuestion(random))
  for (const [a, winners] of Object.entries(whoWins)) {
    for (const [b, safe] of Object.entries(whatIsSafe)) {
      const points = questions.map(
        (each) => markLogs(each, winners(each.logs).join(), safe(each.logs).join()).points ?? 0,
      )
      expect(points.reduce((sum, each) => sum + each) / points.length, `${a}; ${b}`).toBeLessThan(pointsFor.logs / 2)
    }
  }
})
