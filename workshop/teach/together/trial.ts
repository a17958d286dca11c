/**
 * A program that runs project 8's fuzzer on a cluster of students' servers, to find a safety violation. It runs in the
 * sandbox and reports its verdict to `run-trial.ts`.
 */
import process from "node:process"
import { initialNode } from "#03-planning"
import { step } from "#07-leader-election"
import * as testing from "#08-testing"
import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Property, Raft, Transition } from "../../../projects/08-testing/contract.ts"
import { entryCommitted, leaderElected } from "../../raft/under-test/enough-tested.ts"
import { mixRafts, withFrozenInput } from "../../raft/wrappers/wrap-raft.ts"
import { sendReport } from "../../test-runner/process/report-stream.ts"
import { lockDown } from "../../test-runner/sandbox/lockdown.ts"

export interface ClusterTrial {
  /** For each server, the bundle of a student's project 7, or `null` for the reference solution. */
  readonly modules: readonly (string | null)[]
  readonly schedules: number
}

/** A violation and the shortest schedule that leads to it, or else what no student's server has ever done. */
export type TrialVerdict =
  | { readonly kind: "violation"; readonly property: string; readonly what: string; readonly trace: string }
  | { readonly kind: "no violation"; readonly schedules: number; readonly never: readonly string[] }

const reference: Raft = { initialNode, step }

async function loadRaft(path: string | null): Promise<Raft> {
  const { step }: Raft = path === null ? reference : await import(path)
  return withFrozenInput({ initialNode, step })
}

const positionOf = (id: ServerId): number => Number(id.slice("n".length)) - 1

/**
 * The situations without which too little was tested. The reference's servers elect a leader and commit entries even
 * if the student's does nothing, so only the students' servers count.
 */
function situationsIn(modules: ClusterTrial["modules"]): readonly Property[] {
  const isStudentsLeader = ({ id, role }: RaftNode): boolean => role === "leader" && modules[positionOf(id)] !== null
  const commits = ({ before, after }: Transition) => isStudentsLeader(after) && after.commitIndex > before.commitIndex

  return [
    { kind: "sometimes", name: leaderElected, of: "step", happens: ({ after }) => isStudentsLeader(after) },
    { kind: "sometimes", name: entryCommitted, of: "step", happens: commits },
  ]
}

function findViolation(rafts: readonly Raft[], { modules, schedules }: ClusterTrial): TrialVerdict {
  const raft = mixRafts((id) => rafts[positionOf(id)] ?? reference)
  const properties = [...testing.properties.filter(({ kind }) => kind === "always"), ...situationsIn(modules)]
  const { found, never } = testing.search({ raft, servers: rafts.length, seed: 1, schedules, properties })
  if (!found) return { kind: "no violation", schedules, never }

  // If a server is not deterministic, the replay may have no violation, but there has been one all the same.
  const shortest = testing.shrink(raft, found.schedule)
  const violation = testing.replay(raft, shortest).violation ?? found.violation
  return { kind: "violation", ...violation, trace: testing.explain(raft, shortest) }
}

const trial = JSON.parse(process.argv[2] ?? "") as ClusterTrial
lockDown(process.cwd())
sendReport({ started: true })

const rafts = await Promise.all(trial.modules.map(loadRaft))
sendReport({ verdict: findViolation(rafts, trial) })
process.exit()
