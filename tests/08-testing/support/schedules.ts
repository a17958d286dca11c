/** Random schedules. They always come from the reference solution's fuzzer, never from the project under test. */
import { deepFreeze } from "#suite"
import type { Acted, Action, Raft, Schedule, World } from "../../../projects/08-testing/contract.ts"
import { figure3, search, runRandomSchedule, act, begin } from "../../support/reference.ts"

interface ScheduleStep extends Acted {
  readonly before: World
  readonly action: Action
}

/** The actions of a random schedule, up to its first violation of Figure 3. */
export function* randomSteps(
  raft: Raft,
  { servers, seed, length }: { servers: number; seed: number; length: number },
): Generator<ScheduleStep> {
  const { schedule } = runRandomSchedule({ raft, servers, seed, length, properties: figure3 })
  let before = begin(raft, servers)
  for (const action of schedule.actions) {
    const acted = act(raft, before, action)
    if (!acted) return
    yield deepFreeze({ before, action, ...acted }) // otherwise, a property could change what happens next
    before = acted.world
  }
}

/** A random schedule that ends with a violation of Figure 3. */
export function findViolatingSchedule(raft: Raft, seed = 1): Schedule {
  const { found } = search({ raft, servers: 3, seed, schedules: 10_000, properties: figure3 })
  if (!found) throw new Error("no random schedule breaks Figure 3")
  return found.schedule
}
