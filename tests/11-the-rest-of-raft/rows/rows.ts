import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { phrasesOf } from "../../raft/notation.ts"
import { checksOf, reader } from "../../raft/rows.ts"
import { happen, type Scene } from "./acts.ts"
import { claim } from "./claims.ts"
import { inOtherKinds } from "./every-configuration.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import { startOf } from "./starts.ts"

/**
 * Defines checks as rows, in the notation of `tests/raft/rows.ts`: n1 | events | the expected result | more events | …
 *
 * The first cell is one of these, optionally with fields as in `tests/raft/rows.ts`:
 * - `leads 3`: n1 leads three servers in term 1, and everything is committed: one entry, or two if chapter 4 or 5 is
 *   included.
 * - `configured 6`: six servers without a leader. Their logs end with the configuration given in the row.
 * - Otherwise n1 is on its own in term 5, and nothing it sends arrives. `undisturbed`: it has not heard from a leader
 *   for a while; `asking`: it has also sent its PreVotes; `elected`: all others have voted for it; `flowing n2`: n2
 *   also has n1's log and was sent one more entry.
 *
 * Events are separated by `then`; `acts.ts` defines additional ones. `n2 electionTimeout` is an event on n2. `3x`
 * repeats an event three times; `3x:` repeats the whole cell. `from n2 n3` means two messages.
 * `InstallSnapshot 7/4 0-100` has the first 100 of 300 characters.
 *
 * A result may contain phrases from `tests/raft/rows.ts`, optionally prefixed with `n2` or `all`; the messages of a
 * type, with all their receivers: `PreVote to n2 n3 term 5`, `no PreVote`; and the phrases in `claims.ts`. Anything
 * else is not checked.
 *
 * A row that does not name its `voters` also runs in other kinds of configuration: see `every-configuration.ts`.
 */
export const rowsWith = (chapters: readonly Chapter[]) => checksOf(rowWith(chapters))

export const rowWith = (chapters: readonly Chapter[]) =>
  reader((cells) => {
    for (const [start = "", ...steps] of alternatives(cells)) {
      play(startOf(chapters, start), steps)
      if (chapters.includes("membership")) continue // a leader would finish the change
      const row = [start, ...steps.filter((_, i) => i % 2 === 0)].join(" | ")
      inOtherKinds(row, (kind) => play(startOf(chapters, start, kind), steps))
    }
  })

function play(cluster: FullCluster, steps: readonly string[]): void {
  const scene: Scene = { cluster, before: cluster.nodes, effects: [], last: undefined, request: undefined }
  steps.forEach((cell, i) => {
    if (i % 2 === 0) happen(scene, cell)
    else for (const phrase of phrasesOf(cell)) claim(scene, phrase)
  })
}

/** Expands `a or b` in a cell into one row for each alternative. */
function alternatives(cells: readonly string[]): readonly (readonly string[])[] {
  const at = cells.findIndex((cell) => cell.includes(" or "))
  if (at === -1) return [cells]
  return (cells[at] ?? "").split(" or ").flatMap((one) => alternatives(cells.with(at, one)))
}
