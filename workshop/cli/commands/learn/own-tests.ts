/**
 * The command `workshop test 8 --bug ID`, which runs the tests that a student has written in project 8 on a planted
 * bug.
 */
import type { Test, RaftUnderTest } from "../../../../projects/08-testing/contract.ts"
import { chooseTools } from "../../../raft/under-test/choose.ts"
import { fallbacksFor, loadMutantRaft, loadRaft, loadTesting } from "../../../raft/loader/loader.ts"
import { findBug } from "../../../raft/loader/changed-rafts.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import type { CodeOwner } from "../../../course/whose.ts"
import { parseStage, testingStage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, count, dim, green, icon, red, wrap, messageOf } from "../../../lib/text/style.ts"
import { runWithin } from "../../../test-runner/suite/time-limit.ts"
import { deepFreeze } from "../../../test-runner/suite/values/freeze.ts"

/** The CPU time limit for each run of a test, in milliseconds. */
const timeLimit = 5_000

/** `workshop test 8 --bug ID`: shows which of the student's own tests detect a planted bug. True if one does. */
export async function tryTests(projectArgument: string | undefined, id: string, on: CodeOwner): Promise<boolean> {
  if (projectArgument === undefined || parseStage(projectArgument) !== testingStage) {
    throw new UsageError("--bug is for project 8's tests: npx workshop test 8 --bug ID")
  }

  const { stage, bug } = findBug(id)
  const { source } = chooseTools(testingStage, "mine", on === "reference" ? on : undefined)
  const testing = await loadTesting(source)
  if (fallbacksFor(testing).some(({ name }) => name === "tests")) {
    throw new UsageError("`tests` in project 8 is not written yet")
  }

  const correct = deepFreeze(await loadRaft(referenceSource))
  const buggy = deepFreeze(await loadMutantRaft(stage, bug))
  print(`${bold("Your tests")} on the reference Raft, with a planted bug in project ${stage.n}: ${bug.description}\n`)

  let caught = 0
  for (const test of testing.tests) {
    const error = errorOf(test, buggy)
    if (error === null) {
      printTest(dim("·"), test.name)
    } else if (errorOf(test, correct) !== null) {
      const note = "also throws on a correct Raft implementation, so it does not count."
      printTest(icon.fail, `${test.name}: ${note} ${error}`)
    } else {
      caught++
      printTest(icon.pass, `${test.name}: ${error}`)
    }
  }

  const all = count(testing.tests.length, "test")
  print(caught > 0 ? green(`\n${caught} of ${all} detected it.`) : red(`\nNone of ${all} detected it.`))
  return caught > 0
}

const printTest = (statusIcon: string, text: string): void => print(`  ${statusIcon} ${wrap(text, 4)}`)

/** Runs a test on a Raft. Returns the error message, or null if it passes. */
function errorOf(test: Test, raft: RaftUnderTest): string | null {
  try {
    const finished = runWithin(() => {
      test.run(raft)
    }, timeLimit)
    return finished ? null : `it did not finish within ${timeLimit / 1000} s`
  } catch (error) {
    return messageOf(error)
  }
}
