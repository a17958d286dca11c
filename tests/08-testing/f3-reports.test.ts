import { check, forSeeds, group, matches, same } from "#suite"
import type { ExhaustProgress } from "../../projects/08-testing/contract.ts"
import { exhaust } from "../raft/reference.ts"
import { expectNoViolation, expectViolation, formatSearch } from "./expect-exhaust.ts"
import { laws, sometimesNames } from "./laws.ts"
import { project } from "./project.ts"
import { protocols } from "./protocols.ts"

group("8f", "Exhaust", { timeFactor: 8 }, () => {
  check("8f.23", [39], "`never` lists the `sometimes` properties that do not hold in any state or step", () => {
    for (const servers of [1, 2, 3]) {
      expectNoViolation(
        protocols.counters(3),
        { servers, messages: 2, properties: [laws.stepsTo(1), laws.stepsTo(3), laws.stepsTo(4)] },
        { never: ["steps-to-4"] },
      )
    }
    for (const servers of [1, 2, 3]) {
      expectNoViolation(
        protocols.counters(3),
        { servers, mode: "rounds", properties: [laws.stepsTo(1), laws.stepsTo(3), laws.stepsTo(4)] },
        { never: ["steps-to-4"] },
      )
    }
    for (const servers of [1, 2, 3]) {
      for (const mode of ["messages", "rounds"] as const) {
        expectNoViolation(
          protocols.counters(3),
          { servers, mode, properties: [laws.reaches(2), laws.reaches(5)] },
          { never: ["reaches-5"] },
        )
      }
    }
    for (const mode of ["messages", "rounds"] as const) {
      expectNoViolation(protocols.idlers, { servers: 2, mode, properties: [laws.standsStill] }, { never: [] })
    }
    const { what, raft } = protocols.clocks
    const options = { raft, bounds: { servers: 2, terms: 1, entries: 0, messages: 0, crashes: 0 } }
    const { never } = project.exhaust(options)
    same(
      sometimesNames.filter((name) => !never.includes(name)),
      [],
      `${what}, so none of them ever leads\n${formatSearch(options)}\n\`sometimes\` properties missing from \`never\``,
    )
  })

  check("8f.24", [40], "the search stops at `maxStates` states and is reported as incomplete", () => {
    expectNoViolation(
      protocols.clocks,
      { servers: 3, terms: 4, symmetry: false, maxStates: 1 },
      { states: 1, depth: 0, complete: false },
    )
    for (const maxStates of [2, 4]) {
      expectNoViolation(
        protocols.clocks,
        { servers: 3, terms: 4, symmetry: false, maxStates },
        { depth: 1, complete: false },
      )
    }
    expectNoViolation(
      protocols.clocks,
      { servers: 3, terms: 4, symmetry: false, maxStates: 4 },
      { states: 4, complete: false },
    )
    for (const maxStates of [5, 10]) {
      expectNoViolation(
        protocols.clocks,
        { servers: 3, terms: 4, symmetry: false, maxStates },
        { depth: 2, complete: false },
      )
    }
    expectNoViolation(
      protocols.clocks,
      { servers: 3, terms: 4, symmetry: false, maxStates: 11 },
      { depth: 3, complete: false },
    )
    expectNoViolation(
      protocols.clocks,
      { servers: 3, terms: 4, symmetry: false, maxStates: 60 },
      { states: 60, complete: false },
    )
    expectNoViolation(
      protocols.clocks,
      { servers: 3, terms: 4, symmetry: false, maxStates: 124 },
      { states: 124, complete: false },
    )
    for (const maxStates of [125, 126]) {
      expectNoViolation(
        protocols.clocks,
        { servers: 3, terms: 4, symmetry: false, maxStates },
        { states: 125, complete: true },
      )
    }
    expectViolation(protocols.counters(100), { servers: 1, maxStates: 10, properties: [laws.never(9)] }, { actions: 9 })
    expectNoViolation(protocols.counters(1000000000), { servers: 2, maxStates: 500 }, { states: 500, complete: false })
  })

  check("8f.26", [33, 34], "for additional random protocols, the number of states and the depth match ours", () => {
    forSeeds(8600, 8, (seed) => {
      const { what, raft } = protocols.random(seed)
      const bounds = {
        servers: seed % 4 === 0 ? 3 : 2,
        terms: 1,
        entries: 0,
        messages: seed % 4 === 0 ? 1 : 2,
        crashes: 0,
      }
      const options = { raft, bounds, symmetry: seed % 2 === 0, properties: [laws.stepsBack] }
      const { states, depth, never } = exhaust(options)
      matches(project.exhaust(options), { states, depth, never }, `${what}\n${formatSearch(options)}`)
    })
  })

  check("8f.25", [40], "`onProgress` is called once per depth, with the number of states found so far", () => {
    for (const [name, symmetry, terms, messages, ...levels] of [
      ["clocks", false, 2, 0, 4, 10, 17, 23, 26, 27, 27],
      ["clocks", true, 2, 0, 2, 4, 6, 8, 9, 10, 10],
      ["callers", false, 2, 2, 3, 12, 28, 53, 85, 113, 133, 137, 137],
      ["idlers", true, 0, 0, 1],
    ] as const) {
      const { what, raft } = protocols[name]
      const bounds = { servers: messages > 0 ? 2 : 3, terms, entries: 0, messages, crashes: 0 }
      const progress: ExhaustProgress[] = []
      const options = { raft, bounds, symmetry, properties: [] }
      const onProgress = ({ states, depth }: ExhaustProgress) => progress.push({ states, depth })
      const { depth } = project.exhaust({ ...options, onProgress })
      const expected = levels.map((states, i) => ({ states, depth: i }))
      const scenario = `${what}\n${formatSearch(options)}`
      matches(progress, expected, `${scenario}\nthe calls to onProgress`)
      same(depth, levels.length - 1, `${scenario}\ndepth`)
    }
  })
})
