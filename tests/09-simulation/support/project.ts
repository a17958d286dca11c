/**
 * The tests call project 9 through the wrapper below, which checks the type of every result.
 */
import * as z from "zod"
import { anything, objectWith, returns, subject, type Shape } from "#suite"
import type { Project } from "../../../projects/09-simulation/contract.ts"
import { natural } from "../../support/shapes.ts"

const name = z.string()
const millis = z.number().nonnegative()

const distribution = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("constant"), ms: millis }),
  z.object({ kind: z.literal("uniform"), from: millis, to: millis }),
  z.object({ kind: z.literal("quantiles"), points: z.array(z.tuple([z.number(), millis])) }),
])

const time = { at: millis, for: millis }
const fault = z.discriminatedUnion("kind", [
  z.object({ ...time, kind: z.literal("partition"), inside: z.array(name) }),
  z.object({ ...time, kind: z.literal("oneWay"), from: z.array(name), to: z.array(name) }),
  z.object({ ...time, kind: z.literal(["pause", "crash"]), server: name }),
  z.object({ ...time, kind: z.literal("slowDisk"), server: name, extra: distribution }),
  z.object({ ...time, kind: z.literal("drift"), server: name, rate: z.number() }),
])

const request = { client: name, key: name, invoked: millis, returned: millis.nullable() }
const operation = z.discriminatedUnion("type", [
  z.object({ ...request, type: z.literal("read"), result: name.nullable() }),
  z.object({ ...request, type: z.literal("write"), value: name }),
  z.object({
    ...request,
    type: z.literal("cas"),
    expected: name.nullable(),
    value: name,
    done: z.boolean().nullable(),
  }),
])

const statistics = z.object({
  steps: natural,
  messages: z.object({ sent: natural, delivered: natural, lost: natural }),
  elections: z.array(millis),
  unavailable: millis,
  commits: natural,
  messagesPerCommit: millis.nullable(),
  operations: z.object({ answered: natural, gaveUp: natural }),
})

const simulated = z.object({
  hash: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .describe("a SHA-256 in hex"),
  statistics,
  history: z.array(operation),
  violation: z.object({ property: name, what: name, at: millis }).nullable(),
})

const stream: Record<string, Shape> = {
  next: returns(z.number(), "sampled"),
  below: returns(z.number(), "sampled"),
  chance: returns(z.boolean(), "sampled"),
  pick: returns(anything),
}
const random = objectWith("random", stream)
stream.fork = returns(random) // added afterwards, because the shape refers to itself

const undo = returns(z.function(), "sampled")

/** The type of a nemesis's attacks is not checked here. The hunt validates them itself, with better error messages. */
const nemesis = returns(returns(anything, "sampled"))

export const project = subject<Project>({
  createRandom: returns(random),
  sample: returns(z.number()),
  createClock: returns(
    objectWith("clock", { now: z.number(), at: undo, run: returns(anything) }, { rethrowsErrors: true }),
  ),
  createNetwork: returns(
    objectWith("network", {
      send: returns(z.array(z.number()), "sampled"),
      partition: undo,
      isPartitioned: returns(z.boolean()),
    }),
  ),
  scheduleFaults: returns(z.array(fault)),
  simulate: returns(simulated),
  nemesisA: nemesis,
  nemesisB: nemesis,
  nemesisC: nemesis,
})
