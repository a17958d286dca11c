import { holds, matches, same } from "#suite"
import type { Exhausted, ExhaustOptions } from "../../projects/08-testing/contract.ts"
import { replay } from "../raft/reference.ts"
import { project } from "./project.ts"
import type { Protocol } from "./protocols.ts"
import { formatSchedule } from "./format.ts"

type Options = Omit<ExhaustOptions, "raft">

/** A search's bounds and options, side by side. By default, a bound is 0 and no property is checked. */
export interface Search extends Partial<ExhaustOptions["bounds"]>, Pick<Options, "mode" | "symmetry" | "maxStates"> {
  /** `default` leaves the option out. */
  readonly properties?: Options["properties"] | "default"
}

function optionsOf(search: Search): Options {
  const { servers = 0, terms = 0, entries = 0, messages = 0, crashes = 0, properties = [], ...rest } = search
  return {
    ...rest,
    bounds: { servers, terms, entries, messages, crashes },
    ...(properties !== "default" && { properties }),
  }
}

/**
 * The search must find no violation, and be complete unless `expected` says otherwise. Anything else that it does not
 * mention is not checked. A crash that changes nothing may or may not count as a move, so with crashes, mention only
 * numbers that do not depend on that.
 */
export function expectNoViolation({ what, raft }: Protocol, search: Search, expected: Partial<Exhausted> = {}): void {
  const options = optionsOf(search)
  const got = project.exhaust({ ...options, raft })
  const wanted = {
    complete: true,
    found: null,
    ...expected,
    ...(expected.never && { never: expected.never.toSorted() }),
  }
  matches({ ...got, never: got.never.toSorted() }, wanted, `${what}\n${formatSearch(options)}`)
}

/**
 * The search must find a possible schedule that ends with a violation.
 * @param actions  its length, if that is fixed
 */
export function expectViolation(
  { what, raft }: Protocol,
  search: Search,
  { actions }: { actions?: number } = {},
): void {
  const options = { ...optionsOf(search), raft }
  const { found, complete } = project.exhaust(options)
  const scenario = `${what}\n${formatSearch(options)}`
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
  if (actions !== undefined) same(schedule.actions.length, actions, `${proof}\nits length (no shorter one exists)`)
}

export function formatSearch({ bounds, mode = "messages", symmetry = true, maxStates, properties }: Options): string {
  const limit = maxStates === undefined ? "" : `, maxStates ${maxStates}`
  const numbers = Object.entries(bounds).map(([name, n]) => `${name}: ${String(n)}`)
  const names = properties?.map(({ name }) => name).join(", ") ?? "the default"
  const checked = names === "" ? "" : `\nproperties: ${names}`
  return `exhaust with ${numbers.join(", ")}; mode ${mode}, ${symmetry ? "with" : "without"} symmetry${limit}${checked}`
}
