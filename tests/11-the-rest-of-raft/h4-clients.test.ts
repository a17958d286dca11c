import { check, forSeeds, group, holds, same, show } from "#suite"
import type { FullInput } from "../../projects/11-the-rest-of-raft/contract.ts"
import { Random } from "../../workshop/lib/random.ts"
import { plain } from "../10-the-system/project.ts"
import { replicaRows } from "../10-the-system/replica-rows.ts"
import { stepWith } from "./project.ts"
import { alone } from "./replicas.ts"
import { leader3, startWith } from "./requests.ts"

group("11h", "The order on a connection", () => {
  replicaRows(startWith(["reads"]))(`
    11h.28 [61] a read sees the writes that came before it on its connection
      leads | w: SET k v (on 1) and r: GET k (on 1) then n2 follows then n2 follows | w OK, r "v"
      leads, lease 100 | a: GET k (at 1000) then n2 follows                                                           | a null
                       | w: SET k v (at 1001) (on 1) then r: GET k (at 1002) (on 1) then n2 follows then n2 follows | w OK, r "v"

    11h.32 [61] a read does not see the writes that come after it on its connection
      leads | w: SET job 1 then n2 follows                                                              | w OK
            | r: GET job (on 1) and d: DEL job (on 1) then success all then n2 follows then n2 follows  | r "1", d 1
      leads | w: SET job 1 then n2 follows                                                              | w OK
            | r: GET job (on 1) then d: DEL job (on 1) then success all then n2 follows then n2 follows | r "1", d 1

    11h.33 [53 61] requests on other connections, and answered ones, do not put a read into the log
      leads | w: SET k v (on 1) and r: GET x (on 2) and s: GET x (on 2) then v: SET k w (on 1) | appended SET k v; SET k w
            | n2 follows then n2 follows                                                       | w OK, r null, s null, v OK
            | t: GET k (on 1) then n2 follows                                                  | t "w", not saved
  `)

  check("11h.34", [61], "a read under a lease does not see an older state than the read before it", () => {
    const n1 = leader3({ step: stepWith(["reads"], 100) })
    n1.take(["n2 follows"])
    // x starts a round that grants a lease. a arrives before that, and b afterwards.
    const inputs = ["x: GET n (at 1000)", "heartbeatTimeout", "a: GET n (at 1001) (on 1)", "ConfirmResponse"]
    inputs.push("b: GET n (at 1002) (on 1)", "w: INCR n (on 2)", "success all", "n2 follows", "n2 follows")
    for (const input of inputs) n1.take([input])
    const got = n1.answers.filter((answer) => /^[ab] /.test(answer)).toSorted()
    const isInOrder = got.length === 2 && got.join() !== 'a "1",b null'
    holds(isInOrder, inputs.join("\n"), "replies for a and b; if a sees the INCR, so does b", show(got))
  })

  check("11h.35", [61], "random pipelines get the replies that they would get one command at a time", () => {
    forSeeds(1, 20, (seed) => {
      runPipelines(new Random(seed), seed % 2 === 0 ? 100 : null)
    })
  })
})

/** Two connections send commands for a key of their own, while n2's replies arrive at random times. */
function runPipelines(random: Random, lease: number | null): void {
  const n1 = leader3({ step: stepWith(["reads"], lease) })
  const oneByOne = alone({ chapters: ["reads"] })
  const story: string[] = []
  const { replies: expected } = oneByOne
  const request = (): FullInput<string> => {
    const [connection, client] = [1 + random.below(2), `#${expected.length + 1}`]
    const line = `${random.pick(["GET", "GET", "EXISTS", "INCR", "DEL"])} k${connection}`
    story.push(`${client}: ${line} (on ${connection})`)
    oneByOne.ask(client, plain(line))
    oneByOne.take(["heartbeatTimeout"])
    return { type: "request", client, request: plain(line), connection, now: 20 * expected.length }
  }
  for (let i = 0; i < 16; i++) {
    const event = random.pick(["success all", "ConfirmResponse", "heartbeatTimeout", "n2 follows"])
    n1.handle(...Array.from({ length: random.below(4) }, request))
    n1.take([event])
    story.push(event)
  }
  for (let i = 0; i < expected.length && n1.replies.length < expected.length; i++) n1.take(["n2 follows"])
  same(
    n1.answers.toSorted(),
    oneByOne.answers.toSorted(),
    `${story.join("\n")}\nthe replies, once n2 has replied to everything`,
  )
}

const long = "x".repeat(300)

group("11h", "Limits", () => {
  /** A single server whose store has room for one long value, but not for two. */
  const small = () =>
    alone({ chapters: ["reads"], limits: { maxState: JSON.stringify(alone().machine.store).length + 500 } })

  check("11h.36", [66], "a write that does not fit is refused, and fits as soon as keys are deleted", () => {
    const n1 = small()
    n1.take([`a: SET one ${long}`, `b: SET two ${long}`, "c: EXISTS one two", "heartbeatTimeout"])
    same(n1.answers, ["a OK", "b ERR", "c 1"], "there is room for one long value; SET one, SET two, EXISTS one two")
    n1.take([`d: SET one ${long.toUpperCase()}`, "e: DEL one", `f: SET two ${long}`])
    same(n1.answers.slice(3), ["d OK", "e 1", "f OK"], "then, together: SET one again, DEL one, SET two")
    same(
      n1.machine.applied,
      n1.node.lastApplied - 1,
      "`applied`, which counts refused commands, but not the leader's own entry",
    )
  })

  check("11h.37", [66], "a repeated command gets its first reply, however full the store is by then", () => {
    const n1 = small()
    n1.take(["a: open", "b: open", `c: 1.1 SET one ${long}`, `d: 2.1 SET two ${long}`, `e: 1.1 SET one ${long}`])
    const scenario = "there is room for one long value; session 1 sets one, session 2 sets two"
    same(n1.answers.slice(2), ["c OK", "d ERR", "e OK"], `${scenario}, and session 1 repeats its command`)
    n1.take(["f: 1.2 DEL one", `g: 2.1 SET two ${long}`, "h: EXISTS two", "heartbeatTimeout"])
    same(
      n1.answers.slice(5),
      ["f 1", "g ERR", "h 0"],
      `${scenario}; DEL one; session 2 repeats its command; EXISTS two`,
    )
  })

  check("11h.38", [66], "a store that is too large already can still shrink", () => {
    const donor = alone({ chapters: ["snapshots"], compactAt: 4 })
    for (let i = 0; i < 12; i++) donor.take([`a: SET k${i} ${long}`])
    const { saved } = donor
    const n1 = alone({ chapters: ["snapshots"], saved, limits: { maxState: 10 } })
    n1.take(["a: DEL k0", "b: SET k1 x", "c: INCR n"])
    same(n1.answers, ["a 1", "b OK", "c ERR"], "a server starts with more than `maxState`; DEL k0, SET k1 x, INCR n")
  })

  check("11h.39", [66], "KEYS is refused while the store has too many keys", () => {
    const n1 = alone({ chapters: ["reads"], limits: { maxKeys: 1 } })
    for (const input of ["o: open", "a: SET j v", "b: KEYS *", "c: SET k v", "d: keys j", "e: 1.1 KEYS *", "f: DEL j"])
      n1.take([input, "heartbeatTimeout"])
    n1.take(["g: KEYS *", "heartbeatTimeout"])
    const scenario = "maxKeys 1; SET j v, KEYS *, SET k v, keys j, KEYS * in a session, DEL j, KEYS *"
    same(n1.answers.slice(1), ["a OK", "b [j]", "c OK", "d ERR", "e ERR", "f 1", "g [k]"], scenario)
  })
})
