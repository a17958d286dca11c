/** Tests that the student's fuzzer makes schedules that are varied enough to find planted bugs. */
import { test, citing, fail, group, assertMatches, assertEqual, remark } from "#suite"
import type { Action } from "../../projects/08-testing/contract.ts"
import { servers } from "../support/raft/build.ts"
import { figure3, replay } from "../support/reference.ts"
import { withStepCallback } from "../support/protocols/toy-protocol.ts"
import { sometimesNames, stateProperty } from "../support/protocols/toy-properties.ts"
import { affectedServer, project } from "./support/project.ts"
import { referenceRaft } from "../support/protocols/rafts.ts"
import { canonicalJson } from "./support/format.ts"
import { figure8, watchedFigure8 } from "./support/figure-8.ts"
import { count } from "../../workshop/lib/text/style.ts"
import {
  assertFinds,
  assertFindsBug,
  assertGenuine,
  formatOptions,
  planted,
  assertReplayable,
  searchToLastTransition,
} from "./support/searches.ts"

/**
 * A property that is broken once entries have been committed in two terms. Used to test whether the fuzzer gets that
 * far.
 */
const oneCommitTerm = stateProperty("all entries are committed in one term", ({ history: { committed } }) =>
  committed.some(({ by }) => by !== committed[0]?.by) ? "two terms" : null,
)

/** The long searches begin with this check, since a fuzzer that fails it would search for minutes in vain. */
function assertCommitsInTwoTerms(n: number): void {
  citing([25], () => {
    assertFinds("a correct Raft, and a property that is broken once entries are committed in two terms", {
      raft: referenceRaft,
      servers: n,
      seed: 1,
      schedules: 300,
      properties: [oneCommitTerm],
    })
  })
}

/** The possible actions in the schedule that the fuzzer makes from this seed, for a correct Raft of `n` servers. */
function actionsOf(n: number, seed: number): readonly Action[] {
  const { found } = searchToLastTransition({ raft: referenceRaft, servers: n, seed, schedules: 1 }).stopped
  return found ? replay(referenceRaft, found.schedule, []).schedule.actions : []
}

/**
 * Checks that the fuzzer's schedules contain each kind of action in `names` for each of the `n` servers. `nameOf` gives
 * an action's kind.
 */
function assertOnEveryServer(n: number, names: readonly string[], nameOf: (action: Action) => string): void {
  const missing = new Set(names.flatMap((name) => servers(n).map((id) => `${name} ${id}`)))

  for (let seed = 1; seed <= 300 && missing.size > 0; seed++) {
    for (const action of actionsOf(n, seed)) missing.delete(`${nameOf(action)} ${affectedServer(action)}`)
  }

  const scenario = `300 searches of one schedule each, on ${n} servers with a correct Raft`
  assertEqual([...missing], [], `${scenario}: what never happened`)
}

// The weights give the two longest searches different processes.
group("8d", "The mix of faults", { timeFactor: 6 }, () => {
  test("8d.1", "different seeds give different schedules", { rules: [20, 25] }, () => {
    /**
     * What happens in the second half of each schedule, as text. Schedules must differ in more than their first
     * command.
     */
    const secondHalves = ({ seed, schedules }: { seed: number; schedules: number }): readonly string[] => {
      const eventsBySchedule: string[][] = [[]]
      const raft = withStepCallback(referenceRaft, ({ type }, { id }) => eventsBySchedule.at(-1)?.push(`${type} ${id}`))
      const onProgress = () => eventsBySchedule.push([])
      project.search({ raft, servers: 3, seed, schedules, actions: 60, onProgress })
      return eventsBySchedule.slice(0, schedules).map((events) => events.slice(events.length / 2).join())
    }

    const single = [1, 2, 3, 4, 5, 6].flatMap((seed) => secondHalves({ seed, schedules: 1 }))
    assertEqual(
      new Set(single).size,
      6,
      "six searches of one schedule each, with seeds 1 to 6: the number of distinct schedules",
    )
    assertEqual(
      new Set(secondHalves({ seed: 1, schedules: 6 })).size,
      6,
      "a search of six schedules: the number of distinct ones",
    )
  })

  test("8d.2", "every kind of action occurs on every server", { rules: [25] }, () => {
    const types = ["timeout", "heartbeat", "propose", "crash", "deliver", "duplicate", "drop"]
    for (const n of [3, 5]) assertOnEveryServer(n, types, ({ type }) => type)
  })

  test("8d.3", "messages of all four types arrive at every server", { rules: [25] }, () => {
    const types = ["AppendEntries", "AppendEntriesResponse", "RequestVote", "RequestVoteResponse"]
    assertOnEveryServer(3, types, (action) => (action.type === "deliver" ? action.message.type : ""))
  })

  test(
    "8d.4",
    "with a correct Raft, leaders are elected and entries are committed in two terms",
    { rules: [23, 25] },
    () => {
      for (const n of [3, 5]) {
        assertCommitsInTwoTerms(n)

        let missing: readonly string[] = sometimesNames
        for (const most of [40, 300]) {
          if (missing.length === 0) continue // for most projects, 40 schedules are enough
          const { found, never, schedules } = project.search({
            raft: referenceRaft,
            servers: n,
            seed: 1,
            schedules: most,
          })
          const scenario = `a search of ${most} schedules on ${n} servers with a correct Raft`
          assertMatches({ found, schedules }, { found: null, schedules: most }, scenario)
          missing = sometimesNames.filter((name) => never.includes(name))
        }
        assertEqual(missing, [], `a search of 300 schedules on ${n} servers with a correct Raft: \`never\``)
      }
    },
  )

  test(
    "8d.5",
    "a failing schedule can be replayed and ends with the violation",
    { rules: [21, 25], timeFactor: 40, weight: 45 },
    () => {
      assertCommitsInTwoTerms(3)

      // Only 8d.7 waits for a bug that is hard to find, and reports it if it is missed.
      for (const { what, raft, servers } of planted) {
        const options = { raft, servers, seed: 300, schedules: 100, properties: figure3 }
        const { found } = project.search(options)
        if (!found) continue

        const scenario = `${what}\n${formatOptions(options)}`
        assertGenuine(found, options, scenario)
        assertReplayable(raft, found, scenario)
      }
    },
  )

  // A search that finds nothing takes several seconds. On a busy machine, a shorter time limit would cause it to be
  // interrupted and restarted.
  test(
    "8d.6",
    "Figure 8 is found within 20,000 schedules (3 servers)",
    { rules: [26], timeFactor: 40, weight: 80, points: 3 },
    () => {
      const searched = assertFindsBug({ ...figure8, ...watchedFigure8() }, { seed: 1, schedules: 20_000 })

      remark(
        `Your search needed ${count(searched.schedules, "schedule")} to find Figure 8. ` +
          "That varies with the seed: ours needs about 400 on average, and one that is aimed as in step 7 needs fewer.",
      )
    },
  )

  test(
    "8d.7",
    "each of sixteen other bugs is found within 10,000 schedules",
    { rules: [25, 26], expensive: true, timeFactor: 40, weight: 70, points: 2 },
    () => {
      assertCommitsInTwoTerms(3)

      for (const bug of planted) assertFindsBug(bug, { seed: 12, schedules: 10_000 })
    },
  )

  test("8d.8", "a schedule proposes different commands", { rules: [25] }, () => {
    for (let seed = 1; seed <= 100; seed++) {
      const proposals = actionsOf(3, seed).filter((action) => action.type === "propose")
      const commands = new Set(proposals.map(({ command }) => canonicalJson(command)))
      if (commands.size > 1) return
    }

    fail("wrong-result", "no schedule proposes two different commands", {
      scenario: "100 searches of one schedule each, on 3 servers with a correct Raft",
    })
  })
})
