/** The trace of a test: what has happened to its servers so far. A failure shows the part of it that matters. */
import * as z from "zod"
import { inFull, rethrow, rethrowInStep } from "#suite"
import type { Failure } from "../../../workshop/test-runner/suite/protocol.ts"
import { resultOfStepFrom } from "../../../workshop/test-runner/suite/call-trace.ts"
import { abridged, changedFields, doesNothing, formatReaction, type Reaction } from "./changes.ts"

/** One step of a server. Its texts are formatted only if a test fails, since there may be a million steps. */
export interface TracedStep<State> {
  readonly id: string
  readonly before: State
  readonly formatEvent: () => string
  /** Set once the step has returned. */
  reaction?: Reaction | undefined
  /** Whether the step is background work, in which the code under test has had no part. */
  isRoutine?: () => boolean
}

/** Something that the test has done, such as a network partition. */
type Note = () => string

type Entry<State> = TracedStep<State> | Note

/**
 * How many of the latest steps a failure shows. A random run has thousands, so the user gets all of those only by
 * asking for that one test.
 */
const stepsShown = { usually: 25, inFull: 10_000 }

/** The steps that are kept by default. A step holds its states, and a million of those would not fit in memory. */
const stepsKept = 200

/** `format` is a method, so that a trace of project 11's servers is also a trace of plain Raft servers. */
interface Formatter<State> {
  /** Returns a text that begins with the server's id and a colon. */
  format(state: State): string
}

export class Trace<State extends { readonly id: string }> {
  readonly #formatter: Formatter<State>
  /** The first state of each server. */
  readonly #start = new Map<string, State>()
  #entries: Entry<State>[] = []
  /** The number of entries that are no longer kept. */
  #dropped = 0

  constructor(formatter: Formatter<State>) {
    this.#formatter = formatter
  }

  /** Adds a server in its first state. If the server is known, this records that it has started again. */
  begin(state: State): void {
    if (this.#start.has(state.id)) this.note(() => `after a restart, ${this.#formatter.format(state)}`)
    else this.#start.set(state.id, state)
  }

  /** Forgets everything. */
  clear(): void {
    this.#start.clear()
    this.#entries = []
    this.#dropped = 0
  }

  note(note: Note): void {
    this.#add(note)
  }

  /** Records that a server receives an event. The caller completes the step when it has the result. */
  step(before: State, formatEvent: () => string): TracedStep<State> {
    const step = { id: before.id, before, formatEvent }
    this.#add(step)
    return step
  }

  #add(entry: Entry<State>): void {
    this.#entries.push(entry)

    const kept = inFull() ? stepsShown.inFull : stepsKept
    if (this.#entries.length > 2 * kept) this.#dropped += this.#entries.splice(0, kept).length
  }

  /** Describes all servers at the start, and the last `count` steps. */
  format(count = shownCount()): string {
    const start = this.#formatStates([...this.#start.values()])
    return [...start, ...this.#formatSteps(this.#entries, () => true, count)].join("\n")
  }

  /** The number of entries so far. */
  get length(): number {
    return this.#dropped + this.#entries.length
  }

  /**
   * Rethrows a failure that concerns one server. The failure shows that server's last step in full, and leaves out what
   * the other servers did before it, unless the user has asked for the whole run.
   */
  rethrowAbout(id: string, thrown: unknown, more: Partial<Failure> = {}): never {
    return this.#rethrowAt(id, this.#stepsOf(id, 0).at(-1), thrown, more)
  }

  /**
   * Like `rethrowAbout`, for a wrong outcome of many steps. Their last ones are often late replies that the server
   * rightly ignores. So the failure shows the last step that did something, and only names the events after it.
   * @param since  the trace's `length` before the first of the steps
   */
  rethrowAboutOutcome(id: string, since: number, thrown: unknown): never {
    const steps = this.#stepsOf(id, since)
    const at = steps.findLastIndex(({ before, reaction }) => !reaction || !doesNothing(before, reaction))
    const step = steps[at]
    const ignored = steps.slice(at + 1)
    if (!step?.reaction || ignored.length === 0 || this.#hasNoteAfter(step)) return this.rethrowAbout(id, thrown)

    const events = abridged(ignored, formatEventOf)
    const result = `it ${formatReaction(step.before, step.reaction)}\nthen it does nothing on ${events}`
    return this.#rethrowAt(id, step, thrown, { result })
  }

  #stepsOf(id: string, since: number): readonly TracedStep<State>[] {
    const entries = this.#entries.slice(Math.max(0, since - this.#dropped))
    return entries.filter((entry) => typeof entry === "object").filter((step) => step.id === id)
  }

  #hasNoteAfter(step: TracedStep<State>): boolean {
    return this.#entries.slice(this.#entries.lastIndexOf(step)).some((entry) => typeof entry === "function")
  }

  #rethrowAt(id: string, step: TracedStep<State> | undefined, thrown: unknown, more: Partial<Failure>): never {
    const matters = (entry: Entry<State>): boolean =>
      inFull() || typeof entry === "function" || (entry.id === id && entry.isRoutine?.() !== true)

    // If the test has restarted the server or done something else since that step, the step is only history.
    if (!step || this.#hasNoteAfter(step)) {
      const start = [...this.#start.values()].filter((state) => inFull() || state.id === id)
      const lines = [...this.#formatStates(start), ...this.#formatSteps(this.#entries, matters, shownCount())]
      return rethrow(thrown, lines.join("\n"), more)
    }

    // The step is shown with the server's state at that time, so the first states are needed only for the whole run.
    const at = this.#entries.lastIndexOf(step)
    const earlier = this.#formatSteps(this.#entries.slice(0, at), matters, shownCount())
    const start = inFull() && at > 0 ? this.#formatStates([...this.#start.values()]) : []
    const scenario = earlier.length > 0 ? { scenario: [...start, ...earlier].join("\n") } : {}
    const described = describeStep(step, (state) => this.#formatter.format(state))
    return rethrowInStep(thrown, { ...scenario, ...described, ...more })
  }

  #formatStates(states: readonly State[]): readonly string[] {
    return formatTogether(states.map((state) => this.#formatter.format(state)))
  }

  /** Formats the last `count` of the entries that matter. Each says how many steps were left out before it. */
  #formatSteps(
    entries: readonly Entry<State>[],
    matters: (entry: Entry<State>) => boolean,
    count: number,
  ): readonly string[] {
    const shown = entries.flatMap((entry, at) => (matters(entry) ? [{ entry, at }] : [])).slice(-count)

    return shown.map(({ entry, at }, i) => {
      const previous = shown[i - 1]?.at ?? -1 - this.#dropped
      const skipped = at - previous - 1
      const gap = skipped === 0 ? "" : `after ${skipped} other ${skipped === 1 ? "step" : "steps"}, `
      return gap + (typeof entry === "function" ? entry() : formatOnOneLine(entry))
    })
  }
}

const shownCount = (): number => (inFull() ? stepsShown.inFull : stepsShown.usually)

/** Formats a step's event without the receiver, which the reader knows. */
const formatEventOf = ({ id, formatEvent }: TracedStep<unknown>): string => formatEvent().replace(` to ${id} (`, " (")

function formatOnOneLine(step: TracedStep<unknown>): string {
  const { id, before, reaction } = step
  return `${id} receives ${formatEventOf(step)}${reaction ? `: it ${formatReaction(before, reaction)}` : ""}`
}

/** Joins the descriptions of servers that differ only in their ids: `n2, n3: follower in term 1, …`. */
export function formatTogether(descriptions: readonly string[]): readonly string[] {
  const idsByState = new Map<string, string[]>()
  for (const description of descriptions) {
    const colon = description.indexOf(":")
    const state = description.slice(colon)
    idsByState.set(state, [...(idsByState.get(state) ?? []), description.slice(0, colon)])
  }

  return [...idsByState].map(([state, ids]) => ids.join(", ") + state)
}

/** A step's result. One that has thrown has no effects: see `stepSoFar` in `call-trace.ts`. */
const stepResult = z.object({ state: z.unknown(), effects: z.array(z.looseObject({ type: z.string() })).optional() })

/** Describes the step that a failure is about. It must be the latest step, unless its `reaction` is known. */
export function describeStep<State>(
  { before, formatEvent, reaction }: Omit<TracedStep<State>, "id">,
  formatState: (state: State) => string,
): Pick<Failure, "server" | "event" | "result"> {
  const step = { server: formatState(before), event: formatEvent() }
  if (reaction) return { ...step, result: `it ${formatReaction(before, reaction)}` }

  // The step has returned, but a check that is wrapped around it has failed.
  const { state, effects } = stepResult.safeParse(resultOfStepFrom(before)).data ?? { state: before }
  if (effects) return { ...step, result: `it ${formatReaction(before, { after: state, effects })}` }

  // The step has thrown. The code that threw may be right, and may have been given a wrong state by an earlier part.
  const changes = changedFields(before, state)
  return changes.length === 0 ? step : { ...step, result: `until then, it had set ${changes.join(", ")}` }
}
