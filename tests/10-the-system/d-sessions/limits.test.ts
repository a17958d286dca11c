/** Tests the limits of sessions with short examples, none of which sends a command in an unknown session. */
import { test, group, assertEqual, assertTrue } from "#suite"
import type { Session } from "../../../projects/10-the-system/contract.ts"
import { once, open, plain } from "../../support/store/requests.ts"
import { integer, ok } from "../../support/store/values.ts"
import { Machine } from "../support/project.ts"

const maxSessions = 1_000

/** A machine with sessions 1 to 999. The state is made up, since opening so many would take long. */
function nearlyFullMachine({ oldest }: { readonly oldest: string }): Machine {
  const sessions: Record<string, Session> = {}
  for (let i = 1; i < maxSessions; i++) sessions[i] = { sequence: 1, reply: ok, used: 10_000 + i }

  // Sorted as text, this time would come after all the others.
  sessions[oldest] = { sequence: 1, reply: ok, used: 9_999 }

  const machine = new Machine()
  machine.state = { ...machine.state, sessions, opened: maxSessions - 1, applied: 20_000 }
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

  test("10d.29", "the 1,001st session evicts the one with the lowest `used`, and no other", { rules: [22] }, () => {
    const machine = nearlyFullMachine({ oldest: "500" })
    const names = Array.from({ length: maxSessions }, (_, i) => String(i + 1))
    const missing = () => names.filter((name) => !Object.hasOwn(machine.state.sessions, name))
    const scenario = "the test sets up 999 sessions, of which session 500 has the lowest `used`"

    machine.apply(open)
    assertEqual(missing(), [], `${scenario}; one more is opened: the evicted sessions`)

    machine.apply(open)
    assertEqual(missing(), ["500"], `${scenario}; two more are opened: the evicted sessions`)
  })
})
