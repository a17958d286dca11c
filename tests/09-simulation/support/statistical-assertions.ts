/** Statistical assertions, for checking what the project draws at random. */
import { assertTrue, assertThrows } from "#suite"

/**
 * The maximum distance from the mean, in standard deviations. A correct project with a good generator exceeds this
 * once in 10^11 runs. The seeds are fixed, so a project that passes once always passes.
 */
const maxDeviation = 7

/** The number of equal parts into which a range is divided, to see whether numbers are spread evenly. */
const buckets = 8

/** Fails unless `got` out of `n` is close to what `probability` predicts. */
export function assertProportion(
  got: number,
  { trials: n, probability }: { trials: number; probability: number },
  scenario: string,
): void {
  const expected = n * probability
  const tolerance = maxDeviation * Math.sqrt(expected * (1 - probability)) + 1e-9
  assertNear(got, expected, tolerance, `${scenario}: how many of ${n}`)
}

/**
 * Fails unless `numbers` are spread evenly between `from` and `to`, with about the same count in each eighth of the
 * range.
 */
export function assertUniform(
  numbers: readonly number[],
  { from, to }: { from: number; to: number },
  scenario: string,
): void {
  const outlier = numbers.find((number) => !(number >= from - 1e-6 && number <= to + 1e-6))
  assertTrue(outlier === undefined, { scenario, expected: `${from} to ${to}`, got: String(outlier) })

  const eighths = numbers.map((number) => Math.floor((buckets * (number - from)) / (to - from)))
  const clamped = eighths.map((eighth) => Math.max(0, Math.min(buckets - 1, eighth)))
  assertEvenCounts(clamped, { outcomes: buckets }, scenario, (i) => `eighth ${i + 1} of ${from} to ${to}`)
}

/**
 * Fails unless each value occurs about as often as expected. `probabilities` maps every allowed value to its
 * probability.
 */
export function assertFrequencies(
  values: readonly number[],
  probabilities: Readonly<Record<number, number>>,
  scenario: string,
): void {
  const outlier = values.find((value) => !(value in probabilities))
  assertTrue(outlier === undefined, {
    scenario,
    expected: `one of ${Object.keys(probabilities).join(", ")}`,
    got: String(outlier),
  })

  for (const [value, probability] of Object.entries(probabilities)) {
    const got = count(values, (drawn) => drawn === Number(value))
    assertProportion(got, { trials: values.length, probability }, `${scenario}: ${value}`)
  }
}

/** Fails unless the number of events is close to `expected`. The events must be independent. */
export function assertCountNear(got: number, expected: number, scenario: string): void {
  assertNear(got, expected, maxDeviation * Math.sqrt(expected) + 1, scenario)
}

function assertNear(got: number, expected: number, tolerance: number, scenario: string): void {
  const least = Math.max(0, Math.ceil(expected - tolerance))
  const most = Math.floor(expected + tolerance)
  const range = least >= most ? String(least) : `${least} to ${most}`
  const rounded = Math.round(expected * 10) / 10
  assertTrue(Math.abs(got - expected) <= tolerance, {
    scenario,
    expected: `about ${rounded} (${range})`,
    got: String(got),
  })
}

/** Fails unless `numbers` are all below `n` and evenly distributed. `describe` says what a number means. */
export function assertEvenCounts(
  numbers: readonly number[],
  { outcomes: n }: { outcomes: number },
  scenario: string,
  describe: (i: number) => string = String,
): void {
  const counts = Array.from({ length: n }, () => 0)
  for (const number of numbers) {
    const count = counts[number]
    if (count === undefined) {
      assertTrue(false, { scenario, expected: `natural numbers below ${n}`, got: String(number) })
      return
    }
    counts[number] = count + 1
  }

  for (const [i, count] of counts.entries()) {
    assertProportion(count, { trials: numbers.length, probability: 1 / n }, `${scenario}: ${describe(i)}`)
  }
}

/** Fails unless `times` (in milliseconds) has many values, all between `from` and `to` and nearly all different. */
export function assertVaried(
  times: readonly number[],
  { from, to }: { from: number; to: number },
  scenario: string,
): void {
  const outlier = times.find((time) => !(time > from - 0.001 && time < to + 0.001))
  assertTrue(outlier === undefined, { scenario, expected: `${from} to ${to} ms`, got: String(outlier) })

  const { size } = new Set(times.map((time) => time.toFixed(6)))
  const got = `${size} different values out of ${times.length}`
  assertTrue(size > 20 && size > 0.9 * times.length, { scenario, expected: "many values, nearly all different", got })
}

/** Calls `draw` `n` times and returns the results. */
export function generate<T>(n: number, draw: (i: number) => T): readonly T[] {
  return Array.from({ length: n }, (_, i) => draw(i))
}

export function count<T>(items: readonly T[], predicate: (item: T) => boolean): number {
  return items.filter((item) => predicate(item)).length
}

/** Fails unless `call` throws a RangeError whose message contains one of `words` as a whole word. */
export function assertRefusesNaming(call: () => unknown, words: readonly string[], scenario: string): void {
  const { message } = assertThrows(call, { name: "RangeError" }, scenario)
  const asWholeWord = (word: string) => new RegExp(`(?<![a-z])${word}(?![a-z])`, "i")
  const named = words.some((word) => asWholeWord(word).test(message))

  const quoted = words.map((word) => `"${word}"`)
  const expected = `a RangeError that mentions ${quoted.join(" or ")}`
  assertTrue(named, { scenario, expected, got: `RangeError: ${message}` })
}
