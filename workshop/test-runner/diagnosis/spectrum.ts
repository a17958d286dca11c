/**
 * Spectrum-based fault localization: a branch that runs in the failing tests, and in few of the passing ones, is
 * probably at or near the mistake. Unlike the evidence in `suspects.ts`, this also sees helpers and private methods.
 * See Abreu, Zoeteweij and van Gemund, "On the Accuracy of Spectrum-based Fault Localization" (2007).
 */
import { isSameLocation, type Location } from "../../lib/location.ts"
import type { StudentFunction } from "../coverage/instrumented-project.ts"
import { isWrong, type SuiteOutcome, type TestOutcome } from "../run/outcome.ts"

/** The student's functions that ran on the way to a test's failure, in the order in which they began. */
export function functionsRunIn({ coverage, failure }: TestOutcome): readonly StudentFunction[] {
  const probes = failure?.callTrace?.probes ?? []
  const owners = probes.flatMap((probe) => coverage?.functions.find((each) => each.probes.includes(probe)) ?? [])
  return [...new Set(owners)]
}

/** Whether a function is the guard, handler or trigger that has this name in `because`. */
export const isPart = ({ part }: StudentFunction, name: string): boolean => part !== undefined && name.endsWith(part)

/** Whether a function is a guard, handler or trigger that ran on the way to a failure, but returned nothing. */
export function wasIdleIn(test: TestOutcome, ran: StudentFunction): boolean {
  const { kind, callTrace } = test.failure ?? {}
  if (ran.part === undefined || !callTrace) return false

  // `because` lists what a part has returned to a step. It cannot tell us about a part that threw or never returned, or
  // about one that a test or another function has called directly.
  const hasFinishedSteps = kind === "wrong-result" && callTrace.events.length > 0
  const isAlsoHelper = ran.isTopLevel && functionsRunIn(test).some(({ mentions }) => mentions.has(ran.name))
  return hasFinishedSteps && !isAlsoHelper && !callTrace.acted.some((name) => isPart(ran, name))
}

/**
 * How much more likely a function is to have the mistake if the broken rule is its job, or if it is a helper of such a
 * function, and how much less if it has returned nothing. These numbers, and the two below, were chosen on the listed
 * half of the benchmark of diagnosis.
 */
const factors = { isSuspect: 2, isHelper: 1.85, wasIdle: 0.95 }

/** A function with a lower score than this is named only after the one whose job the broken rule is. */
const minScoreToOverrule = 0.6

/** A function is almost as likely as the first if its score is at least this share of the first's. */
const closeShare = 0.87

/**
 * Returns the function that most likely has the mistake, followed by those that are almost as likely. The list is empty
 * if the coverage does not tell.
 * @param suspects  where the functions are that the other evidence points to
 */
export function mostSuspicious(
  outcome: SuiteOutcome,
  test: TestOutcome,
  suspects: readonly Location[],
): readonly StudentFunction[] {
  const isSuspect = ({ name, location, outer }: StudentFunction): boolean => {
    // A skeleton's constructor cites all the rules of its class, although it is the methods that have to keep them.
    if (name === "constructor") return false
    return suspects.some((suspect) => isSameLocation(suspect, location) || isSameLocation(suspect, outer))
  }

  // Coverage cannot point to a function that never runs.
  const unused = test.coverage?.functions.filter((each) => each.isUnused && isSuspect(each)) ?? []
  if (unused.length > 0) return unused

  // A whole random run reaches nearly every function, and whichever branch other tests rarely reach looks suspicious.
  const isWholeRandomRun = test.failure?.isGenerated === true && test.failure.event === undefined
  if (isWholeRandomRun && outcome.tests.filter(isWrong).length === 1) return []

  const scoreOf = coverageScoresIn(outcome, test)
  const ran = functionsRunIn(test)
  const helpers = helpersOf(ran.filter(isSuspect), ran)

  const scored = ran.map((each) => {
    let score = scoreOf(each)
    if (isSuspect(each)) score *= factors.isSuspect
    else if (helpers.has(each)) score *= factors.isHelper
    if (wasIdleIn(test, each)) score *= factors.wasIdle
    return { each, score }
  })

  // Of two functions with the same score, the one with more branches has more room for a mistake.
  const ranked = scored.toSorted((a, b) => b.score - a.score || b.each.probes.length - a.each.probes.length)
  const best = ranked[0]?.score ?? 0
  const close = ranked.filter(({ score }) => score >= closeShare * best).map(({ each }) => each)

  // If few tests fail, the coverage says little. So if the other evidence leaves one suspect, that one is always named.
  const [first] = close
  const onlySuspect = suspects.length === 1 ? ranked.find(({ each }) => isSuspect(each))?.each : undefined
  if (!first || !onlySuspect || first === onlySuspect) return close
  return scoreOf(first) >= minScoreToOverrule ? [first, onlySuspect] : [onlySuspect, first]
}

/** The functions among `all` that the callers may call, directly or through others. */
function helpersOf(callers: readonly StudentFunction[], all: readonly StudentFunction[]): ReadonlySet<StudentFunction> {
  // The loop also visits the functions that it adds.
  const reached = new Set(callers)
  for (const { mentions } of reached) {
    for (const each of all) if (each.part === undefined && mentions.has(each.name)) reached.add(each)
  }
  return reached
}

/** Returns a function that scores one of the functions that ran in a failure, by its most suspicious branch. */
export function coverageScoresIn(outcome: SuiteOutcome, { failure }: TestOutcome): (ran: StudentFunction) => number {
  const scoreOf = probeScoresIn(outcome)
  const inFailure = new Set(failure?.callTrace?.probes)
  return ({ probes }) => Math.max(...probes.filter((probe) => inFailure.has(probe)).map(scoreOf))
}

/**
 * Returns a function that scores a probe: 1 if it runs in just the failing tests, and 0 if it runs in none of them. The
 * score is the Ochiai coefficient, lowered for each failing test that the probe misses, because one mistake usually
 * causes all the failures.
 */
function probeScoresIn({ tests }: SuiteOutcome): (probe: number) => number {
  const probesOf = ({ coverage }: TestOutcome): ReadonlySet<number> => new Set(coverage?.probes)
  const failing = tests.filter(isWrong).map(probesOf)
  const passing = tests.filter(({ failure }) => !failure).map(probesOf)

  return (probe) => {
    const inFailing = failing.filter((probes) => probes.has(probe)).length
    const inPassing = passing.filter((probes) => probes.has(probe)).length
    if (inFailing === 0) return 0

    const ochiai = inFailing / Math.sqrt(failing.length * (inFailing + inPassing))
    return ochiai * (inFailing / failing.length) ** 2
  }
}
