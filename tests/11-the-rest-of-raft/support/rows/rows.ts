/**
 * The notation of project 11's rows. It extends that of `tests/support/tables/rows.ts`, so read that first. A row is:
 * a cluster | events | what must be true afterwards | more events | …
 *
 *     leads 3 | partition n3 then 2x propose then heartbeat | n2 lastIndex 3, n3 lastIndex 1
 *             | heal then 3x heartbeat                      | all lastIndex 3
 *
 * Read: n1 leads three servers. n3 is cut off by a network partition, n1 receives two commands, and sends a heartbeat.
 * Now n2's log ends at index 3, and n3's still at 1. After the network has healed, and three more heartbeats, all logs
 * end at index 3.
 *
 * After the first cell, events and results alternate, so a phrase's position says which it is: `success false` is a
 * reply that n1 receives in a cell of events, and one that n1 must send in a result. A result may be empty, except the last.
 * A comma binds tightest, then `then`, then `or`. `or` means "each of": the row runs once for each alternative, and
 * every run must pass. A line that starts with `|` continues the row above, and `"` repeats the cell above it.
 *
 * Events go to n1, and results are about n1, unless they begin with another server's id. A message comes from n2, in
 * its receiver's current term, unless it says `from n3` or `term 6`. A pair such as `7/4` means index 7, term 4.
 *
 * The first cell (`initial-states.ts`) may set fields such as `log 1 3`, `lease 100` or `snapshotLength 500`, and may
 * say:
 *
 *     leads 3          n1 leads three servers in term 1, and has committed one entry (two with chapter 4 or 5)
 *     configured 6     six servers without a leader, whose logs end with the row's `voters` and `oldVoters`
 *     n1               the default: n1 is on its own in term 5, and nothing that it sends arrives
 *     leaderSilent     like `n1`, and it has not heard from a leader for the minimum election timeout
 *     inPreVote        like `leaderSilent`, and it has sent its PreVotes
 *     elected          like `n1`, and all others have voted for it, so it leads in the next term (6 by default)
 *     replicating n2   like `elected`, and n2 is in the replicate state, has n1's log, and was sent one more entry
 *
 * So after `log 1 2, replicating n2`, n1's log ends at index 3, entry 3 is in flight to n2, and the next command that
 * is proposed becomes entry 4.
 *
 * Events (`notation.ts`) and actions such as `partition` and `heartbeat` (`actions.ts`) are separated by `then`:
 *
 *     n2 electionTimeout            an event on n2 instead of n1; `all` means every server
 *     3x propose then settle        three proposals, and then one `settle`
 *     3x: propose then settle       with a colon, the whole cell is played three times
 *     propose 500                   a command whose entry has 500 characters as JSON
 *     success all, from n2 n3       two messages, each of which acknowledges n1's whole log
 *     success false, conflict 3/2   a refusal whose `conflict` has index 3 and term 2; `4/null`: index 4, term null
 *     success false, refusedIndex 4 a refusal of the AppendEntries with prevLogIndex 4 (default: nextIndex - 1)
 *     changeMembership n1 n2        an operator asks for these voters; likewise `transferLeadership to n2`
 *     PreVote, lastLog 3/2          a PreVote; its `proposedTerm` is its term plus one, unless the row gives it
 *     PreVoteResponse               a pre-vote is granted; or `PreVoteResponse false`
 *     Confirm, round 8              a Confirm (default: round 1); likewise `TimeoutNow`, which has no fields
 *     InstallSnapshot 7/4           a whole snapshot, whose last entry is entry 7 of term 4
 *     InstallSnapshot 7/4 0-100     the first 100 of its 300 characters; `0-0 of 0` is an empty snapshot
 *     received 100                  an InstallSnapshotResponse that reports 100 characters; or `installed`
 *     ConfirmResponse, round #2     a reply to n1's second round; by default, to its latest
 *     timeout                       a minimumElectionTimeout, then an electionTimeout
 *     settle                        messages are delivered until none is in flight
 *     heartbeat                     a heartbeatTimeout, then `settle`
 *     answered heartbeat            a heartbeatTimeout; each AppendEntries without entries gets a successful reply
 *     elect                         n1 times out, and messages are delivered, until it leads
 *     restart                       n1 crashes, and restarts from its persistent state
 *     partition n2 n3               a network partition separates n2 and n3 from the others, until `heal`
 *     lose                          all messages in flight are lost; `lose n2` or `lose Confirm` selects some
 *     deliverExcept n2              all messages are delivered, except those to n2 (or of a type)
 *     duplicate                     a copy of each message in flight is delivered
 *     until 2 configurations        messages are delivered until n1's log has two configuration entries
 *     deposed                       n1 learns of a newer term
 *     compact 3                     n1 compacts its log up to index 3; by default, up to lastApplied
 *     n2 has 5                      the test replies for n2, as if n2 had n1's log up to index 5, until n1 sends
 *                                   an AppendEntries that matches, or a snapshot chunk
 *     n2 acksChunks                 n2 acknowledges all chunks of n1's snapshot but the last
 *     remainingChunks 7/4           n1 receives the remaining chunks of that snapshot
 *     read 50                       a read, at the time 50 ms
 *
 * A result has phrases from `claims.ts`, which explains each, or from `tests/support/tables/claims.ts`. Anything not mentioned is
 * unchecked. These are the most common:
 *
 *     n2 commitIndex 3          a phrase about n2 instead of n1; `all` means every server
 *     PreVote to n2 n3 term 5   the messages of a type, with all their receivers; or `no PreVote`
 *     lastIndex 3               its log ends at index 3; `equal log lengths`: all logs end at the same index
 *     peers n2 n3               the servers in its nextIndex
 *     configurations 2          its log has two configuration entries
 *     received 100 of 7         it reports 100 characters of the snapshot that ends at index 7; or `installed 7`
 *     offset n2 1000            the snapshot chunks for n2 start there; `chunks n2 1`: there is at most one
 *     readsServed 1 3           the row's first and third read were served; or `readsWaiting`, or `readsRefused`
 *     campaigns                 it has started an election; or `no election`
 *     would vote                it grants a PreVote; or `would refuse`
 *     grants votes              it would vote for an up-to-date candidate; or `ignores candidates`
 *     still leads               it is still the leader of term 1; or `steps down`
 *     declined                  the operator's last membership change or transfer is declined; or `not declined`
 *     takes proposals           it accepts a command that is proposed now; or `refuses proposals`
 *     snapshot 4/1              its snapshot ends with entry 4 of term 1; or `same snapshot`, if that has not changed
 *     restore 7                 it returns a `restore` effect with the snapshot that ends at index 7
 *     redirects elsewhere       it refuses a proposal, and does not name itself as the leader
 *     eventualTimeoutNow n2     n2, and no other server, is sent TimeoutNow within two more heartbeats
 *
 * These results are about the AppendEntries that the events made n1 send to n2. They compare with `<=`, `=` or `>=`:
 *
 *     prevLogIndex n2 >= 5         the prevLogIndex of each
 *     lastIndexSent n2 = 9         the index of the last entry sent
 *     messages n2 = 1              their number
 *     messagesWithEntries n2 = 0   the number of those that have entries
 *     charactersSent n2 <= 1000    the size of their entries as JSON
 *
 * A row that does not name its `voters` also runs in other kinds of configuration: see `every-configuration.ts`.
 *
 * Project 11 is divided into chapters. The spec numbers them, and the code switches them on by name: 2 `backtracking`,
 * 3 `snapshots`, 4 `membership`, 5 `reads`, 6 `prevote` and `transfer`, 7 `flow` (flow control).
 */
import type { Chapter } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { phrasesOf } from "../../../support/tables/words.ts"
import { testsOf, withCells } from "../../../support/tables/table.ts"
import { RecentEvents } from "../driver/recent-events.ts"
import { playCell } from "./actions.ts"
import { checkPhrase } from "./claims.ts"
import { inOtherConfigurations, type ScenarioFacts } from "../clusters/every-configuration.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import { clusterFromText } from "../clusters/initial-states.ts"
import { failOnSlip } from "#suite"

/** Returns a function that defines tests from headings and rows. Their servers have the given chapters. */
export const rowsWith = (chapters: readonly Chapter[]) => testsOf(rowWith(chapters))

/** Returns a function that checks a single row. */
export const rowWith = (chapters: readonly Chapter[]) =>
  withCells((cells) => {
    const endsWithResult = cells.length >= 3 && cells.length % 2 === 1 && cells.at(-1) !== ""
    if (!endsWithResult) failOnSlip("expected a cluster | events | what must be true, with a result in the last cell")

    for (const [start = "", ...laterCells] of alternatives(cells)) {
      play(clusterFromText(chapters, start), laterCells)

      const eventCells = laterCells.filter((_, i) => i % 2 === 0)
      const row = [start, ...eventCells].join(" | ")
      inOtherConfigurations(factsOf(chapters, row), (kind) => play(clusterFromText(chapters, start, kind), laterCells))
    }
  })

/** @param row  its first cell and its events, without the results */
function factsOf(chapters: readonly Chapter[], row: string): ScenarioFacts {
  const involvesOthers = /\b(from|to|partition) n[3-9]|\bn[3-9] has/.test(row)
  const silencesN2 = /\b(partition|lose|deliverExcept)( \w+)? n2/.test(row)
  return {
    chapters,
    namesVoters: /\b(voters|oldVoters|configured)\b/.test(row),
    size: Number(/\b(?:leads|servers) (\d+)/.exec(row)?.[1] ?? 3),
    countsMajorities: /\b(leads|elect|elected|replicating|inPreVote|timeout|electionTimeout|TimeoutNow)\b/.test(row),
    anotherMayLead: /\b(n[2-9]|all) (elect|timeout|electionTimeout|TimeoutNow)\b|transferLeadership/.test(row),
    mayBypassN2: involvesOthers || silencesN2,
  }
}

/** Plays the rest of a row, after its first cell. In `laterCells`, events and expected results alternate. */
function play(cluster: FullCluster, laterCells: readonly string[]): void {
  const row = new RecentEvents(cluster)
  for (let i = 0; i < laterCells.length; i += 2) {
    const [events = "", result = ""] = laterCells.slice(i, i + 2)
    playCell(row, events)
    if (result === "") continue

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
