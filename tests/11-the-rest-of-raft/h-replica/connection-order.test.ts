/**
 * Tests that the requests on one connection take effect in order, although reads bypass the log (rule 61).
 *
 * The notation of the rows and inputs is explained in `../support/replica/rows.ts`.
 */
import { test, forSeeds, group, assertTrue, show } from "#suite"
import { Random } from "../../../workshop/lib/random.ts"
import { replicaRows } from "../../support/tables/replica-rows.ts"
import { runPipelines } from "../support/replica/pipelines.ts"
import { stepWith } from "../support/project.ts"
import { leaderOfThree, startWith } from "../support/replica/rows.ts"

group("11h", "The order of requests on a connection", () => {
  replicaRows(startWith(["reads"]))(`
    11h.27 [61] a read sees the writes that came before it on its connection
      leads | w: SET k v (on 1) and r: GET k (on 1) then n2 follows then n2 follows | w OK, r "v"
      leads, lease 100 | a: GET k (at 1000) then n2 follows                                                           | a null
                       | w: SET k v (at 1001) (on 1) then r: GET k (at 1002) (on 1) then n2 follows then n2 follows | w OK, r "v"
    11h.30 [61] a read does not see the writes that come after it on its connection
      leads | w: SET job 1 then n2 follows                                                              | w OK
            | r: GET job (on 1) and d: DEL job (on 1) then success all then n2 follows then n2 follows  | r "1", d 1
      leads | w: SET job 1 then n2 follows                                                              | w OK
            | r: GET job (on 1) then d: DEL job (on 1) then success all then n2 follows then n2 follows | r "1", d 1
      leads | w: SET job 1 then n2 follows                                                              | w OK
            | r: EXISTS job (on 1) and s: keys * (on 1) and d: DEL job (on 1) and t: EXISTS job (on 1) then success all then n2 follows then n2 follows | r 1, s [job], d 1, t 0
    11h.31 [60 61] requests on other connections, and answered ones, do not put a read into the log
      leads | w: SET k v (on 1) and r: GET x (on 2) and s: GET x (on 2) then v: SET k w (on 1) | appended SET k v; SET k w
            | n2 follows then n2 follows                                                       | w OK, r null, s null, v OK
            | t: GET k (on 1) then n2 follows                                                  | t "w", not saved
      leads | r: GET x and w: SET k v and s: GET x                                             | appended SET k v
  `)

  test("11h.32", "a read under a lease does not see an older state than the read before it", { rules: [61] }, () => {
    const n1 = leaderOfThree({ step: stepWith(["reads"], 100) })
    n1.handleText(["n2 follows"])

    // x starts a round that grants a lease. a, b and y arrive before that, and c afterwards.
    const inputs = [
      "x: GET n (at 1000)",
      "heartbeatTimeout",
      "a: GET n (at 1001) (on 1)",
      "b: GET n (at 1002) (on 1)",
      "y: GET n (at 1003) (on 3)",
      "ConfirmResponse",
      "c: GET n (at 1004) (on 1)",
      "w: INCR n (on 2)",
      "success all",
      "n2 follows",
      "n2 follows",
    ]
    for (const input of inputs) n1.handleText([input])

    const got = n1.replyTexts.filter((replyText) => /^[abc] /.test(replyText)).toSorted()
    const seesOlderStateLater = /"1".*null/.test(got.join())
    const isInOrder = got.length === 3 && !seesOlderStateLater
    assertTrue(isInOrder, {
      scenario: inputs.join("\n"),
      expected: "replies for a, b and c; if one sees the INCR, so do the later ones",
      got: show(got),
    })
  })

  test(
    "11h.33",
    "random pipelines that share a key see its changes in the order they were sent",
    { rules: [60, 61] },
    () => {
      forSeeds({ first: 1, count: 6 }, (seed) => {
        runPipelines(new Random(seed), seed % 3 === 0 ? null : 1_000)
      })
    },
  )

  replicaRows(startWith(["reads"]))(`
    11h.40 [60 61] a read is not served with an earlier one on its connection
      leads | n2 follows then a: GET k (on 1) then heartbeatTimeout then b: GET k (on 1) then ConfirmResponse | a null
  `)
})
