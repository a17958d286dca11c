/**
 * The names and signatures that `#suite` had in release 6.0.0, for the private tests that were written then. A function
 * that has kept its name takes its arguments in either form.
 */
import type fc from "fast-check"
import { assertEqual, assertMatches, assertRejects, assertThrows, assertTrue } from "./assert.ts"
import * as seeds from "./seeds.ts"
import { test as defineTest, type Body, type RulesAndOptions, type TestOptions } from "./test.ts"

/** @deprecated Use `assertEqual`. */
export const same = assertEqual

/** @deprecated Use `assertMatches`. */
export const matches = assertMatches

/** @deprecated Use `assertTrue(condition, { scenario, expected, got })`. */
export function holds(condition: boolean, scenario: string, expected: string, got: string): void {
  assertTrue(condition, { scenario, expected, got })
}

/** @deprecated Use `assertThrows(call, { name, mentions }, scenario)`. */
export function refuses(call: () => unknown, name: string, mentions: readonly string[], scenario: string): Error {
  return assertThrows(call, { name, mentions }, scenario)
}

/** @deprecated Use `assertRejects(promise, { name, mentions }, scenario)`. */
export function rejects(
  promise: Promise<unknown>,
  name: string | undefined,
  mentions: readonly string[],
  scenario: string,
): Promise<Error> {
  return assertRejects(promise, { name, mentions }, scenario)
}

type TitleFirst = [title: string, rulesAndOptions: RulesAndOptions, body: Body]
type RulesFirst =
  | [rules: readonly number[], title: string, body: Body]
  | [rules: readonly number[], title: string, options: TestOptions, body: Body]

const hasRulesFirst = (rest: TitleFirst | RulesFirst): rest is RulesFirst => Array.isArray(rest[0])

/** Defines one test, as in `test("4a.1", "a title", { rules: [1] }, () => …)`. `test.ts` lists the other options. */
export function test(id: string, title: string, rulesAndOptions: RulesAndOptions, body: Body): void
/** @deprecated Use `test(id, title, { rules, …options }, body)`. */
export function test(id: string, ...rest: RulesFirst): void
export function test(id: string, ...rest: TitleFirst | RulesFirst): void {
  if (!hasRulesFirst(rest)) return defineTest(id, ...rest)

  const [rules, title] = rest
  if (rest.length === 3) defineTest(id, title, { rules }, rest[2])
  else defineTest(id, title, { ...rest[2], rules }, rest[3])
}

type SeedBody = (seed: number) => void

/** Runs `body` once for each seed. A failure says how to replay its seed. */
export function forSeeds(range: seeds.Seeds, body: SeedBody): void
/** @deprecated Use `forSeeds({ first, count }, body)`. */
export function forSeeds(first: number, count: number, body: SeedBody): void
export function forSeeds(...args: [seeds.Seeds, SeedBody] | [number, number, SeedBody]): void {
  if (args.length === 2) return seeds.forSeeds(...args)

  const [first, count, body] = args
  seeds.forSeeds({ first, count }, body)
}

type ExampleBody<T> = (example: T) => void
type Scenario<T> = seeds.ForAllOptions<T>["scenario"]

/** Runs `body` on random examples, and reports the smallest one on which an assertion fails. */
export function forAll<T>(examples: fc.Arbitrary<T>, body: ExampleBody<T>, options?: seeds.ForAllOptions<T>): void
/** @deprecated Use `forAll(examples, body, { scenario, runs })`. */
export function forAll<T>(examples: fc.Arbitrary<T>, body: ExampleBody<T>, scenario: Scenario<T>, runs?: number): void
export function forAll<T>(
  examples: fc.Arbitrary<T>,
  body: ExampleBody<T>,
  third?: seeds.ForAllOptions<T> | Scenario<T>,
  runs?: number,
): void {
  seeds.forAll(examples, body, typeof third === "object" ? third : { scenario: third, runs })
}
