/** Tests that an option or a value from release 5 gets an error that names its replacement. */
import { Command } from "commander"
import { expect, test } from "vitest"
import { createProgram } from "../../commands/main.ts"
import { refuseRemovedOptions, removedOptions } from "../../commands/removed-options.ts"
import { expectUsageError, runInProcess } from "../helpers/run-here.ts"

test.each([
  "search --mit src/raft1",
  "search --seed 1 --mit=src/raft1",
  "simulate --mit",
  "hunt A --mit src/raft1",
  "lab --mit src/raft1",
  "exam make --mit src/raft1",
])("%s is refused, and the message names the replacement", async (words) => {
  await expectUsageError(words, /--mit was removed in release 6\..* --program: see docs\/test-your-raft\/README\.md/)
})

test.each([
  ["test 4 --check 4a.1", /--check was removed in release 6.* --test/],
  ["grade class --stages 4", /--stages was removed in release 6.* after the source/],
  ["grade class 4 --on mine", /--on was removed in release 6.* "earlierProjects"/],
  ["grade class 4 --private mine", /--private was removed in release 6.* --course/],
  ["exam mark quiz --grades grades", /--grades was removed in release 6.* --course/],
  ["kit out --with-ours 4", /--with-ours was removed in release 6.* --with-reference/],
  ["test 4 --subject ours", /`ours` was renamed to `reference`/],
  ["test 4 --on ours", /`ours` was renamed to `reference`/],
  ["search --tools ours", /`ours` was renamed to `reference`/],
  ["search --subject n1=ours,n2=ours", /`ours` was renamed to `reference`/],
  ["run 5 --subject ours", /`ours` was renamed to `reference`/],
])("%s is refused, and the message has the new name", async (words, message) => {
  await expectUsageError(words, message)
})

test("no command's --help shows a removed option", async () => {
  for (const command of createProgram().commands) {
    const { out } = await runInProcess(command.name(), "--help")
    for (const spelling of Object.keys(removedOptions)) expect(out).not.toContain(`${spelling} [value]`)
  }
})

test("a command keeps an option of the same name, and the arguments that it passes on", () => {
  const command = new Command().option("--fields <names>").argument("[words...]").passThroughOptions().exitOverride()
  refuseRemovedOptions(command)

  command.parse(["--fields", "a", "SET", "--mit"], { from: "user" })

  expect(command.opts()).toEqual({ fields: "a" })
  expect(command.args).toEqual(["SET", "--mit"])
})
