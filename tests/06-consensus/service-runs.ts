/**
 * Generates a random run of one server's service (project 6's `serve`), for the safety tests in `i-safety.test.ts`. The
 * suite plays the server's Raft: it leads in some terms and follows in others, and passes the resulting `accepted`,
 * `refused` and `apply` effects to `serve`.
 */
import * as z from "zod"
import { showOnOneLine } from "#suite"
import type { Effect, Index, Json } from "../../projects/03-planning/contract.ts"
import type { Answer, Project, Service, StateMachine, Waiting } from "../../projects/06-consensus/contract.ts"
import { lastIndex, termAt, termsOf } from "../raft/reference.ts"
import { lenientSubject, returnsAnything } from "../raft/safety/mutated-arguments.ts"
import type { Observation, Trace } from "../raft/safety/safety-test.ts"
import type { Choices } from "../raft/safety/choices.ts"
import { LeaderLogs } from "../raft/safety/leader-logs.ts"
import { answer } from "./project.ts"

const project = lenientSubject<Pick<Project, "startService" | "serve">>({
  startService: returnsAnything,
  serve: returnsAnything,
})

/** The state in which both state machines below begin. */
export const initialState = 1

/** The name of the proposal that goes with every `refused` effect. */
export const refusedProposal = "another"

/**
 * Makes a state machine from a function that computes its next state. A command's result is the state before the
 * command. The `null` of a no-op entry leaves the state unchanged, so it is harmless if a service passes it on.
 */
const machineOf = (next: (state: Json, command: Json) => Json): StateMachine<Json, Json> => ({
  initial: initialState,
  apply: (state, command) => ({ state: command === null ? state : next(state, command), result: state }),
})

/** A state machine whose state changes if any command is missed, repeated or out of order. */
const checksumMachine = { description: "is a checksum of the commands", machine: machineOf(checksum) }

/** A state machine whose states and results are all kinds of JSON values, including `null` and other falsy ones. */
const lastCommandMachine = {
  description: "is the last command, or null after an array",
  machine: machineOf((_, command) => (Array.isArray(command) ? null : command)),
}

/** A polynomial hash of the previous state, the command's length and its first 150 characters. */
function checksum(state: Json, command: Json): number {
  const text = typeof command === "string" ? `'${command}` : JSON.stringify(command)
  let sum = Number(state) + text.length
  for (let i = 0; i < Math.min(text.length, 150); i++) sum = (sum * 31 + text.charCodeAt(i)) % 1_000_003
  return sum
}

/** One call of `serve`, for the safety tests to check. */
export interface ServeCall extends Observation {
  readonly answers: readonly Answer<string, Json>[]
  /** The state machine's state, according to the project's service. */
  readonly state: Json
  /** What should have happened so far. */
  readonly model: ServiceModel
}

const shape = z.object({ answers: z.array(answer), service: z.object({ machine: z.json() }) })

/**
 * At most this many entries of a batch get a waiting proposal. More would be slow, because a service may scan all
 * waiting proposals for each entry that it applies.
 */
const maxWaiting = 1100

/**
 * Only this many proposals at the end of a batch go through `serve`. The earlier ones are put directly into the
 * service's `waiting` list, because a thousand calls would be slow.
 */
const maxAcceptCalls = 13

/** The length of a run, in groups of choices: one for each move, and two for the start. */
const maxRunLength = 7

/**
 * What can happen next. The server accepts proposals (`accept`), does so in a new term (`lead`), follows a new leader
 * (`follow`), applies committed entries (`apply`), or refuses a proposal (`refuse`).
 */
const moves = [
  { name: "accept", weight: 4 },
  { name: "apply", weight: 3 },
  { name: "lead", weight: 1 },
  { name: "follow", weight: 4 },
  { name: "refuse", weight: 1 },
] as const

export function* serviceRun(choose: Choices, trace: Trace): Generator<ServeCall> {
  const model = new ServiceModel(choose, trace)
  if (choose.chance(0.7)) yield* model.makeMove("accept")
  while (choose.beginMove(maxRunLength)) yield* model.makeMove(choose.move(moves))
}

/** Drives the project's service, and computes independently which states and results it should produce. */
class ServiceModel {
  /** The state that the machine should have. */
  state: Json
  /** The proposals that were accepted, by name. A proposal is named after its entry: `3/2` for index 3 and term 2. */
  readonly accepted = new Map<string, Waiting<string>>()
  /** The results of the entries that were applied, by the same names. */
  readonly results = new Map<string, Json>()
  readonly #choose: Choices
  readonly #trace: Trace
  readonly #leaders: LeaderLogs
  readonly #machine: StateMachine<Json, Json>
  #service: Service<Json, string>
  #leads = false

  constructor(choose: Choices, trace: Trace) {
    this.#choose = choose
    this.#trace = trace
    this.#leaders = new LeaderLogs(choose, 0)

    const { description, machine } = choose.chance(0.25) ? lastCommandMachine : checksumMachine
    trace.push(
      () =>
        `the machine's state starts as ${initialState}, and then ${description}; a result is the state before the command`,
    )
    this.#machine = machine
    this.state = machine.initial
    this.#service = project.startService(machine)
  }

  /** Whether a proposal's entry is committed, or still can be. */
  survives({ index, term }: Waiting<string>): boolean {
    const { committed, logs } = this.#leaders
    if (index <= lastIndex(committed)) return termAt(committed, index) === term

    const log = logs.get(term)
    return log !== undefined && this.#leaders.hasAllCommitted(log)
  }

  *makeMove(move: (typeof moves)[number]["name"]): Generator<ServeCall> {
    const leaders = this.#leaders
    const needsNewTerm = move === "lead" || move === "follow" || (move === "accept" && !this.#leads)
    if (needsNewTerm) {
      // Calling `logOf` creates a leader for the new term.
      leaders.logOf(leaders.termAfter(leaders.latestTerm))
      this.#leads = move !== "follow"
    }

    switch (move) {
      case "accept":
      case "lead":
        return yield* this.#accept()
      case "follow":
        leaders.appendRandomEntries(leaders.latestTerm)
        if (this.#choose.chance(0.7)) yield* this.makeMove("apply")
        return
      case "refuse":
        this.#trace.push(() => "serve gets `refused`, for another proposal")
        return yield this.#serve([{ type: "refused", leader: this.#choose.pick([null, "n2"]) }], refusedProposal)
      case "apply": {
        const end = lastIndex(leaders.logOf(leaders.latestTerm))
        const uncommitted = end - lastIndex(leaders.committed)
        const leftUncommitted = this.#choose.pick([0, this.#choose.upTo(uncommitted)])
        const applies = this.#commit(end - leftUncommitted, "serve")
        yield this.#serve([{ type: "resetElectionTimer" }, ...applies])
      }
    }
  }

  /**
   * Makes the server accept a batch of proposals. Sometimes it acts as the only server of its cluster, which also
   * commits each entry in the step that accepts it.
   */
  *#accept(): Generator<ServeCall> {
    const term = this.#leaders.latestTerm
    const first = lastIndex(this.#leaders.logOf(term)) + 1
    const { base, entries } = this.#leaders.appendRandomEntries(term)
    const added = entries.slice(first - base.index - 1).slice(0, maxWaiting)
    const isLone = this.#choose.chance(0.1)

    const all: Waiting<string>[] = []
    for (const [i, { command }] of added.entries()) {
      if (command !== null) all.push({ index: first + i, term, proposal: `${first + i}/${term}` })
    }
    for (const waiting of all) this.accepted.set(waiting.proposal, waiting)

    const early = all.splice(0, all.length - maxAcceptCalls)
    if (early.length > 0) {
      this.#trace.push(
        () => `${early.length} more proposals are waiting: ${early[0]?.proposal} to ${early.at(-1)?.proposal}`,
      )
      this.#service = { ...this.#service, waiting: [...this.#service.waiting, ...early] }
    }

    for (const { index, proposal } of all) {
      this.#trace.push(() => `serve gets \`accepted\` with index ${index} and term ${term}, for proposal ${proposal}`)
      const applies = isLone ? this.#commit(index, "the same call") : []
      yield this.#serve([{ type: "accepted", index, term }, ...applies], proposal)
    }
  }

  /**
   * Commits the entries up to index `upTo`, applies them to the model, and returns their `apply` effects.
   * @param call  the words with which the trace refers to the call of `serve` that gets these effects
   */
  #commit(upTo: Index, call: string): readonly Effect[] {
    const leaders = this.#leaders
    const first = lastIndex(leaders.committed) + 1
    leaders.commit(leaders.logOf(leaders.latestTerm), upTo)
    const entries = leaders.committed.entries.slice(first - leaders.committed.base.index - 1)

    this.#trace.push(() => {
      if (entries.length === 0) return `${call} gets only \`resetElectionTimer\``

      const commands = showOnOneLine(entries.map(({ command }) => command))
      return `${call} gets \`apply\` from index ${first} on, with terms ${termsOf({ entries })} and commands ${commands}`
    })

    return entries.map((entry, i) => {
      const { state, result } = this.#machine.apply(this.state, entry.command)
      this.state = state
      this.results.set(`${first + i}/${entry.term}`, result)
      return { type: "apply", index: first + i, entry }
    })
  }

  #serve(effects: readonly Effect[], ...proposal: readonly [string] | readonly []): ServeCall {
    const result = project.serve(this.#machine, this.#service, effects, ...proposal)
    this.#service = result.service
    return { answers: result.answers, state: result.service.machine, model: this, result, shape }
  }
}
