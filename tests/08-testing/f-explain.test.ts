/**
 * Tests of `explain`, which describes a schedule as text: the violation, then one numbered line for each action, and
 * then a table of the servers. The spec leaves the wording open, so the tests look only for names and numbers.
 */
import { test, forSeeds, group, assertTrue, assertEqual } from "#suite"
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Property, Raft, Schedule, Violation } from "../../projects/08-testing/contract.ts"
import { crash, deliver, drop, duplicate, heartbeat, propose, scheduleOf, timeout } from "./support/actions.ts"
import { figure3, replay } from "../support/reference.ts"
import { noServer } from "../support/protocols/toy-properties.ts"
import { findViolatingSchedule, randomSteps } from "./support/schedules.ts"
import { affectedServer, occursAsWord, project } from "./support/project.ts"
import { referenceRaft, raftWithBug } from "../support/protocols/rafts.ts"
import { toyProtocol } from "../support/protocols/toy-protocol.ts"
import { heartbeatCounters, commandLoggers } from "./support/toy-protocols.ts"
import { formatSchedule } from "./support/format.ts"
import { requestVote, vote } from "../support/raft/build.ts"

const voteTwice = await raftWithBug("vote-twice")
const logGap = await raftWithBug("log-gap")

const serversAndNumbers = /\bn?\d+/g

/** Numbers that are neither part of a name nor after a decimal point. */
const standaloneNumbers = /(?<![\w.])\d+/g

/** A first character that would continue a name, as the 0 in n10 continues n1. */
const continuesName = /^[\w-]/

/** The lines of an explanation: those before the actions, the actions (found by their numbers), and those after. */
interface Sections {
  readonly before: readonly string[]
  readonly actions: readonly string[]
  readonly after: readonly string[]
}

function sectionsOf(text: string, count: number, scenario: string): Sections {
  const lines = text.split("\n")
  const lineIndexes: number[] = []
  for (let number = 1; number <= count; number++) {
    const from = lineIndexes.at(-1) ?? -1
    const at = lines.findIndex((line, i) => i > from && isNumbered(line, number))
    const expected = `a line starting with "${number}."`
    assertTrue(at !== -1, {
      scenario: `${scenario}\nexplain:\n${text}`,
      expected,
      got: "no such line in the right place",
    })
    lineIndexes.push(at)
  }

  const first = lineIndexes[0] ?? lines.length
  const last = lineIndexes.at(-1) ?? -1
  return {
    before: lines.slice(0, first),
    actions: lineIndexes.map((at) => lines[at] ?? ""),
    after: lines.slice(last + 1),
  }
}

function isNumbered(line: string, number: number): boolean {
  return new RegExp(`^\\s*${number}\\.(\\s|$)`).test(line)
}

/**
 * Explains a schedule and checks rules 30 to 32. Every action in `schedule` must be possible.
 * @returns the part of the explanation before the first action
 */
function assertExplains(raft: Raft, schedule: Schedule, properties: readonly Property[], description: string): string {
  const { world, violation, schedule: taken } = replay(raft, schedule, properties)
  const text = project.explain(raft, schedule, properties)
  const scenario = `${description}\n${formatSchedule(schedule)}`
  const { before, actions, after } = sectionsOf(text, taken.actions.length, scenario)
  const label = `${scenario}\nexplain:\n${text}`
  const head = before.join("\n")

  assertHead(head, violation, properties, label)
  assertActionLines(actions, taken, label)

  const extraLine = after.find((line) => isNumbered(line, taken.actions.length + 1))
  assertEqual(extraLine ?? null, null, `${label}\nan extra numbered line after the last action`)
  for (const node of world.nodes) assertRow(node, after, label)
  return head
}

/** The text before the actions must name the violation, or no property if there is none. */
function assertHead(head: string, violation: Violation | null, properties: readonly Property[], label: string): void {
  assertTrue(head.trim() !== "", {
    scenario: label,
    expected: "lines before the first action that say what is broken, or that nothing is",
    got: "none",
  })

  if (violation) {
    assertTrue(head.includes(violation.property), {
      scenario: label,
      expected: `"${violation.property}" at the start`,
      got: head,
    })
    if (violation.property !== "step throws") {
      assertTrue(head.includes(violation.what), {
        scenario: label,
        expected: `"${violation.what}" at the start`,
        got: head,
      })
    }
  } else {
    const named = properties.filter(({ name }) => head.includes(name)).map(({ name }) => name)
    assertEqual(named, [], `${label}\nnothing is broken; properties mentioned at the start`)
  }
}

/** Each action's line must name its server, and different kinds of actions must be worded differently. */
function assertActionLines(lines: readonly string[], taken: Schedule, label: string): void {
  for (const [i, action] of taken.actions.entries()) {
    const line = lines[i] ?? ""
    assertTrue(occursAsWord(affectedServer(action), line), {
      scenario: label,
      expected: `${affectedServer(action)} on the line for action ${i + 1}`,
      got: line,
    })
  }

  const kinds = taken.actions.map(({ type }) => (type === "duplicate" ? "deliver" : type))
  const wordings = lines.map((line) => line.replace(serversAndNumbers, ""))
  const isUnambiguous = wordings.every((wording, i) => kinds[wordings.indexOf(wording)] === kinds[i])
  assertTrue(isUnambiguous, {
    scenario: label,
    expected: "each action's line to say what happens",
    got: "the same text for different kinds of actions",
  })
}

const roles = ["follower", "candidate", "leader"] as const

/** Checks that the tables have a row for the server, with its name, the terms in its log (in order) and its role. */
function assertRow(node: RaftNode, lines: readonly string[], label: string): void {
  const { id, log, role } = node
  const rows = lines
    .map((line) => line.trim())
    .filter((row) => row.startsWith(id) && !continuesName.test(row.slice(id.length)))
    .filter((row) => roles.some((name) => row.includes(name)))
  const finalRow = rows.at(-1) // the last table shows the final state
  const isRight = finalRow !== undefined && showsServer(finalRow, node)

  const terms = log.entries.map(({ term }) => term).join(" ") || "(none)"
  const expected = `a line after the last action that starts with ${id}, followed by the terms ${terms} and the role ${role}`
  const got = lines.filter((line) => line.includes(id)).join("\n") || "no line for this server"
  assertTrue(isRight, { scenario: label, expected, got })
}

/** Whether a row has the terms of a server's log in order, perhaps among other numbers, and then its role. */
function showsServer(row: string, { id, log, role }: RaftNode): boolean {
  const roleAt = row.lastIndexOf(role)
  const hasOtherRole = roles.some((other) => other !== role && row.includes(other))
  if (roleAt === -1 || hasOtherRole) return false

  const terms = log.entries.map(({ term }) => term)
  const numbers = row.slice(id.length, roleAt).match(standaloneNumbers) ?? []
  const maxNumbers = 3 * terms.length + 10 // a much longer list could contain any log
  if (numbers.length > maxNumbers) return false

  let matched = 0
  for (const number of numbers) {
    if (Number(number) === terms[matched]) matched++
  }
  return matched === terms.length
}

/** n3 votes for n1, which leads term 1; with the planted bug vote-twice, n3 votes for n2 as well. */
const elect = [
  timeout("n1"),
  deliver(requestVote({ from: "n1", to: "n3", term: 1 })),
  deliver(vote({ from: "n3", to: "n1", term: 1 })),
]
const twoLeaders = scheduleOf(3, [
  ...elect,
  timeout("n2"),
  deliver(requestVote({ from: "n2", to: "n3", term: 1 })),
  deliver(vote({ from: "n3", to: "n2", term: 1 })),
])

group("8f", "Explaining", () => {
  test("8f.1", "an explanation starts with the broken property's name and description", { rules: [30] }, () => {
    assertExplains(voteTwice, twoLeaders, figure3, "planted bug: vote-twice")

    const many = noServer("not too many", ({ commitIndex }) => commitIndex >= 2)
    const heartbeats = [heartbeat("n1"), heartbeat("n2"), heartbeat("n2")]
    assertExplains(
      heartbeatCounters(9),
      scheduleOf(2, heartbeats),
      [many],
      "servers that count heartbeats; a count of 2 is forbidden",
    )

    const failing = toyProtocol((_, { type }) => {
      if (type === "propose") throw new RangeError("no proposals today")
      return undefined
    })
    const thrown = scheduleOf(2, [...heartbeats, propose("n2", "x")])
    const head = assertExplains(failing, thrown, figure3, "a step that throws on a proposal")
    const scenario = `a step that throws "no proposals today"\n${formatSchedule(thrown)}\nexplain`
    assertTrue(head.includes("no proposals today"), { scenario, expected: "the error message at the start", got: head })
  })

  test("8f.2", "`explain` checks `properties` by default", { rules: [30, 31] }, () => {
    const text = project.explain(voteTwice, twoLeaders)
    const scenario = `planted bug: vote-twice\n${formatSchedule(twoLeaders)}\nexplain`
    assertEqual(
      text,
      project.explain(voteTwice, twoLeaders, project.properties),
      `${scenario}, with and without \`properties\``,
    )
    assertExplains(voteTwice, twoLeaders, project.properties, "planted bug: vote-twice")
  })

  test("8f.3", "every kind of action gets a line that includes its number and its server", { rules: [31] }, () => {
    const first = [
      timeout("n1"),
      duplicate(requestVote({ from: "n1", to: "n2", term: 1 })),
      drop(requestVote({ from: "n1", to: "n3", term: 1 })),
      heartbeat("n3"),
      deliver(requestVote({ from: "n1", to: "n2", term: 1 })),
      crash("n2"),
    ]
    const more = [
      propose("n3", "x"),
      timeout("n1"),
      timeout("n3"),
      heartbeat("n2"),
      drop(requestVote({ from: "n1", to: "n3", term: 2 })),
    ]
    assertExplains(referenceRaft, scheduleOf(3, [...first, ...more]), figure3, "a correct Raft")
    assertExplains(referenceRaft, scheduleOf(3, [timeout("n1")]), figure3, "a single action on a correct Raft")
  })

  test("8f.4", "`explain` also works for a schedule that breaks nothing", { rules: [30, 31, 32] }, () => {
    const more = [
      propose("n1", "x"),
      drop(requestVote({ from: "n1", to: "n2", term: 1 })),
      crash("n2"),
      heartbeat("n1"),
    ]
    assertExplains(referenceRaft, scheduleOf(3, [...elect, ...more]), figure3, "a correct Raft")
  })

  test("8f.5", "the tables show the terms in the final logs", { rules: [32] }, () => {
    const timeouts = (server: string, n: number) => [
      ...Array.from({ length: n }, () => timeout(server)),
      propose(server, "x"),
    ]

    const logging = toyProtocol((node, event) => {
      if (event.type === "electionTimeout") return { set: { currentTerm: node.currentTerm + 1, role: "candidate" } }
      if (event.type === "heartbeatTimeout") return { set: { role: "leader" } }
      const { state } = commandLoggers.step(node, event)
      return state === node ? undefined : { set: state }
    })

    const first = [...timeouts("n1", 31), propose("n1", "x"), ...timeouts("n1", 4)]
    const schedule = scheduleOf(3, [...first, ...timeouts("n2", 33), heartbeat("n1")])
    assertExplains(logging, schedule, [], "servers that log every command and count timeouts as terms")
  })

  test("8f.6", "`explain` works for random schedules", { rules: [30, 31, 32] }, () => {
    forSeeds({ first: 1, count: 1 }, (seed) => {
      for (const raft of [logGap, voteTwice]) {
        assertExplains(
          raft,
          findViolatingSchedule(raft, seed),
          figure3,
          "a random schedule on a Raft with a planted bug",
        )
      }

      const actions = Array.from(
        randomSteps(referenceRaft, { servers: 5, seed: seed + 2, length: 120 }),
        ({ action }) => action,
      )
      assertExplains(
        referenceRaft,
        { servers: 5, actions },
        figure3,
        "a random schedule on a correct Raft with five servers",
      )
    })
  })
})
