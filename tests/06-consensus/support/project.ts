/**
 * The tests call project 6 through the wrapper below, which checks the type of every result.
 */
import * as z from "zod"
import { returns, subject } from "#suite"
import type { Project } from "../../../projects/06-consensus/contract.ts"
import { feature, service, stepResult } from "../../support/shapes.ts"
import { rowCheckerFor, rowTestsFor } from "../../support/tables/rows.ts"
import { recorded } from "../../support/raft/recording.ts"

export const answer = z.discriminatedUnion("type", [
  z.object({ type: z.literal("applied"), proposal: z.unknown(), result: z.unknown() }),
  z.object({ type: z.literal("overwritten"), proposal: z.unknown() }),
  z.object({ type: z.literal("refused"), proposal: z.unknown(), leader: z.string().nullable() }),
])

const shapes = {
  commitment: feature,
  step: returns(stepResult),
  startService: returns(service),
  serve: returns(z.object({ service, answers: z.array(answer) })),
}

export const project = recorded(subject<Project>(shapes))

export const rows = rowTestsFor(project)
export const row = rowCheckerFor(project)

/** Like `project`, but faster, for random schedules: only some results are compared with their shapes. */
export const sampledProject = recorded(subject<Project>(shapes, "sampled"))
