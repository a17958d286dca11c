/**
 * A run of one server's service, for the safety checks. The server leads in some terms, and applies what any leader
 * commits.
 */
import * as z from "zod"
import { show } from "#suite"
import type { Effect, Index, Json } from "../../projects/03-planning/contract.ts"
import type { Answer, Project, Service, StateMachine, Waiting } from "../../projects/06-consensus/contract.ts"
import { endOf, termIn } from "../raft/build.ts"
import { termsOf } from "../raft/reference.ts"
import { lenient, unexamined, type Seen, type Story } from "../raft/safety/check.ts"
import type { Choices } from "../raft/safety/choices.ts"
import { Leaders } from "../raft/safety/leaders.ts"
import { answer } from "./project.ts"

const project = lenient<Pick<Project, "startService" | "serve">>({ startService: unexamined, serve: unexamined })

/** A blank entry changes nothing, as in a correct service. */
const machineOf = (next: (state: Json, command: Json) => Json): StateMachine<Json, Json> => ({
  initial: 1,
  apply: (state, command) => ({ state: command === null ? state : next(state, command), result: state }),
})

/** One notices every command that is missed or repeated. The other has states and results of every kind. */
const machines = [
  ["is a checksum of the commands", machineOf(checksum)],
  ["is the last command, or null after an array", machineOf((_, command) => (Array.isArray(command) ? null : command))],
] as const

function checksum(state: Json, command: Json): number {
  const text = typeof command === "string" ? `'${command}` : JSON.stringify(command)
  let sum = Number(state) + text.length
  for (let i = 0; i < Math.min(text.length, 150); i++) sum = (sum * 31 + text.charCodeAt(i)) % 1_000_003
  return sum
}

export interface Served extends Seen {
  readonly answers: readonly Answer<string, Json>[]
  readonly state: Json
  readonly run: ServiceRun
}

const shape = z.object({ answers: z.array(answer), service: z.object({ machine: z.json() }) })

/** A service may look at every waiting proposal for every entry. The other clients have given up. */
const maxWaiting = 1100

const moves = [
  ["accept", 4],
  ["apply", 3],
  ["lead", 1],
  ["follow", 4],
  ["refuse", 1],
] as const

export function* oneService(choose: Choices, story: Story): Generator<Served> {
  const run = new ServiceRun(choose, story)
  if (choose.chance(0.7)) yield* run.make("accept")
  while (choose.goesOn(7)) yield* run.make(choose.move(moves))
}

class ServiceRun {
  /** The state that the machine should have. */
  state: Json
  /** Each proposal is named after the index and term of its entry. */
  readonly accepted = new Map<string, Waiting<string>>()
  /** The results of the entries that were applied, by the same names. */
  readonly results = new Map<string, Json>()
  readonly #choose: Choices
  readonly #story: Story
  readonly #leaders: Leaders
  readonly #machine: StateMachine<Json, Json>
  #service: Service<Json, string>
  #leads = false

  constructor(choose: Choices, story: Story) {
    ;[this.#choose, this.#story, this.#leaders] = [choose, story, new Leaders(choose, 0)]
    const [what, machine] = machines[choose.chance(0.25) ? 1 : 0]
    story.push(() => `the machine's state ${what}`)
    this.#machine = machine
    this.state = machine.initial
    this.#service = project.startService(machine)
  }

  /** Whether a proposal's entry is committed, or still can be. */
  survives({ index, term }: Waiting<string>): boolean {
    const { committed, logs } = this.#leaders
    const log = logs.get(term)
    return index <= endOf(committed)
      ? termIn(committed, index) === term
      : log !== undefined && this.#leaders.isComplete(log)
  }

  *make(move: (typeof moves)[number][0]): Generator<Served> {
    const leaders = this.#leaders
    if (move === "lead" || move === "follow" || (move === "accept" && !this.#leads)) {
      leaders.logOf(leaders.termAfter(leaders.latest))
      this.#leads = move !== "follow"
    }
    switch (move) {
      case "accept":
      case "lead":
        return yield* this.#accept()
      case "follow":
        leaders.grow(leaders.latest)
        return yield* this.#choose.chance(0.7) ? this.make("apply") : []
      case "refuse":
        this.#story.push(() => "serve gets `refused`, for another proposal")
        return yield this.#serve([{ type: "refused", leader: this.#choose.pick([null, "n2"]) }], "another")
      case "apply": {
        const end = endOf(leaders.logOf(leaders.latest))
        const applies = this.#commit(
          end - this.#choose.pick([0, this.#choose.upTo(end - endOf(leaders.committed))]),
          "serve",
        )
        yield this.#serve([{ type: "resetElectionTimer" }, ...applies])
      }
    }
  }

  /** A lone server commits an entry in the step that accepts it. */
  *#accept(): Generator<Served> {
    const term = this.#leaders.latest
    const first = endOf(this.#leaders.logOf(term)) + 1
    const { base, entries } = this.#leaders.grow(term)
    const all = entries
      .slice(first - base.index - 1)
      .slice(0, maxWaiting)
      .flatMap(({ command }, i) =>
        command === null ? [] : [{ index: first + i, term, proposal: `${first + i}/${term}` }],
      )
    const isLone = this.#choose.chance(0.1)
    for (const each of all) this.accepted.set(each.proposal, each)
    // A call for each of a thousand proposals would be slow.
    const early = all.splice(0, all.length - 13)
    if (early.length > 0) {
      this.#story.push(
        () => `${early.length} more proposals are waiting: ${early[0]?.proposal} to ${early.at(-1)?.proposal}`,
      )
      this.#service = { ...this.#service, waiting: [...this.#service.waiting, ...early] }
    }
    for (const { index, proposal } of all) {
      this.#story.push(() => `serve gets \`accepted\` with index ${index} and term ${term}, for proposal ${proposal}`)
      yield this.#serve(
        [{ type: "accepted", index, term }, ...(isLone ? this.#commit(index, "the same call") : [])],
        proposal,
      )
    }
  }

  #commit(upTo: Index, call: string): readonly Effect[] {
    const leaders = this.#leaders
    const first = endOf(leaders.committed) + 1
    leaders.commit(leaders.logOf(leaders.latest), upTo)
    const entries = leaders.committed.entries.slice(first - leaders.committed.base.index - 1)
    const what = (): string =>
      `from index ${first} on, with terms ${termsOf({ entries })} and commands ${show(entries.map(({ command }) => command))}`
    this.#story.push(() => `${call} gets ${entries.length === 0 ? "only `resetElectionTimer`" : `\`apply\` ${what()}`}`)
    return entries.map((entry, i) => {
      const { state, result } = this.#machine.apply(this.state, entry.command)
      this.state = state
      this.results.set(`${first + i}/${entry.term}`, result)
      return { type: "apply", index: first + i, entry }
    })
  }

  #serve(effects: readonly Effect[], ...proposal: readonly [string] | readonly []): Served {
    const result = project.serve(this.#machine, this.#service, effects, ...proposal)
    this.#service = result.service
    return { answers: result.answers, state: result.service.machine, run: this, result, shape }
  }
}
