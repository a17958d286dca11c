// Tests of what else `exhaust` reports: `never`, `complete`, and its progress.
// The shorthand for tests of the model checker is explained in `../support/assert-exhaust.ts`.
import { test, forSeeds, group, assertMatches, assertEqual } from "#suite"
import type { Exhausted, ExhaustProgress } from "../../../projects/08-testing/contract.ts"
import { exhaust } from "../../support/reference.ts"
import { assertNoViolation, assertViolation, formatSearch } from "../support/assert-exhaust.ts"
import { toyProperties, sometimesNames } from "../../support/protocols/toy-properties.ts"
import { project } from "../support/project.ts"
import { protocols } from "../support/protocols.ts"

group("8g", "Model checking", { timeFactor: 8 }, () => {
  test(
    "8g.10",
    "for additional random protocols, the states and the depth match the reference solution's",
    { rules: [33, 34] },
    () => {
      forSeeds({ first: 8600, count: 8 }, (seed) => {
        const { description, raft } = protocols.random(seed)
        const size = seed % 4 === 0 ? { servers: 3, messages: 1 } : { servers: 2, messages: 2 }
        const bounds = { servers: size.servers, terms: 1, entries: 0, messages: size.messages, crashes: 0 }
        const options = { raft, bounds, symmetry: seed % 2 === 0, properties: [toyProperties.stepsBack] }

        const { states, depth, never } = exhaust(options)
        assertMatches(project.exhaust(options), { states, depth, never }, `${description}\n${formatSearch(options)}`)
      })
    },
  )

  test(
    "8g.25",
    "`never` lists the `sometimes` properties that do not hold in any state or step",
    { rules: [39] },
    () => {
      for (const servers of [1, 2, 3]) {
        assertNoViolation(
          protocols.heartbeatCounters(3),
          {
            servers,
            messages: 2,
            properties: [toyProperties.stepsTo(1), toyProperties.stepsTo(3), toyProperties.stepsTo(4)],
          },
          { never: ["steps-to-4"] },
        )
      }

      for (const servers of [1, 2, 3]) {
        assertNoViolation(
          protocols.heartbeatCounters(3),
          {
            servers,
            mode: "rounds",
            properties: [toyProperties.stepsTo(1), toyProperties.stepsTo(3), toyProperties.stepsTo(4)],
          },
          { never: ["steps-to-4"] },
        )
      }

      for (const servers of [1, 2, 3]) {
        for (const mode of ["messages", "rounds"] as const) {
          assertNoViolation(
            protocols.heartbeatCounters(3),
            { servers, mode, properties: [toyProperties.reaches(2), toyProperties.reaches(5)] },
            { never: ["reaches-5"] },
          )
        }
      }

      for (const mode of ["messages", "rounds"] as const) {
        assertNoViolation(
          protocols.idlers,
          { servers: 2, mode, properties: [toyProperties.standsStill] },
          { never: [] },
        )
      }

      const { description, raft } = protocols.timeoutCounters
      const options = { raft, bounds: { servers: 2, terms: 1, entries: 0, messages: 0, crashes: 0 } }
      const { never } = project.exhaust(options)
      assertEqual(
        sometimesNames.filter((name) => !never.includes(name)),
        [],
        `${description}, so none of them ever leads\n${formatSearch(options)}\n\`sometimes\` properties missing from \`never\``,
      )
    },
  )

  test("8g.26", "the search stops at `maxStates` states and is reported as incomplete", { rules: [40] }, () => {
    // Without a limit, this search finds 125 states.
    const assertWithLimit = (maxStates: number, expected: Partial<Exhausted>) =>
      assertNoViolation(protocols.timeoutCounters, { servers: 3, terms: 4, symmetry: false, maxStates }, expected)

    assertWithLimit(1, { states: 1, depth: 0, complete: false })
    assertWithLimit(2, { depth: 1, complete: false })
    assertWithLimit(4, { depth: 1, complete: false })
    assertWithLimit(4, { states: 4, complete: false })
    assertWithLimit(5, { depth: 2, complete: false })
    assertWithLimit(10, { depth: 2, complete: false })
    assertWithLimit(11, { depth: 3, complete: false })
    assertWithLimit(60, { states: 60, complete: false })
    assertWithLimit(124, { states: 124, complete: false })
    assertWithLimit(125, { states: 125, complete: true })
    assertWithLimit(126, { states: 125, complete: true })

    assertViolation(
      protocols.heartbeatCounters(100),
      { servers: 1, maxStates: 10, properties: [toyProperties.never(9)] },
      { actions: 9 },
    )
    assertNoViolation(
      protocols.heartbeatCounters(1000000000),
      { servers: 2, maxStates: 500 },
      { states: 500, complete: false },
    )
  })

  test(
    "8g.27",
    "`onProgress` is called once per depth, with the number of states found so far",
    { rules: [40] },
    () => {
      // `levels` is the number of states found so far, at each depth.
      const { timeoutCounters, voteRequesters, idlers } = protocols
      const cases = [
        { ...timeoutCounters, symmetry: false, servers: 3, terms: 2, messages: 0, levels: [4, 10, 17, 23, 26, 27, 27] },
        { ...timeoutCounters, symmetry: true, servers: 3, terms: 2, messages: 0, levels: [2, 4, 6, 8, 9, 10, 10] },
        {
          ...voteRequesters,
          symmetry: false,
          servers: 2,
          terms: 2,
          messages: 2,
          levels: [3, 12, 28, 53, 85, 113, 133, 137, 137],
        },
        { ...idlers, symmetry: true, servers: 3, terms: 0, messages: 0, levels: [1] },
      ]

      for (const { description, raft, symmetry, servers, terms, messages, levels } of cases) {
        const bounds = { servers, terms, entries: 0, messages, crashes: 0 }
        const progress: ExhaustProgress[] = []
        const options = { raft, bounds, symmetry, properties: [] }
        const onProgress = ({ states, depth }: ExhaustProgress) => progress.push({ states, depth })
        const { depth } = project.exhaust({ ...options, onProgress })

        const expected = levels.map((states, i) => ({ states, depth: i }))
        const scenario = `${description}\n${formatSearch(options)}`
        assertMatches(progress, expected, `${scenario}\nthe calls to onProgress`)
        assertEqual(depth, levels.length - 1, `${scenario}\ndepth`)
      }
    },
  )
})
