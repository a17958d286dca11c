/** Project 6 as its tests call it, with a check of every result's type. */
import * as z from "zod"
import { returns, subject } from "#suite"
import type { Project } from "../../projects/06-consensus/contract.ts"
import { feature, service, stepped } from "../raft/shapes.ts"
import { rowOn, rowsOn } from "../raft/rows.ts"

export const answer = z.discriminatedUnion("type", [
  z.object({ type: z.literal("applied"), proposal: z.unknown(), result: z.unknown() }),
  z.object({ type: z.literal("overwritten"), proposal: z.unknown() }),
  z.object({ type: z.literal("refused"), proposal: z.unknown(), leader: z.string().nullable() }),
])

const shapes = {
  commitment: feature,
  step: returns(stepped),
  startService: returns(service),
  serve: returns(z.object({ service, answers: z.array(answer) })),
}

export const project = subject<Project>(shapes)

export const rows = rowsOn(project)
export const row = rowOn(project)

/** Like `project`, but faster, for random schedules: only some results are compared with their shapes. */
export const sampledProject = subject<Project>(shapes, "sampled")
