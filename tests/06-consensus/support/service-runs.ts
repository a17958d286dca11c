/**
 * Generates the runs of one server's service (project 6's `serve`), for the safety tests in `../i-safety.test.ts`. The
 * suite plays the server's Raft: it leads in some terms and follows in others, and passes the resulting `accepted`,
 * `refused` and `apply` effects to `serve`.
 */
import * as z from "zod"
import { showOnOneLine } from "#suite"
import type { Effect, Index, Json, Log, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Answer, Project, Service, StateMachine, Waiting } from "../../../projects/06-consensus/contract.ts"
import { lastIndex, termAt, termsOf } from "../../support/reference.ts"
import { lenientSubject, returnsAnything } from "../../support/safety/mutated-arguments.ts"
import type { Observation, Trace } from "../../support/safety/safety-test.ts"
import type { Choices } from "../../support/safety/choices.ts"
import { divergedLogs } from "../../support/safety/diverged-logs.ts"
import { History } from "../../support/safety/history.ts"
import { LeaderLogs } from "../../support/safety/leader-logs.ts"
import type { Scale } from "../../support/safety/scales.ts"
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
 * Only this many proposals at the end of a batch go through `serve`. The earlier ones are put directly into the
 * service's `waiting` list, because thousands of calls would be slow.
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

type Move = (typeof moves)[number]["name"]

export function* serviceRun(choose: Choices, trace: Trace): Generator<ServeCall> {
  const leaders = new LeaderLogs(choose, 0)
  const model = new ServiceModel(leaders, choose.chance(0.25) ? lastCommandMachine : checksumMachine, trace)
  let leads = false

  function* makeMove(move: Move): Generator<ServeCall> {
    const needsNewTerm = move === "lead" || move === "follow" || (move === "accept" && !leads)
    if (needsNewTerm) {
      // Calling `logOf` creates a leader for the new term.
      leaders.logOf(leaders.termAfter(leaders.latestTerm))
      leads = move !== "follow"
    }

    const end = lastIndex(leaders.logOf(leaders.latestTerm))
    switch (move) {
      case "accept":
      case "lead":
        leaders.appendRandomEntries(leaders.latestTerm)
        return yield* model.accept(end + 1, choose.chance(0.1) ? "alone" : "in a cluster")
      case "follow":
        leaders.appendRandomEntries(leaders.latestTerm)
        if (choose.chance(0.7)) yield* makeMove("apply")
        return
      case "refuse":
        return yield model.refuse(choose.pick([null, "n2"]))
      case "apply": {
        const leftUncommitted = choose.pick([0, choose.upTo(end - lastIndex(leaders.committed))])
        yield model.apply(end - leftUncommitted)
      }
    }
  }

  if (choose.chance(0.7)) yield* makeMove("accept")
  while (choose.beginMove(maxRunLength)) yield* makeMove(choose.move(moves))
}

/**
 * The server applies a stretch of entries as a follower. It then leads, and accepts a stretch of proposals, of which
 * the first few are applied. Any number of proposals may wait, but few are answered: a service may go through all of
 * them for each entry that it applies.
 */
export function* serviceScript(scale: Scale, trace: Trace): Generator<ServeCall> {
  const { shared, newLog, newTerm } = divergedLogs(scale)
  const history = new History(shared.base)
  const model = new ServiceModel(history, checksumMachine, trace)

  history.record(newTerm, newLog)
  yield model.apply(lastIndex(shared))
  yield* model.accept(lastIndex(shared) + 1, "in a cluster")
  yield model.apply(lastIndex(shared) + 3)
}

/** Drives the project's service, and computes independently which states and results it should produce. */
class ServiceModel {
  /** The state that the machine should have. */
  state: Json
  /** The proposals that were accepted, by name. A proposal is named after its entry: `3/2` for index 3 and term 2. */
  readonly accepted = new Map<string, Waiting<string>>()
  /** The results of the entries that were applied, by the same names. */
  readonly results = new Map<string, Json>()
  readonly #trace: Trace
  readonly #history: History
  readonly #machine: StateMachine<Json, Json>
  #service: Service<Json, string>

  constructor(history: History, { description, machine }: typeof checksumMachine, trace: Trace) {
    this.#trace = trace
    this.#history = history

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
    const { committed, logs } = this.#history
    if (index <= lastIndex(committed)) return termAt(committed, index) === term

    const log = logs.get(term)
    return log !== undefined && this.#history.hasAllCommitted(log)
  }

  refuse(leader: ServerId | null): ServeCall {
    this.#trace.push(() => "serve gets `refused`, for another proposal")
    return this.#serve([{ type: "refused", leader }], refusedProposal)
  }

  /** Makes the server apply the latest leader's entries up to this index. */
  apply(upTo: Index): ServeCall {
    const applies = this.#commit(upTo, "serve")
    return this.#serve([{ type: "resetElectionTimer" }, ...applies])
  }

  /**
   * Makes the server accept a proposal for each of the latest leader's entries, from index `first` on.
   * @param where  a server that is alone in its cluster also commits each entry in the step that accepts it
   */
  *accept(first: Index, where: "alone" | "in a cluster"): Generator<ServeCall> {
    const term = this.#history.latestTerm
    const { base, entries } = this.#latestLog()
    const added = entries.slice(first - base.index - 1)

    const all: Waiting<string>[] = []
    for (const [i, { command }] of added.entries()) {
      if (command !== null) all.push({ index: first + i, term, proposal: `${first + i}/${term}` })
    }

    // A service may keep its list sorted by index, so the early proposals are added only if they belong at its end.
    const early = all.splice(0, all.length - maxAcceptCalls)
    const belongAtEnd = this.#service.waiting.every(({ index }) => index < first)
    if (early.length > 0 && belongAtEnd) {
      for (const waiting of early) this.accepted.set(waiting.proposal, waiting)
      this.#trace.push(
        () => `${early.length} more proposals are waiting: ${early[0]?.proposal} to ${early.at(-1)?.proposal}`,
      )
      this.#service = { ...this.#service, waiting: [...this.#service.waiting, ...early] }
    }

    for (const waiting of all) {
      const { index, proposal } = waiting
      this.accepted.set(proposal, waiting)
      this.#trace.push(() => `serve gets \`accepted\` with index ${index} and term ${term}, for proposal ${proposal}`)
      const applies = where === "alone" ? this.#commit(index, "the same call") : []
      yield this.#serve([{ type: "accepted", index, term }, ...applies], proposal)
    }
  }

  /**
   * Commits the entries up to index `upTo`, applies them to the model, and returns their `apply` effects.
   * @param call  the words with which the trace refers to the call of `serve` that gets these effects
   */
  #commit(upTo: Index, call: string): readonly Effect[] {
    const history = this.#history
    const first = lastIndex(history.committed) + 1
    history.commit(this.#latestLog(), upTo)
    const entries = history.committed.entries.slice(first - history.committed.base.index - 1)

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

  #latestLog(): Log {
    const { logs, latestTerm, committed } = this.#history
    return logs.get(latestTerm) ?? committed
  }

  #serve(effects: readonly Effect[], ...proposal: readonly [string] | readonly []): ServeCall {
    const result = project.serve(this.#machine, this.#service, effects, ...proposal)
    this.#service = result.service
    return { answers: result.answers, state: result.service.machine, model: this, result, shape }
  }
}
