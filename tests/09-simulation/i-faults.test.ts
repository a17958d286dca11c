/** Tests of `scheduleFaults`, which turns a plan (how many faults of each kind per minute) into a list of faults. */
import { test, group, assertTrue, assertEqual, show } from "#suite"
import type { Distribution, Fault, FaultPlan } from "../../projects/09-simulation/contract.ts"
import {
  assertCountNear,
  count,
  generate,
  assertRefusesNaming,
  assertUniform,
} from "./support/statistical-assertions.ts"
import { project } from "./support/project.ts"
import { constant, between } from "./support/runs.ts"

type Kind = Fault["kind"]
type FaultOf<K extends Kind> = Extract<Fault, { readonly kind: K }>

const kinds: readonly Kind[] = ["partition", "oneWay", "pause", "crash", "slowDisk", "drift"]
const five = ["n1", "n2", "n3", "n4", "n5"]

/** The same rate for every kind of fault. */
function allKindsAt(rate: number): Readonly<Record<Kind, number>> {
  return { partition: rate, oneWay: rate, pause: rate, crash: rate, slowDisk: rate, drift: rate }
}

/** A plan that lasts a minute, with 10 faults of each of the six kinds: about 60 in all. */
const busy: FaultPlan = { from: 10_000, until: 70_000, perMinute: allKindsAt(10), lasting: constant(3_000) }

/** The faults that a plan produces with `seeds` different seeds, on five servers by default. */
function faultsOf(plan: FaultPlan, seeds: number, servers: readonly string[] = five): readonly Fault[] {
  return generate(seeds, (seed) => project.scheduleFaults(plan, servers, project.createRandom(seed))).flat()
}

function ofKind<K extends Kind>(faults: readonly Fault[], kind: K): readonly FaultOf<K>[] {
  return faults.filter((fault): fault is FaultOf<K> => fault.kind === kind)
}

/** Fails unless each list names between 1 and `max` of the `servers`, and every server is in some list. */
function assertServerLists(
  lists: readonly (readonly string[])[],
  { servers, maxLength: max }: { servers: readonly string[]; maxLength: number },
  description: string,
): void {
  const scenario = `many faults on servers ${servers.join(", ")}: ${description}`
  const isValid = (list: readonly string[]) =>
    list.length > 0 && list.every((server) => servers.includes(server)) && new Set(list).size <= max
  const invalid = lists.find((list) => !isValid(list))
  assertTrue(invalid === undefined, { scenario, expected: `1 to ${max} of them`, got: show(invalid) })

  const unused = servers.filter((server) => !lists.flat().includes(server))
  assertTrue(unused.length === 0, {
    scenario,
    expected: "each of them at least once",
    got: `never ${unused.join(", ")}`,
  })
}

group("9i", "Random faults", () => {
  test(
    "9i.1",
    "every fault falls within the plan's time span, and faults are sorted by start time",
    { rules: [39] },
    () => {
      for (const lasting of [constant(3_000), between(0, 20_000), constant(1e6)]) {
        for (let seed = 0; seed < 8; seed++) {
          const faults = project.scheduleFaults({ ...busy, lasting }, five, project.createRandom(seed))
          const scenario = `faults from 10000 until 70000, lasting ${show(lasting)}, seed ${seed}`
          const isWithinPlan = (fault: Fault) =>
            fault.at >= 10_000 && fault.for >= 0 && fault.at + fault.for <= 70_000 + 1e-6
          const wrong = faults.find((fault) => !isWithinPlan(fault))
          assertTrue(wrong === undefined, {
            scenario,
            expected: "every fault entirely between `from` and `until`",
            got: show(wrong),
          })

          const times = faults.map(({ at }) => at)
          const inOrder = times.toSorted((a, b) => a - b)
          assertEqual(times, inOrder, `${scenario}: their start times, in order`)
          assertTrue(faults.length > 10, { scenario, expected: "about 60 faults", got: String(faults.length) })
        }
      }
    },
  )

  test(
    "9i.2",
    "each fault lasts for a time drawn from `lasting`, or until the end of the plan",
    { rules: [39] },
    () => {
      const until = 70_000
      const fixedLengthFaults = faultsOf(busy, 10)
      for (const fault of fixedLengthFaults) {
        const expected = Math.min(3_000, until - fault.at)
        const isRight = Math.abs(fault.for - expected) < 1e-6
        const scenario = `lasting 3000 ms, until 70000: ${show(fault)}`
        assertTrue(isRight, { scenario, expected: `to last for ${expected} ms`, got: `${fault.for} ms` })
      }

      const fullLengthFaults = fixedLengthFaults.filter((fault) => fault.for === 3_000)
      const fullLengthKinds = new Set(fullLengthFaults.map(({ kind }) => kind))
      assertEqual(fullLengthKinds.size, kinds.length, "lasting 3000 ms: how many fault kinds last that long")

      const variedFaults = faultsOf({ ...busy, lasting: between(2_000, 4_000) }, 40)
      const lengths = variedFaults.filter(({ at }) => at < until - 4_000).map(({ for: time }) => time)
      assertUniform(lengths, { from: 2_000, to: 4_000 }, "lasting 2000 to 4000 ms, well before the end of the plan")

      const long = faultsOf({ ...busy, lasting: constant(1e6) }, 3)
      const early = long.find(({ at, for: time }) => Math.abs(at + time - until) > 1e-6)
      assertTrue(early === undefined, {
        scenario: "faults that outlast `until` (70000)",
        expected: "all to end at 70000",
        got: show(early),
      })
    },
  )

  test("9i.3", "on average, there are as many faults of each kind as planned", { rules: [40] }, () => {
    const perMinute: Readonly<Record<Kind, number>> = {
      partition: 3,
      oneWay: 1.5,
      pause: 0.6,
      crash: 5,
      slowDisk: 4,
      drift: 1,
    }
    const plan = { from: 5_000, until: 35_000, perMinute, lasting: constant(100) }
    const seeds = 800
    const faults = faultsOf(plan, seeds)

    for (const kind of kinds) {
      const scenario = `${perMinute[kind]} a minute, from 5000 until 35000, 800 seeds: faults of kind ${kind}`
      const expected = (seeds * perMinute[kind]) / 2 // the plan lasts half a minute
      assertCountNear(ofKind(faults, kind).length, expected, scenario)
    }
  })

  test("9i.4", "faults can start at any time within the plan's time span", { rules: [40] }, () => {
    const faults = faultsOf({ ...busy, lasting: constant(30_000) }, 60) // even faults that last 30 s
    for (const kind of kinds) {
      const begins = ofKind(faults, kind).map(({ at }) => at)
      assertUniform(begins, { from: 10_000, to: 70_000 }, `from 10000 until 70000: when faults of kind ${kind} start`)
    }
  })

  test("9i.5", "a kind of fault that is not in the plan does not occur", { rules: [40] }, () => {
    for (const kind of kinds) {
      const faults = faultsOf({ ...busy, perMinute: { [kind]: 20 } }, 3)
      assertEqual([...new Set(faults.map((fault) => fault.kind))], [kind], `perMinute { ${kind}: 20 }: fault kinds`)
    }
    assertEqual(faultsOf({ ...busy, perMinute: {} }, 5), [], "perMinute {}: faults")
    assertEqual(faultsOf({ ...busy, perMinute: allKindsAt(0) }, 5), [], "perMinute 0 for every kind: faults")
    assertEqual(faultsOf({ ...busy, until: 10_000 }, 5), [], "from 10000 until 10000: faults")
  })

  test("9i.6", "faults affect only the given servers, and can affect any of them", { rules: [41] }, () => {
    const servers = ["alpha", "beta", "gamma"]
    const faults = faultsOf(busy, 20, servers)
    for (const kind of ["pause", "crash", "slowDisk", "drift"] as const) {
      const targets = ofKind(faults, kind).map(({ server }) => [server])
      assertServerLists(targets, { servers, maxLength: 1 }, `servers with a fault of kind ${kind}`)
    }
  })

  test(
    "9i.7",
    "a partition has servers on both sides, and the groups vary in membership and size",
    { rules: [41] },
    () => {
      for (const servers of [["n1", "n2"], five]) {
        const insides = ofKind(faultsOf(busy, 20, servers), "partition").map(({ inside }) => inside)
        const outsides = insides.map((inside) => servers.filter((server) => !inside.includes(server)))
        assertServerLists(insides, { servers, maxLength: servers.length - 1 }, "servers inside a partition")
        assertServerLists(outsides, { servers, maxLength: servers.length - 1 }, "servers outside a partition")
        if (servers.length === 2) continue

        const sizes = new Set(insides.map((inside) => new Set(inside).size))
        const scenario = "many partitions of five servers"
        assertTrue(sizes.size > 1, {
          scenario: `${scenario}: the number inside`,
          expected: "more than one size",
          got: show([...sizes]),
        })

        const groups = new Set(insides.map((inside) => inside.toSorted().join(" ")))
        assertTrue(groups.size > servers.length, {
          scenario,
          expected: "many different groups",
          got: show([...groups]),
        })
      }
    },
  )

  test(
    "9i.8",
    "a one-way partition's `from` and `to` are non-empty and have no servers in common",
    { rules: [41] },
    () => {
      for (const servers of [["n1", "n2"], five]) {
        const partitions = ofKind(faultsOf(busy, 20, servers), "oneWay")
        for (const side of ["from", "to"] as const) {
          const lists = partitions.map((fault) => fault[side])
          assertServerLists(lists, { servers, maxLength: servers.length - 1 }, `\`${side}\` of a one-way partition`)
        }

        const both = partitions.find(({ from, to }) => from.some((server) => to.includes(server)))
        assertTrue(both === undefined, {
          scenario: "`from` and `to` of a one-way partition",
          expected: "no server in common",
          got: show(both),
        })
      }
    },
  )

  test("9i.9", "`extra` is a distribution; `rate` is above 0 and not 1", { rules: [41] }, () => {
    const faults = faultsOf(busy, 20)
    const random = project.createRandom(1)
    for (const { extra } of ofKind(faults, "slowDisk")) {
      const ms = project.sample(extra, random)
      assertTrue(Number.isFinite(ms) && ms >= 0, {
        scenario: `a sample of extra, ${show(extra)}`,
        expected: "a time",
        got: String(ms),
      })
    }

    const wrong = ofKind(faults, "drift").find(({ rate }) => !(Number.isFinite(rate) && rate > 0 && rate !== 1))
    assertTrue(wrong === undefined, {
      scenario: "`rate` of a drift fault",
      expected: "above 0 and not 1",
      got: show(wrong),
    })
  })

  test(
    "9i.10",
    "a single server has no partitions, not even one-way ones, but has all other kinds of faults",
    { rules: [42] },
    () => {
      const faults = faultsOf(busy, 6, ["n1"])
      const found = [...new Set(faults.map(({ kind }) => kind))].sort()
      assertEqual(
        found,
        ["crash", "drift", "pause", "slowDisk"],
        "faults on a single server, 10 a minute of each kind: kinds",
      )

      const two = faultsOf(busy, 6, ["n1", "n2"])
      assertEqual(
        new Set(two.map(({ kind }) => kind)).size,
        kinds.length,
        "faults on two servers, 10 a minute of each kind: number of kinds",
      )
    },
  )

  test("9i.11", "the same stream gives the same faults", { rules: [43] }, () => {
    const plan = { ...busy, lasting: between(100, 5_000) }
    const faultsForSeed = (seed: number) => project.scheduleFaults(plan, five, project.createRandom(seed))
    for (const seed of [1, 2, 3]) {
      assertEqual(faultsForSeed(seed), faultsForSeed(seed), `faults from a stream with seed ${seed}, twice`)
    }

    const all = new Set(generate(10, (seed) => show(faultsForSeed(seed))))
    assertEqual(all.size, 10, "faults from ten different seeds: the number of distinct lists")

    const fork = () => project.createRandom(1).fork("faults")
    assertEqual(
      project.scheduleFaults(plan, five, fork()),
      project.scheduleFaults(plan, five, fork()),
      'faults from a stream with seed 1, fork("faults"), twice',
    )

    const crashes = count(faultsForSeed(1), ({ kind }) => kind === "crash")
    assertTrue(crashes > 0, { scenario: "10 crashes a minute, for a minute", expected: "crashes", got: "none" })
  })

  test("9i.12", "an invalid plan is rejected", { rules: [43] }, () => {
    const random = project.createRandom(1)
    const assertRefused = (wrong: Partial<FaultPlan>, ...words: readonly string[]): void => {
      assertRefusesNaming(
        () => project.scheduleFaults({ ...busy, ...wrong }, five, random),
        words,
        `from 10000, until 70000, but ${show(wrong)}`,
      )
    }

    for (const from of [-1, Number.NaN]) assertRefused({ from }, "from")
    assertRefused({ until: Number.NaN }, "until")
    assertRefused({ until: 9_999 }, "from", "until")

    for (const kind of kinds) {
      for (const rate of [-1, Number.NaN]) assertRefused({ perMinute: { [kind]: rate } }, "perMinute")
    }

    const invalid: readonly Distribution[] = [constant(-1), between(5, 4), { kind: "quantiles", points: [] }]
    for (const lasting of invalid) assertRefused({ lasting }, "lasting")
  })
})
