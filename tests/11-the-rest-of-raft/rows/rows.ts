/**
 * The notation of project 11's rows. It extends that of `tests/raft/rows.ts`, so read that first. A row is:
 * a cluster | events | what must be true afterwards | more events | …
 *
 *     leads 3 | cut n3 then 2x propose then beat | n2 end 3, n3 end 1 | heal then 3x beat | all end 3
 *
 * Read: n1 leads three servers. n3 is cut off, n1 receives two commands, and sends a heartbeat. Now n2's log ends at
 * index 3, and n3's still at 1. After the network has healed, and three more heartbeats, all logs end at index 3.
 *
 * The first cell (`starts.ts`) may set fields such as `log 1 3`, `lease 100` or `snapshotLength 500`, and may say:
 *
 *     leads 3        n1 leads three servers in term 1, and has committed one entry (two with chapter 4 or 5)
 *     configured 6   six servers without a leader, whose logs end with the row's `voters` and `oldVoters`
 *     n1             the default: n1 is on its own in term 5, and nothing that it sends arrives
 *     undisturbed    like `n1`, and it has not heard from a leader for a while
 *     asking         like `undisturbed`, and it has sent its PreVotes
 *     elected        like `n1`, and all others have voted for it
 *     flowing n2     like `elected`, and n2 has n1's log and was sent one more entry
 *
 * Events (`notation.ts`) and actions such as `cut` and `beat` (`acts.ts`) are separated by `then`:
 *
 *     n2 electionTimeout            an event on n2 instead of n1; `all` means every server
 *     3x propose                    three times; `3x:` at the start repeats the whole cell
 *     propose 500                   a command whose entry has 500 characters as JSON
 *     success all, from n2 n3       two messages, each of which acknowledges n1's whole log
 *     success false, conflict 3/2   a refusal with index 3 and term 2; `4/null` has no term
 *     InstallSnapshot 7/4           a whole snapshot, whose last entry is entry 7 of term 4
 *     InstallSnapshot 7/4 0-100     the first 100 of its 300 characters; `0-0 of 0` is an empty snapshot
 *     received 100                  an InstallSnapshotResponse; or `installed`
 *     ConfirmResponse, round #2     a reply to n1's second round; by default, to its latest
 *
 * A result has phrases from `claims.ts` or `tests/raft/claims.ts`. Anything not mentioned is unchecked.
 *
 *     n2 commitIndex 3          a phrase about n2 instead of n1; `all` means every server
 *     PreVote to n2 n3 term 5   the messages of a type, with all their receivers; or `no PreVote`
 *
 * A row that does not name its `voters` also runs in other kinds of configuration: see `every-configuration.ts`.
 */
import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { phrasesOf } from "../../raft/notation.ts"
import { checksOf, withCells } from "../../raft/rows.ts"
import { playCell, type RowState } from "./acts.ts"
import { checkPhrase } from "./claims.ts"
import { inOtherKinds } from "./every-configuration.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import { clusterFromCell } from "./starts.ts"

/** Returns a function that defines checks from headings and rows. Their servers have the given chapters. */
export const rowsWith = (chapters: readonly Chapter[]) => checksOf(rowWith(chapters))

/** Returns a function that checks a single row. */
export const rowWith = (chapters: readonly Chapter[]) =>
  withCells((cells) => {
    for (const [start = "", ...steps] of alternatives(cells)) {
      play(clusterFromCell(chapters, start), steps)
      if (chapters.includes("membership")) continue // a leader would finish the change

      const eventCells = steps.filter((_, i) => i % 2 === 0)
      const row = [start, ...eventCells].join(" | ")
      inOtherKinds(row, (kind) => play(clusterFromCell(chapters, start, kind), steps))
    }
  })

function play(cluster: FullCluster, steps: readonly string[]): void {
  const row: RowState = { cluster, before: cluster.nodes, effects: [], last: undefined, request: undefined }
  for (let i = 0; i < steps.length; i += 2) {
    const [events = "", result = ""] = steps.slice(i, i + 2)
    playCell(row, events)
    for (const phrase of phrasesOf(result)) checkPhrase(row, phrase)
  }
}

/** Expands `a or b` in a cell into one row for each alternative. */
function alternatives(cells: readonly string[]): readonly (readonly string[])[] {
  const at = cells.findIndex((cell) => cell.includes(" or "))
  if (at === -1) return [cells]

  const choices = (cells[at] ?? "").split(" or ")
  return choices.flatMap((choice) => alternatives(cells.with(at, choice)))
}
