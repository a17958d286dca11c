/** Project 11's code under test, and the shapes that its exports and their results must have at run time. */
import { anything, objectWith, returns, subject } from "#suite"
import * as z from "zod"
import type { Chapter, FullStep, Limits, Project } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { startsServer, byteArray, id, log, natural } from "../../support/shapes.ts"
import { withoutNoOpEntry } from "./no-op-entry.ts"

const snapshot = z.object({
  lastIncludedIndex: natural,
  lastIncludedTerm: natural,
  configuration: z.object({ voters: z.array(id), oldVoters: z.array(id) }),
  data: z.string(),
})
const saved = z.object({ currentTerm: natural, votedFor: id.nullable(), log, snapshot })

const node = saved.extend({ id, voters: z.array(id), commitIndex: natural, lastApplied: natural })
const typedObjects = z.array(z.object({ type: z.string() }))
const replica = z.object({ node })
const anyFunction = returns(anything)

/** A "sampled" function is called so often that only some of its results are compared with the shape. */
const stepFunction = returns(z.object({ state: node, effects: typedObjects }), "sampled")

export const project = subject<Project>({
  startNode: returns(node),
  firstSaved: returns(saved),
  stepWith: returns(stepFunction),
  chapters: z.array(z.string()),
  openStorage: returns(objectWith("storage", { saved, save: anyFunction, close: anyFunction })),
  openFolder: returns(
    objectWith(
      "folder",
      { list: returns(z.array(z.string())), read: returns(byteArray), close: anyFunction },
      // The project's own storage calls these methods, so their errors must reach it, and not become test failures.
      { rethrowsErrors: true },
    ),
  ),
  maxChunk: z.number(),
  leaseFor: returns(z.number()),
  maxInFlight: z.number(),
  startFullReplica: returns(replica, "sampled"),
  handleAll: returns(z.object({ replica, outputs: typedObjects }), "sampled"),
  startFullServer: startsServer,
})

/** Limits that a test does not reach by accident. */
export const generousLimits: Limits = { maxState: 10_000_000, maxKeys: 10_000 }

/** The `step` function from projects 4 to 7, with the given chapters (default: all). */
export function stepWith(chapters: readonly Chapter[] = project.chapters, lease: number | null = null): FullStep {
  const step = project.stepWith(chapters, lease)

  // A new leader may append a no-op entry, which would shift the indexes that tests expect. So the entry is taken out
  // again, except with membership changes or reads. Those chapters need it, because they wait until an entry from the
  // leader's own term is committed.
  const needsNoOpEntry = chapters.includes("membership") || chapters.includes("reads")
  return needsNoOpEntry ? step : withoutNoOpEntry(step)
}
