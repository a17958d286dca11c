import { check, forSeeds, group, holds, same } from "#suite"
import type { Property } from "../../projects/08-testing/contract.ts"
import { Random } from "../../workshop/lib/random.ts"
import { figure3, inspect, properties } from "../raft/reference.ts"
import { happens, sometimesNames, stateProperty } from "./laws.ts"
import { walk } from "./schedules.ts"
import { always, project, says, sometimes } from "./project.ts"
import { correct, withBugs, withVariants } from "./rafts.ts"
import { historyRows, judges, logRows, momentOf, momentRows } from "./moment-rows.ts"
import { formatAction, formatMoment } from "./format.ts"

const choices = await withVariants("no-op pipelining at-the-heartbeat whole-term-back own-structure apply-one-by-one")
const correctRafts = [{ id: "ours", raft: correct }, ...choices]
const buggyRafts =
  await withBugs(`log-gap log-prev-term-ignored log-dup-append propose-old-term sends-from-prev commit-self-only
  apply-uncommitted elected-commits vote-any-log count-refusals term-goes-back leader-keeps-leading`)

group("8a", "Properties", () => {
  historyRows(`
    8a.1 [1] \`remember\` records which server leads a term
      nothing yet   | n2 leader 7    | led 7=n2
      led 3=n1 7=n2 | n1 leader 9    | led 3=n1 7=n2 9=n1
      "             | n1 candidate 9 | same
      "             | n1 9           | same

    8a.2 [1] \`remember\` records committed entries, in order, with \`by\` set to the server's term
      nothing yet           | n2 7 log 1 1 4 4 commitIndex 3        | committed 1/7 1/7 4/7
      committed 1/7 1/7 4/7 | n3 leader 9 log 1 1 4 4 commitIndex 4 | led 9=n3, committed 1/7 1/7 4/7 4/9

    8a.3 [1] \`remember\` records applied entries
      committed 1/7 1/7 4/7 4/7              | n2 7 log 1 1 4 4 commitIndex 4 lastApplied 2 | applied 1 1
      committed 1/7 1/7 4/7 4/7, applied 1 1 | n2 7 log 1 1 4 4 commitIndex 4 lastApplied 4 | applied 1 1 4 4

    8a.4 [1] \`remember\` never removes what it has recorded
      led 7=n2, committed 1/7 4/7, applied 1 4 | n3 leader 7                                | same
      "                                        | n3 9 log 2 2 9 commitIndex 3 lastApplied 3 | committed 1/7 4/7 9/9, applied 1 4 9
      "                                        | n3 9 log 1 4 commitIndex 1 lastApplied 1   | same

    8a.5 [1] \`remember\` records only entries that are in the log
      nothing yet | n2 7 log 1 4 commitIndex 5 lastApplied 5 | committed 1/7 4/7, applied 1 4
      committed 1/4 4/4, applied 1 4 | n3 7 log (3/4) 4 4 commitIndex 5 lastApplied 5 | same
      committed 1/4 4/4 4/4, applied 1 4 4 | " | committed 1/4 4/4 4/4 4/7 4/7, applied 1 4 4 4 4

    8a.6 [2] when nothing is new, \`remember\` returns the same history object
      led 7=n2, committed 1/7, applied 1 | n1 7 | same
      " | n1 7 log 1 4 commitIndex 1 lastApplied 1 | same
      " | n2 leader 7 log 1 4 commitIndex 1 lastApplied 1 | same
      " | n3 leader 7 log 1 4 | same
      " | n1 7 log 1 commitIndex 9 lastApplied 9 | same
      " | n1 7 log (2/1) 4 commitIndex 3 lastApplied 3 | same
      " | n1 leader 8 log 1 4 commitIndex 2 lastApplied 2 | led 7=n2 8=n1, committed 1/7 4/8, applied 1 4
  `)

  check("8a.7", [9], "the first eight `properties` have the right names, kinds and scopes", () => {
    const descriptions = project.properties.map(({ name, kind, of }, i) =>
      i < 5 ? `${name}: ${kind}, of a ${of}` : `${name}: ${kind}`,
    )
    const expected = [
      "Election Safety: always, of a state",
      "Leader Append-Only: always, of a step",
      "Log Matching: always, of a state",
      "Leader Completeness: always, of a state",
      "State Machine Safety: always, of a state",
      "a leader is elected: sometimes",
      "an entry is committed: sometimes",
      "entries are committed in two terms: sometimes",
    ]
    same(descriptions.slice(0, 8), expected, "the first eight items in `properties`")
    same(new Set(descriptions).size, descriptions.length, "the number of distinct names in `properties`")
    const quiet = momentOf("n1", "n2 1", "")
    for (const { name, kind } of project.properties)
      if (kind === "always") judges(name, quiet, "holds", "a new cluster")
    same(sometimes("a leader is elected").happens(quiet), false, 'a new cluster: whether "a leader is elected" is true')
  })

  momentRows("Election Safety")(`
    8a.8 [3] Election Safety: broken by a second leader in the same term
      n1 leader 7, n2 candidate 7 | n2 leader | led 3=n3 7=n1 | broken: n1 leads, and n2 is elected in the same term
      n1 7, n2 candidate 7 | n2 leader | " | broken: n1 was the leader and has since crashed
      n1 8, n2 candidate 7 | n2 leader | " | broken: n1 was the leader and has since seen a later term
      n1 6, n2 leader 7 | n1 leader 7 | led 7=n2 | broken: n2 leads, and n1 is elected in the same term
      n1 leader 5, n2 leader 7 | n1 leader 7 | led 5=n1 7=n2
        | broken: the leader of an older term adopts the newer term and keeps leading
      n1 leader 7, n2 candidate 8 | n2 leader | led 7=n1 | holds: n1 was the leader in an older term

    8a.9 [3 10] Election Safety holds with leaders in different terms
      n1 leader 7, n2 candidate 8 | n2 leader      | led 7=n1 | holds: n1 was the leader in an older term
      n1 leader 7                 | n2 candidate 7 | led 7=n1 | holds: n2 is only a candidate
      n1 leader 7                 | n2 7           | led 7=n1 | holds: n2 is a follower
      n1 leader 7                 | n1 log 7       | led 7=n1 | holds: the leader accepts a command
      n1 candidate 8              | n1 leader      | led 7=n1 | holds: n1 is elected again
      n1 candidate 7              | n1 leader      |          | holds: there was no leader before
      n1 leader 7, n2 candidate 7 | n2 leader      | led 7=n1 | broken: n1 leads, and n2 is elected in the same term
  `)

  momentRows("Leader Append-Only")(`
    8a.10 [4] Leader Append-Only: broken when a leader's entry is removed or changed
      n1 leader 7 log 2 7 7     | n1 log 2 7       |  | broken: its last entry was removed
      "                         | n1 log           |  | broken: all its entries were removed
      "                         | n1 log 2 7 8     |  | broken: its last entry is different
      "                         | n1 log 3 7 7     |  | broken: its first entry is different
      "                         | n1 log 3 7 7 7   |  | broken: its first entry is different, and an entry was appended
      "                         | n1 log 2 7 7'    |  | broken: its last entry has a different command
      "                         | n1 log 2' 7 7 7  |  | broken: its first entry has a different command, and an entry was appended
      "                         | n1 log (1/2) 7   |  | broken: its first entry was compacted, and the last one was removed
      "                         | n1 log (1/2) 6 7 |  | broken: its first entry was compacted, and the second one is different
      n1 leader 7 log (1/2) 7 7 | n1 log (1/2) 7   |  | broken: its log is compacted, and the last entry was removed
      n1 leader 7 log 2 7 7     | n1 log 2 7 7 7   |  | holds: it appends an entry

    8a.11 [4 10] Leader Append-Only holds when a leader appends or compacts, and for servers that are not leaders
      n1 leader 7 log 2 7 7 | n1 log 2 7 7 7 |  | holds: a leader appends an entry
      " | n1 log 2 7 7 reread |  | holds: the entries are equal but are new objects
      " | n1 log (2/7) 7 |  | holds: a leader compacts its log
      " | n1 log (3/7) |  | holds: a leader compacts its whole log
      n1 7 log 2 7 7 | n1 log 2 |  | holds: a follower loses entries
      n1 candidate 7 log 2 7 7 | n1 leader 7 log 2 | 
        | holds: it loses entries as it is elected (strange, but it was not the leader before)
      n1 leader 7 log 2 7 7 | n1 follower 8 log 2 |  | holds: a leader is deposed and loses entries in the same step
      " | n1 leader 8 log 2 |  | holds: the leader of term 7 becomes the leader of term 8 (the rule applies only within one term)
      n1 leader 7 log spelled 2 7 | n1 log spelled 2 7 reread |  | holds: equal commands with their properties in a different order
      n1 leader 7 log 2 7 7 | n1 log 2 7 |  | broken: a leader loses an entry
  `)

  logRows(`
    8a.12 [5] Log Matching: broken when entries with the same index and term differ
      7'          | 7            | broken: the first entry's command differs
      2 7'        | 2 7          | broken: the last entry's command differs
      2 7' 7      | 2 7 8        | broken: an entry's command differs, and so do later entries
      2 7 8 8     | 2 7'         | broken: the shorter log's last entry differs from the longer log's entry at that index
      spelled 2 7 | spelled 2' 7 | broken: the first entry's command differs, and commands are objects
      2 7'        | 2 8          | holds: the last entries have different terms

    8a.13 [5] Log Matching: broken when two logs match at one index but differ at an earlier one
      2 7       | 3 7        | broken: entry 2 matches, entry 1 differs
      1 2 6 7   | 1 3 6 7    | broken: entries 3 and 4 match, entry 2 differs
      1 2 6 7 8 | 1 3 6 9    | broken: entry 3 matches, entries 2 and 4 differ
      1' 2 7    | 1 2 7      | broken: entry 3 matches, entry 1 has a different command
      (2/1) 2 7 | 1 1 3 7    | broken: entry 4 matches, entry 3 differs; one log is compacted
      (1/1) 1 7 | (2/1) 7' 7 | broken: both logs are compacted; entry 3 has the same term, but a different command
      1 2 6     | 1 3 7      | holds: the logs do not match again after they diverge

    8a.14 [5 10] Log Matching holds when terms differ, and compares only entries that both logs have
      1 2 7       | 1 2 7              | holds: the logs are the same
      1 2 7       | 1 2 7 reread       | holds: the logs are equal but are different objects
      1 2         | 1 2 7 7            | holds: one log is longer
      1 2 2       | 1 3 3              | holds: uncommitted entries from two leaders
      1 2 2 2     | 1 3                | holds: uncommitted entries from two leaders, and one log is shorter
      empty       | 4 4                | holds: one log is empty
      2           | 3                  | holds: the logs have nothing in common
      spelled 2 7 | spelled 2 7 reread | holds: equal commands with their properties in a different order
      (2/2) 7     | 1 2 7              | holds: one log is compacted
      (3/7)       | 1 2 7 7            | holds: one log is fully compacted
      (4/7) 7     | 1 2                | holds: one log starts after the other ends
      (1/1) 2 7   | (2/2) 7            | holds: both logs are compacted
      1 2 7       | 1 3 7              | broken: entry 3 matches, entry 2 differs
  `)

  momentRows("Log Matching")(`
    8a.26 [5] Log Matching: broken when a server appends matching entries after an old entry that does not match
      n1 9 log 1 2, n3 9 log 1 3 6 7 | n1 log 1 2 6 7 |  | broken: entries 3 and 4 match, entry 2 differs
      " | n1 log 1 3 6 7 |  | holds: the old entry is also replaced
  `)

  momentRows("Leader Completeness")(`
    8a.15 [6] Leader Completeness: broken when a leader lacks an entry that was committed in an earlier term
      n3 candidate 9 log 1 2 | n3 leader | led 7=n1, committed 1/1 2/7 7/7
        | broken: a leader is elected without the last committed entry
      n3 candidate 8 log 1 2 | n3 leader | " | broken: the leader of the very next term lacks the last committed entry
      n3 candidate 8 log 1 | n3 leader | " | broken: it lacks a term 2 entry that was committed in term 7
      n3 candidate 9 | n3 leader | " | broken: its log is empty
      n3 candidate 9 log 1 2 6 | n3 leader | " | broken: it has a different entry at index 3
      n3 candidate 9 log 1 2 8 8 | n3 leader | " | broken: it has a different entry at index 3, and a longer log
      n3 candidate 9 log 1 2' 7 | n3 leader | " | broken: it has a different command at index 2
      n3 candidate 9 log (1/1) 2 | n3 leader | " | broken: its log is compacted and lacks entry 3
      n3 candidate 5 | n3 leader | committed 1/1 | broken: the only entry was committed in term 1
      n3 candidate 5 log 1 | n3 leader | " | holds: it has that entry

    8a.16 [6] Leader Completeness: broken when a leader loses a committed entry, or a slow server commits one that the leader lacks
      n3 leader 9 log 1 7 9 | n3 log 1 8 9 | led 7=n1 9=n3, committed 1/1 7/7 | broken: a leader's committed entry is replaced
      n1 leader 7 log 1 7 commitIndex 1, n3 leader 9 log 1 8 | n1 commitIndex 2 | led 7=n1 9=n3, committed 1/1
        | broken: the term 7 leader, unaware of the new one, commits an entry that the term 9 leader lacks
      n2 7 log 1 7 commitIndex 1, n3 leader 9 log 1 8 | n2 commitIndex 2 | "
        | broken: a follower in term 7 is the first to learn that the entry is committed
      n2 7 log 1 7 commitIndex 1, n3 leader 9 log 1 7 | n2 commitIndex 2 | " | holds: the term 9 leader has the entry

    8a.25 [6] Leader Completeness: broken when a leader that lacks a committed entry keeps leading in a later term
      n3 leader 3 log 1 | n3 9 | led 3=n3, committed 1/1 2/7
        | broken: the term 3 leader, whose log lacks entry 2, learns of term 9 and does not step down
      n3 leader 3 log 1 2 | n3 9 | " | holds: its log has both entries

    8a.17 [6 10] Leader Completeness holds for followers, and for leaders of the same or earlier terms
      n3 candidate 9 log 1 2 7 | n3 leader | led 5=n3 7=n1, committed 1/1 2/7 7/7 | holds: it has all committed entries
      n3 candidate 9 log 1 2 7 7 8 | n3 leader | " | holds: it has all committed entries and more
      n3 candidate 9 log 1 2 7 reread | n3 leader | " | holds: its entries are equal but are different objects
      n3 candidate 9 log (2/2) 7 | n3 leader | " | holds: its log is compacted
      n3 candidate 9 log (3/7) | n3 leader | " | holds: its log is fully compacted
      n3 candidate 7 log 1 | n3 leader | " | holds: it leads term 7 itself, so the entry was not committed in an earlier term
      n1 7 log 1 2 7 commitIndex 2, n3 leader 5 log 1 2 | n1 commitIndex 3 | led 5=n3 7=n1, committed 1/1 2/7
        | holds: the term 5 leader lacks the entry, but its term precedes the commit
      n3 leader 5 log 1 2 | n3 log 1 2 5 | led 5=n3 7=n1, committed 1/1 2/7 7/7
        | holds: entry 2, from term 2, was committed in term 7; the term 5 leader need not have it
      n1 | n3 candidate 9 log 1 | " | holds: a candidate lacks committed entries
      n1 | n3 9 | " | holds: a follower lacks committed entries
      n3 candidate 9 log spelled 1 2 reread | n3 leader | spelled 1 2
        | holds: it has equal commands with their properties in a different order
      n3 candidate 9 log 1 2 | n3 leader | led 7=n1, committed 1/1 2/7 7/7 | broken: it lacks the last committed entry
  `)

  momentRows("State Machine Safety")(`
    8a.18 [7] State Machine Safety: broken when a different entry is applied at an index
      n2 9 log 1 2 8 commitIndex 3 lastApplied 2 | n2 lastApplied 3 | applied 1 2 7 | broken: an entry from a different term at index 3
      n2 9 log 1 2 7' commitIndex 3 lastApplied 2 | " | " | broken: a different command at index 3
      n2 9 log 1 3 3 commitIndex 2 | n2 lastApplied 2 | " | broken: a different entry at index 2, applied together with the first entry
      n2 9 log 1' 2 7 commitIndex 3 | n2 lastApplied 3 | " | broken: the first entry differs, the others are the same
      n2 9 log 4 4 4 4 4 commitIndex 5 | n2 lastApplied 5 | " | broken: all entries differ, and there are more than were ever applied
      n2 9 log (1/1) 2 8 commitIndex 3 lastApplied 2 | n2 lastApplied 3 | " | broken: a different entry at index 3 of a compacted log
      n2 9 log 1 2 7 commitIndex 3 lastApplied 3 | n2 log 1 2 9 9 | " | broken: an entry that was applied is replaced in the log
      n2 9 log 1 2 7 commitIndex 3 lastApplied 2 | n2 lastApplied 3 | " | holds: the same entry

    8a.19 [7 10] State Machine Safety ignores entries that have not been applied
      n2 9 log 1 2 7 commitIndex 3 lastApplied 2 | n2 lastApplied 3 | applied 1 2 7 | holds: the same entry
      n2 9 log 1 2 7 reread commitIndex 3 lastApplied 2 | " | " | holds: the entries are equal but are different objects
      n2 9 log 1 2 7 7 commitIndex 4 lastApplied 3 | n2 lastApplied 4 | " | holds: a new entry at index 4
      n2 9 log 1 2 commitIndex 2 lastApplied 2 | n2 log 1 2 8 | " | holds: a different entry at index 3, not applied
      n2 9 log 1 2 8 commitIndex 2 lastApplied 2 | n2 commitIndex 3 | " | holds: a different entry at index 3, committed but not applied
      n2 9 log 1 2 7 commitIndex 3 lastApplied 3 | n2 commitIndex 0 lastApplied 0 | " | holds: a restart
      n2 9 log 1 3 3 | n2 commitIndex 1 lastApplied 1 | " | holds: only the first entry is applied, and it is the same
      n2 9 log 1 2 7 commitIndex 3 lastApplied 3 | n2 log (2/2) 7 | " | holds: its log is compacted
      n2 9 log (3/7) 7 commitIndex 4 lastApplied 3 | n2 lastApplied 4 | " | holds: its log is compacted, and the entry is new
      n2 9 log spelled 1 2 reread commitIndex 2 | n2 lastApplied 2 | spelled 1 2
        | holds: equal commands with their properties in a different order
      n2 9 log 1 2 8 commitIndex 3 lastApplied 2 | n2 lastApplied 3 | applied 1 2 7 | broken: an entry from a different term
  `)

  momentRows()(`
    8a.20 [8] the sentence describing a broken property mentions the servers, terms and indexes
      Election Safety | n1 leader 47, n2 candidate 47 | n2 leader | led 47=n1 | names n1 n2 47
      Leader Append-Only | n2 leader 47 log 41 41 41 41 41 | n2 log 41 41 41 41 |  | names n2 47 5
      Log Matching | n1 47 log 41 41 41 45 | n3 47 log 41 41 41 45' |  | names n1 n3 4 45
      Log Matching | " | n3 47 log 41 44 44 45 |  | names n1 n3 45
      Leader Completeness | n1 47 log 41 41 41 45, n3 candidate 47 log 41 41 41 | n3 leader | committed 41/45 41/45 41/45 41/45
        | names n3 47 4
      State Machine Safety | n3 47 log 41 41 41 46 commitIndex 4 lastApplied 3 | n3 lastApplied 4 | applied 41 41 41 45
        | names n3 4 46

    8a.21 [9] each of the three \`sometimes\` properties is true exactly when it should be
      a leader is elected                | n2 candidate 7                    | n2 leader        |                       | happens
      "                                  | n1                                | n2 candidate 7   |                       | does not
      an entry is committed              | n2 leader 7 log 7 7               | n2 commitIndex 1 | led 7=n2              | happens
      "                                  | "                                 | n2 log 7 7 7     | led 7=n2              | does not
      entries are committed in two terms | n3 leader 9 log 7 7 commitIndex 1 | n3 commitIndex 2 | committed 7/7         | happens
      "                                  | n2 leader 7 log 7 7 commitIndex 1 | n2 commitIndex 2 | "                     | does not
      "                                  | n2 leader 7 log 7 7               | n2 commitIndex 1 | led 7=n2              | does not
      "                                  | n1                                | n2 9             | committed 5/9 5/7 5/9 | happens
      "                                  | n3 leader 9 log 5 7               | n3 commitIndex 2 |                       | does not
  `)

  check("8a.27", [9], "the `sometimes` properties are true at the right moments of random schedules", () => {
    const required = properties
      .filter((each) => each.kind === "sometimes")
      .filter(({ name }) => sometimesNames.includes(name))
    forSeeds(827, 6, (seed) => {
      for (const { moment } of walk(correct, 3, seed, 250)) {
        if (!moment) continue
        const wrong = required.find(({ name, happens }) => sometimes(name).happens(moment) !== happens(moment))
        if (wrong) judges(wrong.name, moment, wrong.happens(moment) ? "happens" : "does not", "a correct Raft")
      }
    })
  })

  check("8a.22", [11], "`inspect` returns the first broken property's name and description", () => {
    const fine = stateProperty("fine", () => null)
    const late = stateProperty("late", ({ after }) => (after.currentTerm > 5 ? `late: ${after.id}` : null))
    const wrong = stateProperty("wrong", () => "all wrong")
    const rare = happens("rare", "step", () => true)
    const moment = momentOf("n1", "n2 7", "")
    const asks = (properties: readonly Property[], expected: unknown) => {
      const names = properties.map(({ name }) => name).join(", ")
      same(project.inspect(properties, moment), expected, `inspect: ${names}\n${formatMoment(moment)}`)
    }
    asks([fine, rare, late, wrong], { property: "late", what: "late: n2" })
    asks([wrong, late], { property: "wrong", what: "all wrong" })
    asks([fine, rare], null)
    asks([], null)
    forSeeds(822, 20, (seed) => {
      const random = new Random(seed)
      const some = Array.from({ length: random.below(9) }, () => random.pick([fine, fine, rare, rare, late, wrong]))
      asks(some, inspect(some, moment))
    })
    const second = momentOf("n1 leader 7, n2 candidate 7", "n2 leader", "led 7=n1")
    const what = says("Election Safety", second)
    same(
      project.inspect(project.properties, second),
      { property: "Election Safety", what },
      `inspect, all of \`properties\`\n${formatMoment(second)}`,
    )
  })

  check("8a.23", [10], "correct Rafts violate no property under random schedules", { timeFactor: 6 }, () => {
    forSeeds(800, 3, (seed) => {
      for (const { id, raft } of correctRafts) {
        const servers = [3, 5, 4][seed % 3] ?? 3
        for (const { moment, action } of walk(raft, servers, seed, 150)) {
          if (!moment) continue
          const wrong = project.properties.find((each) => each.kind === "always" && each.broken(moment) !== null)
          if (wrong?.kind !== "always") continue
          holds(
            false,
            `a correct Raft (${id}), after ${formatAction(action)}\n${formatMoment(moment)}`,
            "no property broken",
            `${wrong.name}: ${wrong.broken(moment) ?? ""}`,
          )
        }
      }
    })
  })

  check("8a.24", [3, 4, 5, 6, 7, 10], "violations in random schedules are found immediately", { timeFactor: 6 }, () => {
    const mine = figure3.map(({ name }) => always(name))
    forSeeds(8003, 3, (seed) => {
      for (const { id, raft } of buggyRafts) {
        for (const { moment, action } of walk(raft, 3, seed, 250)) {
          if (!moment) continue
          const expected = figure3.filter((each) => each.broken(moment) !== null).map(({ name }) => name)
          const got = mine.filter((each) => each.broken(moment) !== null).map(({ name }) => name)
          // Format the moment only on a mismatch, because formatting is the slowest part of this loop.
          if (got.join() !== expected.join())
            same(
              got,
              expected,
              `planted: ${id}; after ${formatAction(action)}\n${formatMoment(moment)}\nbroken properties`,
            )
        }
      }
    })
  })
})
