/**
 * Tests of `createRandom`, which makes a seeded stream of random numbers, and of `sample`. A *fork* is an independent
 * stream that is derived from another stream's seed and a name.
 */
import { test, group, assertTrue, assertThrows, assertEqual, show } from "#suite"
import type { Distribution, Random } from "../../projects/09-simulation/contract.ts"
import {
  count,
  assertEvenCounts,
  assertProportion,
  generate,
  assertUniform,
  assertRefusesNaming,
} from "./support/statistical-assertions.ts"
import { project } from "./support/project.ts"
import { constant, between, quantiles } from "./support/runs.ts"

const drawNumbers = (random: Random, n = 4): readonly number[] => generate(n, () => random.next())

/** A few results from each of a stream's methods. */
function drawFromEachMethod(random: Random): readonly unknown[] {
  return generate(10, () => [random.next(), random.below(1000), random.chance(0.5), random.pick("abcdef".split(""))])
}

function samplesOf(
  distribution: Distribution,
  { count: n, seed = 5 }: { count: number; seed?: number },
): readonly number[] {
  const random = project.createRandom(seed)
  return generate(n, () => project.sample(distribution, random))
}

/** Fails if any two of the given streams share a pair of consecutive numbers. */
function assertUnrelated(streams: Readonly<Record<string, Random>>, scenario: string): void {
  const seen = new Map<string, string>()
  for (const [name, random] of Object.entries(streams)) {
    const numbers = drawNumbers(random, 100)
    for (let i = 1; i < numbers.length; i++) {
      const pair = `${numbers[i - 1]}, ${numbers[i]}`
      const other = seen.get(pair)
      const got = `${pair} in both ${other ?? ""} and ${name}`
      assertTrue(other === undefined, { scenario, expected: "unrelated streams", got })
      seen.set(pair, name)
    }
  }
}

/** Compares the numbers from two streams pairwise, and fails unless the streams are independent. */
function assertIndependent(one: Random, other: Random, scenario: string): void {
  const thirdOf = (random: Random) => Math.floor(random.next() * 3)
  const pairs = generate(8_000, () => 3 * thirdOf(one) + thirdOf(other))
  assertEvenCounts(
    pairs,
    { outcomes: 9 },
    scenario,
    (i) => `in thirds ${Math.floor(i / 3) + 1} and ${(i % 3) + 1} of the range`,
  )
}

/** Checks which fraction of a distribution's samples lies in each range of times. */
function assertSamples(
  distribution: Distribution,
  ranges: readonly { from: number; to: number; fraction: number }[],
): void {
  const n = 10_000
  const samples = samplesOf(distribution, { count: n })
  for (const { from, to, fraction } of ranges) {
    const inside = count(samples, (ms) => ms >= from - 1e-9 && ms <= to + 1e-9)
    assertProportion(
      inside,
      { trials: n, probability: fraction },
      `${show(distribution)}: samples from ${from} to ${to} ms`,
    )
  }
}

group("9g", "Randomness", () => {
  test("9g.1", "the same seed gives the same stream", { rules: [25] }, () => {
    for (const seed of [0, 1, 42, 2 ** 31, 2 ** 32, 2 ** 53 - 1]) {
      const one = project.createRandom(seed)
      const other = project.createRandom(seed)
      assertEqual(
        drawFromEachMethod(one),
        drawFromEachMethod(other),
        `two streams with seed ${seed}, one after the other`,
      )

      const a = project.createRandom(seed)
      const b = project.createRandom(seed)
      for (let i = 0; i < 20; i++) {
        assertEqual(a.next(), b.next(), `two streams with seed ${seed}, used alternately: number ${i + 1}`)
      }
    }
  })

  test("9g.2", "different seeds, up to 2^53 - 1, give different streams", { rules: [25] }, () => {
    const large = generate(53, (i) => 2 ** i).flatMap((power) => [2 ** 53 - power, power + 2, power + 3])
    const seeds = [...new Set([...generate(300, (i) => i), ...large, 2 ** 32 + 5, 2 ** 52 + 2 ** 32 + 5])]

    const seen = new Map<string, number>()
    for (const seed of seeds.filter(Number.isSafeInteger)) {
      const numbers = drawNumbers(project.createRandom(seed)).join(", ")
      const other = seen.get(numbers)
      const scenario = `the first four numbers of seeds ${other} and ${seed}`
      assertTrue(other === undefined, { scenario, expected: "different numbers", got: `the same: ${numbers}` })
      seen.set(numbers, seed)
    }
  })

  test("9g.3", "a seed that is not a natural number is rejected", { rules: [25] }, () => {
    for (const seed of [-1, 0.5, 1e-9, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 53]) {
      assertRefusesNaming(() => project.createRandom(seed), ["seed"], `createRandom(${seed})`)
    }
  })

  test("9g.4", "`next` returns uniformly distributed numbers that are at least 0 and below 1", { rules: [26] }, () => {
    const random = project.createRandom(2026)
    const numbers = generate(20_000, () => random.next())
    const outside = numbers.find((number) => !(number >= 0 && number < 1))
    assertTrue(outside === undefined, {
      scenario: "20,000 numbers from seed 2026",
      expected: "at least 0, below 1",
      got: String(outside),
    })

    const tenths = numbers.map((number) => Math.floor(number * 10))
    assertEvenCounts(tenths, { outcomes: 10 }, "`next`, 20,000 times", (i) => `numbers starting with 0.${i}`)

    const fine = numbers.map((number) => Math.floor(number * 5_000) % 5)
    assertEvenCounts(fine, { outcomes: 5 }, "`next`, 20,000 times: ⌊5000 · number⌋ modulo 5", (i) => String(i))

    // Three of the ten digits are multiples of 4, so 9% of the pairs have two such digits.
    const pairs = generate(10_000, (i) => tenths.slice(2 * i, 2 * i + 2))
    const wanted = count(pairs, (pair) => pair.every((digit) => digit % 4 === 0))
    assertProportion(wanted, { trials: 10_000, probability: 0.09 }, "`next` twice: both start with 0.0, 0.4 or 0.8")
  })

  test("9g.5", "the first numbers of many streams are evenly distributed", { rules: [26] }, () => {
    const first = generate(2_000, (seed) => project.createRandom(seed).next())
    assertUniform(first, { from: 0, to: 1 }, "`createRandom(seed).next()` for seeds 0 to 1999")
  })

  test("9g.6", "`below(n)` returns each natural number below n with equal probability", { rules: [26] }, () => {
    for (const n of [1, 2, 3, 6, 10]) {
      const random = project.createRandom(n)
      const drawn = generate(6_000, () => random.below(n))
      assertEvenCounts(drawn, { outcomes: n }, `below(${n}), 6,000 times`)
    }

    const random = project.createRandom(77)
    const large = generate(3_000, () => random.below(2 ** 40))
    const wrong = large.find((number) => !Number.isInteger(number) || number === 2 ** 40)
    assertTrue(wrong === undefined, {
      scenario: "below(2^40)",
      expected: "natural numbers below 2^40",
      got: String(wrong),
    })
    assertUniform(large, { from: 0, to: 2 ** 40 }, "below(2^40), 3,000 times")
  })

  test("9g.7", "`pick` returns each item in the list with equal probability", { rules: [26] }, () => {
    const random = project.createRandom(8)
    const list = ["a", "b", "c", "d", "e"]
    const picked = generate(5_000, () => list.indexOf(random.pick(list)))
    assertEvenCounts(picked, { outcomes: list.length }, `pick(${show(list)}), 5,000 times`, (i) => list[i] ?? "")
    assertEqual(random.pick(["only"]), "only", 'pick(["only"])')
    assertEqual(random.pick([null]), null, "pick([null])")
  })

  test("9g.8", "`chance(p)` is true with probability p: never for 0, always for 1", { rules: [26] }, () => {
    const random = project.createRandom(9)
    for (const probability of [0, 1, 0.01, 0.3, 0.9]) {
      const drawn = generate(6_000, () => random.chance(probability))
      assertProportion(count(drawn, Boolean), { trials: 6_000, probability }, `chance(${probability}) is true`)
    }
  })

  test("9g.9", "`below` accepts only 1, 2, 3, …; `pick` rejects an empty list", { rules: [27] }, () => {
    const random = project.createRandom(1)
    for (const n of [0, -1, 1.5, 0.5, Number.NaN, Number.POSITIVE_INFINITY]) {
      assertRefusesNaming(() => random.below(n), ["n"], `below(${n})`)
    }
    assertThrows(() => random.pick([]), { name: "RangeError" }, "pick([])")
  })

  test("9g.10", "a fork does not depend on earlier draws or on other forks", { rules: [28] }, () => {
    const expected = drawNumbers(project.createRandom(3).fork("network"))

    const drawn = project.createRandom(3)
    drawFromEachMethod(drawn)
    assertEqual(drawNumbers(drawn.fork("network")), expected, 'seed 3, fork("network") after 40 draws')

    const others = project.createRandom(3)
    drawNumbers(others.fork("disk"))
    others.fork("clients")
    assertEqual(drawNumbers(others.fork("network")), expected, 'seed 3, fork("network") after two other forks')
    assertEqual(drawNumbers(others.fork("network")), expected, 'seed 3, fork("network") for the second time')

    const parent = project.createRandom(3).fork("network")
    const drawnFrom = project.createRandom(3).fork("network")
    drawFromEachMethod(drawnFrom)
    const nested = drawNumbers(parent.fork("n1>n2"))
    const later = drawNumbers(drawnFrom.fork("n1>n2"))
    assertEqual(later, nested, 'seed 3, fork("network").fork("n1>n2"), after 40 draws from fork("network")')
  })

  test("9g.11", "drawing from a fork does not affect other streams", { rules: [28] }, () => {
    const root = project.createRandom(4)
    const before = drawNumbers(root)
    const a = root.fork("a")
    const b = root.fork("b")
    const twin = root.fork("a")

    const ofB = generate(20, () => {
      a.next()
      return b.next()
    })
    assertEqual(
      ofB,
      drawNumbers(project.createRandom(4).fork("b"), 20),
      'seed 4: fork("b"), while drawing from fork("a")',
    )

    const unused = drawNumbers(project.createRandom(4).fork("a"))
    assertEqual(drawNumbers(twin), unused, 'seed 4: a second fork("a"), created before drawing from the first')

    const alone = drawNumbers(project.createRandom(4), 8)
    assertEqual(
      [...before, ...drawNumbers(root)],
      alone,
      "seed 4: its own numbers, with forks created and used in between",
    )
  })

  test("9g.12", "a fork depends on its parent's seed and name, and on its own name", { rules: [28] }, () => {
    const root = project.createRandom(5)
    const streams: Record<string, Random> = { "seed 5": project.createRandom(5), "seed 6": project.createRandom(6) }

    const long = "x".repeat(40)
    const names = ["", "a", "b", "ab", "ba", "aa", "n1>n2", "n2>n1", "n1>n3", "a\u0161", "aa\u0000"]
    for (const name of [...names, `${long}a`, `${long}b`, `a${long}`, `b${long}`]) {
      streams[`seed 5, fork ${JSON.stringify(name)}`] = root.fork(name)
    }

    for (const [one = "", two = ""] of ["ab", "ba", "aa", "xb"]) {
      streams[`seed 5, fork "${one}", fork "${two}"`] = root.fork(one).fork(two)
    }
    for (const name of ["a", "n1>n2"]) streams[`seed 6, fork "${name}"`] = project.createRandom(6).fork(name)
    streams[`seed ${2 ** 32 + 5}, fork "a"`] = project.createRandom(2 ** 32 + 5).fork("a")

    assertUnrelated(streams, "a hundred numbers from each of these streams, in consecutive pairs")
  })

  test("9g.13", "different streams are independent", { rules: [28] }, () => {
    const root = project.createRandom(6)
    assertIndependent(root, root.fork("a"), 'seed 6, and its fork("a")')
    assertIndependent(root.fork("n1>n2"), root.fork("n2>n1"), 'seed 6, fork("n1>n2") and fork("n2>n1")')
    assertIndependent(project.createRandom(7), project.createRandom(8), "seeds 7 and 8")
    const first = generate(2_000, (i) => root.fork(`n${i}`).next())
    assertUniform(first, { from: 0, to: 1 }, 'seed 6: the first number of fork("n0") to fork("n1999")')
  })

  test("9g.14", "a fork of a fork differs from a single fork with the two names joined", { rules: [28] }, () => {
    const root = project.createRandom(5)
    const streams: Record<string, Random> = { 'fork "a", fork "b"': root.fork("a").fork("b") }
    for (const separator of ["", "/", ".", ",", ":", ";", ">", "-", "_", "|", "#", " ", "\n", "\u0000"]) {
      for (const name of [`a${separator}b`, `${separator}a${separator}b`]) {
        streams[`fork ${JSON.stringify(name)}`] = root.fork(name)
      }
    }
    assertUnrelated(streams, "seed 5: a hundred numbers from each of these streams, in consecutive pairs")
  })

  test("9g.15", "`constant` always gives the same time", { rules: [29] }, () => {
    assertSamples(constant(0), [{ from: 0, to: 0, fraction: 1 }])
    assertSamples(constant(5), [{ from: 5, to: 5, fraction: 1 }])
    assertSamples(constant(0.25), [{ from: 0.25, to: 0.25, fraction: 1 }])
    assertSamples(constant(1e9), [{ from: 1e9, to: 1e9, fraction: 1 }])
  })

  test("9g.16", "`uniform` gives times that are evenly distributed between `from` and `to`", { rules: [29] }, () => {
    const ranges = [
      { from: 0, to: 1 },
      { from: 150, to: 300 },
      { from: 1e6, to: 1e6 + 10 },
    ]

    for (const { from, to } of ranges) {
      const scenario = `uniform, ${from} to ${to} ms, 5,000 samples`
      const samples = samplesOf({ kind: "uniform", from, to }, { count: 5_000 })
      assertUniform(samples, { from, to }, scenario)
      const hasFractions = samples.some((ms) => !Number.isInteger(ms))
      assertTrue(hasFractions, { scenario, expected: "some fractional values", got: "whole numbers only" })
    }
    assertEqual(
      samplesOf({ kind: "uniform", from: 7, to: 7 }, { count: 3 }),
      [7, 7, 7],
      "uniform, 7 to 7 ms, three samples",
    )
  })

  test("9g.17", "samples depend only on the given stream", { rules: [29] }, () => {
    for (const distribution of [between(0, 9), quantiles([0, 0], [0.5, 10], [1, 100])]) {
      const scenario = `${distribution.kind}, 20 samples`
      const expected = samplesOf(distribution, { count: 20 })
      assertEqual(samplesOf(distribution, { count: 20 }), expected, `${scenario} from the same stream, again`)
      const other = samplesOf(distribution, { count: 20, seed: 6 })
      assertTrue(show(other) !== show(expected), {
        scenario: `${scenario} from another stream`,
        expected: "different samples",
        got: "the same",
      })
      assertTrue(new Set(expected).size > 10, { scenario, expected: "different samples", got: show(expected) })
    }
  })

  test(
    "9g.18",
    "quantiles: each point gives the fraction of samples at or below its time, with linear interpolation",
    { rules: [30] },
    () => {
      assertSamples(quantiles([0, 1], [0.5, 3], [0.9, 10], [1, 110]), [
        { from: 1, to: 110, fraction: 1 },
        { from: 1, to: 2, fraction: 0.25 },
        { from: 1, to: 3, fraction: 0.5 },
        { from: 1, to: 4.75, fraction: 0.6 },
        { from: 1, to: 6.5, fraction: 0.7 },
        { from: 1, to: 10, fraction: 0.9 },
        { from: 1, to: 60, fraction: 0.95 },
        { from: 1, to: 85, fraction: 0.975 },
      ])

      assertSamples(quantiles([0, 10], [1, 20]), [
        { from: 10, to: 20, fraction: 1 },
        { from: 10, to: 12, fraction: 0.2 },
        { from: 12, to: 14, fraction: 0.2 },
        { from: 14, to: 16, fraction: 0.2 },
        { from: 16, to: 18, fraction: 0.2 },
        { from: 18, to: 20, fraction: 0.2 },
      ])
    },
  )

  test(
    "9g.19",
    "two points with the same fraction leave a gap; two with the same time make that exact time occur often",
    { rules: [30] },
    () => {
      assertSamples(quantiles([0, 0], [0.5, 10], [0.5, 20], [1, 30]), [
        { from: 0, to: 30, fraction: 1 },
        { from: 10.01, to: 19.99, fraction: 0 },
        { from: 0, to: 10, fraction: 0.5 },
        { from: 25, to: 30, fraction: 0.25 },
      ])

      assertSamples(quantiles([0, 5], [0.3, 5], [0.3, 6], [0.3, 8], [1, 8]), [
        { from: 5, to: 5, fraction: 0.3 },
        { from: 8, to: 8, fraction: 0.7 },
      ])

      assertSamples(quantiles([0, 1], [0, 4], [1, 6], [1, 9]), [{ from: 4, to: 6, fraction: 1 }])
    },
  )

  test("9g.20", "an invalid distribution is rejected", { rules: [31] }, () => {
    const random = project.createRandom(1)
    const nan = Number.NaN
    const infinite = Number.POSITIVE_INFINITY
    const assertRefused = (distribution: Distribution, ...words: readonly string[]): void => {
      assertRefusesNaming(() => project.sample(distribution, random), words, `sample(${show(distribution)})`)
    }

    for (const ms of [-1, nan, infinite]) assertRefused({ kind: "constant", ms }, "ms")
    for (const from of [-1, nan]) assertRefused({ kind: "uniform", from, to: 5 }, "from")
    for (const to of [nan, infinite]) assertRefused({ kind: "uniform", from: 1, to }, "to")
    assertRefused({ kind: "uniform", from: 6, to: 5 }, "from", "to")
    assertRefused({ kind: "quantiles", points: [] }, "points")

    const incomplete = [quantiles([0, 1]), quantiles([1, 1]), quantiles([0.1, 1], [1, 2]), quantiles([0, 1], [0.9, 2])]
    const falling = [
      quantiles([0, 1], [0.6, 2], [0.5, 3], [1, 4]),
      quantiles([0, 1], [0.5, 3], [0.6, 2], [1, 4]),
      quantiles([0, 1], [2, 3], [1, 4]),
    ]
    const impossible = [
      quantiles([0, -1], [1, 4]),
      quantiles([0, NaN], [1, 4]),
      quantiles([0, 1], [NaN, 2], [1, 4]),
      quantiles([0, 1], [0.5, NaN], [1, 4]),
      quantiles([0, 1], [1, Infinity]),
    ]
    for (const wrong of [...incomplete, ...falling, ...impossible]) assertRefused(wrong, "points")
  })
})
