import { anything, objectWith, returns, subject } from "#suite"
import * as z from "zod"
import type { Chapter, FullStep, Limits, Project } from "../../projects/11-the-rest-of-raft/contract.ts"
import { startsServer } from "../10-the-system/project.ts"
import { byteArray, id, log, natural } from "../raft/shapes.ts"
import { withoutOwnEntry } from "./rows/own-entry.ts"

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

export const project = subject<Project>({
  startNode: returns(node),
  firstSaved: returns(saved),
  stepWith: returns(returns(z.object({ state: node, effects: typedObjects }), "sampled")),
  chapters: z.array(z.string()),
  openStorage: returns(objectWith("storage", { saved, save: anyFunction, close: anyFunction })),
  openFolder: returns(
    objectWith(
      "folder",
      { list: returns(z.array(z.string())), read: returns(byteArray), close: anyFunction },
      { keepsErrors: true },
    ),
  ),
  maxPart: z.number(),
  leaseFor: returns(z.number()),
  maxInFlight: z.number(),
  startFullReplica: returns(replica, "sampled"),
  handleAll: returns(z.object({ replica, outputs: typedObjects }), "sampled"),
  startFullServer: startsServer,
})

/** Limits that a check does not reach by accident. */
export const generousLimits: Limits = { maxState: 10_000_000, maxKeys: 10_000 }

/** The step function from projects 4 to 7, with the given chapters (default: all). */
export function stepWith(chapters: readonly Chapter[] = project.chapters, lease: number | null = null): FullStep {
  const step = project.stepWith(chapters, lease)
  return chapters.includes("membership") || chapters.includes("reads") ? step : withoutOwnEntry(step)
}
