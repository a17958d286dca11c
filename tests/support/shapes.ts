/**
 * The *shapes* that several suites use. A shape describes the type that a value from the project under test must have,
 * and is checked at run time. Additional fields are allowed.
 */
import * as z from "zod"
import { anything, promiseOf, returns, objectWith } from "#suite"
import { effect, natural, node } from "./raft/contract-shapes.ts"

export { entry, id, log, message, natural, node, stepResult } from "./raft/contract-shapes.ts"

export const byteArray = z.instanceof(Uint8Array).describe("a Uint8Array")

/** `close(): Promise<void>` */
export const close = returns(promiseOf(anything))

/** The `port` of something that listens. */
export const port = z
  .int()
  .min(1)
  .describe("the port that it really listens on (asked for port 0, the system picks a free one: see `address()`)")

/** A feature, as `compose` takes it. */
export const feature = z.object({ name: z.string(), handlers: z.record(z.string(), z.function()) })

/** The result of `lead` and `campaign`. */
export const changeResult = z
  .looseObject({ set: node.partial().optional(), effects: z.array(effect).optional() })
  .refine((result) => "set" in result || "effects" in result)

/** Project 6's service. */
export const service = z.object({
  machine: z.unknown(),
  waiting: z.array(z.object({ index: natural, term: natural, proposal: z.unknown() })),
})

export const commands = z.record(z.string(), z.object({ usage: z.string(), help: z.string(), run: z.function() }))

/** The shape of a function that starts a server, here and in project 11. */
export const startsServer = returns(promiseOf(objectWith("server", { commands, close, ended: promiseOf(anything) })))
