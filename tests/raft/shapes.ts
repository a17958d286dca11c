/**
 * The *shapes* that several suites use. A shape describes the type that a value from the project under test must have,
 * and is checked at run time. Most of these are Zod schemas for the types in project 3's contract. Additional fields
 * are allowed.
 */
import * as z from "zod"
import { anything, promiseOf, returns } from "#suite"

export const byteArray = z.instanceof(Uint8Array).describe("a Uint8Array")

/** `close(): Promise<void>` */
export const close = returns(promiseOf(anything))

/** The `port` of something that listens. */
export const port = z
  .int()
  .min(1)
  .describe("the port that it really listens on (asked for port 0, the system picks a free one: see `address()`)")

export const natural = z.int().nonnegative()
export const id = z.string()
export const entry = z.object({ term: natural, command: z.json() })
const envelope = { from: id, to: id, term: natural }

export const message = z.discriminatedUnion("type", [
  z.object({
    type: z.literal("AppendEntries"),
    ...envelope,
    prevLogIndex: natural,
    prevLogTerm: natural,
    entries: z.array(entry),
    leaderCommit: natural,
  }),
  z.object({
    type: z.literal("AppendEntriesResponse"),
    ...envelope,
    success: z.boolean(),
    matchIndex: natural,
    conflict: z.object({ term: natural.nullable(), index: natural }).optional(),
  }),
  z.object({ type: z.literal("RequestVote"), ...envelope, lastLogIndex: natural, lastLogTerm: natural }),
  z.object({ type: z.literal("RequestVoteResponse"), ...envelope, voteGranted: z.boolean() }),
])

const effect = z.discriminatedUnion("type", [
  z.object({ type: z.literal("send"), message }),
  z.object({ type: z.literal("accepted"), index: natural, term: natural }),
  z.object({ type: z.literal("refused"), leader: id.nullable() }),
  z.object({ type: z.literal("apply"), index: natural, entry }),
  z.object({ type: z.literal("resetElectionTimer") }),
  z.object({ type: z.literal("needSnapshot"), to: id }),
])

export const log = z.object({ base: z.object({ index: natural, term: natural }), entries: z.array(entry) })

export const node = z.object({
  id,
  voters: z.array(id),
  oldVoters: z.array(id),
  currentTerm: natural,
  votedFor: id.nullable(),
  log,
  commitIndex: natural,
  lastApplied: natural,
  role: z.enum(["follower", "candidate", "leader"]),
  leader: id.nullable(),
  votesGranted: z.array(id),
  nextIndex: z.record(id, natural),
  matchIndex: z.record(id, natural),
})

/**
 * The result of `step`. It does not require `because`, the list of parts that acted: project 3's `compose` adds that
 * field, and a solution need not use `compose`.
 */
export const stepResult = z.object({ state: node, effects: z.array(effect) })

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
