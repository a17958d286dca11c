/** Reports a slip in a test, such as a misspelt option. It is an error, and is never blamed on the code under test. */
import { fail } from "./failure.ts"
import { showOnOneLine } from "./values/show.ts"
import { clip } from "../../lib/text/style.ts"

/** Ends the current test because of a mistake in the test itself. */
export function failOnSlip(problem: string): never {
  return fail("harness", `the test has a mistake: ${problem}`)
}

/** @param usage  how the function is called correctly */
export function requireUsage(isCorrect: boolean, usage: string): void {
  if (!isCorrect) failOnSlip(`expected ${usage}`)
}

/** Whether `options` is an object literal that has no fields but these. */
export function hasOnlyFields(options: unknown, fields: readonly string[]): boolean {
  const isLiteral = options instanceof Object && Object.getPrototypeOf(options) === Object.prototype
  return isLiteral && Object.keys(options).every((field) => fields.includes(field))
}

/** In fast-check, a body fails by returning `false` or by rejecting. Here, nothing would look at that. */
export function requireNoVerdict(returned: unknown): void {
  if (returned === false) failOnSlip("it returns false, but only an assertion such as assertTrue can fail a test")
  if (returned instanceof Promise) failOnSlip("nothing waits for the body of forAll or forSeeds, so it cannot be async")
}

/** Reports a misspelt field as a mistake in the test. No compiler checks an instructor's private tests. */
export function requireOnlyFields(fields: object, names: readonly string[]): void {
  if (hasOnlyFields(fields, names)) return
  failOnSlip(`expected an object with no fields but ${names.join(", ")}; got ${clip(showOnOneLine(fields), 200)}`)
}
