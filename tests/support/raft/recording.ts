/**
 * Records the runs of the tests of projects 5 to 7, for `workshop lab 6a.8`. Every call of `step`, `lead` and
 * `campaign` is recorded by the wrapper `recorded`, so a test need not do anything. The clusters and the tables also
 * say where a run begins, and what they do to its servers. `workshop/test-runner/suite/runs.ts` chooses the run to
 * show.
 */
import type * as z from "zod"
import { isDeepStrictEqual } from "#host/values"
import type { RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { RecordedRun, StepOfCode, StepOfTest } from "../../../workshop/lab/test-run.ts"
import { fieldOf } from "../../../workshop/test-runner/suite/values/field-of.ts"
import type { RunKey } from "../../../workshop/test-runner/suite/protocol.ts"
import {
  currentRun,
  isRecording,
  maxRecordedSteps,
  nextRunKey,
  setCurrentRun,
  type Run,
} from "../../../workshop/test-runner/suite/runs.ts"
import { raftEvents } from "./build.ts"
import * as shapes from "../shapes.ts"

/** A step as the lab gets it. The type that Zod gives to effects is slightly wider than the contract's. */
type CheckedStep = StepOfTest | (Omit<StepOfCode, "effects"> & Pick<z.infer<typeof shapes.stepResult>, "effects">)

/** A step whose results have not been compared with their shapes yet, since that is slow. */
interface UncheckedStep {
  readonly server: string | undefined
  /** The server's state afterwards, or `undefined` if the step has none. */
  readonly after: unknown
  readonly check: () => CheckedStep
}

/** The state of each server. */
type States = ReadonlyMap<string, unknown>

function statesAfter(states: States, steps: readonly UncheckedStep[]): States {
  const changed = new Map(states)
  for (const { server, after } of steps) {
    if (server !== undefined && after !== undefined) changed.set(server, after)
  }
  return changed
}

/** Every step has a whole log, which may have thousands of entries. Such a run keeps fewer steps. */
const maxCharacters = 4_000_000

class RaftRun implements Run {
  readonly key: RunKey
  /** The states before `steps`, which are the latest steps of the run. */
  readonly #initial: States
  readonly #steps: readonly UncheckedStep[]

  constructor(key: RunKey, initial: States = new Map(), steps: readonly UncheckedStep[] = []) {
    this.key = key
    this.#initial = initial
    this.#steps = steps
  }

  /** Whether the run has this server, in this state. */
  has(node: RaftNode): boolean {
    const latest = this.#steps.findLast(({ server, after }) => server === node.id && after !== undefined)
    return isDeepStrictEqual(latest?.after ?? this.#initial.get(node.id), node)
  }

  withServer(node: RaftNode): RaftRun {
    return new RaftRun(this.key, new Map(this.#initial).set(node.id, node), this.#steps)
  }

  withStep(step: UncheckedStep): RaftRun {
    const key = { ...this.key, steps: this.key.steps + 1 }
    const steps = [...this.#steps, step]
    const dropped = steps.splice(0, steps.length - maxRecordedSteps)
    return new RaftRun(key, statesAfter(this.#initial, dropped), steps)
  }

  /** A new run that begins like this one. */
  branch(): RaftRun {
    return new RaftRun({ ...nextRunKey(), steps: this.key.steps }, this.#initial, this.#steps)
  }

  serialize(focus: number): string {
    let characters = 0
    const takeWhatFits = (steps: readonly UncheckedStep[]): readonly CheckedStep[] => {
      const taken: CheckedStep[] = []
      for (const { check } of steps) {
        if (characters > maxCharacters) break

        const step = check()
        characters += JSON.stringify(step).length
        taken.push(step)
      }
      return taken
    }

    const dropped = this.key.steps - this.#steps.length
    const upToFocus = this.#steps.slice(0, focus - dropped)
    const earlier = takeWhatFits(upToFocus.toReversed()).toReversed()
    const later = takeWhatFits(this.#steps.slice(upToFocus.length))

    const leftOut = upToFocus.slice(0, upToFocus.length - earlier.length)
    const initial = [...statesAfter(this.#initial, leftOut).values()].map((state) => shapes.node.parse(state))
    const start: Omit<RecordedRun, "steps"> = { initial, omittedSteps: dropped + leftOut.length }
    return JSON.stringify({ ...start, steps: [...earlier, ...later] })
  }
}

/** Stands for any run while nothing is recorded. With it, a failure can say that it has a run. */
const unrecorded = new RaftRun({ example: null, number: 0, steps: 0 })

/** Says that the servers and steps that follow belong to a new run. */
export function beginRun(): void {
  setCurrentRun(undefined)
}

/** Begins a run that goes on from an earlier point, as the alternatives of a row do. */
export function branchFrom(run: Run | undefined): void {
  if (isRecording() && run instanceof RaftRun) setCurrentRun(run.branch())
  else beginRun()
}

export function addServer(node: RaftNode): void {
  if (!isRecording()) return

  const run = currentRun()
  setCurrentRun((run instanceof RaftRun ? run : new RaftRun(nextRunKey())).withServer(node))
}

/** Records something that the test itself does to the servers or to the network. */
export function recordChange(change: Omit<StepOfTest, "kind">): void {
  const run = currentRun()
  if (!isRecording() || !(run instanceof RaftRun)) return

  const { after } = change
  const check = (): StepOfTest => ({ ...change, kind: "test", after: shapes.node.safeParse(after).data })
  setCurrentRun(run.withStep({ server: after?.id, after, check }))
}

/** Wraps the project under test, so that its calls of `step`, `lead` and `campaign` are recorded. */
export function recorded<P extends object>(project: P): P {
  return new Proxy(project, {
    get: (_, name): unknown => {
      const found: unknown = Reflect.get(project, name)
      if (typeof found !== "function") return found

      if (name === "step") {
        return (before: RaftNode, event: RaftEvent) => recordCall(before, event, () => found(before, event))
      }
      if (name === "lead" || name === "campaign") {
        return (before: RaftNode) => recordCall(before, name, () => found(before))
      }
      return found
    },
  })
}

function recordCall(before: RaftNode, event: StepOfCode["event"], call: () => unknown): unknown {
  const canBeDrawn = typeof event === "string" || raftEvents.has(fieldOf(event, "type"))
  if (!canBeDrawn || !isRecording()) {
    setCurrentRun(canBeDrawn ? unrecorded : undefined)
    return call()
  }

  // A call that does not go on from where its server is begins a run of its own.
  const current = currentRun()
  const continues = current instanceof RaftRun && current.has(before)
  const run = continues ? current : new RaftRun(nextRunKey()).withServer(before)

  // The step is recorded before the call too, because a call that loops is ended without running any `catch`.
  setCurrentRun(run.withStep(stepOfCode(before, event, undefined)))
  const result = call()
  setCurrentRun(run.withStep(stepOfCode(before, event, result)))
  return result
}

function stepOfCode(before: RaftNode, event: StepOfCode["event"], result: unknown): UncheckedStep {
  const isChange = typeof event === "string"
  const after = isChange ? stateAfterChange(before, result) : fieldOf(result, "state")

  const check = (): CheckedStep => {
    const effects = fieldOf(result, "effects") ?? (isChange ? [] : undefined)
    const checked = shapes.stepResult.safeParse({ state: after, effects }).data

    const parts = fieldOf(result, "because")
    const because = Array.isArray(parts) ? parts.filter((part) => typeof part === "string") : []
    const outcome = { after: checked?.state ?? null, effects: checked?.effects ?? [], because }
    return { kind: "code", server: before.id, event, ...outcome }
  }
  return { server: before.id, after, check }
}

/** `lead` and `campaign` return only the fields that they set. */
function stateAfterChange(before: RaftNode, change: unknown): unknown {
  const set = fieldOf(change, "set") ?? {}
  return change === undefined || typeof set !== "object" ? undefined : { ...before, ...set }
}
