/**
 * Zod schemas for the types in project 3's contract, with which the suites and the lab check what a student's `step`
 * returns. Additional fields are allowed.
 */
import * as z from "zod"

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

export const effect = z.discriminatedUnion("type", [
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

const typesOfProject11 = ["InstallSnapshot", "InstallSnapshotResponse", "Confirm", "ConfirmResponse"] as const

/** What the lab needs of project 11's results. That project has further effects, and further messages. */
export const fullStepResult = z.object({ state: node, effects: z.array(z.object({ type: z.string() })) })
export const fullSendEffect = z.object({
  message: z.discriminatedUnion("type", [
    ...message.options,
    z.object({ type: z.enum(typesOfProject11), ...envelope }),
  ]),
})
