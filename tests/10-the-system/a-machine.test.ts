/**
 * Tests that the state machine passes commands without a session to project 1's store.
 *
 * The notation of the rows is explained in `tests/support/tables/machine-rows.ts`.
 */
import { test, group, assertTrue, show, assertEqual } from "#suite"
import { plain } from "../support/store/requests.ts"
import { assertEachCounted } from "./support/machine/counting.ts"
import { rows } from "./support/machine/rows.ts"
import { bulk, integer } from "../support/store/values.ts"
import { longestWord, Machine } from "./support/project.ts"
import { assertReply, error, isBytes } from "../support/store/store-model.ts"

group("10a", "The machine", () => {
  rows(`
    10a.1 [rule 1] a plain command is always passed to project 1's \`apply\`
      SET k v = OK | GET k = "v" | get k = "v" | INCR n = 1 | INCR n = 2 | DEL k n = 2 | NOPE = ERR
      INCR n = 1 | INCR n = 2 | INCR n = 3 | SESSION OPEN = ERR
  `)

  test("10a.2", "`applied` counts every entry", { rules: [2] }, () => {
    assertEachCounted([plain("SET k v"), plain("GET k"), plain("GET k"), plain("PING"), plain("NOPE")])
  })

  test("10a.3", "a plain command reaches the store unchanged, whatever its words are", { rules: [1] }, () => {
    const machine = new Machine()

    for (const word of ["", " a B\r\n\xff ", "x".repeat(longestWord)]) {
      const command = { name: "ECHO", args: [word] }
      machine.assertReply({ type: "plain", command }, bulk(word), `ECHO ${show(word)}`)
    }
    machine.assertReply(plain(`EXISTS${" k".repeat(1_500)}`), integer(0), "EXISTS with 1,500 keys")

    // In upper case, the bytes of the second name would turn into characters that are not bytes.
    for (const name of ["", "\xff\xb5"]) {
      const reply = machine.apply(plain(name))
      const scenario = `a command named ${show(name)}`
      assertReply(reply, error("ERR unknown command"), scenario)
      assertTrue(isBytes(reply), { scenario, expected: "a reply that consists of bytes", got: show(reply) })
    }
  })

  test("10a.4", "the same plain commands give the same state", { rules: [2] }, () => {
    const one = new Machine()
    const other = new Machine()

    for (const line of ["SET k v", "INCR n", "GET k", "DEL k"]) {
      one.apply(plain(line))
      other.apply(plain(line))
      assertEqual(other.state, one.state, `two machines apply the same commands, up to ${line}: the second's state`)
    }
  })
})
