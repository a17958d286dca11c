import type { Project, Property, Raft, Schedule } from "../../projects/08-testing/contract.ts"
import { brokenLaw, laws } from "./laws.ts"

/** How many steps are checked against the laws. Checking is slow, and broken laws tend to show up early anyway. */
const watchedSteps = 50_000

/**
 * First searches for violations that are easy to see, such as two leaders or a lost entry. If there are none but a step
 * has broken a law, searches for broken laws instead.
 * @param search  looks for the given properties (by default, project 8's); `found` is `null` when it finds nothing
 */
export function storyFirst<Result extends { readonly found: unknown }>(
  raft: Raft,
  search: (raft: Raft, wanted: { readonly properties?: readonly Property[] }) => Result,
): Result {
  let isBroken = false
  let steps = 0
  const step: Raft["step"] = (before, event) => {
    const stepped = raft.step(before, event)
    if (steps++ >= watchedSteps) return stepped
    isBroken ||= brokenLaw({ before, after: stepped.state, effects: stepped.effects }) !== null
    return stepped
  }
  const result = search({ ...raft, step }, {})
  return result.found !== null || !isBroken ? result : search(raft, { properties: laws })
}

/** Wraps any project 8 implementation so that it also looks for broken laws, unless the caller specifies the properties. */
export function withLaws(tools: Project): Project & { readonly laws: typeof laws } {
  const brokenBy = (raft: Raft, schedule: Schedule): readonly Property[] =>
    tools.replay(raft, schedule).violation ? tools.properties : laws
  return {
    ...tools,
    laws,
    search: (options) =>
      options.properties
        ? tools.search(options)
        : storyFirst(options.raft, (raft, wanted) => tools.search({ ...options, raft, ...wanted })),
    exhaust: (options) =>
      options.properties
        ? tools.exhaust(options)
        : storyFirst(options.raft, (raft, wanted) => tools.exhaust({ ...options, raft, ...wanted })),
    replay: (raft, schedule, properties = brokenBy(raft, schedule)) => tools.replay(raft, schedule, properties),
    shrink: (raft, schedule, properties = brokenBy(raft, schedule)) => tools.shrink(raft, schedule, properties),
    explain: (raft, schedule, properties = brokenBy(raft, schedule)) =>
      `${tools.explain(raft, schedule, properties)}${firstBroken(tools, raft, schedule)}`,
  }
}

/** Describes the first step that breaks a law. That step often comes long before there are two leaders or an entry is lost. */
function firstBroken({ replay }: Project, raft: Raft, schedule: Schedule): string {
  const { violation, schedule: taken } = replay(raft, schedule, laws)
  if (!violation || !laws.some(({ name }) => name === violation.property)) return "" // a step threw an error
  const { property, what } = violation
  if (!replay(raft, schedule).violation) return `\n${property}. No Figure 3 property is broken.\n`
  return `\nFirst broken rule, at action ${String(taken.actions.length)}: ${property}: ${what}.\n`
}
