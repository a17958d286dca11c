/** Tests of `shrink`, which removes actions from a failing schedule until every remaining action is needed. */
import { test, forSeeds, group, assertTrue, assertMatches, assertThrows, assertEqual } from "#suite"
import type { Json } from "../../projects/03-planning/contract.ts"
import type { Action, Always, Property, Raft, Schedule } from "../../projects/08-testing/contract.ts"
import { requestVote } from "../support/raft/build.ts"
import { Random } from "../../workshop/lib/random.ts"
import { crash, deliver, drop, duplicate, heartbeat, propose, scheduleOf, timeout } from "./support/actions.ts"
import { figure3, replay } from "../support/reference.ts"
import { noServer, stateProperty } from "../support/protocols/toy-properties.ts"
import { findViolatingSchedule } from "./support/schedules.ts"
import { project } from "./support/project.ts"
import { referenceRaft, raftWithBug, mutantsWithBugs } from "../support/protocols/rafts.ts"
import { toyProtocol } from "../support/protocols/toy-protocol.ts"
import { throwsOnTimeout, heartbeatCounters, commandLoggers } from "./support/toy-protocols.ts"
import { formatAction, formatSchedule } from "./support/format.ts"

const figure8 = await raftWithBug("commit-old-term")

const planted = await mutantsWithBugs([
  "vote-twice",
  "log-gap",
  "rep-match-guess",
  "count-refusals",
  "elected-commits",
  "vote-length-only",
])

/**
 * A property that is broken when a server has counted three heartbeats. Its description includes every server's count,
 * so it changes when actions are removed. `shrink` must therefore compare violations by their property's name.
 */
const atMostTwo = stateProperty("two heartbeats at most", ({ nodes }) => {
  const counts = nodes.map(({ commitIndex }) => commitIndex)
  return Math.max(...counts) >= 3 ? `the servers have counted ${counts.join(", ")}` : null
})

/**
 * Shrinks a schedule. The suite's own replay checks that the same property is broken, and that every action is needed.
 * @returns the shrunk schedule
 */
function assertShrinks(raft: Raft, schedule: Schedule, properties: readonly Property[], description: string): Schedule {
  const whole = replay(raft, schedule, properties)
  if (!whole.violation) throw new Error(`${description}: the schedule breaks nothing`)
  const { property } = whole.violation

  const small = project.shrink(raft, schedule, properties)
  const scenario = `${description}\n${formatSchedule(schedule)}\nwhich breaks "${property}", shrunk to\n${formatSchedule(small)}`
  const again = replay(raft, small, properties)
  assertEqual(small.servers, schedule.servers, `${scenario}\nthe number of servers`)
  assertEqual(again.violation?.property ?? null, property, `${scenario}\nthe property that it breaks`)

  const { length } = again.schedule.actions
  assertEqual(length, small.actions.length, `${scenario}\nhow many actions ran, up to the violation`)

  for (const [i, action] of small.actions.entries()) {
    const without = { ...small, actions: small.actions.toSpliced(i, 1) }
    const isNeeded = replay(raft, without, properties).violation?.property !== property
    assertTrue(isNeeded, {
      scenario,
      expected: "every action to be needed",
      got: `action ${i + 1} is not: ${formatAction(action)}`,
    })
  }
  return small
}

/** Shrinks a schedule that can be shrunk in only one way, and checks that the result is `left`. */
function assertShrinksTo(
  left: readonly Action[],
  raft: Raft,
  schedule: Schedule,
  properties: readonly Property[],
): void {
  const description = `a protocol that breaks: ${properties.map(({ name }) => name).join(", ")}`
  const { actions } = assertShrinks(raft, schedule, properties, description)
  assertMatches(actions, left, `${description}\n${formatSchedule(schedule)}\nthe remaining actions`)
}

/**
 * A property for servers that log commands. It is broken when n1 logs the command "now" and `passes` returns true for
 * the commands that n1 logged earlier. This allows arbitrary dependencies between actions.
 */
function brokenByCommands(passes: (logged: ReadonlySet<Json>) => boolean): Always {
  return noServer("the puzzle", ({ id, log }) => {
    const logged = log.entries.map(({ command }) => command)
    return id === "n1" && logged.at(-1) === "now" && passes(new Set(logged.slice(0, -1)))
  })
}

/** A schedule that proposes these commands to n1, followed by the command "now". */
function proposals(commands: readonly Json[]): Schedule {
  return { servers: 2, actions: [...commands, "now"].map((command) => ({ type: "propose", server: "n1", command })) }
}

const oneTo = (n: number): readonly number[] => Array.from({ length: n }, (_, i) => i + 1)

/** A condition on the commands that a schedule must keep: `a` or `b`, or `a` only with `b`. */
interface Clause {
  readonly a: number
  readonly b: number
  readonly relation: "or" | "only with"
}

function randomClause(random: Random, commands: number): Clause {
  const a = 1 + random.below(commands)
  const b = 1 + random.below(commands)
  return { a, b, relation: random.below(3) === 0 ? "or" : "only with" }
}

function isSatisfied({ a, b, relation }: Clause, logged: ReadonlySet<Json>): boolean {
  if (logged.has(b)) return true
  return relation === "or" ? logged.has(a) : !logged.has(a)
}

group("8e", "Shrinking", () => {
  test("8e.1", "the shrunk schedule breaks the same property as the original", { rules: [27] }, () => {
    const leadsBeforeHeartbeat = toyProtocol(({ commitIndex }, { type }) => {
      if (type === "heartbeatTimeout") return { set: { commitIndex: commitIndex + 1 } }
      return type === "electionTimeout" && commitIndex === 0 ? { set: { role: "leader" } } : undefined
    })

    const noLeader = noServer("no server leads", ({ role }) => role === "leader")
    const actions = [
      heartbeat("n2"),
      timeout("n2"),
      heartbeat("n1"),
      timeout("n2"),
      heartbeat("n1"),
      timeout("n2"),
      heartbeat("n1"),
    ]

    for (const properties of [
      [atMostTwo, noLeader],
      [noLeader, atMostTwo],
    ]) {
      assertShrinksTo(
        [heartbeat("n1"), heartbeat("n1"), heartbeat("n1")],
        leadsBeforeHeartbeat,
        scheduleOf(2, actions),
        properties,
      )
    }
  })

  test("8e.2", "actions unrelated to the violation are removed", { rules: [27, 28] }, () => {
    const idle = [
      heartbeat("n2"),
      propose("n1", "x"),
      heartbeat("n1"),
      propose("n1", "x"),
      heartbeat("n1"),
      heartbeat("n2"),
      timeout("n2"),
      heartbeat("n1"),
    ]
    assertShrinksTo([heartbeat("n1"), heartbeat("n1"), heartbeat("n1")], heartbeatCounters(9), scheduleOf(2, idle), [
      atMostTwo,
    ])
  })

  test("8e.3", "impossible actions and actions after the violation are removed", { rules: [28] }, () => {
    const impossible = [drop(requestVote({ from: "n1", to: "n2", term: 5 }))]
    const twice = [heartbeat("n1"), heartbeat("n1")]
    const schedule = scheduleOf(2, [
      ...impossible,
      ...twice,
      heartbeat("n5"),
      ...twice,
      heartbeat("n2"),
      ...impossible,
      ...twice,
    ])
    assertShrinksTo([...twice, heartbeat("n1")], heartbeatCounters(9), schedule, [atMostTwo])
  })

  test("8e.4", "a schedule in which every action is needed is left unchanged", { rules: [28] }, () => {
    const all = [heartbeat("n2"), heartbeat("n2"), heartbeat("n2")]
    assertShrinksTo(all, heartbeatCounters(9), scheduleOf(2, all), [atMostTwo])

    const one = noServer("no heartbeat at all", ({ commitIndex }) => commitIndex >= 1)
    assertShrinksTo([heartbeat("n1")], heartbeatCounters(9), scheduleOf(1, [heartbeat("n1")]), [one])
  })

  test(
    "8e.5",
    "an action is removed even if it becomes unnecessary only after others are removed",
    { rules: [28] },
    () => {
      const n = 12
      /** Command 1 can always be removed, command 2 only after command 1, and so on. */
      const chain = brokenByCommands((logged) => oneTo(n - 1).every((i) => !logged.has(i) || logged.has(i + 1)))
      const up = oneTo(n)
      const scattered = [12, 1, 11, 2, 10, 3, 9, 4, 8, 5, 7, 6]

      for (const commands of [up, up.toReversed(), scattered, scattered.toReversed()]) {
        const description = `servers that log commands; command k can be omitted only if all lower ones are omitted: ${commands.join(", ")}`
        const small = assertShrinks(commandLoggers, proposals(commands), [chain], description)
        assertEqual(small.actions.length, 1, `${description}\nthe number of remaining actions`)
      }
    },
  )

  test("8e.6", "with random dependencies, every remaining action is needed", { rules: [27, 28], timeFactor: 6 }, () => {
    forSeeds({ first: 850, count: 60 }, (seed) => {
      const random = new Random(seed)
      const n = 4 + random.below(12)
      const clauses = Array.from({ length: n }, () => randomClause(random, n))
      const property = brokenByCommands((logged) => clauses.every((clause) => isSatisfied(clause, logged)))

      const needs = clauses.map(({ a, b, relation }) => `${a} ${relation} ${b}`)
      const commands = oneTo(n).toSorted(() => random.next() - 0.5)
      assertShrinks(
        commandLoggers,
        proposals(commands),
        [property],
        `servers that log commands; needed: ${needs.join(", ")}`,
      )
    })
  })

  test("8e.7", "a schedule whose last step throws can be shrunk", { rules: [27, 28] }, () => {
    const actions = [
      timeout("n1"),
      heartbeat("n2"),
      heartbeat("n1"),
      timeout("n1"),
      heartbeat("n2"),
      heartbeat("n1"),
      heartbeat("n2"),
      timeout("n1"),
    ]
    assertShrinksTo([heartbeat("n1"), heartbeat("n1"), timeout("n1")], throwsOnTimeout, scheduleOf(2, actions), figure3)
  })

  test("8e.8", "a duplicate that is needed for the violation is kept", { rules: [27, 28] }, () => {
    const countsRequests = toyProtocol(({ id, currentTerm, commitIndex }, { type }) => {
      if (type === "electionTimeout" && currentTerm === 0) {
        return { set: { currentTerm: 1 }, send: [requestVote({ from: id, to: "n2", term: 1 })] }
      }
      return type === "RequestVote" ? { set: { commitIndex: commitIndex + 1 } } : undefined
    })

    const message = requestVote({ from: "n1", to: "n2", term: 1 })
    const deliveries = [duplicate(message), crash("n3"), duplicate(message), deliver(message)]

    const small = assertShrinks(
      countsRequests,
      scheduleOf(3, [timeout("n1"), heartbeat("n2"), ...deliveries]),
      [atMostTwo],
      "a message that arrives three times",
    )
    assertEqual(small.actions.length, 4, "a message that arrives three times: the number of remaining actions")
  })

  test("8e.9", "long schedules are fully shrunk", { rules: [27, 28], expensive: true, timeFactor: 10 }, () => {
    for (const { id, raft } of planted) {
      assertShrinks(raft, findViolatingSchedule(raft), figure3, `planted bug: ${id}; a random schedule`)
    }
  })

  test(
    "8e.10",
    "a random schedule with the Figure 8 bug is shrunk",
    { rules: [27, 28], timeFactor: 5, points: 2 },
    () => {
      const schedule = findViolatingSchedule(figure8)
      const small = assertShrinks(
        figure8,
        schedule,
        figure3,
        "planted bug: commits an entry from an older term by counting replicas (Figure 8)",
      )

      const read = JSON.parse(JSON.stringify(schedule)) as Schedule
      assertShrinks(figure8, read, figure3, "Figure 8, with the schedule read from a file")

      const again = assertShrinks(figure8, small, figure3, "Figure 8, shrunk again")
      const most = small.actions.length
      const got = again.actions.length
      assertTrue(got <= most, {
        scenario: "Figure 8, shrunk twice",
        expected: `at most ${most} actions`,
        got: String(got),
      })
    },
  )

  test(
    "8e.11",
    "`shrink` checks `properties` by default and leaves the given schedule unchanged",
    { rules: [27, 28] },
    () => {
      const [first] = planted
      if (!first) return

      const schedule = findViolatingSchedule(first.raft, 2)
      const text = JSON.stringify(schedule)
      const small = project.shrink(first.raft, schedule)
      const label = `planted bug: ${first.id}\n${formatSchedule(schedule)}\nshrunk to\n${formatSchedule(small)}`
      assertEqual(
        small,
        project.shrink(first.raft, schedule, project.properties),
        `${label}\nthe result when \`properties\` is passed explicitly`,
      )

      const { violation } = replay(first.raft, small, project.properties)
      assertTrue(violation !== null, {
        scenario: `${label}\nthe property that it breaks`,
        expected: "one of `properties`",
        got: "none",
      })
      assertEqual(JSON.stringify(schedule), text, `${label}\nthe schedule passed to shrink`)
      assertEqual(project.shrink(first.raft, schedule), small, `${label}\nthe same schedule, shrunk again`)
    },
  )

  test("8e.12", "a schedule that breaks no property is rejected", { rules: [29] }, () => {
    const fine = scheduleOf(3, [heartbeat("n1"), timeout("n2")])
    assertThrows(
      () => project.shrink(referenceRaft, fine),
      { name: "Error" },
      `a correct Raft\n${formatSchedule(fine)}\nshrink`,
    )
    assertThrows(
      () => project.shrink(referenceRaft, { servers: 3, actions: [] }),
      { name: "Error" },
      "an empty schedule: shrink",
    )
    const two = scheduleOf(2, [heartbeat("n1"), heartbeat("n1")])
    const scenario = `servers that count heartbeats; two are allowed\n${formatSchedule(two)}\nshrink`
    assertThrows(() => project.shrink(heartbeatCounters(9), two, [atMostTwo]), { name: "Error" }, scenario)
  })
})
