/** Tests of `search`, the student's fuzzer, which runs random schedules until a property is violated. */
import { test, group, assertTrue, assertMatches, assertThrows, assertEqual } from "#suite"
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Found, Transition, SearchOptions, SearchProgress } from "../../projects/08-testing/contract.ts"
import { figure3, lastIndex } from "../support/reference.ts"
import { withStepCallback } from "../support/protocols/toy-protocol.ts"
import { reloadProject } from "../../workshop/test-runner/suite/load-project.ts"
import { happens, noServer, observer, sometimesNames, throwingProperty } from "../support/protocols/toy-properties.ts"
import { project } from "./support/project.ts"
import { referenceRaft } from "../support/protocols/rafts.ts"
import { failingRestart, timeoutCounters } from "./support/toy-protocols.ts"
import { assertFinds, formatOptions, quickBugs, assertReplayable, searchToLastTransition } from "./support/searches.ts"

group("8c", "The fuzzer", { timeFactor: 6 }, () => {
  test("8c.1", "the same options give the same result", { rules: [20] }, async () => {
    const all = quickBugs.flatMap(({ what, raft, servers }) =>
      [1, 77].map((seed) => ({ what, options: { raft, servers, seed, schedules: 300, properties: figure3 } })),
    )
    const searches = [
      ...all,
      { what: "a correct Raft", options: { raft: referenceRaft, servers: 3, seed: 9, schedules: 4 } },
    ]
    const first = searches.map(({ what, options }) => ({ what, options, searched: project.search(options) }))

    await reloadProject() // so that the project cannot reuse its earlier results
    for (const { what, options, searched } of first.reverse()) {
      assertMatches(
        project.search(options),
        searched,
        `${what}\n${formatOptions(options)}, repeated after other searches`,
      )
    }
  })

  test(
    "8c.2",
    "a search starting from `found.seed` finds the same violation in its first schedule",
    { rules: [20] },
    async () => {
      for (const { what, raft, servers } of quickBugs) {
        for (const seed of [1, 4000]) {
          const options = { raft, servers, seed, schedules: 5000, properties: figure3 }
          const { found, searched, scenario } = assertFinds(what, options)
          const { schedules } = searched
          assertEqual(found.seed, seed + schedules - 1, `${scenario}\nthe seed of the last schedule that was tried`)

          await reloadProject()
          const again = (more: Partial<SearchOptions>) => project.search({ ...options, ...more }).found
          const first = again({ seed: found.seed, schedules: 1 })
          assertMatches(first, found, `${scenario}\none schedule, with found.seed`)
          if (schedules === 1) continue

          assertEqual(
            again({ schedules: schedules - 1 }),
            null,
            `${scenario}\nthe first search, with one schedule fewer`,
          )
          assertMatches(again({ seed: seed + 1 }), found, `${scenario}\na search starting one seed later`)
        }
      }
    },
  )

  test("8c.3", "a schedule can be written to a file, read back, and replayed", { rules: [21] }, () => {
    for (const { what, raft, servers } of quickBugs) {
      const { found, scenario } = assertFinds(what, { raft, servers, seed: 31, schedules: 5000, properties: figure3 })
      assertReplayable(raft, JSON.parse(JSON.stringify(found)) as Found, `${scenario}\nsaved to a file and read back`)
    }
  })

  test("8c.4", "a search tries at most `schedules` schedules of at most `actions` actions", { rules: [22] }, () => {
    const limits = [
      { schedules: 1, actions: 1 },
      { schedules: 4, actions: 7 },
      { schedules: 9, actions: 40 },
    ]
    const protocols = [
      { what: "a correct Raft", raft: referenceRaft },
      { what: "servers that count their timeouts and send nothing", raft: timeoutCounters },
    ]

    for (const { what, raft } of protocols) {
      for (const limit of limits) {
        let transitions = 0
        const options = { raft, servers: 3, seed: 1, ...limit, properties: [observer(() => transitions++)] }
        const { searched, lengths } = searchWithProgress(options)
        const scenario = `${what}\n${formatOptions(options)}`
        assertEqual(searched.schedules, limit.schedules, `${scenario}\nschedules`)

        const isFine = lengths.every((length) => length > 0 && length <= limit.actions)
        const most = `1 to ${limit.actions} each`
        assertTrue(isFine, {
          scenario: `${scenario}\nactions in each schedule, according to onProgress`,
          expected: most,
          got: lengths.join(", "),
        })

        // Dropping a message counts as an action, but no properties are checked afterwards.
        const { actions } = searched
        const agree = raft === referenceRaft ? actions >= transitions : actions === transitions
        const expected = raft === referenceRaft ? `${transitions}, or more if messages were lost` : String(transitions)
        assertTrue(agree, {
          scenario: `${scenario}\nactions, and how many times a property was checked`,
          expected,
          got: String(actions),
        })
      }
    }
  })

  test("8c.5", "`onProgress` is called after every schedule, with the totals so far", { rules: [21, 22] }, () => {
    const options = { raft: referenceRaft, servers: 3, seed: 7, schedules: 12, actions: 30 }
    const searches = [{ what: "a correct Raft", ...options }, ...quickBugs.map(searchFor)]

    for (const { what, ...search } of searches) {
      const { searched, progress, lengths } = searchWithProgress(search)
      const { schedules, actions, found } = searched
      const scenario = `${what}\n${formatOptions(search)}`
      const counts = Array.from({ length: schedules }, (_, i) => ({ schedules: i + 1 }))
      assertMatches(progress, counts, `${scenario}: \`schedules\` in the calls to onProgress`)
      assertEqual(progress.at(-1)?.actions, actions, `${scenario}: \`actions\` in the last call, and in the result`)
      if (found) assertEqual(lengths.at(-1), found.schedule.actions.length, `${scenario}: actions in the last schedule`)
    }

    // Check that `actions` also counts dropped messages, which cause no transition. Run each schedule twice: to its
    // end, and with a property that stops it at its last transition. The second run cannot have more actions than the
    // first.
    for (let seed = 1; seed <= 9; seed++) {
      const one = { ...options, seed, schedules: 1 }
      const { whole, stopped } = searchToLastTransition(one)
      assertEqual(
        stopped.found?.schedule.actions.length,
        stopped.actions,
        `a correct Raft, and a property that its last step breaks\n${formatOptions(one)}: the length of \`found.schedule\`, compared with \`actions\``,
      )
      assertTrue(stopped.actions <= whole.actions, {
        scenario: `a correct Raft\n${formatOptions(one)}: actions`,
        expected: `${stopped.actions} or more`,
        got: String(whole.actions),
      })
    }
  })

  test("8c.6", "the first violation ends the search, however late it occurs", { rules: [21, 22] }, () => {
    const milestones = [1, 3, 6, 9, 12, 15].flatMap((n) => [
      { what: `term ${n}`, hasReached: ({ currentTerm }: RaftNode) => currentTerm >= n },
      { what: `entry ${n}`, hasReached: ({ log }: RaftNode) => log.entries.length >= n },
    ])

    for (const { what, hasReached } of milestones) {
      let isReached = false
      const raft = withStepCallback(referenceRaft, (_event, _before, after) => {
        isReached ||= hasReached(after)
      })

      const options = { raft, servers: 3, seed: 4, schedules: 40, properties: [noServer(`no ${what}`, hasReached)] }
      const { found } = project.search(options)
      if (found || isReached) {
        assertFinds(`a correct Raft, in which a server reaches ${what}`, options)
      }
    }
  })

  test(
    "8c.7",
    "by default, a search checks `properties` in 1,000 schedules of up to 250 actions",
    { rules: [22] },
    () => {
      // `timeoutCounters` is the fastest protocol, which matters for 1,000 schedules.
      const { searched, lengths } = searchWithProgress({ raft: timeoutCounters, servers: 1, seed: 1 })
      const scenario = "a server that counts its timeouts; a search with default options"
      assertEqual(searched.schedules, 1000, `${scenario}: schedules`)

      const longest = Math.max(...lengths)
      assertTrue(longest <= 250 && longest > 125, {
        scenario: `${scenario}: actions in the longest schedule`,
        expected: "250",
        got: String(longest),
      })

      for (const { what, raft } of quickBugs) {
        const { found } = project.search({ raft, servers: 3, seed: 12 })
        assertTrue(found !== null, {
          scenario: `${what}; a search with default options`,
          expected: "a violation",
          got: "none",
        })
        const explicit = project.search({ raft, servers: 3, seed: 12, properties: project.properties })
        assertEqual(found, explicit.found, `${what}; a search with and without \`properties\``)
      }
    },
  )

  test(
    "8c.8",
    "`never` lists the `sometimes` properties that never held during the search",
    { rules: [23], points: 0 },
    () => {
      const isCrash = ({ before, after, effects }: Transition) =>
        before.role === "leader" &&
        after.role === "follower" &&
        effects.length === 0 &&
        before.currentTerm === after.currentTerm

      const conditions: readonly (readonly [string, (transition: Transition) => boolean])[] = [
        ["term 4", ({ after }) => after.currentTerm >= 4],
        ["term 9", ({ after }) => after.currentTerm >= 9],
        ["term 14", ({ after }) => after.currentTerm >= 14],
        ["n3 leads term 1", ({ history }) => history.leaders[1] === "n3"],
        ["n2 leads term 2", ({ history }) => history.leaders[2] === "n2"],
        ["two leaders at once", ({ nodes }) => nodes.filter(({ role }) => role === "leader").length > 1],
        ["a log of 8", ({ after }) => lastIndex(after.log) >= 8],
        ["five committed", ({ history }) => history.committed.length >= 5],
        ["a leader crashes", isCrash],
        ["term minus one", ({ after }) => after.currentTerm === -1],
      ]
      const rare = conditions.map(([name, condition], i) => happens(name, i % 2 === 0 ? "step" : "state", condition))

      for (let seed = 1; seed <= 16; seed++) {
        const missing = new Map(conditions)
        const watch = observer((transition) => {
          for (const [name, condition] of missing) {
            if (condition(transition)) missing.delete(name)
          }
        })

        const options = { raft: referenceRaft, servers: 3, seed, schedules: 1 + (seed % 5), actions: 90 }
        const { never } = project.search({ ...options, properties: [watch, ...rare] })
        assertEqual(
          never.toSorted(),
          [...missing.keys()].toSorted(),
          `a correct Raft\n${formatOptions(options)}: \`never\``,
        )
      }

      const { never } = project.search({ raft: timeoutCounters, servers: 2, seed: 1, schedules: 3 })
      const missing = sometimesNames.filter((name) => never.includes(name))
      assertEqual(missing, sometimesNames, "a protocol without leaders: the `sometimes` properties listed in `never`")

      const properties = [noServer("always broken", () => true), happens("impossible", "step", () => false)]
      const failed = project.search({ raft: timeoutCounters, servers: 2, seed: 1, schedules: 1, properties })
      assertEqual(failed.never, ["impossible"], 'a search that finds a violation before "impossible" has held: `never`')

      const bothAtOnce = [noServer("always broken", () => true), happens("always holds", "step", () => true)]
      const stopped = project.search({
        raft: timeoutCounters,
        servers: 2,
        seed: 1,
        schedules: 1,
        properties: bothAtOnce,
      })
      assertEqual(
        stopped.never,
        [],
        'a search whose first transition is a violation, and "always holds" there: `never`',
      )
    },
  )

  test("8c.9", "a step that throws is reported", { rules: [24], points: 0 }, () => {
    const throwConditions: readonly { what: string; shouldThrow: (node: RaftNode, type: string) => boolean }[] = [
      {
        what: "starts an election in term 3",
        shouldThrow: (node, type) => node.currentTerm === 2 && type === "electionTimeout",
      },
      {
        what: "receives a proposal as leader",
        shouldThrow: (node, type) => node.role === "leader" && type === "propose",
      },
      { what: "receives a reply to its entries", shouldThrow: (_, type) => type === "AppendEntriesResponse" },
    ]

    for (const { what, shouldThrow } of throwConditions) {
      const raft = withStepCallback(referenceRaft, (event, node) => {
        if (shouldThrow(node, event.type)) throw new RangeError(`unexpected event, ${node.id}`)
      })

      const options = { raft, servers: 3, seed: 1, schedules: 200, properties: figure3 }
      const { found, scenario } = assertFinds(`a Raft whose step throws when a server ${what}`, options)
      assertEqual(found.violation.property, "step throws", `${scenario}\nthe violated property`)

      const description = found.violation.what
      assertTrue(description.includes("unexpected event"), {
        scenario: `${scenario}\nwhat`,
        expected: 'the error message, "unexpected event"',
        got: description,
      })
    }
  })

  test("8c.10", "an error that does not come from `step` is rethrown", { rules: [24], points: 0 }, () => {
    // The first schedule may have no crash. The error then comes when the second one begins.
    for (let seed = 1; seed <= 10; seed++) {
      const search = () =>
        project.search({ raft: failingRestart(referenceRaft), servers: 3, seed, schedules: 500, properties: [] })
      const scenario = `search with seed ${seed}; after the first step, \`initialNode\` throws a RangeError`
      assertThrows(search, { name: "RangeError", mentions: ["no restart"] }, scenario)
    }

    assertThrows(
      () => project.search({ raft: referenceRaft, servers: 3, seed: 1, schedules: 1, properties: [throwingProperty] }),
      { name: "RangeError", mentions: ["no verdict"] },
      "search of a correct Raft, with a property whose `broken` throws a RangeError",
    )
  })
})

/** The options for a search that finds this planted bug. */
const searchFor = ({ what, raft }: (typeof quickBugs)[number]) => ({
  what,
  raft,
  servers: 3,
  seed: 60,
  schedules: 5000,
})

/** Runs a search and records what it reports to onProgress. */
function searchWithProgress(options: SearchOptions) {
  const progress: SearchProgress[] = []
  const onProgress = ({ schedules, actions }: SearchProgress) => progress.push({ schedules, actions })
  const searched = project.search({ ...options, onProgress })
  /** The number of actions in each schedule. */
  const lengths = progress.map(({ actions }, i) => actions - (progress[i - 1]?.actions ?? 0))
  return { searched, progress, lengths }
}
