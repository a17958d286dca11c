import * as z from "zod"
import { subject } from "#suite"
import type { Project } from "../../projects/06-consensus/contract.ts"
import { service, stepped } from "../raft/shapes.ts"
import { rowOn, rowsOn } from "../raft/rows.ts"

const exports = {
  commitment: "value",
  step: "function",
  startService: "function",
  serve: "function",
} as const

const answer = z.discriminatedUnion("type", [
  z.object({ type: z.literal("applied"), proposal: z.unknown(), result: z.unknown() }),
  z.object({ type: z.literal("overwritten"), proposal: z.unknown() }),
  z.object({ type: z.literal("refused"), proposal: z.unknown(), leader: z.string().nullable() }),
])

export const project = subject<Project>({
  exports,
  returns: { step: stepped, startService: service, serve: z.object({ service, answers: z.array(answer) }) },
})

export const rows = rowsOn(project)
export const row = rowOn(project)

/** Like `project`, but does not validate the shape of results. Used by random schedules, which take many steps. */
export const quick = subject<Project>({ exports })
