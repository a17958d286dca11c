import { holds, same } from "#suite"
import type { Exhausted, ExhaustOptions } from "../../projects/08-testing/contract.ts"
import { replay } from "../raft/reference.ts"
import { natural, phrasesOf, unreadable } from "../raft/notation.ts"
import { checksOf, reader } from "../raft/rows.ts"
import { lawsOf } from "./laws.ts"
import { project } from "./project.ts"
import { protocolOf } from "./protocols.ts"
import { formatSchedule } from "./format.ts"

/**
 * Exhaustive searches, written as rows: a protocol | bounds and other options | the result.
 *
 *     clocks  | servers 2, terms 3            | states 16, depth 6
 *     rings 4 | servers 1 2, check never-back | actions 4
 *
 * - The protocol comes from `protocols.ts`, followed by its parameter if it takes one.
 * - Options use the contract's names. Omitted bounds are 0. `check` comes last, with properties from `laws.ts`, or `default`.
 *   With several values, as in `servers 1 2` or `symmetry true false`, there is one search for each.
 * - `actions 4`: the search finds a violation after four actions; `actions any`: after any number of them. Otherwise the search must
 *   find nothing, and be complete unless the row says `complete false`. Anything a row does not mention is not checked.
 * - A crash that changes nothing may or may not count as a move, so rows with crashes mention only numbers that do not depend on that.
 */
export const exhaustRow = reader(([protocol = "", text = "", result = ""]) => {
  const [name = "", ...numbers] = protocol.split(" ")
  for (const number of numbers.length > 0 ? numbers : [undefined]) {
    const [what, raft] = protocolOf(name, number)
    for (const options of optionsOf(text)) checkResult({ ...options, raft }, result, what)
  }
})

export const exhaustRows = checksOf(exhaustRow)

type Options = Omit<ExhaustOptions, "raft">

const bounds = { servers: 0, terms: 0, entries: 0, messages: 0, crashes: 0 }

/** Parses options and returns every combination of their values. */
function optionsOf(text: string): readonly Options[] {
  const [options, checked] = text.split(", check ")
  const properties = checked === "default" ? {} : { properties: checked?.split(" ").flatMap(lawsOf) ?? [] }
  return phrasesOf(options ?? "").reduce<readonly Options[]>(
    (all, [name, values]) => all.flatMap((each) => values.map((value) => withOption(each, name, value))),
    [{ bounds, ...properties }],
  )
}

function withOption(options: Options, name: string, value: string): Options {
  if (name in bounds) return { ...options, bounds: { ...options.bounds, [name]: natural(value) } }
  if (name === "mode" && (value === "messages" || value === "rounds")) return { ...options, mode: value }
  if (name === "symmetry") return { ...options, symmetry: value === "true" }
  if (name === "maxStates") return { ...options, maxStates: natural(value) }
  return unreadable(`${name} ${value}`, `mode, symmetry, maxStates, ${Object.keys(bounds).join(", ")}`)
}

function checkResult(options: ExhaustOptions, result: string, what: string): void {
  const got = project.exhaust(options)
  const { actions, ...more } = Object.fromEntries(phrasesOf(result))
  if (actions !== undefined) {
    checkFound(options, got, actions[0] === "any" ? null : natural(actions[0]), what)
    return
  }
  const read = (name: string, values: readonly string[]): unknown =>
    name === "never" ? values.toSorted() : name === "complete" ? values[0] === "true" : natural(values[0])
  const expected = Object.fromEntries(Object.entries(more).map(([name, values]) => [name, read(name, values)]))
  const sorted = { ...got, never: got.never.toSorted() }
  same(sorted, { complete: true, found: null, ...expected }, `${what}\n${formatSearch(options)}`)
}

export function formatSearch({ bounds, mode = "messages", symmetry = true, maxStates, properties }: Options): string {
  const limit = maxStates === undefined ? "" : `, maxStates ${maxStates}`
  const numbers = Object.entries(bounds).map(([name, n]) => `${name}: ${String(n)}`)
  const names = properties?.map(({ name }) => name).join(", ") ?? "the default"
  const checked = names === "" ? "" : `\nproperties: ${names}`
  return `exhaust with ${numbers.join(", ")}; mode ${mode}, ${symmetry ? "with" : "without"} symmetry${limit}${checked}`
}

/** Checks the schedule that was found: it is possible, has `length` actions, and ends with the violation. */
function checkFound(options: ExhaustOptions, got: Exhausted, length: number | null, what: string): void {
  const scenario = `${what}\n${formatSearch(options)}`
  const { found, complete } = got
  holds(found !== null, scenario, "a violation", "null")
  if (!found) return
  same(complete, false, `${scenario}\n\`complete\`, after a violation was found`)
  const { schedule, violation } = found
  const proof = `${scenario}\n${formatSchedule(schedule)}`
  same(schedule.servers, options.bounds.servers, `${proof}\nthe schedule's number of servers`)
  const again = replay(options.raft, schedule, options.properties ?? project.properties)
  const wrong = again.violation
  same(
    violation.property,
    wrong?.property,
    `${proof}\nthe reported property, compared with the one broken when the suite replays the schedule`,
  )
  // The violation's description may contain more than just the error message.
  const sentence = violation.property === "step throws" ? wrong?.what.replace(/^\w+: /, "") : wrong?.what
  holds(violation.what.includes(sentence ?? ""), `${proof}\nwhat is wrong`, sentence ?? "", violation.what)
  same(again.schedule.actions.length, schedule.actions.length, `${proof}\nreplayed by the suite: actions taken`)
  if (length !== null) same(schedule.actions.length, length, `${proof}\nits length (no shorter one exists)`)
}
