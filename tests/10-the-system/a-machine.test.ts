/**
 * Tests that the state machine passes commands without a session to project 1's store.
 *
 * The notation of the rows is explained in `tests/support/tables/machine-rows.ts`.
 */
import { test, group } from "#suite"
import { plain } from "../support/store/requests.ts"
import { assertEachCounted } from "./support/machine/counting.ts"
import { rows } from "./support/machine/rows.ts"

group("10a", "The machine", () => {
  rows(`
    10a.1 [rule 1] a plain command is always passed to project 1's \`apply\`
      SET k v = OK | GET k = "v" | get k = "v" | INCR n = 1 | INCR n = 2 | DEL k n = 2 | NOPE = ERR
  `)

  test("10a.2", "`applied` counts every entry", { rules: [2] }, () => {
    assertEachCounted([plain("SET k v"), plain("GET k"), plain("GET k"), plain("NOPE")])
  })
})
