/**
 * Tests that a replica serves read-only commands without appending them to the log (rule 60).
 *
 * The notation of the rows and inputs is explained in `../support/replica/rows.ts`.
 */
import { test, group, assertTrue, show } from "#suite"
import { replicaRows } from "../../support/tables/replica-rows.ts"
import { leaderOfThree, startWith } from "../support/replica/rows.ts"

group("11h", "Reads", () => {
  replicaRows(startWith(["reads"]))(`
    11h.22 [60] a read-only command is not appended to the log
      alone | w: SET k v                                                    | w OK
            | a: GET k then b: get k then c: EXISTS k then heartbeatTimeout | a "v", b "v", c 1, not saved
            | d: ECHO hi then e: GET x then heartbeatTimeout                | d "hi", e null, not saved
            | f: KEYS * then g: GET then heartbeatTimeout                   | f [k], g ERR, same machine, not saved
    11h.23 [60] all other commands are appended to the log, including unknown commands and reads in a session
      alone | o: open      |
            | a: 1.1 GET k | a null, appended 1.1 GET k
            | g: 1.2 EXISTS k | g 0, appended 1.2 EXISTS k
            | b: SET k v   | b OK, appended SET k v
            | c: DEL k     | c 1, appended DEL k
            | d: NOPE      | d ERR, appended NOPE
            | e: INCR n    | e 1, appended INCR n
            | f: open      | f "2", appended open
    11h.24 [60] when Raft reports \`readable\`, the read is served from the machine's current state
      leads | w: SET k v and r: GET k then heartbeatTimeout then ConfirmResponse | no replies
            | success all                                                        | w OK, r "v"
            | x: GET k then heartbeatTimeout                                     | no replies
    11h.25 [60] each read gets its own reply
      leads | w: SET k v and a: GET k and b: GET x then c: ECHO c | no replies
            | n2 follows                                          | w OK, a "v", b null, c "c"
      leads | w: SET k v then success all                                       | w OK
            | a: GET k then heartbeatTimeout then b: GET k then ConfirmResponse | a "v"
            | c: GET k then n2 follows                                          | b "v", c "v"
  `)

  test("11h.26", "when a leader steps down, its pending reads are treated as refused requests", { rules: [60] }, () => {
    const n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handleText(["a: GET k", "b: GET k"])
    n1.handleText(["n2 leads 2:"])

    const isRefused =
      n1.replyTexts.length === 2 && n1.replyTexts.every((replyText) => /^[ab] (MOVED|CLUSTERDOWN)/.test(replyText))
    assertTrue(isRefused, {
      scenario: "clients a and b are waiting for their reads; n2 is the leader in term 2",
      expected: "exactly one MOVED or CLUSTERDOWN reply for each client",
      got: show(n1.replyTexts),
    })
  })

  replicaRows(startWith(["reads"]))(`
    11h.28 [58 60] if one of many clients with pending reads gives up, only that one gets UNKNOWN
      leads | a: GET k and b: GET k and c: GET k then d: GET k then e: GET k then z gives up | no replies
            | b gives up then c gives up then d gives up                                     | b UNKNOWN, c UNKNOWN, d UNKNOWN
            | n2 follows                                                                     | a null, e null
    11h.29 [60] a lease covers a read only if the read's own timestamp falls within the lease
      leads, lease 100 | a: GET k (at 1000) then n2 follows                     | a null
                       | b: GET k (at 1050)                                     | b null
                       | c: GET k (at 1099) and d: GET k (at 1101)              | d waits
      leads, lease 100 | a: GET k (at 0) then n2 follows                        | a null
                       | b: GET k (at 0)                                        | b null
                       | e: GET k and f: GET k (at 50) and g: GET k (at 50)     | e waits
                       | h: GET k (at 50) and i: GET k and j: GET k (at 50)     | i waits
                       | k: GET k (at 50) and l: GET k (at 50) and m: GET k     | m waits
    11h.39 [60] a read is served at its place in a batch, before the entries that later inputs commit
      leads | w: SET k 1 then n2 follows                                                         | w OK
            | r: GET k then heartbeatTimeout then x: SET k 2 then ConfirmResponse and success all | r "1", x OK
      leads, lease 100 | a: GET k (at 0) then n2 follows then w: SET k v      | a null
                       | r: GET k (at 1) and success all and s: GET k (at 2) | r null, w OK, s "v"
    11h.41 [60] a read is not served because another one is, which was given up or is on another connection
      leads            | n2 follows then a: GET k then heartbeatTimeout then a gives up then b: GET k then ConfirmResponse | a UNKNOWN
      leads, lease 100 | a: GET k (at 1000) then n2 follows                                                                | a null
                       | b: GET k (on 1) then c: GET k then d: GET k (at 1001) (on 2) then e: GET k (at 1002)              | d null, e null
                       | f: GET k (on 3) and g: GET k (on 4) then h: GET k (at 1003) (on 3)                                | g waits
  `)
})
