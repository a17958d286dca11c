/**
 * Keeps track of a test's runs, so that the lab can show one of them. A run is a sequence of steps of some servers,
 * such as a row of a table or a random schedule, and most tests make many. A test that fails does so in its current
 * run. What a run contains is up to the suite: see `tests/support/raft/recording.ts`.
 */
import { isDeepStrictEqual } from "#host/values"
import type { Failure, RunKey, SerializedRun } from "./protocol.ts"
import { settings } from "./settings.ts"

/** A run up to some step. It is immutable, so a test can keep it and return to it later. */
export interface Run {
  readonly key: RunKey
  /**
   * Returns the run as JSON text.
   * @param focus  the number of the step that must be in it, if the run is too large for all of them
   */
  serialize(focus: number): string
}

/** A recording has at most this many steps. */
export const maxRecordedSteps = 200

/** If a test passes, its first run with this many steps stands for it, or else its longest run. */
const interestingSteps = 20

interface Runs {
  example: RunKey["example"]
  /** How many runs have begun in this example. */
  count: number
  current?: Run | undefined
  /** The run that failed before the student changed their code. */
  repeated?: Run
  representative?: Run
}

let runs: Runs = { example: null, count: 0 }

/** Whether the lab has asked for a run. Otherwise a suite only notes that there is one, which takes no time. */
export const isRecording = (): boolean => settings().recording !== null

/** Called whenever a test's body starts. */
export function forgetRuns(): void {
  runs = { example: null, count: 0 }
}

/**
 * Says that the following runs belong to one of the test's random examples.
 * @param example  JSON data from which the test can make the example again, such as a seed
 */
export function beginExample(example: RunKey["example"]): void {
  runs.example = example
  runs.count = 0
  runs.current = undefined
}

/**
 * The example in which the test failed before the student changed their code, if the lab has asked for that one. A
 * test that shrinks its failing examples must make this one again, since it does not come across it when it passes.
 */
export const exampleToRepeat = (): RunKey["example"] => settings().recording?.failedRun?.example

export const nextRunKey = (): RunKey => ({ example: runs.example, number: ++runs.count, steps: 0 })

/** The same run, for a test that learns only afterwards what identifies its example. */
export function withExample(run: Run, example: RunKey["example"]): Run {
  return { key: { ...run.key, example }, serialize: (focus) => run.serialize(focus) }
}

export const currentRun = (): Run | undefined => runs.current

export function setCurrentRun(run: Run | undefined): void {
  runs.current = run
  if (run && isRecording()) keepIfWanted(run)
}

const isSameRun = (a: RunKey, b: RunKey): boolean => a.number === b.number && isDeepStrictEqual(a.example, b.example)

/** A run that no longer fails may go on for long. It is kept only so far that the step that failed is still in it. */
function keepIfWanted(run: Run): void {
  const { key } = run
  const { failedRun } = settings().recording ?? {}
  if (failedRun && isSameRun(key, failedRun) && key.steps <= Math.max(failedRun.steps, maxRecordedSteps)) {
    runs.repeated = run
  }

  const best = runs.representative?.key
  const isBetter = !best || isSameRun(key, best) || (best.steps < interestingSteps && key.steps > best.steps)
  if (isBetter && key.steps <= maxRecordedSteps) runs.representative = run
}

/** Runs `body`, whose steps are an experiment on the side. They stay in the current run only if `body` fails. */
export function aside<T>(body: () => T): T {
  const { current, count, repeated, representative } = runs
  const result = body()

  Object.assign(runs, { current, count, repeated, representative })
  return result
}

/** The run to show for the test that has just ended, if it has one. */
export function serializeRun(failure: Failure | undefined): SerializedRun | undefined {
  const { current, repeated, representative } = runs
  if (failure) return failure.hasRun && current ? serialize(current, current.key.steps) : undefined

  const { failedRun } = settings().recording ?? {}
  if (failedRun && repeated) return serialize(repeated, failedRun.steps)
  return representative && serialize(representative, 1)
}

function serialize(run: Run, focus: number): SerializedRun | undefined {
  try {
    return { key: run.key, json: run.serialize(focus) }
  } catch {
    return undefined // the student's code has made a state that cannot be drawn, such as one with a cycle
  }
}
