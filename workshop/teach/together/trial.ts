/**
 * A program that runs project 8's fuzzer on a cluster of students' servers, to find a safety violation. It runs in the
 * sandbox and reports its verdict to `run-trial.ts`.
 */
import process from "node:process"
import { initialNode } from "#03-planning"
import { step } from "#07-leader-election"
import * as testing from "#08-testing"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { mixRafts, withFrozenInput } from "../../raft/wrappers/wrap-raft.ts"
import { sendReport } from "../../test-runner/process/report-stream.ts"
import { lockDown } from "../../test-runner/sandbox/lockdown.ts"

export interface ClusterTrial {
  /** For each server, the bundle of a student's project 7, or `null` for the reference solution. */
  readonly modules: readonly (string | null)[]
  readonly schedules: number
}

/** A violation and the shortest schedule that leads to it, or `null`. */
export type TrialVerdict = { readonly property: string; readonly what: string; readonly trace: string } | null

const reference: Raft = { initialNode, step }

async function loadRaft(path: string | null): Promise<Raft> {
  const { step }: Raft = path === null ? reference : await import(path)
  return withFrozenInput({ initialNode, step })
}

function findViolation(rafts: readonly Raft[], schedules: number): TrialVerdict {
  const raft = mixRafts((id) => rafts[Number(id.slice("n".length)) - 1] ?? reference)
  const { found } = testing.search({ raft, servers: rafts.length, seed: 1, schedules })
  if (!found) return null

  const shortest = testing.shrink(raft, found.schedule)
  const { violation } = testing.replay(raft, shortest)
  return violation && { ...violation, trace: testing.explain(raft, shortest) }
}

const { modules, schedules } = JSON.parse(process.argv[2] ?? "") as ClusterTrial
lockDown(process.cwd())
sendReport({ started: true })

const rafts = await Promise.all(modules.map(loadRaft))
sendReport({ verdict: findViolation(rafts, schedules) })
process.exit()
