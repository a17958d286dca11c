import * as z from "zod"

/** Schemas for the types in project 3's contract, used by the suites of projects 3 to 11. Additional fields are allowed. */

export const natural = z.int().nonnegative()
export const id = z.string()
export const entry = z.object({ term: natural, command: z.json() })
const envelope = { from: id, to: id, term: natural }

const message = z.discriminatedUnion("type", [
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

/** The result of `step`. Only the kernel adds `because`, so a project without the kernel may omit it. */
export const stepped = z.object({ state: node, effects: z.array(effect) })

/** The result of `lead` and `campaign`. */
export const change = z.object({ set: node.partial().optional(), effects: z.array(effect).optional() })

/** Project 6's service. */
export const service = z.object({
  machine: z.unknown(),
  waiting: z.array(z.object({ index: natural, term: natural, proposal: z.unknown() })),
})
