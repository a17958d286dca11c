/**
 * The reference Raft, and versions of it with a planted bug or a different design that the spec allows. They contain
 * none of the student's code. Every step tells the watchdog that the test is still running, so that a test that takes
 * millions of steps is not mistaken for one that has hung.
 */
import { referenceSource } from "../../../workshop/test-runner/compile/code-source.ts"
import type { RaftUnderTest } from "../../../projects/08-testing/contract.ts"
import { loadRaft, loadMutantRaft } from "../../../workshop/raft/loader/loader.ts"
import { raftMutants } from "../../../workshop/test-runner/bundle/load-mutants.ts"
import { keepAlive } from "../../../workshop/test-runner/suite/keep-alive.ts"
import { withStepCallback } from "./toy-protocol.ts"

const mutants = raftMutants()

/** The reference Raft. */
export const referenceRaft: RaftUnderTest = withStepCallback(await loadRaft(referenceSource), keepAlive)

/** Returns one version of the reference Raft for each of the given planted bugs from projects 4 to 7. */
export const mutantsWithBugs = (ids: readonly string[]) => Promise.all(ids.map((id) => loadMutant("bugs", id)))

/** Returns one version of the reference Raft for each of the given variants. */
export const mutantsWithVariants = (ids: readonly string[]) => Promise.all(ids.map((id) => loadMutant("variants", id)))

export const raftWithBug = async (id: string): Promise<RaftUnderTest> => (await loadMutant("bugs", id)).raft
export const raftWithVariant = async (id: string): Promise<RaftUnderTest> => (await loadMutant("variants", id)).raft

async function loadMutant(kind: "bugs" | "variants", id: string) {
  for (const { stage, ...lists } of mutants) {
    const mutant = lists[kind].find((listed) => listed.id === id)
    if (!mutant) continue

    const raft = await loadMutantRaft(stage, mutant)
    return { id, what: mutant.description, raft: withStepCallback(raft, keepAlive) }
  }
  throw new Error(`"${id}" is not among the ${kind} of projects 4 to 7`)
}
