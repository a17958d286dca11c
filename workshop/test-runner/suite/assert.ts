/**
 * The assertions that the suites use: `same`, `matches`, `holds`, `refuses` and `rejects`. Each takes a scenario, which
 * is a description of what the test did, and shows it to the student if the assertion fails.
 */
import { clip } from "../../lib/text/style.ts"
import { isEqual, isMatch, rejectEmptyPattern } from "./values/compare.ts"
import { describeDifference } from "./values/difference.ts"
import { TestFailure, fail } from "./failure.ts"
import type { Failure } from "./protocol.ts"
import { show } from "./values/show.ts"
import { awaiting } from "./waiting.ts"
import { strictFields } from "../../course/contract-fields.ts"

/** Whether an error, or a class it derives from, has the given name. A bundler may add a number to a class's name. */
function isNamed(error: Error, name: string): boolean {
  if (error.name === name || name === "Error") return true
  for (let object: unknown = error; object instanceof Error; object = Object.getPrototypeOf(object)) {
    if (object.constructor.name.replace(/\d+$/, "") === name) return true
  }
  return false
}

/** Fails unless `got` and `expected` are deeply equal. `scenario` describes what the test did, in plain language. */
export function same(got: unknown, expected: unknown, scenario: string): void {
  if (!isEqual(got, expected)) failOnValues(scenario, ...describeDifference(got, expected, false))
}

/**
 * Like `same`, but an object may have more fields than the pattern, as the contracts' types allow. Arrays, commands,
 * records such as `nextIndex`, and parts marked with `exactly` may have nothing more. A pattern must not contain `{}`
 * anywhere else.
 */
export function matches(got: unknown, pattern: unknown, scenario: string): void {
  rejectEmptyPattern(pattern, strictFields)
  if (!isMatch(got, pattern, strictFields)) failOnValues(scenario, ...describeDifference(got, pattern, true))
}

/** Fails unless `condition` holds; `expected` and `got` are descriptions. */
export function holds(condition: boolean, scenario: string, expected: string, got: string): void {
  if (!condition) failComparison(scenario, expected, got)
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
  // `describeDifference` may add the whole value in a second line, which the summary leaves out.
  const inShort = (text: string) => clip(text.replace(/\nin .*$/, ""), 100)
  return fail("wrong-result", `expected ${inShort(expected)}, got ${prefix}${inShort(got)}`, {
    ...more,
    scenario,
    expected,
    got,
  })
}

/**
 * Fails unless `call` throws an error named `error` whose message contains all of `mentions`, ignoring case. Returns
 * the error.
 */
export function refuses(call: () => unknown, error: string, mentions: readonly string[], scenario: string): Error {
  let returnValue: unknown
  try {
    returnValue = call()
  } catch (thrown) {
    return checkRefusal(thrown, error, mentions, scenario)
  }
  return failComparison(scenario, withArticle(error), show(returnValue), "a result: ")
}

/** Like `refuses`, but for a promise. If `error` is undefined, the error may have any name. */
export async function rejects(
  promise: Promise<unknown>,
  error: string | undefined,
  mentions: readonly string[],
  scenario: string,
): Promise<Error> {
  let returnValue: unknown
  try {
    returnValue = await awaiting(`${error ?? "an error"}: ${scenario}`, promise)
  } catch (thrown) {
    return checkRefusal(thrown, error, mentions, scenario)
  }

  const expected = error === undefined ? "a rejection" : `a rejection with ${error}`
  return failComparison(scenario, expected, show(returnValue), "a result: ")
}

/**
 * Returns the error that the student's code threw, if it has the expected name and mentions the expected words.
 * Otherwise, fails the test.
 */
function checkRefusal(thrown: unknown, name: string | undefined, mentions: readonly string[], scenario: string): Error {
  // The wrapper in `subject.ts` throws for a result of the wrong shape, but the student's function did return.
  if (thrown instanceof TestFailure && thrown.failure.kind === "type-mismatch") {
    return failComparison(scenario, withArticle(name), `a result: ${thrown.failure.summary}`)
  }

  // The error that project 3's `compose` throws for triggers that never stop firing counts as `cpu-timeout`.
  const wrapsError = thrown instanceof TestFailure && ["threw", "cpu-timeout"].includes(thrown.failure.kind)
  const original = wrapsError ? thrown.cause : thrown
  if (!(original instanceof Error) || original instanceof TestFailure) throw thrown

  // A stack overflow says "Maximum call stack size exceeded", which must not satisfy a test that looks for "max".
  const message = String(original.message).toLowerCase().replace("maximum call stack", "")
  const isNamedRight = name === undefined || isNamed(original, name)
  if (isNamedRight && mentions.every((mention) => message.includes(mention.toLowerCase()))) return original

  const expected = [withArticle(name), ...mentions.map((mention) => `mentioning "${mention}"`)]
  return failComparison(scenario, expected.join(" "), `${original.name}: ${original.message}`)
}
