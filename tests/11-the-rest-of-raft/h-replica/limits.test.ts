/**
 * Tests the limits on the store's size and on KEYS (rule 66).
 *
 * The notation of the rows and inputs is explained in `../support/replica/rows.ts`.
 */
import { test, group, assertEqual } from "#suite"
import { soleLeader, Server } from "../support/replica/replicas.ts"
import { leaderOfThree } from "../support/replica/rows.ts"

const long = "x".repeat(300)

const emptyStoreLength = (): number => JSON.stringify(soleLeader().machine.store).length

group("11h", "Limits", () => {
  /** A single server whose store has room for one long value, but not for two. */
  const small = () => soleLeader({ chapters: ["reads"], limits: { maxState: emptyStoreLength() + 500 } })

  test("11h.58", "a write that does not fit is refused, and fits as soon as keys are deleted", { rules: [66] }, () => {
    const n1 = small()
    n1.handleText([`a: SET one ${long}`, `b: SET two ${long}`, "c: EXISTS one two", "heartbeatTimeout"])
    assertEqual(
      n1.replyTexts,
      ["a OK", "b ERR", "c 1"],
      "there is room for one long value; SET one, SET two, EXISTS one two",
    )

    n1.handleText([`d: SET one ${long.toUpperCase()}`, "e: DEL one", `f: SET two ${long}`])
    assertEqual(n1.replyTexts.slice(3), ["d OK", "e 1", "f OK"], "then, together: SET one again, DEL one, SET two")
    assertEqual(
      n1.machine.applied,
      n1.node.lastApplied - 1,
      "`applied`, which counts refused commands, but not the leader's no-op entry",
    )
  })

  test("11h.59", "a repeated command gets its first reply, however full the store is by then", { rules: [66] }, () => {
    const n1 = small()
    n1.handleText(["a: open", "b: open", `c: 1.1 SET one ${long}`, `d: 2.1 SET two ${long}`, `e: 1.1 SET one ${long}`])
    const scenario = "there is room for one long value; session 1 sets one, session 2 sets two"
    assertEqual(n1.replyTexts.slice(2), ["c OK", "d ERR", "e OK"], `${scenario}, and session 1 repeats its command`)

    n1.handleText(["f: 1.2 DEL one", `g: 2.1 SET two ${long}`, "h: EXISTS two", "heartbeatTimeout"])
    assertEqual(
      n1.replyTexts.slice(5),
      ["f 1", "g ERR", "h 0"],
      `${scenario}; DEL one; session 2 repeats its command; EXISTS two`,
    )
  })

  test("11h.60", "a store that is too large already can still shrink", { rules: [66] }, () => {
    const snapshotSource = soleLeader({ chapters: ["snapshots"], compactAt: 4 })
    for (let i = 0; i < 12; i++) snapshotSource.handleText([`a: SET k${i} ${long}`])

    const { saved } = snapshotSource
    const n1 = soleLeader({ chapters: ["snapshots"], saved, limits: { maxState: 10 } })
    n1.handleText(["a: DEL k0", "b: SET k1 x", "c: SET k1 y", "d: INCR n"])
    const scenario = "a server starts with more than `maxState`; DEL k0, SET k1 x, SET k1 y, INCR n"
    assertEqual(n1.replyTexts, ["a 1", "b OK", "c OK", "d ERR"], scenario)
  })

  test("11h.61", "KEYS is refused while the store has too many keys", { rules: [66] }, () => {
    const n1 = soleLeader({ chapters: ["reads"], limits: { maxKeys: 1 } })
    const inputs = ["o: open", "a: SET j v", "b: KEYS *", "c: SET k v", "d: keys j", "e: 1.1 KEYS *", "f: DEL j"]
    for (const input of inputs) n1.handleText([input, "heartbeatTimeout"])
    n1.handleText(["g: KEYS *", "heartbeatTimeout"])

    const scenario = "maxKeys 1; SET j v, KEYS *, SET k v, keys j, KEYS * in a session, DEL j, KEYS *"
    assertEqual(n1.replyTexts.slice(1), ["a OK", "b [j]", "c OK", "d ERR", "e ERR", "f 1", "g [k]"], scenario)
  })

  test(
    "11h.64",
    "the store may have exactly `maxState` characters, whichever command fills it",
    { rules: [66] },
    () => {
      const earlier = ["o: open", "p: SET n 9", `q: 1.1 SET long ${long}`]
      for (const line of ["SET k Zoë☃", 'SET k "', "INCR n", "incr m", "1.2 INCR n", `SET long ${long}x`]) {
        const unlimited = soleLeader()
        unlimited.handleText([...earlier, `a: ${line}`])
        const size = JSON.stringify(unlimited.machine.store).length

        for (const maxState of [size, size - 1]) {
          const n1 = soleLeader({ limits: { maxState } })
          n1.handleText([...earlier, `a: ${line}`])

          const scenario = `maxState ${maxState}; ${line.slice(0, 20)} would make the store ${size} characters long`
          assertEqual(
            n1.replyTexts.at(-1),
            maxState === size ? unlimited.replyTexts.at(-1) : "a ERR",
            `${scenario}: the reply`,
          )
          const [got, expected] = [n1, unlimited].map(({ machine }) => ({ ...machine.sessions["1"], reply: null }))
          assertEqual(got, expected, `${scenario}: session 1, apart from its reply`)
        }
      }
    },
  )

  test(
    "11h.65",
    "the limits apply when an entry is applied, on the leader and on followers alike",
    { rules: [66] },
    () => {
      const limits = { maxState: emptyStoreLength() + 500, maxKeys: 1 }
      const lines = [
        `SET one ${long}`,
        `SET two ${long}`,
        "DEL one",
        `SET two ${long}`,
        "SET k v",
        "open",
        "1.1 KEYS *",
      ]
      const n1 = leaderOfThree({ limits })
      const follower = new Server("n1", { limits })

      for (const line of lines) n1.handleText([`a: ${line}`])
      n1.handleText(["success all"])
      const scenario = `room for one long value, maxKeys 1; committed together: ${lines.join("; ").replaceAll(long, "…")}`
      assertEqual(n1.replyTexts, ["a OK", "a ERR", "a 1", "a OK", "a OK", 'a "1"', "a ERR"], `${scenario}\nthe replies`)

      follower.handleText([`n2 leads 1: ${lines.join("; ")} (commit 7)`])
      assertEqual(follower.machine, n1.machine, `${scenario}\na follower's machine, compared with the leader's`)
      assertEqual(n1.machine.applied, lines.length, `${scenario}\n\`applied\``)
    },
  )

  test("11h.66", "KEYS is refused if the keys and the pattern are both long", { rules: [66] }, () => {
    const maxState = emptyStoreLength() + 2_000
    const n1 = soleLeader({ chapters: ["reads"], limits: { maxState } })
    const key = "k".repeat(1_000)
    const end = "b".repeat(Math.ceil(maxState / 1_000) + 1)
    const inputs = [
      "o: open",
      `a: SET j ${key}`,
      `b: KEYS *${end}`,
      "c: DEL j",
      `d: SET ${key} v`,
      `e: KEYS *${end}`,
      `f: 1.1 keys *${end}`,
      `g: KEYS ${end}*`,
    ]
    for (const input of inputs) n1.handleText([input, "heartbeatTimeout"])

    const scenario = `maxState ${maxState}; … is 1,000 characters\n${inputs.join("\n").replaceAll(key, "…")}\nthe replies`
    // Do not compare the keys in a list, because matching patterns is an optional rule of project 1.
    const replyTexts = n1.replyTexts.slice(1).map((replyText) => replyText.replace(/\[.*/, "a list"))
    assertEqual(replyTexts, ["a OK", "b a list", "c 1", "d OK", "e ERR", "f ERR", "g a list"], scenario)
  })
})
