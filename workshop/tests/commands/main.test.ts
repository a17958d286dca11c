import { expect, test } from "vitest"
import { program } from "../../commands/main.ts"
import { changedRafts } from "../../raft/link/changed-rafts.ts"
import { prints, runHere } from "../helpers/run-here.ts"

test("--help has every command, in four groups, on 40 lines of 80 columns", async () => {
  const { out } = await runHere("--help")

  expect(out).toMatch(/^(.{0,80}\n){1,40}$/)
  expect(out.match(/^\S+$/gm)).toEqual(["Learn", "See", "Break", "Teach"])
  expect(out.match(/(?<=^ {2})\w+/gm)?.toSorted()).toEqual(program.commands.map((each) => each.name()).toSorted())
})

test.each([
  ["--subject solutions", "use --subject ours"],
  ["--subject n1=projects", "use --subject mine"],
  ["--subject reference", "expected mine, ours or a folder"],
  ["--on reference", "Expected mine or ours"],
  ["--tools solutions", "Expected mine or ours"],
])("%s, which release 3 took, is refused", async (option, advice) => {
  await prints(`simulate --seconds 1 ${option}`, 2, advice)
})

test.each<readonly [string, number, string]>([
  ["search --bug vote-not-saved", 1, "Election Safety: broken"],
  ["exhaust --bug vote-not-saved --terms 1 --entries 0 --crashes 1 --rounds", 1, "Election Safety: broken"],
  ["simulate --bug vote-not-saved --seconds 1 --faults none --tools ours", 0, "a planted bug in its disk"],
  ["search --bug silent-to-the-past --schedules 1 --tools ours", 0, "a harmless change"],
  ["search --bug vote-not-saved --tools mine", 2, "Omit --tools"],
  ["search --bug ticket-a", 2, "unknown bug"],
  ["search --bug vote-not-save", 2, "did you mean vote-not-saved"],
  ["test 8 --bug vote-not-saved", 2, "To see it: npx workshop search --bug vote-not-saved"],
  ...changedRafts()
    .filter(({ isFull }) => isFull)
    .map(({ id }) => [`search --bug ${id}`, 2, `To see it: npx workshop lab --bug ${id}`] as const),
])("every command knows the lab's bugs: %s", async (words, code, output) => {
  await prints(words, code, output)
})

test("in the timelines of long runs and of hunts, parentheses mean that a server is cut off", async () => {
  const legend = "(…): cut off."
  const out = await prints("simulate --subject ours --tools ours --seed 7", 0, legend)

  expect(out).toMatch(/ f1 paused +n5 pauses\n.*\n.* \(L1 69@1\/67\) .* n2 n4 cut off\n/)
  await prints("simulate --subject ours --tools ours --faults nemesis", 0, legend)
})
