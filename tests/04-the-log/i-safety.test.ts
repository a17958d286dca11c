import * as z from "zod"
import { anything, group, show } from "#suite"
import type { AppendResult, Log, Project } from "../../projects/04-the-log/contract.ts"
import { endOf, logOf, termIn, withCommand } from "../raft/build.ts"
import { formatLog } from "../raft/format.ts"
import { entryAt, sameEntry } from "../raft/reference.ts"
import { lenient, safetyCheck, unexamined, type Seen, type Trial, type Work } from "../raft/safety/check.ts"
import { compactedTo, deliveries, everywhere, findLoss, findMixture, keeps } from "../raft/safety/logs.ts"
import { oddCommands, repeated, sharedUpTo, type Delivery } from "../raft/safety/logs.ts"
import { once } from "../raft/safety/situations.ts"
import { entry, log as logShape } from "../raft/shapes.ts"
import { formatCall } from "./logs.ts"

const project = lenient<Project>({
  ...{ emptyLog: anything, lastIndex: unexamined, lastTerm: unexamined, termAt: unexamined },
  ...{ entriesFrom: unexamined, appendNewCommand: unexamined, appendEntries: unexamined },
})

const logs = once((): readonly Log[] => [
  ...[logOf(), logOf(1), logOf(1, 1, 2, 3, 3, 5), compactedTo(logOf(1, 2, 3), 3)].flatMap(everywhere),
  ...oddCommands.map((command) => withCommand(logOf(1, 3, 3), command)),
  { ...logOf(), entries: oddCommands.map((command) => ({ term: 1, command })) },
  compactedTo(logOf(1, 1, 2, 3, 3, 5), 2),
  logOf(...repeated(1, 1200), 2),
])

/** The indexes around both ends of a log. */
function indexesOf(log: Log): readonly number[] {
  const near = [-1, 0, 1, 2].map((n) => log.base.index + n).concat([-4, -1, 0, 1, 2].map((n) => endOf(log) + n))
  return [...new Set(near)].filter((index) => index >= 0)
}

/** Calls a function on every log, once for each of the inputs that go with that log. */
function calls<Input, Result>(
  name: string,
  shape: z.ZodType,
  inputsOf: (log: Log) => readonly Input[],
  call: (log: Log, input: Input) => Result,
) {
  return () =>
    logs().flatMap((log) =>
      inputsOf(log).map((input) => () => {
        const describe = () => `${formatLog(log)}; ${name}${input === null ? "" : ` with ${show(input)}`}`
        return { log, input, result: call(log, input), shape, describe }
      }),
    )
}

interface Append extends Delivery, Seen {
  readonly result: AppendResult
}

const appendResult = z.object({ success: z.boolean(), log: logShape })
const allDeliveries = once(() => deliveries(1500))

const appends = (): readonly Trial<Append>[] =>
  allDeliveries().map((delivery) => () => {
    const { mine, theirs, prevIndex, prevTerm, entries } = delivery
    const result = project.appendEntries(mine, prevIndex, prevTerm, entries)
    const describe = () => formatCall(mine, prevIndex, prevTerm, entries)
    return { mine, theirs, prevIndex, prevTerm, entries, result, shape: appendResult, describe }
  })

const fits = ({ mine, theirs, prevIndex }: Delivery): boolean => prevIndex <= sharedUpTo(mine, theirs)
const leavesGap = ({ mine, prevIndex }: Delivery): boolean => prevIndex > endOf(mine)

const acceptance = ({ mine, theirs, result }: Append): string | null =>
  result.success ? "the message is accepted" : findMixture(mine, theirs, result.log)

function wrongStorage({ mine, theirs, prevIndex, entries, result: { success, log } }: Append): string | null {
  const shared = sharedUpTo(log, theirs)
  if (!success || shared >= prevIndex + entries.length) return findMixture(mine, theirs, log)
  return `success, but the leader's entry ${shared + 1} is not in the result: ${formatLog(log)}`
}

const stores: Work<Append> = ["stores an entry", ({ mine, result }) => endOf(result.log) > endOf(mine)]

group("4i", "Safety", () => {
  safetyCheck(
    "4i.1",
    calls(
      "lastIndex and lastTerm",
      z.array(z.int()),
      () => [null],
      (log) => [project.lastIndex(log), project.lastTerm(log)],
    ),
    ({ log, result: [index, term] }) => {
      // No log is less up to date than an empty one, so a value below 0 does no harm there.
      const isRight = (got = 0, expected = 0): boolean => Math.max(0, got) === expected
      if (!isRight(index, endOf(log))) return `lastIndex is ${index}`
      return isRight(term, termIn(log, endOf(log))) ? null : `lastTerm is ${term}`
    },
    ["finds the end of a log", () => true],
  )

  safetyCheck(
    "4i.2",
    calls("termAt", z.int(), indexesOf, (log, index) => project.termAt(log, index)),
    ({ log, input, result }) => {
      // No entry has a term below 1. Those below the base are committed, so they match any leader's.
      const isHarmless = result === null || result < 1 || input < log.base.index
      return isHarmless || result === termIn(log, input) ? null : `term ${result}`
    },
    ["finds the term of an entry", ({ result }) => (result ?? 0) > 0],
  )

  safetyCheck(
    "4i.3",
    calls(
      "entriesFrom",
      z.array(entry),
      (log) =>
        indexesOf(log)
          .filter((index) => index > log.base.index && index <= endOf(log) + 1)
          .flatMap((index) => [undefined, 3].map((max) => ({ index, max }))),
      (log, { index, max }) =>
        max === undefined ? project.entriesFrom(log, index) : project.entriesFrom(log, index, max),
    ),
    ({ log, input: { index }, result }) => {
      const wrong = result.findIndex((each, i) => !sameEntry(each, entryAt(log, index + i)))
      return wrong === -1 ? null : `${show(result[wrong])} in the place of entry ${index + wrong}`
    },
    ["reads an entry", ({ result }) => result.length > 0],
  )

  safetyCheck(
    "4i.4",
    calls(
      "appendNewCommand",
      logShape,
      (log) =>
        [0, 1].map((later) => ({
          term: (termIn(log, endOf(log)) || 1) + later,
          command: log.entries.at(-1)?.command ?? "x",
        })),
      (log, { term, command }) => project.appendNewCommand(log, term, command),
    ),
    ({ log, input, result }) => {
      const isRight = keeps(result, log) && endOf(result) === endOf(log) + 1 && sameEntry(result.entries.at(-1), input)
      return isRight ? null : `${formatLog(result)}, which is not the old log followed by that entry`
    },
    ["appends a command", () => true],
  )

  safetyCheck("4i.5", appends, (each) => (leavesGap(each) ? acceptance(each) : null), stores)

  safetyCheck("4i.6", appends, (each) => (fits(each) || leavesGap(each) ? null : acceptance(each)), stores)

  safetyCheck("4i.7", appends, (each) => (fits(each) ? wrongStorage(each) : null), stores)

  safetyCheck("4i.8", appends, ({ mine, theirs, result }) => findLoss(mine, theirs, result.log), stores)
})
