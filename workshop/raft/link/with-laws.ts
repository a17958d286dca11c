/**
 * Makes project 8's tools check laws too: rules about a single step, such as "terms never go down".
 *
 * Harm, such as two leaders or a lost entry, makes a more convincing counterexample than a broken law. So the tools
 * look for a violation of the safety properties first, and report a broken law only if they find none.
 *
 * This file also runs in the browser.
 */
import type {
  Action,
  Project as Testing,
  Property,
  Raft,
  Schedule,
  Violation,
  World,
} from "../../../projects/08-testing/contract.ts"
import type { ExtendedRaft } from "../../../projects/08-testing/given/extensions.ts"
import type { Law, Laws } from "./laws.ts"

type Step = Parameters<Law["broken"]>[0]

/** Our solution to project 8, which exports a little more than the contract asks for. */
export interface ReferenceTesting extends Testing {
  readonly laws: readonly Law[]
  brokenLaw(step: Step, among: readonly Law[]): Violation | null
  /** Chooses a random action. */
  suggest(world: World, next: () => number): Action
}

export interface TestingWithLaws extends Testing, Pick<ReferenceTesting, "suggest"> {
  readonly laws: readonly Property[]
  /**
   * Calls `search` for the safety properties. If it finds nothing, but a step has broken a law, calls it again for
   * `laws`.
   * @param search  checks the wanted properties (by default, project 8's). `found` is `null` if they all hold
   * @param onBrokenLaw  called at once for each law, at the first step that breaks it
   */
  searchSafetyThenLaws<Result extends { readonly found: unknown }>(
    raft: Raft,
    search: (raft: Raft, wanted: { readonly properties?: readonly Property[] }) => Result,
    onBrokenLaw?: (violation: Violation) => void,
  ): Result
}

/** Checking the laws is slow, and broken ones tend to show up early. */
const defaultWatchedSteps = 50_000

/**
 * Wraps `tools`, which may be a learner's, so that they also look for broken laws, unless a caller names the
 * properties.
 * @param chosen  by default, the laws of our solution
 */
export function withLaws(ours: ReferenceTesting, tools: Testing = ours, chosen?: Laws): TestingWithLaws {
  const { laws = ours.laws, watchedSteps = defaultWatchedSteps, moreProperties } = chosen ?? {}
  const safety = moreProperties ? [...tools.properties, ...moreProperties] : tools.properties

  const searchSafetyThenLaws: TestingWithLaws["searchSafetyThenLaws"] = (raft, search, onBrokenLaw) => {
    const broken = new Set<string>()
    let steps = 0

    const watched = observeSteps(raft, (step) => {
      if (steps >= watchedSteps) return
      steps++

      for (const law of laws) {
        const violation = broken.has(law.name) ? null : ours.brokenLaw(step, [law])
        if (violation === null) continue

        broken.add(law.name)
        onBrokenLaw?.(violation)
      }
    })

    const result = search(watched, moreProperties ? { properties: safety } : {})
    if (result.found !== null || broken.size === 0) return result
    return search(raft, { properties: laws })
  }

  /** The safety properties if the schedule violates one, and otherwise the laws. */
  const propertiesFor = (raft: Raft, schedule: Schedule): readonly Property[] =>
    tools.replay(raft, schedule, safety).violation ? safety : laws

  return {
    ...ours,
    ...tools,
    properties: safety,
    laws,
    searchSafetyThenLaws,

    search: (options) => {
      if (options.properties) return tools.search(options)
      return searchSafetyThenLaws(options.raft, (raft, wanted) => tools.search({ ...options, raft, ...wanted }))
    },

    exhaust: (options) => {
      if (options.properties) return tools.exhaust(options)
      return searchSafetyThenLaws(options.raft, (raft, wanted) => tools.exhaust({ ...options, raft, ...wanted }))
    },

    replay: (raft, schedule, properties = propertiesFor(raft, schedule)) => tools.replay(raft, schedule, properties),
    shrink: (raft, schedule, properties = propertiesFor(raft, schedule)) => tools.shrink(raft, schedule, properties),

    explain: (raft, schedule, properties = propertiesFor(raft, schedule)) => {
      const story = tools.explain(raft, schedule, properties)
      return story + describeFirstBrokenLaw(tools, safety, laws, raft, schedule)
    },
  }
}

/** Returns a Raft that calls `observe` after each step, and after each restart if it has its own `restart`. */
function observeSteps(raft: ExtendedRaft, observe: (step: Step) => void): ExtendedRaft {
  const step: ExtendedRaft["step"] = (before, event) => {
    const stepped = raft.step(before, event)
    observe({ before, after: stepped.state, effects: stepped.effects })
    return stepped
  }

  const { restart } = raft
  if (!restart) return { ...raft, step }

  const observedRestart: typeof restart = (before) => {
    const after = restart(before)
    observe({ before, after, effects: [] })
    return after
  }
  return { ...raft, step, restart: observedRestart }
}

/** The first step that breaks a law often comes long before there are two leaders or an entry is lost. */
function describeFirstBrokenLaw(
  { replay }: Testing,
  safety: readonly Property[],
  laws: readonly Law[],
  raft: Raft,
  schedule: Schedule,
): string {
  const { violation, schedule: taken } = replay(raft, schedule, laws)
  if (!violation) return ""

  const { property, what } = violation
  const isLaw = laws.some(({ name }) => name === property)
  if (!isLaw) return "" // a step threw an error

  const isSafe = !replay(raft, schedule, safety).violation
  if (isSafe) {
    return "\nThis breaks a rule of Raft. The five safety properties hold in this schedule, but may not in others.\n"
  }
  return `\nFirst broken rule, at action ${taken.actions.length}: ${property}: ${what}.\n`
}
