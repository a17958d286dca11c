/**
 * Tests of the student's simulated cluster: `begin`, `restart`, `act` and `replay`. A `World` is a state of the whole
 * cluster. `../support/assert-act.ts` explains `assertAct`.
 */
import { test, deepFreeze, forSeeds, group, assertTrue, assertMatches, assertThrows, assertEqual, show } from "#suite"
import type { Acted, Action, Raft, World } from "../../../projects/08-testing/contract.ts"
import { candidate, leader, logOf, requestVote, server, servers, vote } from "../../support/raft/build.ts"
import { formatNode } from "../../support/raft/format.ts"
import { actOrFail, assertAct, formatWorld, worldOf } from "../support/assert-act.ts"
import { crash, deliver, drop, duplicate, heartbeat, propose, scheduleOf, timeout } from "../support/actions.ts"
import { act, begin, replay } from "../../support/reference.ts"
import { noServer } from "../../support/protocols/toy-properties.ts"
import { randomSteps } from "../support/schedules.ts"
import { project } from "../support/project.ts"
import { referenceRaft, raftWithBug, raftWithVariant } from "../../support/protocols/rafts.ts"
import { toyProtocol } from "../../support/protocols/toy-protocol.ts"
import { throwsOnTimeout, heartbeatCounters, commandLoggers } from "../support/toy-protocols.ts"
import { formatAction, formatSchedule, canonicalJson } from "../support/format.ts"

const voteTwice = await raftWithBug("vote-twice")
const ownStructure = await raftWithVariant("own-structure")

// Three different messages. Only their receivers matter: m1 goes to n2, m2 to n3, and m3 to n1.
const m1 = requestVote({ from: "n1", to: "n2", term: 1 })
const m2 = requestVote({ from: "n1", to: "n3", term: 1 })
const m3 = vote({ from: "n2", to: "n1", term: 1 })

/** The parts of a cluster state to compare. The order of the messages in flight does not matter. */
function partsOf({ nodes, inFlight, history }: World) {
  return { nodes, inFlight: inFlight.map(canonicalJson).toSorted(), history }
}

/** Adds an impossible action before every seventh one. */
function withImpossibleActions(actions: readonly Action[]): readonly Action[] {
  const padded: Action[] = []
  for (const [i, action] of actions.entries()) {
    if (i % 7 === 0) padded.push(crash("n9"))
    padded.push(action)
  }
  return padded
}

/** Compares what `act` returns with what the reference solution returns. */
function assertActsAs(raft: Raft, before: World, action: Action, expected: Acted): void {
  const { world, transition } = actOrFail(raft, before, action)
  const scenario = `${formatWorld(before)}\n${formatAction(action)}`
  assertMatches(world.nodes, expected.world.nodes, `${scenario}: the servers`)
  assertEqual(partsOf(world).inFlight, partsOf(expected.world).inFlight, `${scenario}: what is in flight`)
  assertMatches(world.history, expected.world.history, `${scenario}: the history`)
  assertMatches(transition, expected.transition, `${scenario}: the transition`)
}

/** Compares `act` and `replay` with the reference solution, on one random schedule. */
function compareWithReference(seed: number): void {
  const raft = seed % 2 === 0 ? referenceRaft : ownStructure
  const servers = seed % 3 === 0 ? 5 : 3

  const actions: Action[] = []
  let end = begin(raft, servers)
  for (const { before, action, ...expected } of randomSteps(raft, { servers, seed, length: 120 })) {
    actions.push(action)
    end = expected.world
    assertActsAs(raft, before, action, expected)
  }

  const { schedule, world } = project.replay(raft, { servers, actions: withImpossibleActions(actions) })
  const scenario = "a random schedule with impossible actions added, replayed"
  assertMatches(schedule.actions, actions, scenario)
  assertMatches(partsOf(world), partsOf(end), `${scenario}: the cluster state at the end`)

  const maxTerm = seed % 4
  const limit = noServer("a low term", ({ currentTerm }) => currentTerm > maxTerm)
  const got = project.replay(raft, { servers, actions }, [limit])
  const expected = replay(raft, { servers, actions }, [limit])
  assertMatches(
    [got.violation, got.schedule],
    [expected.violation, expected.schedule],
    `a random schedule, replayed until a term exceeds ${maxTerm}`,
  )
}

group("8b", "The cluster", () => {
  test(
    "8b.1",
    "`begin` creates n1 to nN with `initialNode`, no messages in flight and an empty history",
    { rules: [12], points: 0 },
    () => {
      for (const n of [1, 2, 3, 5]) {
        const nodes = servers(n).map((id) => server(id, { voters: servers(n) }))
        assertMatches(project.begin(referenceRaft, n), worldOf([], nodes), `begin, ${n} servers`)
      }

      const late = toyProtocol(() => undefined, { currentTerm: 17 })
      const terms = project.begin(late, 2).nodes.map(({ currentTerm }) => currentTerm)
      assertEqual(terms, [17, 17], "a protocol whose servers start in term 17: their terms")
    },
  )

  test("8b.2", "`begin` rejects an invalid number of servers", { rules: [12], points: 0 }, () => {
    for (const n of [0, -3, 1.5, Number.NaN]) {
      assertThrows(
        () => project.begin(referenceRaft, n),
        { name: "RangeError", mentions: [String(n)] },
        `begin, ${n} servers`,
      )
    }
  })

  test(
    "8b.3",
    "`restart` keeps the persistent state; everything else comes from `initialNode`",
    { rules: [13] },
    () => {
      const voters = ["n1", "n2", "n4"]
      const persistent = { voters, oldVoters: ["n1", "n3"], currentTerm: 7, votedFor: "n1", log: logOf(2, 7) }
      const before = leader("n1", { ...persistent, commitIndex: 2, lastApplied: 1, matchIndex: { n2: 2 } })

      for (const node of [before, candidate("n1", persistent), server("n1", { ...persistent, leader: "n2" })]) {
        const scenario = `${formatNode(node)}\nrestart`
        const after = project.restart(referenceRaft, node)
        assertMatches(after, server("n1", persistent), scenario)
        assertEqual(
          canonicalJson(after.nextIndex) + canonicalJson(after.matchIndex),
          "{}{}",
          `${scenario}: nextIndex and matchIndex`,
        )
      }

      const voted = server("n1", { ...persistent, votedFor: "n4", leader: "n4" })
      assertEqual(project.restart(referenceRaft, voted).votedFor, "n4", `${formatNode(voted)}\nrestart: votedFor`)

      const fresh = { commitIndex: 5, leader: "n9", votesGranted: ["n1"] }
      const other = toyProtocol(() => undefined, { ...fresh, currentTerm: 3 })
      const label = "another protocol, whose initialNode returns commitIndex 5, leader n9, term 3 and n1's vote"
      assertMatches(project.restart(other, before), { ...fresh, currentTerm: 7 }, `${label}: restart in term 7`)
    },
  )

  test("8b.4", "`restart` also resets any extra fields that an implementation adds", { rules: [13, 14] }, () => {
    const withMore = { ...ownStructure.initialNode("n2", servers(3)), steps: 12, currentTerm: 4 }
    const after = project.restart(ownStructure, withMore)
    const label = "a Raft that counts its steps in a field that `initialNode` does not set; restart"
    assertTrue(!("steps" in after), { scenario: label, expected: "no such field", got: show(after) })

    const counting: Raft = {
      ...toyProtocol(() => undefined),
      initialNode: (id, voters) => ({ ...server(id, { voters }), mine: 0 }),
    }
    const node = { ...counting.initialNode("n1", servers(3)), mine: 8 }
    const scenario = "a Raft with an extra field that is 0 in `initialNode` and is now 8; restart"
    assertMatches(project.restart(counting, node), { ...server("n1"), mine: 0 }, scenario)
  })

  test("8b.5", "`timeout`, `heartbeat` and `propose` pass an event to the server", { rules: [14] }, () => {
    assertAct({ inFlight: [], action: timeout("n2"), receives: ["n2", { type: "electionTimeout" }], after: [] })
    assertAct({ inFlight: [], action: heartbeat("n3"), receives: ["n3", { type: "heartbeatTimeout" }], after: [] })

    assertAct({
      inFlight: [],
      action: propose("n1", "x"),
      receives: ["n1", { type: "propose", command: "x" }],
      after: [],
    })
  })

  test("8b.6", "messages that a server sends are appended to those in flight, in order", { rules: [14] }, () => {
    const sends = [m2, m1, m2]
    assertAct({
      inFlight: [],
      action: timeout("n1"),
      sends,
      receives: ["n1", { type: "electionTimeout" }],
      after: [m2, m1, m2],
    })

    assertAct({
      inFlight: [m3],
      action: heartbeat("n2"),
      sends,
      receives: ["n2", { type: "heartbeatTimeout" }],
      after: [m3, m2, m1, m2],
    })

    assertAct({
      inFlight: [m1, m3],
      action: propose("n3", "x"),
      sends,
      receives: ["n3", { type: "propose", command: "x" }],
      after: [m1, m3, m2, m1, m2],
    })

    assertAct({ inFlight: [m3, m1], action: deliver(m1), sends, receives: ["n2", m1], after: [m3, m2, m1, m2] })
  })

  test("8b.7", "`deliver` removes the message and passes it to its recipient", { rules: [15] }, () => {
    assertAct({ inFlight: [m1, m2, m3], action: deliver(m1), receives: ["n2", m1], after: [m2, m3] })
    assertAct({ inFlight: [m1, m2, m3], action: deliver(m2), receives: ["n3", m2], after: [m1, m3] })
    assertAct({ inFlight: [m1, m2, m3], action: deliver(m3), receives: ["n1", m3], after: [m1, m2] })
  })

  test("8b.8", "`duplicate` passes the message to its recipient and keeps it in flight", { rules: [15] }, () => {
    assertAct({
      inFlight: [m1, m2, m3],
      action: duplicate(m1),
      receives: ["n2", m1],
      after: [m1, m2, m3],
      inAnyOrder: true,
    })

    assertAct({
      inFlight: [m1, m2, m3],
      action: duplicate(m2),
      receives: ["n3", m2],
      after: [m1, m2, m3],
      inAnyOrder: true,
    })

    assertAct({
      inFlight: [m1, m2, m3],
      action: duplicate(m3),
      receives: ["n1", m3],
      after: [m1, m2, m3],
      inAnyOrder: true,
    })

    assertAct({ inFlight: [m1], action: duplicate(m1), sends: [m3], receives: ["n2", m1], after: [m1, m3] })
  })

  test("8b.9", "`drop` removes the message, and no server receives it", { rules: [15] }, () => {
    assertAct({ inFlight: [m1, m2, m3], action: drop(m1), receives: null, after: [m2, m3] })
    assertAct({ inFlight: [m1, m2, m3], action: drop(m2), receives: null, after: [m1, m3] })
    assertAct({ inFlight: [m1, m2, m3], action: drop(m3), receives: null, after: [m1, m2] })
  })

  test("8b.10", "if several messages are equal, only one is affected", { rules: [15] }, () => {
    assertAct({ inFlight: [m1, m1], action: deliver(m1), receives: ["n2", m1], after: [m1] })

    assertAct({
      inFlight: [m1, m3, m1, m1],
      action: deliver(m1),
      receives: ["n2", m1],
      after: [m1, m1, m3],
      inAnyOrder: true,
    })

    assertAct({ inFlight: [m1, m1], action: drop(m1), receives: null, after: [m1] })
    assertAct({ inFlight: [m1, m3, m1, m1], action: drop(m1), receives: null, after: [m1, m1, m3], inAnyOrder: true })
    assertAct({ inFlight: [m1, m1], action: duplicate(m1), receives: ["n2", m1], after: [m1, m1] })

    assertAct({
      inFlight: [m1, m3, m1, m1],
      action: duplicate(m1),
      receives: ["n2", m1],
      after: [m1, m1, m1, m3],
      inAnyOrder: true,
    })
  })

  test("8b.11", "a message read from a file matches the identical one in flight", { rules: [15] }, () => {
    const messageSetting = (key: string) => {
      const entries = [{ term: 3, command: { op: "set", args: [key, null] } }]
      const header = { from: "n1", to: "n2", term: 3, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 }
      return { type: "AppendEntries", ...header, entries } as const
    }
    const x = messageSetting("x")
    const y = messageSetting("y")

    for (const type of ["deliver", "drop", "duplicate"] as const) {
      const world = { ...worldOf([]), inFlight: [y, x, m3] }
      const action = JSON.parse(canonicalJson({ type, message: x })) as Action
      const after = project.act(heartbeatCounters(9), world, action)?.world
      const expected = world.inFlight.filter((message) => type === "duplicate" || message !== x)
      const label = `${formatWorld(world)}\n${formatAction(action)}, read from a file that has its fields in another order: what is in flight`
      const got = after?.inFlight.map(canonicalJson).toSorted() ?? "`act` returned null"
      assertEqual(got, expected.map(canonicalJson).toSorted(), label)

      const none = project.act(heartbeatCounters(9), { ...world, inFlight: [y] }, action)
      assertEqual(
        none,
        null,
        `${formatAction(action)}, when only a similar message with a different command is in flight`,
      )
    }
  })

  test("8b.12", "`crash` restarts the server; messages stay in flight", { rules: [13, 14, 16] }, () => {
    const before = leader("n2", { currentTerm: 7, log: logOf(7, 7), commitIndex: 2, lastApplied: 2 })
    const world = worldOf([m1, m3], [server("n1"), before, server("n3")])
    const { world: after, transition } = actOrFail(referenceRaft, world, { type: "crash", server: "n2" })

    const restarted = server("n2", { currentTerm: 7, votedFor: "n2", log: logOf(7, 7) })
    const scenario = `${formatWorld(world)}\ncrash n2`
    assertMatches(after.nodes, [server("n1"), restarted, server("n3")], `${scenario}: the servers`)
    assertEqual(after.inFlight, world.inFlight, `${scenario}: what is in flight`)
    assertMatches(transition, { before, after: restarted, effects: [] }, `${scenario}: the transition`)
  })

  test(
    "8b.13",
    "the transition has `before`, `after`, `effects`, all servers, and the new history",
    { rules: [16] },
    () => {
      const campaigning = candidate("n1", { currentTerm: 7, log: logOf(2) })
      const last = vote({ from: "n2", to: "n1", term: 7 })
      const world: World = {
        nodes: [campaigning, server("n2", { currentTerm: 6 }), server("n3")],
        inFlight: [m3, last],
        history: { leaders: { 2: "n3" }, committed: [], applied: [] },
      }

      const action = { type: "deliver", message: last } as const
      const { world: after, transition } = actOrFail(referenceRaft, world, action)

      const scenario = `${formatWorld(world)}\n${formatAction(action)}`
      const expected = act(referenceRaft, world, action)
      assertMatches(transition, expected?.transition, `${scenario}: the transition`)
      assertMatches(
        transition?.history.leaders,
        { 2: "n3", 7: "n1" },
        `${scenario}: the leaders in the transition's history`,
      )
      assertMatches(after, expected?.world, `${scenario}: the cluster state`)

      const effects = actOrFail(referenceRaft, worldOf([]), { type: "timeout", server: "n2" }).transition?.effects ?? []
      const label = "n2 times out in a new cluster: the transition's effects"
      const hasReset = effects.some(({ type }) => type === "resetElectionTimer")
      assertTrue(hasReset, {
        scenario: label,
        expected: "all of them, including resetElectionTimer",
        got: show(effects),
      })
    },
  )

  test("8b.14", "`act` returns null for an impossible action", { rules: [17], points: 0 }, () => {
    const misaddressed = requestVote({ from: "n1", to: "n9", term: 1 }) // n9 is not in the cluster
    const world = worldOf([m1, misaddressed])
    const impossible = [
      timeout("n4"),
      heartbeat("n0"),
      propose("N1", "x"),
      crash("n9"),
      deliver(m2),
      duplicate(m2),
      drop(m2),
      deliver(requestVote({ from: "n1", to: "n2", term: 2 })),
      deliver(misaddressed),
      duplicate(misaddressed),
    ]
    for (const action of impossible) {
      assertEqual(
        project.act(heartbeatCounters(9), world, action),
        null,
        `${formatWorld(world)}\n${formatAction(action)}`,
      )
    }
    assertAct({ inFlight: [m1, misaddressed], action: drop(misaddressed), receives: null, after: [m1] })
  })

  test(
    "8b.15",
    "`act` is pure: the old cluster state does not change, and the same action has the same result",
    { rules: [18] },
    () => {
      const world = deepFreeze(worldOf([m1, m2, m1, m3]))
      const text = canonicalJson(world)
      for (const action of [timeout("n1"), crash("n2"), deliver(m1), duplicate(m2), drop(m3)]) {
        const one = project.act(referenceRaft, world, action)
        const two = project.act(referenceRaft, world, action)
        assertEqual(one, two, `${formatWorld(world)}\n${formatAction(action)}, twice from the same cluster state`)
        assertEqual(canonicalJson(world), text, `${formatAction(action)}: the cluster state before the action`)
      }
    },
  )

  test("8b.16", "`act` propagates errors thrown by `step`", { rules: [18] }, () => {
    const failing = toyProtocol((_, { type }) => {
      throw new RangeError(`no ${type} today`)
    })
    const cases = [
      { action: timeout("n1"), event: "electionTimeout" },
      { action: propose("n3", "x"), event: "propose" },
      { action: deliver(m1), event: "RequestVote" },
      { action: duplicate(m1), event: "RequestVote" },
    ]

    for (const { action, event } of cases) {
      const message = `no ${event} today`
      const scenario = `a step that throws "${message}": ${formatAction(action)}`
      assertThrows(
        () => project.act(failing, worldOf([m1]), action),
        { name: "RangeError", mentions: [message] },
        scenario,
      )
    }
  })

  test("8b.17", "`replay` performs the actions in order and skips impossible ones", { rules: [19], points: 0 }, () => {
    const schedule = scheduleOf(2, [
      propose("n1", "a"),
      propose("n7", "b"),
      propose("n2", "c"),
      deliver(requestVote({ from: "n1", to: "n2", term: 1 })),
      propose("n1", "d"),
      crash("n2"),
    ])

    const { world, violation, schedule: taken } = project.replay(commandLoggers, schedule, [])
    const scenario = `servers that log every command\n${formatSchedule(schedule)}\nreplay`
    const commands = world.nodes.map(({ log }) => log.entries.map(({ command }) => command))
    assertEqual(commands, [["a", "d"], ["c"]], `${scenario}: the commands in the logs`)
    assertEqual(violation, null, `${scenario}: violation`)

    const possible = scheduleOf(2, [propose("n1", "a"), propose("n2", "c"), propose("n1", "d"), crash("n2")])
    assertMatches(taken, possible, `${scenario}: the returned schedule, which has only the possible actions`)

    const nothing = project.replay(commandLoggers, { servers: 3, actions: [] }, [])
    assertEqual(nothing.world, project.begin(commandLoggers, 3), "replay of an empty schedule: the cluster state")
  })

  test("8b.18", "`replay` stops after the first action that breaks a property", { rules: [19], points: 0 }, () => {
    const schedule = scheduleOf(2, [
      heartbeat("n1"),
      heartbeat("n2"),
      heartbeat("n1"),
      heartbeat("n2"),
      heartbeat("n1"),
    ])
    const many = noServer("not too many", ({ commitIndex }) => commitIndex >= 2)
    const more = noServer("not even more", ({ commitIndex }) => commitIndex >= 3)
    const scenario = `servers that count heartbeats\n${formatSchedule(schedule)}\nreplay`

    const stopped = project.replay(heartbeatCounters(9), schedule, [more, many])
    const violation = { property: "not too many", what: "n1 is in a forbidden state" }
    assertMatches(stopped.violation, violation, `${scenario}; with a limit of 1: the violation and its description`)
    assertEqual(stopped.schedule.actions.length, 3, `${scenario}; with a limit of 1: how many actions were taken`)

    const counts = stopped.world.nodes.map(({ commitIndex }) => commitIndex)
    assertEqual(counts, [2, 1], `${scenario}; with a limit of 1: the servers' counts at the end`)

    const whole = project.replay(heartbeatCounters(9), schedule, [])
    const label = `${scenario}, no properties: violation, actions taken`
    assertEqual([whole.violation, whole.schedule.actions.length], [null, 5], label)

    const crashing = scheduleOf(1, [heartbeat("n1"), crash("n1")])
    const counted = noServer("not back at 0", ({ commitIndex }) => commitIndex === 0)
    assertMatches(
      project.replay(heartbeatCounters(9), crashing, [counted]).violation,
      { property: "not back at 0" },
      `a server whose count of heartbeats must not go back to 0\n${formatSchedule(crashing)}\nreplay: the violation`,
    )
  })

  test("8b.19", "a step that throws counts as a violation", { rules: [19], points: 0 }, () => {
    const schedule = scheduleOf(1, [
      timeout("n1"),
      heartbeat("n1"),
      timeout("n1"),
      heartbeat("n1"),
      timeout("n1"),
      heartbeat("n1"),
    ])

    const { violation, schedule: taken } = project.replay(throwsOnTimeout, schedule, [])
    const scenario = `a step that throws "the clock is broken" on a timeout after two heartbeats\n${formatSchedule(schedule)}`
    assertEqual(violation?.property, "step throws", `${scenario}\nreplay: the violated property`)

    const what = violation?.what ?? ""
    assertTrue(what.includes("the clock is broken"), {
      scenario: `${scenario}\nreplay: \`what\``,
      expected: "the clock is broken",
      got: what,
    })
    assertEqual(taken.actions.length, 5, `${scenario}\nreplay: the actions taken, including the one that throws`)
  })

  test("8b.20", "`replay` checks `properties` by default", { rules: [19], points: 0 }, () => {
    const requests = [
      timeout("n1"),
      timeout("n2"),
      deliver(requestVote({ from: "n1", to: "n3", term: 1 })),
      deliver(requestVote({ from: "n2", to: "n3", term: 1 })),
    ]
    const first = [...requests, deliver(vote({ from: "n3", to: "n1", term: 1 }))]
    const schedule = scheduleOf(3, [...first, deliver(vote({ from: "n3", to: "n2", term: 1 })), heartbeat("n1")])

    const { violation, schedule: taken } = project.replay(voteTwice, schedule)
    const scenario = `a Raft in which servers vote for every candidate\n${formatSchedule(schedule)}\nreplay`
    assertTrue(violation !== null, {
      scenario: `${scenario}: the violation`,
      expected: "a violation, because a term has two leaders",
      got: "null",
    })

    const explicit = project.replay(voteTwice, schedule, project.properties)
    assertEqual(
      [violation, taken],
      [explicit.violation, explicit.schedule],
      `${scenario}, with and without \`properties\``,
    )

    const second = project.replay(voteTwice, schedule, project.properties.slice(0, 1))
    const label = `${scenario}, Election Safety only: the violated property, the number of actions taken`
    assertEqual([second.violation?.property, second.schedule.actions.length], ["Election Safety", 6], label)

    const right = project.replay(referenceRaft, scheduleOf(3, first))
    assertEqual(right.violation, null, `a correct Raft\n${formatSchedule(schedule)}, up to the first leader: violation`)
  })

  const title = "in random schedules, every action produces the right cluster state and transition"

  test("8b.21", title, { rules: [14, 15, 16, 19], timeFactor: 6 }, () =>
    forSeeds({ first: 820, count: 6 }, compareWithReference),
  )

  test("8b.23", "no action, not even a crash, loses what the history has recorded", { rules: [14, 15, 16] }, () => {
    // Only the history knows of term 1's leader, and only n1 has committed and applied the second entry.
    const log = logOf(1, 2)
    const nodes = [
      leader("n1", { currentTerm: 2, log, commitIndex: 2, lastApplied: 2 }),
      server("n2", { currentTerm: 2, votedFor: "n1", leader: "n1", log, commitIndex: 1, lastApplied: 1 }),
      candidate("n3", { currentTerm: 3, log: logOf(1) }),
    ]
    const committed = log.entries.map((entry) => ({ ...entry, by: entry.term }))
    const history = { leaders: { 1: "n3", 2: "n1" }, committed, applied: log.entries }
    const world: World = { nodes, inFlight: [m1, m2, m3], history }

    const onServers = servers(3).flatMap((id) => [crash(id), timeout(id), heartbeat(id), propose(id, "x")])
    const onMessages = world.inFlight.flatMap((message) => [deliver(message), duplicate(message), drop(message)])
    for (const action of [...onServers, ...onMessages]) {
      const acted = act(referenceRaft, world, action)
      if (!acted) continue

      // No action here elects a leader or commits an entry. We state the history, so that the reference is tested too.
      assertActsAs(referenceRaft, world, action, { ...acted, world: { ...acted.world, history } })
    }
  })
})
