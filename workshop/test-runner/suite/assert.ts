/**
 * The assertions that the suites use. Each takes a scenario, which is a description of what the test did, and shows it
 * to the student if the assertion fails.
 *
 * No compiler checks an instructor's private tests, so the assertions check their own arguments.
 */
import { clip } from "../../lib/text/style.ts"
import { isEqual, isMatch, rejectEmptyPattern } from "./values/compare.ts"
import { describeDifference, withoutContext } from "./values/difference.ts"
import { TestFailure, fail, toTestFailure } from "./failure.ts"
import type { Failure } from "./protocol.ts"
import { show } from "./values/show.ts"
import { awaiting } from "./waiting.ts"
import { strictFields } from "../../course/contract-fields.ts"
import { hasOnlyFields, requireUsage } from "./slips.ts"
import { running } from "./calls.ts"

/** Whether an error, or a class it derives from, has the given name. A bundler may add a number to a class's name. */
function isNamed(error: Error, name: string): boolean {
  if (error.name === name || name === "Error") return true
  for (let object: unknown = error; object instanceof Error; object = Object.getPrototypeOf(object)) {
    if (object.constructor.name.replace(/\d+$/, "") === name) return true
  }
  return false
}

/** Fails unless `got` and `expected` are deeply equal. `scenario` describes what the test did, in plain language. */
export function assertEqual(got: unknown, expected: unknown, scenario: string): void {
  requireUsage(typeof scenario === "string", 'assertEqual(got, expected, "what the test did")')
  if (!isEqual(got, expected)) failOnValues(scenario, ...describeDifference(got, expected, false))
}

/**
 * Like `assertEqual`, but an object may have more fields than the pattern, as the contracts' types allow. Arrays,
 * commands, records such as `nextIndex`, and parts marked with `exactly` may have nothing more. A pattern must not
 * contain `{}` anywhere else.
 */
export function assertMatches(got: unknown, pattern: unknown, scenario: string): void {
  requireUsage(typeof scenario === "string", 'assertMatches(got, pattern, "what the test did")')
  rejectEmptyPattern(pattern, strictFields)
  if (!isMatch(got, pattern, strictFields)) failOnValues(scenario, ...describeDifference(got, pattern, true))
}

/** What a failure tells the student, in plain language. */
interface Explanation {
  readonly scenario: string
  readonly expected: string
  readonly got: string
}

/** Fails unless `condition` is true. */
export function assertTrue(condition: boolean, explanation: Explanation): void {
  const usage = "assertTrue(condition, { scenario, expected, got }), with a condition that is true or false"
  requireUsage(typeof explanation?.scenario === "string", usage)

  if (!condition) failComparison(explanation.scenario, explanation.expected, explanation.got)
  requireUsage(typeof condition === "boolean", usage) // a function or a promise would always pass
}

const withArticle = (error = "Error"): string => (error === "Error" ? "an error" : `a ${error}`)

/** Like `failComparison`, for a scenario whose last line says what the two values are. */
function failOnValues(scenario: string, expected: string, got: string): never {
  const valueName = scenario.slice(scenario.lastIndexOf("\n") + 1)
  return failComparison(scenario, expected, got, "", { valueName })
}

/**
 * Fails the test with an expected and an actual value.
 * @param prefix  the words that the summary puts before `got`, such as "a result: "
 */
function failComparison(
  scenario: string,
  expected: string,
  got: string,
  prefix = "",
  more: Partial<Failure> = {},
): never {
  const inShort = (text: string) => clip(withoutContext(text), 100)
  return fail("wrong-result", `expected ${inShort(expected)}, got ${prefix}${inShort(got)}`, {
    ...more,
    scenario,
    expected,
    got,
  })
}

interface ExpectedError {
  /** The name of its class, or of a class that it derives from. Default: `Error`. */
  readonly name?: string | undefined
  /** Words that its message must contain, in any case. */
  readonly mentions?: readonly string[]
}

function isExpectedError(value: ExpectedError): boolean {
  return hasOnlyFields(value, ["name", "mentions"]) && Array.isArray(value.mentions ?? [])
}

/** Fails unless `call` throws the expected error, and returns that error. */
export function assertThrows(call: () => unknown, expected: ExpectedError, scenario: string): Error {
  const isUsable = typeof call === "function" && isExpectedError(expected) && typeof scenario === "string"
  requireUsage(isUsable, 'assertThrows(() => …, { name: "RangeError", mentions: ["a word"] }, "what the test did")')

  let returnValue: unknown
  try {
    returnValue = call()
  } catch (thrown) {
    return checkError(thrown, expected, scenario)
  }
  return failComparison(scenario, withArticle(expected.name), show(returnValue), "a result: ")
}

/** Like `assertThrows`, but for a promise. */
export async function assertRejects(
  promise: Promise<unknown>,
  expected: ExpectedError,
  scenario: string,
): Promise<Error> {
  const isUsable = typeof promise !== "function" && isExpectedError(expected) && typeof scenario === "string"
  requireUsage(isUsable, 'assertRejects(promise, { name: "RangeError", mentions: ["a word"] }, "what the test did")')

  const { name = "Error" } = expected
  const { test } = running
  let returnValue: unknown
  try {
    test.pendingAssertions++
    returnValue = await awaiting(`${withArticle(name)}: ${scenario}`, promise)
  } catch (thrown) {
    return checkError(thrown, expected, scenario)
  } finally {
    test.pendingAssertions--
  }

  const rejection = name === "Error" ? "a rejection" : `a rejection with ${name}`
  return failComparison(scenario, rejection, show(returnValue), "a result: ")
}

/**
 * Returns the error that the student's code threw, if it has the expected name and mentions the expected words.
 * Otherwise, fails the test.
 */
function checkError(thrown: unknown, { name, mentions = [] }: ExpectedError, scenario: string): Error {
  // The wrapper in `subject.ts` throws for a result of the wrong shape, but the student's function did return.
  if (thrown instanceof TestFailure && thrown.failure.kind === "type-mismatch") {
    return failComparison(scenario, withArticle(name), `a result: ${thrown.failure.summary}`)
  }

  // The error that project 3's `compose` throws for triggers that never stop firing counts as `cpu-timeout`.
  const wrapsError = thrown instanceof TestFailure && ["threw", "cpu-timeout"].includes(thrown.failure.kind)
  const original = wrapsError ? thrown.cause : thrown
  if (!(original instanceof Error) || original instanceof TestFailure) throw thrown

  // A misspelt name in the test throws too.
  const mayBeSlip = thrown instanceof ReferenceError || thrown instanceof TypeError
  if (mayBeSlip && toTestFailure(thrown, undefined).failure.kind === "harness") throw thrown

  // A stack overflow says "Maximum call stack size exceeded", which must not satisfy a test that looks for "max".
  const message = String(original.message).toLowerCase().replace("maximum call stack", "")
  const isNamedRight = name === undefined || isNamed(original, name)
  if (isNamedRight && mentions.every((mention) => message.includes(mention.toLowerCase()))) return original

  const expected = [withArticle(name), ...mentions.map((mention) => `mentioning "${mention}"`)]
  return failComparison(scenario, expected.join(" "), `${original.name}: ${original.message}`)
}
