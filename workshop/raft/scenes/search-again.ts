/** The search behind the lab's button "Search again". It is a shorter version of `workshop search`. */
import type { Project as Testing, Raft } from "../../../projects/08-testing/contract.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { runWithin } from "../../suite/time-limit.ts"
import { formatActions } from "./notation.ts"
import { inLabNotation, isDeterministic } from "./saved-scenes.ts"

export type SearchResult =
  /** `actions` are in their short form, and `title` is the property that they violate. */
  | { readonly kind: "found"; readonly title: string; readonly actions: string }
  | { readonly kind: "nothing"; readonly schedules: number }

interface SearchOptions {
  readonly servers: number
  /** The seed of the first schedule. */
  readonly seed: number
  /** Whether the Raft is behind `--program`. It is then slow, and must not be interrupted in the middle of a call. */
  readonly isProgram: boolean
}

/** The search stops after this many schedules, or after the first batch that ends later than `searchTimeMs`. */
const maxSchedules = 20_000
const searchTimeMs = 8_000
const batchSize = { usually: 250, forProgram: 10 }

/** The CPU time after which a batch is taken for an infinite loop, in milliseconds. */
const batchLimitMs = 20_000

/** @throws UsageError if a step never returns, or if the Raft is not deterministic */
export function searchAgain(testing: Testing, raft: Raft, { servers, seed, isProgram }: SearchOptions): SearchResult {
  const deadline = performance.now() + searchTimeMs
  const schedules = isProgram ? batchSize.forProgram : batchSize.usually
  let tried = 0

  while (tried < maxSchedules && performance.now() < deadline) {
    const search = () => searchBatch(testing, raft, { servers, seed: seed + tried, schedules })
    const result = isProgram ? { value: search() } : runWithin(search, batchLimitMs)
    if (!result) throw new UsageError("the search did not end: is there an infinite loop? Try npx workshop search")
    if (result.value) return result.value

    tried += schedules
  }
  return { kind: "nothing", schedules: tried }
}

function searchBatch(
  testing: Testing,
  raft: Raft,
  options: { readonly servers: number; readonly seed: number; readonly schedules: number },
): SearchResult | null {
  const { found } = testing.search({ raft, ...options })
  if (!found) return null
  if (!isDeterministic(testing, raft, found.schedule)) {
    throw new UsageError("the same schedule gave different results. To learn more, run npx workshop search")
  }

  const shrunk = testing.shrink(raft, found.schedule)
  const title = testing.replay(raft, shrunk).violation?.property ?? ""
  return { kind: "found", title, actions: formatActions(inLabNotation(testing, raft, shrunk).actions) }
}
