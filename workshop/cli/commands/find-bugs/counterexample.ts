/**
 * Briefly fuzzes a Raft to find a safety violation that can be watched in the lab. "Figure 3" is the list of Raft's
 * safety properties in the Raft paper.
 */
import type { Project as Testing } from "../../../../projects/08-testing/contract.ts"
import { choosesProgram } from "../../../raft/program/index.ts"
import { isDeterministic, saveSchedule } from "../../../raft/scenes/saved-scenes.ts"
import type { RaftOptions, ChosenRaft } from "../../../raft/under-test/choose.ts"
import { runWithin } from "../../../test-runner/suite/time-limit.ts"

/** The CPU time limit in milliseconds. It is short because the student did not ask for this search. */
const timeLimitMs = 2_000

const usualSchedules = 2_000
const schedulesForProgram = 50

/**
 * Searches for a Figure 3 violation and saves the shortest one as a scene.
 * @returns instructions for viewing the scene, if any
 */
export function searchForScene(
  testing: Testing,
  { raft, unwritten }: ChosenRaft,
  choice: RaftOptions,
): readonly string[] {
  const search = (schedules: number): readonly string[] => {
    const { found } = testing.search({ raft, servers: choice.servers, seed: 1, schedules })
    if (!found || unwritten()) return []
    if (!isDeterministic(testing, raft, found.schedule)) return []
    return saveSchedule(testing, raft, testing.shrink(raft, found.schedule), choice)
  }

  // A Raft in another program (`--program`) gets no time limit, because it must not be interrupted in the middle of a
  // call.
  if (choosesProgram(choice)) return search(schedulesForProgram)
  return runWithin(() => search(usualSchedules), timeLimitMs)?.value ?? []
}
