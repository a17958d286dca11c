/** The planted bugs that the tests of `search` look for, and the check that a search has really found one. */
import { fail, assertMatches, assertEqual, isEqual, show } from "#suite"
import type { Found, Raft, SearchOptions, Searched, Transition } from "../../../projects/08-testing/contract.ts"
import { count } from "../../../workshop/lib/text/style.ts"
import { figure3, replay } from "../../support/reference.ts"
import { project } from "./project.ts"
import { mutantsWithBugs } from "../../support/protocols/rafts.ts"
import { observer, stateProperty } from "../../support/protocols/toy-properties.ts"
import { formatSchedule } from "./format.ts"

/** Planted bugs that violate a Figure 3 property and are found quickly, grouped by the number of servers. */
const bugsByServers: Readonly<Record<number, readonly string[]>> = {
  2: ["elect-half"],
  3: [
    "log-gap",
    "log-prev-term-ignored",
    "log-truncate-always",
    "ae-heartbeat-unchecked",
    "log-dup-append",
    "follower-takes-commands",
    "rep-ack-log-end",
    "rep-match-guess",
    "vote-twice",
    "vote-length-only",
    "candidate-same-term",
    "count-old-votes",
  ],
  5: ["log-conflict-keeps-tail", "commit-max", "count-dup-votes"],
}

async function loadBugs(servers: number, ids: readonly string[]) {
  const bugs = await mutantsWithBugs(ids)
  return bugs.map((bug) => ({ ...bug, what: `planted bug: ${bug.id}; ${servers} servers`, servers }))
}

const loading = Object.entries(bugsByServers).map(([servers, ids]) => loadBugs(Number(servers), ids))
export const planted = (await Promise.all(loading)).flat()

/** Bugs that even the spec's first attempt finds quickly, for the tests that are not about finding bugs. */
export const quickBugs = planted.filter(({ id }) => ["log-gap", "vote-twice"].includes(id))

export function formatOptions({ raft: _, properties, onProgress: __, ...numbers }: SearchOptions): string {
  const text = `search with ${show(numbers)}`
  if (!properties) return text

  const names = properties.map(({ name }) => name)
  return `${text}, properties: ${names.join(", ")}`
}

interface Finding {
  readonly found: Found
  readonly searched: Searched
  /** Describes the search, for failure messages. */
  readonly scenario: string
}

type CheckedOptions = SearchOptions & Pick<Required<SearchOptions>, "properties">

/** Runs the fuzzer, `search`, which must find a violation. */
export function assertFinds(description: string, options: CheckedOptions): Finding {
  const searched = project.search(options)
  const { found, schedules } = searched
  const scenario = `${description}\n${formatOptions(options)}`
  if (!found) return fail("wrong-result", "no violation found", { scenario, got: `none in ${schedules} schedules` })

  assertGenuine(found, options, scenario)
  return { found, searched, scenario }
}

/** A Raft with a planted bug, and the size of the cluster in which to look for it. */
interface BugToFind extends Pick<SearchOptions, "raft" | "servers" | "onProgress"> {
  readonly id: string
}

/** Like `assertFinds`, for the long searches of rule 26. Its failure names the bug, and is not computed twice. */
export function assertFindsBug(
  { id, raft, servers, onProgress }: BugToFind,
  { seed, schedules }: { readonly seed: number; readonly schedules: number },
): Searched {
  const options = { raft, servers, seed, schedules, properties: figure3, ...(onProgress && { onProgress }) }
  const searched = project.search(options)

  if (!searched.found) {
    const command = `npx workshop search --tools reference --bug ${id} --servers ${servers}`
    const how = `it is not found in ${count(searched.schedules, "schedule")} on ${servers} servers`
    failToFind(id, how, `To see a schedule that finds it, run ${command}`)
  }

  assertGenuine(searched.found, options, `planted bug: ${id}\n${formatOptions(options)}`)
  return searched
}

export function failToFind(bug: string, how: string, advice: string): never {
  return fail("wrong-result", `your fuzzer misses the planted bug ${bug}: ${how}`, {
    advice,
    rules: [26],
    isMissedBug: true,
  })
}

/**
 * Checks a schedule with the suite's own replay: every action is possible, and the last one causes the violation. It
 * uses the suite's properties, since the student's could report anything as a violation.
 */
export function assertGenuine({ schedule, violation }: Found, options: CheckedOptions, scenario: string): void {
  const again = replay(options.raft, schedule, options.properties)
  const replayScenario = `${scenario}\n${formatSchedule(schedule)}\nreplayed by the suite`
  assertEqual(schedule.servers, options.servers, `${replayScenario}: the number of servers`)
  assertEqual(again.violation?.property, violation.property, `${replayScenario}: the violated property`)
  assertEqual(
    again.schedule.actions.length,
    schedule.actions.length,
    `${replayScenario}: how many actions ran, up to the violation`,
  )
}

/**
 * Runs a search twice: to its end, and with a property that its last transition breaks. That is the way to see a whole
 * schedule, since a search returns one only if it finds a violation.
 */
export function searchToLastTransition(options: SearchOptions): {
  readonly whole: Searched
  readonly stopped: Searched
} {
  const transitions: Transition[] = []
  const whole = project.search({ ...options, properties: [observer((transition) => transitions.push(transition))] })

  // This property must not count its calls, since correct code may ask it about one transition twice.
  const last = stateProperty("not the last transition", (transition) =>
    isEqual(transition, transitions.at(-1)) ? "the last transition" : null,
  )
  return { whole, stopped: project.search({ ...options, properties: [last] }) }
}

export function assertReplayable(raft: Raft, { schedule, violation }: Found, description: string): void {
  const again = project.replay(raft, schedule, figure3)
  const got = { schedule: again.schedule, violation: again.violation }
  assertMatches(got, { schedule, violation }, `${description}\n${formatSchedule(schedule)}\nreplayed`)
}
