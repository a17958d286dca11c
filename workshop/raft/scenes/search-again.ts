/** The search behind the lab's button "Search again". It is a shorter version of `workshop search`. */
import type { Project as Testing, Raft } from "../../../projects/08-testing/contract.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { runWithin } from "../../test-runner/suite/time-limit.ts"
import { formatActions } from "./notation.ts"
import { inLabNotation, isDeterministic } from "./saved-scenes.ts"

export type SearchResult =
  /** `actions` are in their short form, and `title` is the property that they violate. */
  | { readonly kind: "found"; readonly title: string; readonly actions: string }
  /** `never` has the situations, such as "a leader is elected", that have occurred in none of the schedules. */
  | { readonly kind: "nothing"; readonly schedules: number; readonly never: readonly string[] }

interface SearchOptions {
  readonly servers: number
  /** The seed of the first schedule. */
  readonly seed: number
  /** Whether the Raft is behind `--program`. It is then slow, and must not be interrupted in the middle of a call. */
  readonly isProgram: boolean
}

/** The page asks for one batch at a time, so that the lab's server can answer its other requests in between. */
const batchSize = { usually: 250, forProgram: 10 }

/** The CPU time after which a batch is taken for an infinite loop, in milliseconds. */
const batchLimitMs = 20_000

/**
 * Tries one batch of schedules.
 * @throws UsageError if a step never returns, or if the Raft is not deterministic
 */
export function searchAgain(testing: Testing, raft: Raft, { servers, seed, isProgram }: SearchOptions): SearchResult {
  const schedules = isProgram ? batchSize.forProgram : batchSize.usually
  const search = () => searchBatch(testing, raft, { servers, seed, schedules })

  const result = isProgram ? { value: search() } : runWithin(search, batchLimitMs)
  if (!result) {
    throw new UsageError("the search did not end within its time limit. Try npx workshop search")
  }
  return result.value
}

function searchBatch(
  testing: Testing,
  raft: Raft,
  options: { readonly servers: number; readonly seed: number; readonly schedules: number },
): SearchResult {
  const { found, never } = testing.search({ raft, ...options })
  if (!found) return { kind: "nothing", schedules: options.schedules, never }
  if (!isDeterministic(testing, raft, found.schedule)) {
    throw new UsageError("the same schedule gave different results. To learn more, run npx workshop search")
  }

  const shrunk = testing.shrink(raft, found.schedule)
  const title = testing.replay(raft, shrunk).violation?.property ?? ""
  return { kind: "found", title, actions: formatActions(inLabNotation(testing, raft, shrunk).actions) }
}
