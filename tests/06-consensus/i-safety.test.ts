import * as z from "zod"
import { group, isEqual, show } from "#suite"
import type { Effect, Json, Log } from "../../projects/03-planning/contract.ts"
import type { Answer, Project, StateMachine, Waiting } from "../../projects/06-consensus/contract.ts"
import { endOf, logOf, termIn, withCommand } from "../raft/build.ts"
import { formatLog } from "../raft/format.ts"
import { lenient, safetyCheck, unexamined, type Seen, type Trial, type Work } from "../raft/safety/check.ts"
import { everywhere, oddCommands, repeated } from "../raft/safety/logs.ts"
import { catchingUp, following, leading, once } from "../raft/safety/situations.ts"
import { anyStep, commitOfOldTerm, commitWithoutMajority, stepsIn, type Step } from "../raft/safety/steps.ts"
import { wrongApply, wrongFollowerCommit, wrongReplication } from "../raft/safety/steps.ts"
import { answer } from "./project.ts"

const project = lenient<Pick<Project, "startService" | "serve">>({ startService: unexamined, serve: unexamined })

/** The state is a checksum of the commands so far, and so is each result. A blank entry changes nothing, as in a correct service. */
const machine: StateMachine<number, number> = {
  initial: 0,
  apply: (state, command) => {
    const next = command === null ? state : checksum(state, command)
    return { state: next, result: next }
  },
}

function checksum(start: number, command: Json): number {
  const text = JSON.stringify(command)
  let sum = start + 1
  for (let i = 0; i < text.length; i++) sum = (sum * 31 + text.charCodeAt(i)) % 1_000_003
  return sum
}

/** Proposals are accepted, and then the first `count` entries of the log are applied, `batch` in each call. */
interface Story {
  readonly log: Log
  readonly accepted: readonly Pick<Waiting<string>, "index" | "term">[]
  readonly count: number
  readonly batch: number
}

const stories = once((): readonly Story[] => {
  // The server led in terms 2 and 3. Which of its entries have survived depends on the log.
  const accepted = [
    [2, 2],
    [3, 2],
    [4, 2],
    [3, 3],
    [4, 3],
    [5, 3],
  ].map(([index = 0, term = 0]) => ({ index, term }))
  const logs = [logOf(1, 2, 3, 3, 3), logOf(1, 2, 2, 2, 4), logOf(1, 2, 3, 4, 4), logOf(1, 1, 4, 4, 4)]
  const small = logs.flatMap((log) =>
    [0, 2, 3, 5].map((count) => ({ log, accepted, count, batch: count === 3 ? 1 : 5 })),
  )
  const odd = oddCommands.map((command) => ({
    log: withCommand(logOf(1, 1, 1), command),
    accepted: [],
    count: 3,
    batch: 3,
  }))
  const long = { log: withCommand(logOf(...repeated(1, 6000)), 1), accepted: [], count: 6000, batch: 6000 }
  return [...small, ...small.slice(0, 4).flatMap(everywhere), ...odd, long]
})

interface Told extends Story, Seen {
  readonly answers: readonly Answer<string, number>[]
  readonly state: number
}

const nameOf = ({ index, term }: Story["accepted"][number]): string => `${index}/${term}`

const toldShape = z.object({ answers: z.array(answer), state: z.number() })

function tell(story: Story): Told {
  const { log, accepted, count, batch } = story
  let service = project.startService<number, number, string>(machine)
  const answers: Answer<string, number>[] = []
  const serve = (effects: readonly Effect[], ...proposal: readonly [string] | readonly []): void => {
    const served = project.serve(machine, service, effects, ...proposal)
    service = served.service
    answers.push(...served.answers)
  }
  for (const each of accepted) serve([{ type: "accepted", ...each }], nameOf(each))
  const applies = log.entries
    .slice(0, count)
    .map((entry, i): Effect => ({ type: "apply", index: log.base.index + 1 + i, entry }))
  for (let first = 0; first < count; first += batch) serve(applies.slice(first, first + batch))
  const describe = () =>
    `accepted proposals, each named after its index/term: ${accepted.map(nameOf).join(" ") || "none"}\n` +
    `serve then applies the first ${count} entries of a ${formatLog(log)}; the last command is ${show(log.entries.at(-1)?.command)}`
  const result = { answers, state: service.machine }
  return { ...story, ...result, result, shape: toldShape, describe }
}

const told = (isWanted: (story: Story) => boolean) => (): readonly Trial<Told>[] =>
  stories()
    .filter(isWanted)
    .map((story) => () => tell(story))

const withProposals = told(({ accepted }) => accepted.length > 0)

const stateAfter = ({ entries }: Log, count: number): number =>
  entries.slice(0, count).reduce((state, { command }) => machine.apply(state, command).state, machine.initial)

/** The index of a proposal, if its entry is in the log. */
const survivor = ({ log, accepted }: Story, proposal: string) =>
  accepted.find((each) => nameOf(each) === proposal && termIn(log, each.index) === each.term)?.index

const serves: Work<Told> = ["passes a command to the machine", ({ state }) => state !== machine.initial]
const commits = ({ before, after }: Step): boolean => after.commitIndex > before.commitIndex

group("6i", "Safety", () => {
  safetyCheck("6i.1", stepsIn(leading), commitWithoutMajority, ["commits an entry as the leader", commits])

  safetyCheck("6i.2", stepsIn(leading), commitOfOldTerm, ["commits an entry as the leader", commits])

  safetyCheck("6i.3", stepsIn(following), wrongFollowerCommit, ["commits an entry as a follower", commits])

  safetyCheck("6i.4", stepsIn(following, catchingUp, leading), wrongApply, [
    "applies an entry",
    ({ effects }) => effects.some(({ type }) => type === "apply"),
  ])

  safetyCheck("6i.5", stepsIn(following, leading), wrongReplication, anyStep)

  safetyCheck(
    "6i.6",
    withProposals,
    (seen) => {
      for (const each of seen.answers) {
        if (each.type !== "applied" || !seen.accepted.some((one) => nameOf(one) === each.proposal)) continue
        const place = (survivor(seen, each.proposal) ?? endOf(seen.log) + 1) - seen.log.base.index
        if (place > seen.count) return `${each.proposal} is answered \`applied\`, although its entry was not applied`
        if (!isEqual(each.result, stateAfter(seen.log, place)))
          return `${each.proposal} does not get the result of its own command`
      }
      return null
    },
    serves,
  )

  safetyCheck(
    "6i.7",
    told(() => true),
    ({ log, count, state }) =>
      state === stateAfter(log, count) ? null : "the machine's state is not the result of these commands",
    serves,
  )

  safetyCheck(
    "6i.8",
    withProposals,
    (seen) => {
      const wrong = seen.answers.find(
        ({ type, proposal }) => type !== "applied" && survivor(seen, proposal) !== undefined,
      )
      return wrong ? `${wrong.proposal} is answered \`${wrong.type}\`, although its entry is in that log` : null
    },
    serves,
  )
})
