import { writeSync } from "node:fs"
import process from "node:process"
import { initialNode } from "#03-planning"
import { step } from "#07-leader-election"
import * as testing from "#08-testing"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { mixRafts, withFrozenInput } from "../../raft/link/wrap-raft.ts"
import { lockDown } from "../../run/cage/lockdown.ts"

/** A program that searches a cluster of students' servers for a violation. It runs in a cage and prints a `Verdict`. */

export interface Trial {
  /** For each server, the bundle of a student's project 7, or `null` for the reference solution. */
  readonly modules: readonly (string | null)[]
  readonly schedules: number
}

/** A violation and the shortest schedule that leads to it, or `null`. */
export type Verdict = { readonly property: string; readonly what: string; readonly story: string } | null

const { modules, schedules } = JSON.parse(process.argv[2] ?? "") as Trial
const ours: Raft = { initialNode, step }
lockDown(process.cwd())
const loaded = await Promise.all(modules.map(async (path) => (path === null ? ours : ((await import(path)) as Raft))))
const rafts = loaded.map(({ step }) => withFrozenInput({ initialNode, step }))
const raft = mixRafts((id) => rafts[Number(id.slice(1)) - 1] ?? ours)
const { found } = testing.search({ raft, servers: rafts.length, seed: 1, schedules })
const shortest = found && testing.shrink(raft, found.schedule)
const violation = shortest && testing.replay(raft, shortest).violation
const verdict: Verdict = shortest && violation && { ...violation, story: testing.explain(raft, shortest) }
writeSync(1, `\n${JSON.stringify(verdict)}\n`)
process.exit()
