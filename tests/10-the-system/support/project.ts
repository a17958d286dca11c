/**
 * Project 10's code under test, and the shapes that its exports and their results must have at run time. A function
 * that is marked "sampled" is called so often that only some of its results are compared with the shape.
 */
import * as z from "zod"
import { anything, classWith, assertMatches, objectWith, promiseOf, returns, subject } from "#suite"
import { mixedTexts } from "../../support/mixed-sizes.ts"
import { value } from "../../support/store/values.ts"
import { close, log, natural, node as wholeNode, service, commands, startsServer } from "../../support/shapes.ts"
import type { Json } from "../../../projects/03-planning/contract.ts"
import type { MachineState, Project, Request, RespValue } from "../../../projects/10-the-system/contract.ts"

const node = z.looseObject({
  id: z.string(),
  currentTerm: z.number(),
  log: z.object({ entries: z.array(z.unknown()) }),
})

/** Commands are not examined here, since the journal's tests compare them. */
const entries = z.array(z.object({ term: natural, command: z.unknown() }))
const restored = wholeNode.extend({ log: log.extend({ entries }) })

const output = z.discriminatedUnion("type", [
  z.object({ type: z.literal("save"), before: node, after: node }),
  z.object({ type: z.literal("send"), message: z.looseObject({ type: z.string(), to: z.string() }) }),
  z.object({ type: z.literal("reply"), client: z.unknown(), reply: value }),
  z.object({ type: z.literal("resetElectionTimer") }),
])

const machineState = z.object({
  store: z.unknown(),
  applied: z.number(),
  opened: z.number(),
  sessions: z.record(z.string(), z.object({ sequence: z.number(), reply: value.nullable(), used: z.number() })),
})

const replica = z.object({ node, service })
const handled = z.object({ replica, outputs: z.array(output) })
const anyFunction = returns(anything)

export const project = subject<Project>({
  machine: objectWith("machine", {
    initial: machineState,
    apply: returns(z.object({ state: machineState, result: value }), "sampled"),
  }),
  maxSessions: z.number(),
  toRequest: returns(z.object({ type: z.enum(["plain", "open", "once", "error"]) })),
  startReplica: returns(replica),
  handle: returns(handled),
  handleAll: returns(handled, "sampled"),
  ServerEngine: classWith({
    put: anyFunction,
    request: anyFunction,
    pause: anyFunction,
    resume: anyFunction,
    close: anyFunction,
  }),
  openJournal: returns(objectWith("journal", { node: restored, save: anyFunction, close: anyFunction })),
  startServer: startsServer,
  startWith: startsServer,
  // With `rethrowsErrors`, what the client throws reaches its caller, and does not become a test failure.
  connectCluster: returns(
    objectWith("client", { command: returns(promiseOf(value)), close }, { rethrowsErrors: true }),
  ),
  listen: returns(promiseOf(objectWith("listener", { close }))),
  consoleCommands: returns(commands),
})

/**
 * Gives the random runs the student's `handle` with only a sample of its results compared with the shape. Comparing
 * every result would take a third of their time.
 */
export const sampledProject = subject<Pick<Project, "handle">>({ handle: returns(handled, "sampled") })

/** The longest word in a test's command. The listener accepts commands of up to 12,000 bytes. */
export const longestWord = 11_900

/** Words of all lengths, short and long ones in turn. Together, they are longer than any likely limit on a batch. */
export const mixedWords = Array.from({ length: 8 }, () => mixedTexts(longestWord)).flat()

/** The machine under test and its state. */
export class Machine {
  state: MachineState = project.machine.initial

  /** Applies a request and returns the reply. */
  apply(request: Json | Request): RespValue {
    // Copy the request as plain data, as if it had been read from a log.
    const json = JSON.parse(JSON.stringify(request)) as Json
    const { state, result } = project.machine.apply(this.state, json)
    this.state = state
    return result
  }

  /** Applies a request and checks the reply. */
  assertReply(request: Json | Request, expected: RespValue, scenario: string): void {
    assertMatches(this.apply(request), expected, scenario)
  }
}
