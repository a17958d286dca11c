/** Judges project 8's ticket: which of five Rafts a student's fuzzer can show to be broken. */
import * as z from "zod"
import type { Project as Testing, Raft, Schedule, Violation } from "../../../projects/08-testing/contract.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { findChange } from "../loader/changed-rafts.ts"
import { loadRaft, loadSecrets, loadTesting, raftFromBundle } from "../loader/loader.ts"
import type { Suspect } from "../loader/secrets.ts"
import { withinTime } from "./within-time.ts"

export const schedulesPerRaft = 1_000
const schedulesPerBatch = 50

/** A student's fuzzer may never reach the situation in which their property is wrong, so ours tries it too. */
const schedulesPerProperty = 300

export type Fuzzer = Pick<Testing, "search" | "properties">

/** The counterexample that a fuzzer has found in a Raft. An earlier command may have stored it. */
export const accusationSchema = z.object({
  schedule: z.custom<Schedule>(),
  /** How many schedules the student's fuzzer has needed. */
  schedules: z.number(),
  /** The same for ours, or `null` if it finds nothing in a cluster of that size. */
  ourSchedules: z.number().nullable(),
})

export type Accusation = z.infer<typeof accusationSchema>

export interface Examined {
  readonly suspect: Suspect
  readonly accusation?: Accusation & { readonly violation: Violation }
  /** Whether the fuzzer has reported a violation that its schedule does not show. */
  readonly doesNotReplay?: boolean
}

/** A property that fails for the reference solution, and so proves nothing about the others. */
export interface FalseAlarm {
  readonly property: string
  /** The counterexample, in words. */
  readonly trace: string
}

export type Findings =
  { readonly falseAlarm: FalseAlarm } | { readonly examined: readonly Examined[]; readonly isWon: boolean }

interface Investigation {
  readonly fuzzer: Fuzzer
  readonly servers: number
  /** By the Rafts' names. Those that still replay are not searched for again. */
  readonly earlier?: Readonly<Record<string, Accusation>>
  readonly onProgress?: (share: number) => void
}

export async function examineFiveRafts(investigation: Investigation): Promise<Findings> {
  const { fuzzer, servers, earlier = {}, onProgress } = investigation
  const { fiveRafts } = await loadSecrets()
  const ours = await loadTesting(referenceSource)
  const correct = await loadRaft(referenceSource)

  // Our cluster replays a schedule, so a mistake in the student's `act` cannot convict anybody.
  const violationIn = (raft: Raft, schedule: Schedule): Violation | null =>
    withinTime("your properties", () => ours.replay(raft, schedule, fuzzer.properties).violation)

  function falseAlarmOf({ property }: Violation, accusing: Schedule): FalseAlarm | undefined {
    const properties = fuzzer.properties.filter(({ name }) => name === property)
    const options = { raft: correct, servers, seed: 1, schedules: schedulesPerProperty, properties }

    return withinTime("your properties", () => {
      const isAlsoViolated = ours.replay(correct, accusing, properties).violation !== null
      const schedule = isAlsoViolated ? accusing : ours.search(options).found?.schedule
      return (
        schedule && { property, trace: ours.explain(correct, ours.shrink(correct, schedule, properties), properties) }
      )
    })
  }

  async function examine(
    suspect: Suspect,
    report: (share: number) => void,
  ): Promise<Examined | { falseAlarm: FalseAlarm }> {
    const raft = suspect.bug === undefined ? correct : raftFromBundle(await findChange(suspect.bug).bundle())

    const known = earlier[suspect.name]
    const stillViolated = known && violationIn(raft, known.schedule)
    if (known && stillViolated) return { suspect, accusation: { ...known, violation: stillViolated } }

    const found = searchIn(raft, fuzzer, servers, report)
    if (!found) return { suspect }

    const { schedule, seed } = found
    const violation = violationIn(raft, schedule)
    if (!violation) return { suspect, doesNotReplay: true }

    const falseAlarm = falseAlarmOf(violation, schedule)
    if (falseAlarm) return { falseAlarm }

    const ourSchedules = searchIn(raft, ours, servers, report)?.seed ?? null
    return { suspect, accusation: { schedule, violation, schedules: seed, ourSchedules } }
  }

  const examined: Examined[] = []
  for (const [i, suspect] of fiveRafts.entries()) {
    const result = await examine(suspect, (share) => onProgress?.((i + share) / fiveRafts.length))
    if ("falseAlarm" in result) return result
    examined.push(result)
  }

  const isWon = examined.every(({ suspect, accusation }) => suspect.bug === undefined || accusation !== undefined)
  return { examined, isWon }
}

/** The seeds begin at 1, so a counterexample's seed is also the number of schedules that it took. */
function searchIn(raft: Raft, { search, properties }: Fuzzer, servers: number, report: (share: number) => void) {
  for (let tried = 0; tried < schedulesPerRaft; tried += schedulesPerBatch) {
    report(tried / schedulesPerRaft)

    const options = { raft, servers, seed: tried + 1, schedules: schedulesPerBatch, properties }
    const { found } = withinTime("your fuzzer", () => search(options))
    if (found) return found
  }
  return null
}
