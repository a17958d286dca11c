/** Tries all short sequences of calls on the engine under test. */
import type { After } from "#suite"
import { settle, WatchedEngine } from "./watched-engine.ts"

export const inputTypes = ["message", "electionTimeout", "heartbeatTimeout"] as const

/**
 * Most actions call the engine's method of that name. `run` lets the event loop run. `inputs` gives the engine three
 * inputs: a message or timeout, a request that gets a reply, and one that does not.
 */
type Action = "inputs" | "put" | "request" | "pause" | "resume" | "close" | "run"

/** All sequences of that many actions. */
export function sequences(
  actions: readonly Action[],
  { length }: { readonly length: number },
): readonly (readonly Action[])[] {
  if (length === 0) return [[]]
  return sequences(actions, { length: length - 1 }).flatMap((start) => actions.map((last) => [...start, last]))
}

export function performAction(watched: WatchedEngine, action: Exclude<Action, "run">): void {
  const n = watched.actions.length // makes the names of the inputs unique
  if (action === "put" || action === "request") return watched[action](`x${n}`)
  if (action !== "inputs") return watched[action]()

  watched.put(`m${n}`, inputTypes[n % 3])
  watched.request(`r${n}`)
  watched.request(`slow${n}`)
}

/**
 * Tries each sequence on an engine of its own, followed by `resume`. The engines share the turns of the event loop.
 * `settle` makes the assertions.
 */
export async function trySequences(after: After, all: readonly (readonly Action[])[]): Promise<void> {
  let runs = all.map((actions) => ({
    watched: new WatchedEngine(after),
    remaining: [...actions, "run", "resume"] satisfies Action[],
  }))

  while (runs.length > 0) {
    for (const { watched, remaining } of runs) performUntilRun(watched, remaining)
    await settle(runs.map(({ watched }) => watched))
    runs = runs.filter(({ remaining }) => remaining.length > 0)
  }
}

/** Removes actions from the queue and performs them, up to the next `run`. */
function performUntilRun(watched: WatchedEngine, queue: Action[]): void {
  for (;;) {
    const action = queue.shift()
    if (action === undefined || action === "run") return
    performAction(watched, action)
  }
}
