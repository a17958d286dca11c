import { subject, wrapInstance } from "#suite"
import * as z from "zod"
import type { Chapter, FullStep, Limits, Project } from "../../projects/11-the-rest-of-raft/contract.ts"
import { id, log, natural } from "../raft/shapes.ts"

const snapshot = z.object({
  lastIncludedIndex: natural,
  lastIncludedTerm: natural,
  configuration: z.object({ voters: z.array(id), oldVoters: z.array(id) }),
  data: z.string(),
})
const saved = z.object({ currentTerm: natural, votedFor: id.nullable(), log, snapshot })

export const project = subject<Project>({
  exports: {
    startNode: "function",
    firstSaved: "function",
    stepWith: "function",
    chapters: "value",
    openStorage: "function",
    openFolder: "function",
    maxPart: "value",
    leaseFor: "function",
    maxInFlight: "value",
    startFullReplica: "function",
    handleAll: "function",
    startFullServer: "function",
  },
  returns: {
    startNode: saved.extend({ id, voters: z.array(id), commitIndex: natural, lastApplied: natural }),
    firstSaved: saved,
    leaseFor: z.number(),
  },
})

/** Limits that a check does not reach by accident. */
export const roomy: Limits = { maxState: 10_000_000, maxKeys: 10_000 }

/** The step function from projects 4 to 7, with the given chapters (default: all). */
export function stepWith(chapters: readonly Chapter[] = project.chapters, lease: number | null = null): FullStep {
  return wrapInstance(`stepWith([${chapters.map((each) => `"${each}"`).join(", ")}])`, {
    step: project.stepWith(chapters, lease),
  }).step
}
