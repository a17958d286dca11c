/**
 * Tests of the roll call, a small practice feature (see `projects/03-planning/roll-call.md`). A server asks the others
 * "Who" is there, and they reply "Me". Its meeting opens when a majority is present.
 */
import * as z from "zod"
import { test, group, rethrow, returns, assertEqual, show, subject, wrapAsExport } from "#suite"
import type { ServerId, Stepped } from "../../projects/03-planning/contract.ts"
import { compose } from "../../projects/03-planning/given/kernel.ts"
import type {
  CallEffect,
  CallEvent,
  CallMessage,
  CallNode,
  Exercise,
} from "../../projects/03-planning/given/roll-call.ts"
import { server as newServer, servers } from "../support/raft/build.ts"
import { feature, id, natural } from "../support/shapes.ts"

const exercise = subject<Exercise>({ rollCall: feature })

const message = z.object({ type: z.enum(["Who", "Me"]), from: id, to: id, round: natural })
const effect = z.discriminatedUnion("type", [
  z.object({ type: z.literal("send"), message }),
  z.object({ type: z.literal("opened") }),
])
const stepped = z.object({
  state: z.object({ round: natural, present: z.array(id), isOpen: z.boolean() }),
  effects: z.array(effect),
})

type Meeting = Pick<CallNode, "round" | "present" | "isOpen">

/** One server of a cluster of `size`. */
function server(name: ServerId, size: number, meeting: Meeting): CallNode {
  return { ...newServer(name, { voters: servers(size) }), ...meeting }
}

const who = (from: ServerId, to: ServerId, round: number): CallMessage<"Who"> => ({ type: "Who", from, to, round })
const me = (from: ServerId, to: ServerId, round: number): CallMessage<"Me"> => ({ type: "Me", from, to, round })
const send = (sent: CallMessage): CallEffect => ({ type: "send", message: sent })
const call: CallEvent = { type: "call" }
const opened: CallEffect = { type: "opened" }

/** Extracts the roll call's fields for comparison. `present` is sorted, because its order is the student's choice. */
const meetingOf = ({ round, present, isOpen }: Meeting): Meeting => ({ round, present: present.toSorted(), isOpen })

const receiverOf = (result: CallEffect): string => (result.type === "send" ? result.message.to : "")

interface Result extends Pick<Stepped<CallNode, CallEffect>, "state" | "effects"> {
  readonly scenario: string
}

/** Gives a server one event. The effects are sorted by receiver. */
function handle(node: CallNode, event: CallEvent): Result {
  const description = event.type === "call" ? "call" : `${event.type} from ${event.from}, round ${event.round}`
  const scenario = `${node.id}, in a cluster of ${node.voters.length}, has ${show(meetingOf(node))}\nevent: ${description}`
  const step = wrapAsExport("rollCall", compose<CallNode, CallEffect, [CallEvent]>(exercise.rollCall), returns(stepped))

  try {
    const { state, effects } = step(node, event)
    return { state, effects: effects.toSorted((a, b) => receiverOf(a).localeCompare(receiverOf(b))), scenario }
  } catch (error) {
    return rethrow(error, scenario)
  }
}

function formatEffect(result: CallEffect): string {
  if (result.type === "opened") return result.type

  const { type, from, to, round } = result.message
  return `send ${type} from ${from} to ${to}, round ${round}`
}

function assertMeeting({ state, scenario }: Result, expected: Meeting): void {
  assertEqual(meetingOf(state), meetingOf(expected), scenario)
}

function assertEffects({ effects, scenario }: Result, ...expected: readonly CallEffect[]): void {
  assertEqual(effects.map(formatEffect), expected.map(formatEffect), `${scenario}\ncompared: the effects`)
}

group("3b", "The roll call", () => {
  test("3b.1", "a Who is answered with a Me, in the question's round", { rules: [2] }, () => {
    const n2 = server("n2", 3, { round: 4, present: ["n2"], isOpen: false })

    for (const question of [who("n1", "n2", 4), who("n3", "n2", 7), who("n1", "n2", 1)]) {
      const result = handle(n2, question)
      assertEffects(result, send(me("n2", question.from, question.round)))
      assertMeeting(result, n2)
    }
  })

  test("3b.2", "a call starts the next round, with only the caller present", { rules: [3] }, () => {
    const first = handle(server("n1", 3, { round: 0, present: [], isOpen: false }), call)
    assertMeeting(first, { round: 1, present: ["n1"], isOpen: false })

    const later = handle(server("n2", 3, { round: 4, present: ["n2", "n3"], isOpen: true }), call)
    assertMeeting(later, { round: 5, present: ["n2"], isOpen: false })
  })

  test("3b.3", "a call asks the others in the new round, which `node` does not have yet", { rules: [4] }, () => {
    const ofThree = handle(server("n1", 3, { round: 1, present: ["n1"], isOpen: false }), call)
    assertEffects(ofThree, send(who("n1", "n2", 2)), send(who("n1", "n3", 2)))

    const ofTwo = handle(server("n2", 2, { round: 6, present: ["n2"], isOpen: false }), call)
    assertEffects(ofTwo, send(who("n2", "n1", 7)))
  })

  test("3b.4", "whoever answers is present, and is listed once", { rules: [5] }, () => {
    const first = handle(server("n1", 7, { round: 2, present: ["n1", "n2"], isOpen: false }), me("n4", "n1", 2))
    assertMeeting(first, { round: 2, present: ["n1", "n2", "n4"], isOpen: false })
    assertEffects(first)

    assertMeeting(handle(first.state, me("n4", "n1", 2)), first.state)
  })

  test("3b.5", "only a reply from this round counts", { rules: [5] }, () => {
    const n1 = server("n1", 5, { round: 2, present: ["n1"], isOpen: false })
    assertMeeting(handle(n1, me("n2", "n1", 2)), { ...n1, present: ["n1", "n2"] })
    assertMeeting(handle(n1, me("n2", "n1", 1)), n1)
    assertMeeting(handle(n1, me("n2", "n1", 3)), n1)
  })

  test("3b.6", "the meeting opens when a majority is present, and not before", { rules: [6, 7] }, () => {
    const half = handle(server("n1", 4, { round: 1, present: ["n1"], isOpen: false }), me("n2", "n1", 1))
    assertMeeting(half, { round: 1, present: ["n1", "n2"], isOpen: false })

    const majority = handle(half.state, me("n3", "n1", 1))
    assertMeeting(majority, { round: 1, present: ["n1", "n2", "n3"], isOpen: true })
    assertEffects(majority, opened)
  })

  test("3b.7", "a trigger opens the meeting, whatever the event was", { rules: [6, 7] }, () => {
    const alone = handle(server("n1", 1, { round: 0, present: [], isOpen: false }), call)
    assertMeeting(alone, { round: 1, present: ["n1"], isOpen: true })
    assertEffects(alone, opened)

    const due = server("n1", 3, { round: 1, present: ["n1", "n2"], isOpen: false })
    assertMeeting(handle(due, who("n3", "n1", 1)), { ...due, isOpen: true })
  })

  test("3b.8", "a server that answers late joins the meeting, which does not open again", { rules: [5, 7] }, () => {
    const late = handle(server("n1", 3, { round: 1, present: ["n1", "n2"], isOpen: true }), me("n3", "n1", 1))
    assertMeeting(late, { round: 1, present: ["n1", "n2", "n3"], isOpen: true })
    assertEffects(late)
  })
})
