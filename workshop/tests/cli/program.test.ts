/** Tests the CLI's help, and the options with which several commands choose a Raft. */
import { expect, test } from "vitest"
import { parseDocument } from "../../book/markdown.ts"
import { createProgram } from "../../cli/program.ts"
import { changedRafts } from "../../raft/loader/changed-rafts.ts"
import { legend as timelineLegend } from "../../raft/simulation/table.ts"
import { commandProblems } from "../docs/commands.ts"
import { exitCodes, expectExit, expectSuccess, runInProcess } from "../helpers/run-here.ts"
import { edition } from "../../bin/main.ts"

test("--help has every command, in four groups, on 43 lines of 80 columns", async () => {
  const { out } = await runInProcess("--help")

  expect(out).toMatch(/^(.{0,80}\n){1,43}$/)

  const headings = out.match(/^\S+$/gm)
  expect(headings).toEqual(["Learn", "See", "Break", "Teach"])

  const listed = out.match(/(?<=^ {2})\w+/gm)
  const names = createProgram(edition).commands.map((command) => command.name())
  expect(listed?.toSorted()).toEqual(names.toSorted())
})

test("every command's --help has an example that is valid in every shell", async () => {
  const names = createProgram(edition).commands.map((command) => command.name())

  // `tutor` has no arguments or options to show.
  for (const name of names.filter((each) => each !== "tutor")) {
    const { out } = await runInProcess(name, "--help")
    const examples = out.match(/(?<=^ {4})npx workshop .*/gm) ?? []
    expect(examples, name).not.toEqual([])

    const asDocument = parseDocument(name, examples.map((example) => `\`${example}\``).join("\n"))
    expect(commandProblems([asDocument])).toEqual([])
  }
})

const onlyInLab = changedRafts().filter(({ isFull }) => isFull)

test.each<readonly [command: string, code: number, output: string]>([
  ["search --bug vote-not-saved", exitCodes.failure, "npx workshop lab election-safety"],
  [
    "exhaust --bug vote-not-saved --terms 1 --entries 0 --crashes 1 --rounds",
    exitCodes.failure,
    "npx workshop lab election-safety",
  ],
  [
    "simulate --bug vote-not-saved --seconds 2 --faults none --tools reference",
    exitCodes.success,
    changedRafts().find(({ id }) => id === "vote-not-saved")?.description ?? expect.fail(),
  ],
  ["search --bug silent-to-the-past --seed 1 --schedules 1 --tools reference", exitCodes.success, "1 schedule"],
  ...onlyInLab.map(({ id }) => [`search --bug ${id}`, exitCodes.usageError, `npx workshop lab --bug ${id}`] as const),
])("every command knows the lab's bugs: %s", async (words, code, output) => {
  await expectExit(words, code, output)
})

test("in the timelines of long runs and of hunts, parentheses mean that a server is cut off", async () => {
  const [legend = ""] = /[^.]*parentheses[^.]*/.exec(timelineLegend) ?? expect.fail()
  const out = await expectSuccess("simulate --subject reference --tools reference --seed 7", legend)

  expect(out).toMatch(/\(L1 67@1\/65\) .* n2 n4 /)
  await expectSuccess("simulate --subject reference --tools reference --faults nemesis", legend)
})
