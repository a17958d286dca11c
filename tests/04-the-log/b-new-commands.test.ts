// Tests of `appendNewCommand`.
// The shorthand for logs and messages is explained in `support/logs.ts`.
import { test, group, assertMatches, assertEqual } from "#suite"
import { compacted, logOf, formatLog, emptyLog } from "./support/logs.ts"
import { project } from "./support/project.ts"

group("4b", "A leader appends a command", () => {
  test("4b.1", "the first command becomes the entry at index 1", { rules: [4] }, () => {
    const after = project.appendNewCommand(emptyLog, 1, { put: "x" })
    assertMatches(after.entries, [{ term: 1, command: { put: "x" } }], "appendNewCommand on the empty log")
    assertMatches(after.base, { index: 0, term: 0 }, "the base after appendNewCommand on the empty log")
  })

  test("4b.2", "each command becomes one new entry at the end; the other entries are kept", { rules: [4] }, () => {
    const before = compacted({ index: 3, term: 2 }, 2, 4)
    const after = project.appendNewCommand(before, 6, "go")
    assertMatches(after.base, before.base, "the base after appendNewCommand")
    assertMatches(
      after.entries,
      [...before.entries, { term: 6, command: "go" }],
      `appendNewCommand with term 6 on a log with ${formatLog(before)}`,
    )

    const again = project.appendNewCommand(after, 6, "go")
    assertEqual(again.entries.length, 4, "the number of entries after appending the same command again")
  })

  test("4b.3", "a command may be any JSON value, even null or false", { rules: [4] }, () => {
    for (const command of [null, false, 0, "", [], { a: [1, null] }]) {
      const { entries: after } = project.appendNewCommand(logOf(1), 1, command)
      assertMatches(after.at(-1), { term: 1, command }, "appendNewCommand")
    }
  })
})
