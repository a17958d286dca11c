/**
 * Decides which function a wrong result most likely comes from. There are three kinds of evidence: the code that ran
 * on the way to the failure, the rules that the skeleton gives to each function, and what ran in the other tests.
 * This works in every language. For TypeScript, `spectrum.ts` weighs the result against the code coverage.
 */
import { prefer } from "../../lib/prefer.ts"
import type { CallTrace } from "../suite/protocol.ts"
import { brokenRules, type TestOutcome, type SuiteOutcome } from "../run/outcome.ts"
import { Evidence } from "./evidence.ts"
import type { StudentCode } from "../student-code/student-code.ts"
import type { SkeletonFunction } from "./skeleton-functions.ts"
import type { Declaration } from "../student-code/source-file.ts"

const emptyCallTrace: CallTrace = { called: [], events: [], acted: [], probes: [] }

/** The functions that a failure may come from, and the file to name if they are not exactly one. */
interface Suspects {
  readonly functions: readonly Declaration[]
  readonly file: string | undefined
}

export function findSuspects(outcome: SuiteOutcome, test: TestOutcome, code: StudentCode): Suspects {
  const { callTrace = emptyCallTrace, functionName = "" } = test.failure ?? {}
  const evidence = new Evidence(outcome, test, code)

  const skeletonFunctions = evidence.skeletonFunctionsFor(brokenRules(outcome, test), callTrace)
  const file = skeletonFunctions[0]?.file ?? evidence.filesOfGroup[0]

  const named = evidence.calledAs(functionName)
  if (named.length === 1) return { functions: named, file }

  const responsible = responsibleFunctions(evidence, skeletonFunctions, callTrace)
  if (!responsible) return { functions: [], file }

  const otherSuspects = otherSuspectsOf(evidence, responsible, skeletonFunctions, callTrace)
  const possibleCulprits =
    responsible.length > 0 ? [...new Set([...responsible, ...otherSuspects])] : evidence.ranIn(callTrace)
  const functions = mostLikely(evidence, possibleCulprits, otherSuspects, callTrace)
  return { functions, file: functions[0]?.file ?? file }
}

/** Narrows the possible culprits down by what has run. A filter that would leave none of them has no effect. */
function mostLikely(
  evidence: Evidence,
  possibleCulprits: readonly Declaration[],
  otherSuspects: readonly Declaration[],
  callTrace: CallTrace,
): readonly Declaration[] {
  const ran = evidence.ranIn(callTrace)
  const hasRun = (declaration: Declaration): boolean => ran.includes(declaration)

  // One mistake usually causes all the failures, so prefer a function that ran in all of them. A function that is not
  // in the call trace stays a suspect too, because a guard or a trigger that wrongly does nothing is never recorded.
  const mayExplainAll = (declaration: Declaration): boolean =>
    !hasRun(declaration) || evidence.ranInAllFailures(declaration)
  let functions = prefer(possibleCulprits, mayExplainAll)

  const hasOtherSuspect = functions.some((declaration) => otherSuspects.includes(declaration))
  if (!hasOtherSuspect) functions = prefer(functions, hasRun)

  // An exported function keeps no state, so a wrong result must come from the last call. A method is different: an
  // earlier call may have corrupted its object.
  const lastCalled = callTrace.called.at(-1) ?? ""
  const isMethod = lastCalled.includes(".")
  if (isMethod) return functions

  const inLastCall = evidence.calledAs(lastCalled)
  return prefer(functions, (declaration) => inLastCall.includes(declaration))
}

/**
 * The student's functions that implement the broken rules. Such a function is a suspect even if it did nothing, since
 * doing nothing may be the mistake.
 * @returns `undefined` if it is not clear which of the student's functions replaces one of the skeleton's
 */
function responsibleFunctions(
  evidence: Evidence,
  skeletonFunctions: readonly SkeletonFunction[],
  callTrace: CallTrace,
): readonly Declaration[] | undefined {
  const byOriginal = skeletonFunctions.map((original) => responsibleFor(evidence, original, callTrace))
  return byOriginal.every((functions) => functions !== undefined) ? byOriginal.flat() : undefined
}

function responsibleFor(
  evidence: Evidence,
  original: SkeletonFunction,
  callTrace: CallTrace,
): readonly Declaration[] | undefined {
  const functions = evidence.studentVersionsOf(original, callTrace)
  if (functions.length === 0) return undefined

  const ran = evidence.ranIn(callTrace)
  if (functions.some((declaration) => ran.includes(declaration))) return functions

  // The student may have split the function, and kept its name for one of the halves.
  const added = evidence.addedBeside(original)
  if (added.length > 0) {
    const acting = added.filter((declaration) => ran.includes(declaration))
    return acting.length > 0 ? acting : undefined
  }

  // Guards and triggers see every event. Any other function must be called, and there is no sign that it was.
  const wasNotCalled = original.table === undefined && callTrace.events.length > 0 && ran.length > 0
  return wasNotCalled ? [] : functions
}

/** The functions that may have caused the failure, although the broken rules are not their job. */
function otherSuspectsOf(
  evidence: Evidence,
  responsible: readonly Declaration[],
  skeletonFunctions: readonly SkeletonFunction[],
  callTrace: CallTrace,
): readonly Declaration[] {
  // A part that the student has added may have any job.
  const ran = evidence.ranIn(callTrace)
  const added = ran.filter((declaration) => evidence.isAdded(declaration))

  const acted = evidence.actedIn(callTrace)
  if (acted.some(({ declaration }) => responsible.includes(declaration))) return added

  // The responsible function has done nothing. A guard may have kept the event from it. And a trigger has nothing to
  // react to if the handler has ignored the event.
  const guards = acted.filter(({ table }) => table === "guards").map(({ declaration }) => declaration)
  const idleHandlers = ran.filter(
    (declaration) => declaration.table === "handlers" && !acted.some((part) => part.declaration === declaration),
  )
  const isTrigger = skeletonFunctions.some(({ table }) => table === "triggers")
  return [...added, ...guards, ...(isTrigger ? idleHandlers : [])]
}
