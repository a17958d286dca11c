/** Tests of `simulate` on real Rafts: runs are deterministic, correct Rafts pass, and planted bugs are found. */
import { test, fail, forSeeds, group, assertTrue, assertEqual, show, failOnSlip } from "#suite"
import type { Always, Raft } from "../../projects/08-testing/contract.ts"
import type { FaultPlan, SimulateOptions, Simulated } from "../../projects/09-simulation/contract.ts"
import { checkLinearizable } from "../../workshop/raft/linearizability/index.ts"
import { referenceRaft as raft, mutantsWithBugs, mutantsWithVariants } from "../support/protocols/rafts.ts"
import { inspect, properties as referenceProperties } from "../support/reference.ts"
import { project } from "./support/project.ts"
import { between, linesOf, run } from "./support/runs.ts"

const variants = await mutantsWithVariants(["at-the-heartbeat", "no-op"])
const bugs = await mutantsWithBugs([
  "propose-old-term",
  "follower-takes-commands",
  "sends-from-prev",
  "log-gap",
  "apply-skip",
  "leader-keeps-leading",
  "vote-twice",
  "vote-not-noted",
])

interface DescribedRaft {
  readonly what: string
  readonly raft: Raft
}

/** The reference Raft with one of the variants or planted bugs above. */
function mutant(id: string): DescribedRaft {
  return [...variants, ...bugs].find((each) => each.id === id) ?? failOnSlip(`${id} has not been loaded`)
}

/**
 * The runs check the reference solution's invariants and not the student's, because their logs are far longer than any
 * in project 8, which asks for no speed. Each goes through the reference's `inspect`, which skips it after a step that
 * cannot have broken it.
 */
const properties = referenceProperties
  .filter((property) => property.kind === "always")
  .map((property): Always => ({ ...property, broken: (transition) => inspect([property], transition)?.what ?? null }))

const plan = (until: number): FaultPlan => ({
  from: 0,
  until,
  perMinute: { partition: 20, oneWay: 20, pause: 20, crash: 30, slowDisk: 10, drift: 10 },
  lasting: between(100, 1_500),
})

/** A simulation with many faults in its first half. */
function withFaults({
  seed,
  node,
  duration = 20_000,
}: {
  seed: number
  node: SimulateOptions["node"]
  duration?: number
}): SimulateOptions {
  return {
    seed,
    servers: seed % 2 === 0 ? 5 : 3,
    duration,
    node,
    network: { latency: between(1, 20), loss: 0.05, duplicate: 0.1, reorder: 0.2 },
    disk: between(0, 5),
    faults: plan(duration / 2),
    properties,
  }
}

function describeOptions({ seed, servers }: SimulateOptions): string {
  return `seed ${seed}, ${servers} servers, many faults in the first half`
}

function assertPasses(description: string, options: SimulateOptions): Simulated {
  const simulated = project.simulate(options)
  assertEqual(simulated.violation, null, `${description}; ${describeOptions(options)}: violation`)

  const verdict = checkLinearizable(simulated.history)
  if (!verdict.linearizable) {
    const { key, explanation } = verdict
    return fail("wrong-result", `the client history of ${key} is not linearizable`, {
      scenario: `${description}; ${describeOptions(options)}`,
      expected: `a linearizable history for ${key}`,
      got: explanation,
    })
  }
  return simulated
}

group("9e", "A whole simulation", () => {
  test(
    "9e.1",
    "the same options give the same result and hash; a different seed gives a different run",
    { rules: [17] },
    () => {
      const first = project.simulate(withFaults({ seed: 1, node: raft, duration: 4_000 }))
      assertEqual(
        project.simulate(withFaults({ seed: 1, node: raft, duration: 4_000 })),
        first,
        "the same simulation twice (seed 1)",
      )

      const { hash } = project.simulate({ ...withFaults({ seed: 1, node: raft, duration: 4_000 }), seed: 3 })
      assertTrue(hash !== first.hash, {
        scenario: "seeds 1 and 3: hash",
        expected: "a different hash",
        got: "the same",
      })

      const formatStepTimes = (seed: number): string => {
        const { events } = run({ seed, node: raft, timers: { election: between(150, 300) } })
        return show(linesOf(events, "step").map(({ at }) => at))
      }
      assertTrue(formatStepTimes(1) !== formatStepTimes(2), {
        scenario: "seeds 1 and 2, timers only: step times",
        expected: "different times",
        got: "the same",
      })
    },
  )

  test("9e.2", "a simulation uses only its own clock and its seeded random numbers", { rules: [17] }, ({ after }) => {
    const options = withFaults({ seed: 4, node: raft, duration: 5_000 })
    const { hash } = project.simulate(options)

    const { random } = Math
    const { now } = Date
    const performanceNow = performance.now.bind(performance)
    // A `finally` block would not work here, because it does not run when an infinite loop is interrupted.
    after(() => {
      Math.random = random
      Date.now = now
      performance.now = performanceNow
    })

    let forbiddenCall: string | null = null
    Math.random = () => {
      forbiddenCall ??= "Math.random"
      return 0.123
    }
    Date.now = () => 42
    performance.now = () => 42

    const spied = project.simulate(options).hash
    assertEqual(forbiddenCall, null, "a call to Math.random during a simulation")
    assertEqual(
      spied,
      hash,
      "a simulation while Date.now, performance.now and Math.random always return the same value: hash",
    )
  })

  test("9e.3", "a ten-minute run under light load has no violations", { rules: [17, 18], timeFactor: 10 }, () => {
    const options = {
      seed: 1,
      servers: 3,
      duration: 600_000,
      node: raft,
      workload: { clients: 1, think: between(2_000, 4_000) },
      properties,
    }
    const { violation, statistics } = project.simulate(options)
    assertEqual(
      violation,
      null,
      "three servers for ten minutes, one client that thinks for 2 to 4 s (seed 1): violation",
    )
    assertTrue(statistics.operations.answered > 100, {
      scenario: "ten minutes, one client",
      expected: "about 200 replies",
      got: String(statistics.operations.answered),
    })
  })

  test(
    "9e.4",
    "a correct Raft passes despite all kinds of faults (the reference Raft)",
    { rules: [18], timeFactor: 5 },
    () => {
      assertPassesWithFaults({ what: "the reference Raft", raft })
    },
  )

  test("9e.5", "a correct Raft passes despite all kinds of faults (variant 1)", { rules: [18], timeFactor: 5 }, () => {
    assertPassesWithFaults(mutant("at-the-heartbeat"))
  })

  test("9e.6", "a correct Raft passes despite all kinds of faults (variant 2)", { rules: [18], timeFactor: 5 }, () => {
    assertPassesWithFaults(mutant("no-op"))
  })

  test("9e.7", "a cluster that mixes correct Raft implementations passes", { rules: [6, 18], timeFactor: 5 }, () => {
    const mixed = (id: string): Raft => {
      if (id === "n1") return raft
      const variant = id === "n2" ? variants[0] : variants[1]
      return variant?.raft ?? raft
    }

    forSeeds({ first: 1, count: 2 }, (seed) =>
      assertPasses(
        "n1 runs the reference Raft; n2 and n3 run two variants",
        withFaults({ seed, node: mixed, duration: 12_000 }),
      ),
    )
  })

  test("9e.8", "a planted bug is found: propose-old-term", { rules: [19], timeFactor: 5 }, () => {
    assertBugIsFound(mutant("propose-old-term"))
  })

  test("9e.9", "a planted bug is found: follower-takes-commands", { rules: [19], timeFactor: 5 }, () => {
    assertBugIsFound(mutant("follower-takes-commands"))
  })

  test("9e.10", "a planted bug is found: sends-from-prev", { rules: [19], timeFactor: 5 }, () => {
    assertBugIsFound(mutant("sends-from-prev"))
  })

  test("9e.11", "a planted bug is found: log-gap", { rules: [19], timeFactor: 5 }, () => {
    assertBugIsFound(mutant("log-gap"))
  })

  test("9e.12", "a planted bug is found: apply-skip", { rules: [19], timeFactor: 5 }, () => {
    assertBugIsFound(mutant("apply-skip"))
  })

  test("9e.13", "a planted bug is found: leader-keeps-leading", { rules: [19], timeFactor: 5 }, () => {
    assertBugIsFound(mutant("leader-keeps-leading"))
  })

  test("9e.14", "a planted bug is found: vote-twice", { rules: [19], timeFactor: 5 }, () => {
    assertBugIsFound(mutant("vote-twice"))
  })

  test("9e.15", "a planted bug is found: vote-not-noted", { rules: [19], timeFactor: 5 }, () => {
    assertBugIsFound(mutant("vote-not-noted"))
  })
})

function assertPassesWithFaults({ what, raft: right }: DescribedRaft): void {
  forSeeds({ first: 1, count: 3 }, (seed) => {
    const { statistics } = assertPasses(what, withFaults({ seed, node: right, duration: 12_000 }))
    assertTrue(statistics.operations.answered > 10, {
      scenario: `${what}, seed ${seed}`,
      expected: "many replies",
      got: show(statistics.operations),
    })
  })
}

function assertBugIsFound({ what, raft: wrong }: DescribedRaft): void {
  for (let seed = 1; seed <= 40; seed++) {
    const { violation, history } = project.simulate(withFaults({ seed, node: wrong, duration: 8_000 }))
    if (violation !== null || !checkLinearizable(history).linearizable) return
  }
  assertTrue(false, {
    scenario: `the reference Raft with a bug: ${what}; 40 runs of 8 s, seeds 1 to 40`,
    expected: "a violation",
    got: "none",
  })
}
