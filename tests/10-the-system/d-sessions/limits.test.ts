/** Tests the limits of sessions with short examples, none of which sends a command in an unknown session. */
import { test, group, assertEqual, assertTrue } from "#suite"
import { once, open, plain } from "../../support/store/requests.ts"
import { integer } from "../../support/store/values.ts"
import { Machine } from "../support/project.ts"
import { maxSessions } from "../support/sessions/model.ts"

/** A machine with sessions 1 to 999, of which session 2 is the least recently used. */
function nearlyFullMachine(): Machine {
  const machine = new Machine()
  machine.apply(open)
  machine.apply(open)
  machine.apply(once("PING", { session: "2", sequence: 1 }))
  machine.apply(once("PING", { session: "1", sequence: 1 }))

  for (let opened = 2; opened < maxSessions - 1; opened++) machine.apply(open)
  return machine
}

group("10d", "Client sessions", () => {
  test("10d.27", "sequence numbers may need more than 32 bits", { rules: [19, 20] }, () => {
    const machine = new Machine()
    machine.apply(open)

    for (const [i, sequence] of [2 ** 31, 2 ** 32 + 1, 10 ** 12].entries()) {
      const request = once("INCR n", { session: "1", sequence })
      machine.assertReply(request, integer(i + 1), `session 1, number ${sequence}: INCR n`)
      machine.assertReply(request, integer(i + 1), `session 1, number ${sequence}, twice: INCR n`)
    }
  })

  test("10d.28", "opening a session and each new command in it set `used` from `applied`", { rules: [22] }, () => {
    const uses = [
      { description: "opens session 1", request: open },
      { description: "is INCR n in session 1", request: once("INCR n", { session: "1", sequence: 1 }) },
      {
        description: "has a long reply in session 1",
        request: once(`ECHO ${"x".repeat(1_500)}`, { session: "1", sequence: 2 }),
      },
    ]

    const machine = new Machine()
    for (const { description, request } of uses) {
      machine.apply(plain("PING"))
      machine.apply(request)

      const { applied, sessions } = machine.state
      const used = sessions["1"]?.used
      assertTrue(used === applied - 1 || used === applied, {
        scenario: `entry ${applied} ${description}: the session's \`used\``,
        expected: `${applied - 1} or ${applied}, the value of \`applied\` before or after that entry`,
        got: String(used),
      })
    }
  })

  test(
    "10d.29",
    "each session after the 1,000th evicts the one with the lowest `used`, and no other",
    { rules: [22] },
    () => {
      const machine = nearlyFullMachine()
      const names = Array.from({ length: maxSessions }, (_, i) => String(i + 1))
      const missing = () => names.filter((name) => !Object.hasOwn(machine.state.sessions, name))
      const scenario = "999 sessions are open, of which session 2 was used longest ago"

      machine.apply(open)
      assertEqual(missing(), [], `${scenario}; one more is opened: the evicted sessions`)

      machine.apply(open)
      assertEqual(missing(), ["2"], `${scenario}; two more are opened: the evicted sessions`)

      machine.apply(open)
      assertEqual(missing(), ["1", "2"], `${scenario}, and then session 1; three more are opened: the evicted sessions`)
    },
  )
})
