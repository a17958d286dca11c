/**
 * The shorthand for tests of the model checker, `exhaust`. For example,
 *
 *     assertNoViolation(protocols.clocks, { servers: 2, terms: 1, symmetry: false }, { states: 4, depth: 2 })
 *
 * explores a protocol from `protocols.ts` on two servers, up to term 1, with all other bounds at 0. The search must
 * visit 4 states, of which the farthest is 2 moves from the start.
 */
import { assertTrue, assertMatches, assertEqual, requireOnlyFields } from "#suite"
import type { Exhausted, ExhaustOptions } from "../../../projects/08-testing/contract.ts"
import { replay } from "../../support/reference.ts"
import { project } from "./project.ts"
import type { Protocol } from "./protocols.ts"
import { formatSchedule } from "./format.ts"

type Options = Omit<ExhaustOptions, "raft">

/** A search's bounds and options, side by side. By default, a bound is 0 and no property is checked. */
interface SearchSetup extends Partial<ExhaustOptions["bounds"]>, Pick<Options, "mode" | "symmetry" | "maxStates"> {
  /** With `"default"`, `exhaust` is called without `properties`, so that it uses its own default. */
  readonly properties?: Options["properties"] | "default"
}

function optionsOf(search: SearchSetup): Options {
  const { servers = 0, terms = 0, entries = 0, messages = 0, crashes = 0, properties = [], ...rest } = search
  requireOnlyFields(rest, ["mode", "symmetry", "maxStates"])

  const options = { ...rest, bounds: { servers, terms, entries, messages, crashes } }
  return properties === "default" ? options : { ...options, properties }
}

/**
 * Runs `exhaust`, which must find no violation. Unless `expected` says otherwise, the search must be complete. Of its
 * other results, only those in `expected` are checked.
 *
 * The spec leaves open whether a crash that changes nothing counts as a move. So a test with crashes must expect only
 * numbers that are the same either way.
 */
export function assertNoViolation(
  { description, raft }: Protocol,
  search: SearchSetup,
  expected: Partial<Exhausted> = {},
): void {
  const options = optionsOf(search)
  const got = project.exhaust({ ...options, raft })

  const wanted = { complete: true, found: null, ...expected }
  if (wanted.never) wanted.never = wanted.never.toSorted()
  assertMatches({ ...got, never: got.never.toSorted() }, wanted, `${description}\n${formatSearch(options)}`)
}

/**
 * Runs `exhaust`, which must find a violation. The suite replays the reported schedule to confirm it.
 * @param expected  may say how many actions the schedule must have
 */
export function assertViolation(
  { description, raft }: Protocol,
  search: SearchSetup,
  expected: { actions?: number } = {},
): void {
  requireOnlyFields(expected, ["actions"])
  const { actions } = expected

  const options = { ...optionsOf(search), raft }
  const { found, complete } = project.exhaust(options)
  const scenario = `${description}\n${formatSearch(options)}`
  assertTrue(found !== null, { scenario, expected: "a violation", got: "null" })
  if (!found) return
  assertEqual(complete, false, `${scenario}\n\`complete\`, after a violation was found`)

  const { schedule, violation } = found
  const label = `${scenario}\n${formatSchedule(schedule)}`
  assertEqual(schedule.servers, options.bounds.servers, `${label}\nthe schedule's number of servers`)

  const replayed = replay(options.raft, schedule, options.properties ?? project.properties)
  assertEqual(
    violation.property,
    replayed.violation?.property,
    `${label}\nthe reported property, compared with the one broken when the suite replays the schedule`,
  )

  // For a step that throws, only the error's message is required, without a prefix such as "RangeError: ".
  const fullSentence = replayed.violation?.what ?? ""
  const sentence = violation.property === "step throws" ? fullSentence.replace(/^\w+: /, "") : fullSentence
  assertTrue(violation.what.includes(sentence), {
    scenario: `${label}\nwhat is wrong`,
    expected: sentence,
    got: violation.what,
  })

  assertEqual(
    replayed.schedule.actions.length,
    schedule.actions.length,
    `${label}\nreplayed by the suite: actions taken`,
  )
  if (actions !== undefined) {
    assertEqual(schedule.actions.length, actions, `${label}\nits length (no shorter one exists)`)
  }
}

export function formatSearch({ bounds, mode = "messages", symmetry = true, maxStates, properties }: Options): string {
  const limit = maxStates === undefined ? "" : `, maxStates ${maxStates}`
  const numbers = Object.entries(bounds).map(([name, n]) => `${name}: ${String(n)}`)
  const names = properties?.map(({ name }) => name).join(", ") ?? "the default"
  const checked = names === "" ? "" : `\nproperties: ${names}`
  return `exhaust with ${numbers.join(", ")}; mode ${mode}, ${symmetry ? "with" : "without"} symmetry${limit}${checked}`
}
