import { check, forSeeds, group, same } from "#suite"
import type { ExhaustProgress } from "../../projects/08-testing/contract.ts"
import { exhaust } from "../raft/reference.ts"
import { exhaustRow, exhaustRows, formatSearch } from "./exhaust-rows.ts"
import { lawsOf, sometimesNames } from "./laws.ts"
import { project } from "./project.ts"
import { protocolOf } from "./protocols.ts"

group("8f", "Exhaust", { timeFactor: 8 }, () => {
  exhaustRows(`
    8f.1 [33] for servers that only count their timeouts, all states up to the term bound are found
      clocks | servers 1, terms 0, symmetry false | states 1, depth 0
      clocks | servers 1, terms 5, symmetry false | states 6, depth 5
      clocks | servers 2, terms 1, symmetry false | states 4, depth 2
      clocks | servers 2, terms 3, symmetry false | states 16, depth 6
      clocks | servers 3, terms 4, symmetry false | states 125, depth 12

    8f.2 [33] proposals are limited by \`entries\` and always use the same command
      commandLoggers | servers 1, entries 0, symmetry false | states 1, depth 0
      commandLoggers | servers 1, entries 4, symmetry false | states 5, depth 4
      commandLoggers | servers 2, entries 3, symmetry false | states 16, depth 6
      commandLoggers | servers 3, entries 1, symmetry false | states 8, depth 3

    8f.3 [33] any server can have a heartbeat timeout at any time
      counters 4 | servers 1                                 | states 5, depth 4
      counters 4 | servers 2, symmetry false                 | states 25, depth 8
      rings 6    | servers 2, symmetry false                 | states 36, depth 10
      idlers     | servers 3, terms 3, entries 3, messages 3 | states 1, depth 0
  `)

  exhaustRows(
    `
    8f.4 [33 34] messages are delivered, lost or duplicated; a message that is sent twice has only one copy in flight
      callers  | servers 2, terms 1, messages 1, symmetry false | states 21, depth 4
      callers  | servers 2, terms 2, messages 2, symmetry false | states 137, depth 8
      relays 3 | servers 2, messages 2, symmetry false          | states 22, depth 6
      relays 3 | servers 3, messages 2, symmetry false          | states 46, depth 6
      pollers  | servers 2, messages 3, symmetry false          | states 96, depth 6

    8f.5 [33] moves that would put too many different messages in flight are skipped
      callers    | servers 3, terms 2, messages 1                 | states 1, depth 0
      callers    | servers 2, terms 3, messages 0                 | states 1, depth 0
      callers    | servers 3, terms 1, messages 2, symmetry false | states 1025, depth 9
      pingPong 4 | servers 2, messages 1, symmetry false          | states 21, depth 5
      pingPong 4 | servers 2, messages 2, symmetry false          | states 210, depth 10
      pingPong 4 | servers 2, messages 3, symmetry false          | states 941, depth 11

    8f.6 [33 34] servers crash at most \`crashes\` times in total; the number of crashes left is part of the state
      counters 3 | servers 2, crashes 1, symmetry false                        | states 32
      counters 3 | servers 2, crashes 2, symmetry false                        | states 48
      callers    | servers 2, terms 2, messages 2, crashes 1, symmetry false   | depth 9
      counters 3 | servers 2, crashes 1, symmetry true false, check never-back | actions 2

    8f.7 [34] the history is part of the state
      roleTogglers | servers 1                 | states 3, depth 2
      roleTogglers | servers 2, symmetry false | states 9, depth 3
      roleTogglers | servers 3, symmetry false | states 25, depth 4

    8f.8 [34] order does not matter in lists of servers, but it does in other lists
      callers        | servers 3, terms 1, messages 2, symmetry false | states 1025, depth 9
      timeoutLoggers | servers 1, terms 1                             | states 15, depth 3

    8f.9 [34] the count is exact even with a hundred thousand states
      clocks | servers 6, terms 6, symmetry false | states 117649, depth 36
  `,
  )

  exhaustRows(
    `
    8f.10 [33 34 35 36 39] states, distances and violations are correct for random protocols
      random 54  | servers 2, terms 1, entries 1, messages 2, crashes 1, check steps-back all-lead | states 855, depth 11, never steps-back all-lead
      random 54  | servers 2, terms 1, entries 1, messages 2, crashes 1, symmetry false            | states 1667, depth 11
      random 57  | servers 2, terms 1, entries 1, messages 2, crashes 1, check steps-back all-lead | states 516, depth 8, never steps-back
      random 57  | servers 2, terms 1, entries 1, messages 2, crashes 1, symmetry false            | states 1024, depth 8
      random 11  | servers 2, terms 1, entries 1, messages 2                                       | states 311, depth 9
      random 11  | servers 2, terms 1, entries 1, messages 2, symmetry false                       | states 597, depth 9
      random 73  | servers 2, terms 1, entries 1, messages 2                                       | states 147, depth 8
      random 73  | servers 2, terms 1, entries 1, messages 2, symmetry false                       | states 278, depth 8
      random 28  | servers 3, terms 1, messages 1                                                  | states 66, depth 9
      random 28  | servers 3, terms 1, messages 1, symmetry false                                  | states 340, depth 9
      random 91  | servers 3, terms 1, messages 1, check steps-back all-lead                       | states 127, depth 12, never steps-back
      random 91  | servers 3, terms 1, messages 1, symmetry false                                  | states 649, depth 12
      random 9   | servers 2, terms 1, entries 1, messages 2, crashes 1, symmetry true false, check no-noted-leader | actions 5
      random 113 | servers 2, terms 1, entries 1, messages 2, symmetry true false, check no-noted-leader            | actions 9
      random 18  | servers 3, terms 1, messages 2, symmetry true false, check no-noted-leader                       | actions 5
      random 35  | servers 3, terms 1, messages 2, symmetry true false, check no-noted-leader                       | actions 6

    8f.11 [33 34 35] the number of states and the depth are correct for our Raft
      correct | servers 2, terms 2, entries 1, messages 2                                      | states 1718, depth 18
      correct | servers 2, terms 2, entries 1, messages 2, symmetry false                      | states 3429, depth 18
      correct | servers 2, terms 2, entries 2, messages 1, check figure-3                      | states 506, depth 19
      correct | servers 2, terms 2, entries 2, messages 1, symmetry false, check figure-3      | states 1009, depth 19

    8f.12 [35] symmetry: states that differ only in the servers' names count as one
      clocks  | servers 2, terms 3                                  | states 10, depth 6
      clocks  | servers 3, terms 3                                  | states 20, depth 9
      clocks  | servers 3, terms 3, symmetry true                   | states 20, depth 9
      clocks  | servers 4, terms 3                                  | states 35, depth 12
      pollers | servers 3, messages 2                               | states 2874, depth 16
      pollers | servers 3, messages 2, symmetry false               | states 17010, depth 16
      callers | servers 3, terms 1, messages 2                      | states 185, depth 9
  `,
    { expensive: true },
  )

  exhaustRows(`
    8f.13 [36] the search finds a shortest schedule with a violation
      jumpers | servers 1 2 3, terms 1, symmetry true false, check never-6 | actions 6
      jumpers | servers 1 2 3, terms 1, symmetry true false, check never-8 | actions 4
      jumpers | servers 1 2 3, terms 1, symmetry true false, check never-9 | actions 5
      jumpers | servers 1 2 3, terms 1, symmetry true false, check never-1 | actions 1
      jumpers | servers 2, terms 1, check never-9 never-8                  | actions 4

    8f.14 [33 35 36] the same violation is found with and without symmetry and can be replayed
      vote-twice       | servers 3, terms 1, messages 3, symmetry true false, check figure-3            | actions 9
      vote-twice       | servers 3, terms 1, messages 3, check default                                  | actions any
      count-refusals   | servers 3, terms 2, entries 1, messages 2, symmetry true false, check figure-3 | actions 10
      commit-self-only | servers 3, terms 2, entries 1, messages 2, symmetry true false, check figure-3 | actions 13

    8f.15 [36] the violation's description uses the same server names as its schedule
      callers | servers 3, terms 1, messages 4, symmetry true false, check votes-below-2 | actions 4

    8f.16 [37] a step that breaks a property is found even if it leads to a state already visited
      rings 4   | servers 1 2, symmetry true false, check never-back | actions 4
      resetters | servers 2, terms 1, check no-reset-at-2            | actions 3

    8f.17 [36 37] a step that throws is reported
      throwers | servers 2, terms 1, messages 1, symmetry true false | actions 4

    8f.18 [38] in rounds mode, a whole election involving any subset of the other servers is a single move
      callers        | servers 2, terms 1, messages 4, mode rounds, symmetry false                    | states 9, depth 2
      callers        | servers 3, terms 1, messages 6, mode rounds, symmetry false                    | states 125, depth 3
      voteAnnouncers | servers 3, terms 1, messages 8, mode rounds, check votes-below-1               | actions any
      voteAnnouncers | servers 3, terms 1, messages 8, mode rounds, check votes-below-2               | actions any
      voteAnnouncers | servers 3, terms 1, messages 8, mode rounds, check hears-who-won has-two-votes | never hears-who-won

    8f.19 [38] in rounds mode, an exchange with any subset of the others ends when nothing is in flight
      pollers    | servers 2, messages 4, mode rounds, symmetry false                | states 4, depth 2
      pollers    | servers 3, messages 6, mode rounds, symmetry false                | states 64, depth 3
      pingPong 5 | servers 2, messages 4, mode rounds, symmetry false                | states 3, depth 1
      pingPong 5 | servers 2, messages 4, mode rounds, symmetry false, check never-5 | actions 6

    8f.20 [38] in rounds mode, proposals, crashes and events that send nothing are also moves
      clocks         | servers 2, terms 3, messages 2, mode rounds, symmetry false                     | states 16, depth 6
      commandLoggers | servers 2, entries 3, messages 2, mode rounds, symmetry false                   | states 16, depth 6
      counters 4     | servers 2, messages 2, mode rounds, symmetry false                              | states 25, depth 8
      counters 3     | servers 2, messages 2, crashes 1, mode rounds, symmetry false, check never-back | actions 2
      counters 3     | servers 2, messages 2, mode rounds, symmetry false, check never-back            | complete true
  `)

  exhaustRows(
    `
    8f.21 [38] rounds mode finds the Figure 8 bug with 3 servers, 4 terms and 1 entry
      commit-old-term | servers 3, terms 4, entries 1, messages 4, mode rounds, maxStates 400000, check figure-3 | actions any
  `,
    { expensive: true, points: 3 },
  )

  exhaustRows(`
    8f.22 [10 33 38] a correct Raft has no violations, and the search is complete
      correct      | servers 3, terms 2, entries 1, messages 4, mode rounds, check default | complete true
      correct      | servers 3, terms 1, entries 1, messages 2, check default              | complete true
      vote-any-log | servers 3, terms 3, entries 1, messages 4, mode rounds, check default | actions any
  `)

  check("8f.23", [39], "`never` lists the `sometimes` properties that do not hold in any state or step", () => {
    exhaustRow("counters 3 | servers 1 2 3, messages 2, check steps-to-1 steps-to-3 steps-to-4 | never steps-to-4")
    exhaustRow("counters 3 | servers 1 2 3, mode rounds, check steps-to-1 steps-to-3 steps-to-4 | never steps-to-4")
    exhaustRow("counters 3 | servers 1 2 3, mode messages rounds, check reaches-2 reaches-5 | never reaches-5")
    exhaustRow("idlers | servers 2, mode messages rounds, check stands-still | never none")
    const [what, raft] = protocolOf("clocks")
    const options = { raft, bounds: { servers: 2, terms: 1, entries: 0, messages: 0, crashes: 0 } }
    const { never } = project.exhaust(options)
    same(
      sometimesNames.filter((name) => !never.includes(name)),
      [],
      `${what}, so none of them ever leads\n${formatSearch(options)}\n\`sometimes\` properties missing from \`never\``,
    )
  })

  exhaustRows(`
    8f.24 [40] the search stops at \`maxStates\` states and is reported as incomplete
      clocks              | servers 3, terms 4, symmetry false, maxStates 1       | states 1, depth 0, complete false
      clocks              | servers 3, terms 4, symmetry false, maxStates 2 4     | depth 1, complete false
      clocks              | servers 3, terms 4, symmetry false, maxStates 4       | states 4, complete false
      clocks              | servers 3, terms 4, symmetry false, maxStates 5 10    | depth 2, complete false
      clocks              | servers 3, terms 4, symmetry false, maxStates 11      | depth 3, complete false
      clocks              | servers 3, terms 4, symmetry false, maxStates 60      | states 60, complete false
      clocks              | servers 3, terms 4, symmetry false, maxStates 124     | states 124, complete false
      clocks              | servers 3, terms 4, symmetry false, maxStates 125 126 | states 125, complete true
      counters 100        | servers 1, maxStates 10, check never-9                | actions 9
      counters 1000000000 | servers 2, maxStates 500                              | states 500, complete false
  `)

  check("8f.26", [33, 34], "for additional random protocols, the number of states and the depth match ours", () => {
    forSeeds(8600, 8, (seed) => {
      const [what, raft] = protocolOf("random", String(seed))
      const bounds = {
        servers: seed % 4 === 0 ? 3 : 2,
        terms: 1,
        entries: 0,
        messages: seed % 4 === 0 ? 1 : 2,
        crashes: 0,
      }
      const options = { raft, bounds, symmetry: seed % 2 === 0, properties: lawsOf("steps-back") }
      const { states, depth, never } = exhaust(options)
      same(project.exhaust(options), { states, depth, never }, `${what}\n${formatSearch(options)}`)
    })
  })

  check("8f.25", [40], "`onProgress` is called once per depth, with the number of states found so far", () => {
    for (const [name, symmetry, terms, messages, ...levels] of [
      ["clocks", false, 2, 0, 4, 10, 17, 23, 26, 27, 27],
      ["clocks", true, 2, 0, 2, 4, 6, 8, 9, 10, 10],
      ["callers", false, 2, 2, 3, 12, 28, 53, 85, 113, 133, 137, 137],
      ["idlers", true, 0, 0, 1],
    ] as const) {
      const [what, raft] = protocolOf(name)
      const bounds = { servers: messages > 0 ? 2 : 3, terms, entries: 0, messages, crashes: 0 }
      const progress: ExhaustProgress[] = []
      const options = { raft, bounds, symmetry, properties: [] }
      const onProgress = ({ states, depth }: ExhaustProgress) => progress.push({ states, depth })
      const { depth } = project.exhaust({ ...options, onProgress })
      const expected = levels.map((states, i) => ({ states, depth: i }))
      const scenario = `${what}\n${formatSearch(options)}`
      same(progress, expected, `${scenario}\nthe calls to onProgress`)
      same(depth, levels.length - 1, `${scenario}\ndepth`)
    }
  })
})
