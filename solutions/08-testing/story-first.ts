import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Project, Property, Raft, Schedule, Violation } from "../../projects/08-testing/contract.ts"
import { brokenLaw, laws as courseLaws, type Law } from "./laws.ts"
import type { ExtendedRaft } from "../../projects/08-testing/given/extensions.ts"

export interface Laws {
  readonly laws: readonly Law[]
  /** How many steps are checked against the laws. Checking is slow, and broken laws tend to show up early anyway. */
  readonly watchedSteps: number
  /** Checked along with project 8's own. */
  readonly moreProperties?: readonly Property[]
}

/** Looks for the given properties (by default, project 8's). `found` is `null` when it finds nothing. */
type Search<Result> = (raft: Raft, wanted: { readonly properties?: readonly Property[] }) => Result

/**
 * First searches for violations that are easy to see, such as two leaders or a lost entry. If there are none but a step
 * has broken a law, searches for broken laws instead.
 * @param onBroken  called at once for the first step that breaks a law
 */
function storyFirst<Result extends { readonly found: unknown }>(
  { laws, watchedSteps }: Laws,
  first: Parameters<Search<Result>>[1],
  raft: ExtendedRaft,
  search: Search<Result>,
  onBroken?: (violation: Violation) => void,
): Result {
  let broken: Violation | null = null
  let steps = 0
  const watch = (before: RaftNode, { state, effects }: Omit<ReturnType<Raft["step"]>, "because">): void => {
    if (broken !== null || steps++ >= watchedSteps) return
    broken = brokenLaw({ before, after: state, effects }, laws)
    if (broken !== null) onBroken?.(broken)
  }
  const { restart } = raft
  const watched: ExtendedRaft = {
    ...raft,
    step: (before, event) => {
      const stepped = raft.step(before, event)
      watch(before, stepped)
      return stepped
    },
    ...(restart && {
      restart: (before) => {
        const state = restart(before)
        watch(before, { state, effects: [] })
        return state
      },
    }),
  }
  const result = search(watched, first)
  return result.found !== null || broken === null ? result : search(raft, { properties: laws })
}

/**
 * Wraps any project 8 implementation so that it also looks for broken laws, unless the caller specifies the properties.
 */
export function withLaws(tools: Project, chosen: Laws = { laws: courseLaws, watchedSteps: 50_000 }) {
  const { laws, moreProperties } = chosen
  const usual = moreProperties ? [...tools.properties, ...moreProperties] : tools.properties
  const first = moreProperties ? { properties: usual } : {}
  const brokenBy = (raft: Raft, schedule: Schedule): readonly Property[] =>
    tools.replay(raft, schedule, usual).violation ? usual : laws
  const lawful: Project = {
    ...tools,
    properties: usual,
    search: (options) =>
      options.properties
        ? tools.search(options)
        : storyFirst(chosen, first, options.raft, (raft, wanted) => tools.search({ ...options, raft, ...wanted })),
    exhaust: (options) =>
      options.properties
        ? tools.exhaust(options)
        : storyFirst(chosen, first, options.raft, (raft, wanted) => tools.exhaust({ ...options, raft, ...wanted })),
    replay: (raft, schedule, properties = brokenBy(raft, schedule)) => tools.replay(raft, schedule, properties),
    shrink: (raft, schedule, properties = brokenBy(raft, schedule)) => tools.shrink(raft, schedule, properties),
    explain: (raft, schedule, properties = brokenBy(raft, schedule)) =>
      `${tools.explain(raft, schedule, properties)}${firstBroken(tools, usual, laws, raft, schedule)}`,
  }
  return { ...lawful, laws, storyFirst: storyFirst.bind(null, chosen, first) }
}

/**
 * Describes the first step that breaks a law. That step often comes long before there are two leaders or an entry is
 * lost.
 */
function firstBroken(
  { replay }: Project,
  usual: readonly Property[],
  laws: readonly Law[],
  raft: Raft,
  schedule: Schedule,
): string {
  const { violation, schedule: taken } = replay(raft, schedule, laws)
  if (!violation || !laws.some(({ name }) => name === violation.property)) return "" // a step threw an error
  const { property, what } = violation
  if (!replay(raft, schedule, usual).violation) {
    return "\nThis breaks a rule of Raft. The five safety properties hold in this schedule, but may not in others.\n"
  }
  return `\nFirst broken rule, at action ${String(taken.actions.length)}: ${property}: ${what}.\n`
}
