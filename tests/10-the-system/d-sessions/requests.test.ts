/** Tests `toRequest`, which turns a client's command into a request for the state machine. */
import { test, group, assertTrue, assertMatches, show } from "#suite"
import type { Request } from "../../../projects/10-the-system/contract.ts"
import { project } from "../support/project.ts"
import { once, open, plain } from "../../support/store/requests.ts"
import { command } from "../../support/store/values.ts"

group("10d", "Client sessions", () => {
  test("10d.25", "SESSION OPEN and SESSION ONCE become `open` and `once`", { rules: [44] }, () => {
    const assertParsedAs = (line: string, expected: Request) => {
      assertMatches(project.toRequest(command(line)), expected, line)
    }

    assertParsedAs("SESSION OPEN", open)
    assertParsedAs("session open", open)
    assertParsedAs("SESSION ONCE 7 12 SET k v", once("SET k v", { session: "7", sequence: 12 }))
    assertParsedAs("Session Once aB 12 incr n", once("incr n", { session: "aB", sequence: 12 }))
    assertParsedAs("SESSION ONCE 07 12 PING", once("PING", { session: "07", sequence: 12 }))
    assertParsedAs("SESSION ONCE 7 12 DEL a B c D e F", once("DEL a B c D e F", { session: "7", sequence: 12 }))
    assertParsedAs("SESSION ONCE  12 ", once("", { session: "", sequence: 12 }))
    assertParsedAs("SESSION ONCE 7 12 SESSION OPEN", once("SESSION OPEN", { session: "7", sequence: 12 }))

    for (const number of [1, 10, 2 ** 32 + 1, 999_999_999_999_999]) {
      assertParsedAs(`SESSION ONCE 7 ${number} GET k`, once("GET k", { session: "7", sequence: number }))
    }
    for (const line of ["SET SESSION OPEN", "GET k", "whatever", "SESSIONS OPEN", "OPEN", "ONCE 7 12 GET k"]) {
      assertParsedAs(line, plain(line))
    }

    const bytes = { name: "set", args: ["", "\u00ff\r\n", " a b "] }
    assertMatches(project.toRequest(bytes), { type: "plain", command: bytes }, `the command ${show(bytes)}`)

    const wrapped = { name: "SESSION", args: ["ONCE", "7", "12", bytes.name, ...bytes.args] }
    assertMatches(
      project.toRequest(wrapped),
      { ...once("", { session: "7", sequence: 12 }), command: bytes },
      `the command ${show(wrapped)}`,
    )
  })

  test("10d.26", "any other SESSION command gets an error reply that shows the syntax", { rules: [44] }, () => {
    const numbers = ["0", "-1", "1.5", "x", "", "1e3", "0x1", "12x", "x12", " 1", "1\n", String(1e15), "9".repeat(30)]
    const endings = ["", " OPEN now", " OPENED", " CLOSE", " ONCE", " ONCE 7", " ONCE 7 12", " TWICE 7 12 GET k"]
    const commands = [
      ...endings.map((ending) => command(`SESSION${ending}`)),
      ...numbers.map((number) => ({ name: "session", args: ["ONCE", "7", number, "GET", "k"] })),
    ]

    for (const invalid of commands) {
      const reply = project.toRequest(invalid)
      const isRight = reply.type === "error" && /^ERR .*SESSION.*(OPEN|ONCE)/is.test(reply.value)
      assertTrue(isRight, {
        scenario: show(invalid),
        expected: "an error reply: ERR and the syntax, with SESSION OPEN or SESSION ONCE",
        got: show(reply),
      })
    }
  })
})
