/** Runs the commands in the documents, and compares what they print with what the documents show. */
import { describe, expect, test } from "vitest"
import { documents } from "../../book/pages.ts"
import { memoize } from "../../lib/memoize.ts"
import { LightClone, SharedClone } from "../helpers/clone.ts"
import { canRunInProcess, examplesIn, runExample, runInClone } from "./examples.ts"
import { expectAsShown, matchesOutput, updateOutput } from "./rewrite.ts"
import { huntPage, writeExampleNemesis, writeUpToExperiment, writeWithBug } from "./students.ts"

const clone = new SharedClone()
const allExamples = documents(clone.path).flatMap(examplesIn)
const examples = allExamples.filter(({ isInOrder }) => !isInOrder)
const onSkeletons = examples.filter(({ bug, experiment }) => bug === undefined && experiment === undefined)

describe.concurrent("in a fresh clone", () => {
  // Several documents may show the same command.
  const runOnce = memoize((command: string) => runExample(command, clone.path))

  for (const example of onSkeletons.filter(({ command }) => !canRunInProcess(command))) {
    test(example.location, () => expectAsShown(example, runOnce(example.command)))
  }
})

describe("one at a time, in a student's clone", () => {
  const student = new LightClone()
  const runOnce = memoize((command: string) => runInClone(command, student))

  for (const example of onSkeletons.filter(({ command }) => canRunInProcess(command))) {
    test(example.location, () => expectAsShown(example, runOnce(example.command)))
  }

  for (const example of examples) {
    const { location, command, bug, experiment } = example

    if (experiment !== undefined) {
      test(location, async () => {
        writeUpToExperiment(student, experiment)
        await expectAsShown(example, runInClone(command, student))
      })
    } else if (bug !== undefined) {
      test(location, async () => {
        writeWithBug(student, bug)
        await expectAsShown(example, runInClone(command, student))
      })
    }
  }

  test(huntPage, async () => {
    const example = allExamples.find(({ location, isInOrder }) => isInOrder && location.startsWith(huntPage))
    if (!example) return expect.fail("the page's example has lost its marker")

    writeExampleNemesis(student)
    await expectAsShown(example, runInClone(example.command, student))
  })
})

test.each([
  { shown: "…\n3 tests pass\n…", printed: "a\n4 tests pass\nb", expected: "…\n4 tests pass\n…" },
  { shown: "a …\nb\n…\nthe end", printed: "a 1\nnew\nb\nc\nthe very end", expected: "a …\nnew\nb\n…\nthe very end" },
  { shown: "a", printed: "b\nc", expected: "b\nc" },
])("$shown is rewritten for $printed, and keeps its omissions", ({ shown, printed, expected }) => {
  expect(updateOutput(shown, printed)).toBe(expected)
})

test.each([
  { shown: "a\n…\nin 2 s", printed: "a\nb\n\nc\nin 7.5 s", matches: true },
  { shown: "a …\n…\n", printed: "a 1", matches: true },
  { shown: "a", printed: "a\nb", matches: false },
  { shown: "a\n…\nc", printed: "a\nb", matches: false },
])("the document shows $shown and the command prints $printed", ({ shown, printed, matches }) => {
  expect(matchesOutput(shown, printed)).toBe(matches)
})
