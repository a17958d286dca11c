/** Reads from a failed test's probes which of the student's functions have run. */
import { prefer } from "../../lib/prefer.ts"
import type { StudentFunction } from "../coverage/instrumented-project.ts"
import type { TestOutcome } from "../run/outcome.ts"
import { basename } from "#host/files"

/** No function is in two of these lists. All are empty for a test that has not run with probes. */
export interface FunctionsRun {
  /** The functions that ran in the calls that the failure is about. */
  readonly active: readonly StudentFunction[]
  /** The guards, handlers and triggers that ran in these calls, but returned nothing. */
  readonly idle: readonly StudentFunction[]
  /** The functions that ran on loading, or in the test's other calls. One of them may have prepared a wrong state. */
  readonly elsewhere: readonly StudentFunction[]
  /** The functions that nothing refers to. */
  readonly unused: readonly StudentFunction[]
}

export function functionsRunIn(test: TestOutcome): FunctionsRun {
  const { functions = [], probes = [] } = test.coverage ?? {}
  const ownersOf = (numbers: readonly number[]): readonly StudentFunction[] => [
    ...new Set(numbers.flatMap((probe) => functions.find((each) => each.probes.includes(probe)) ?? [])),
  ]

  const inTest = ownersOf(probes)
  const inFailure = ownersOf(test.failure?.callTrace?.probes ?? [])
  const idle = inFailure.filter((each) => hasReturnedNothing(each, inFailure, test))

  // In project 11, a student may have begun several chapters. An unused function of another one would only mislead.
  const isNearby = ({ location }: StudentFunction): boolean =>
    inTest.some((each) => each.location.file === location.file)

  return {
    active: inFailure.filter((each) => !idle.includes(each)),
    idle,
    elsewhere: inTest.filter((each) => !inFailure.includes(each)),
    unused: prefer(functions, isNearby).filter((each) => each.isUnused && !inTest.includes(each)),
  }
}

/** Whether a function is the guard, handler or trigger that has this name in `because`. */
export const isPart = ({ part }: StudentFunction, name: string): boolean => part !== undefined && name.endsWith(part)

function hasReturnedNothing(ran: StudentFunction, all: readonly StudentFunction[], { failure }: TestOutcome): boolean {
  const { kind, callTrace } = failure ?? {}
  if (ran.part === undefined || !callTrace) return false

  // `because` lists what a part has returned to a step. It cannot tell us about a part that threw or never returned, or
  // about one that a test or another function has called directly.
  const hasFinishedSteps = kind === "wrong-result" && callTrace.events.length > 0
  const isAlsoHelper = ran.isTopLevel && all.some(({ mentions }) => mentions.has(ran.name))
  return hasFinishedSteps && !isAlsoHelper && !callTrace.acted.some((name) => isPart(ran, name))
}

/** Lists functions with their lines, file by file: `apply:12, DEL:16 in kv.ts`. */
export function formatFunctions(functions: readonly StudentFunction[]): string {
  const files = [...new Set(functions.map(({ location }) => location.file))]

  const lists = files.map((file) => {
    const inFile = functions.filter(({ location }) => location.file === file)
    const list = inFile.map(({ name, location }) => `${name}:${location.line ?? 1}`).join(", ")
    return `${list} in ${basename(file)}`
  })
  return lists.join("; ")
}
