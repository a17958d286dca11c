/**
 * Some tests pass even if the code does nothing useful. A suite lists them in its `trivial-tests.json`, so that they
 * earn no points on their own.
 */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { groupOf } from "../../../course/required.ts"
import { folder, type Stage } from "../../../course/stages.ts"
import { memoize } from "../../../lib/memoize.ts"
import { courseRoot } from "../../../lib/roots.ts"

const testIds = z.array(z.string())

const schema = z.strictObject({
  /**
   * Tests that pass if, for example, the code refuses every message or always throws the same error. Each counts only
   * if a test of its group that is not listed here passes too.
   */
  passTrivially: testIds.default([]),
  /**
   * Tests that pass if one function always refuses or never finds anything. Each counts only if one of the tests
   * listed for it passes too.
   */
  countOnlyWithOneOf: z.record(z.string(), testIds).default({}),
})

const readTrivialTests = memoize((stage: Stage) => {
  const file = join(courseRoot, folder("tests", stage), "verification/trivial-tests.json")
  const json: unknown = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {}
  return schema.parse(json)
})

interface Verdict {
  readonly id: string
  readonly passed: boolean
}

/** Returns the tests that passed only trivially. */
export function trivialPassesIn<Test extends Verdict>(stage: Stage, tests: readonly Test[]): readonly Test[] {
  const { passTrivially, countOnlyWithOneOf } = readTrivialTests(stage)
  const passed = tests.filter((test) => test.passed)
  const workingGroups = new Set(passed.filter(({ id }) => !passTrivially.includes(id)).map(groupOf))

  function counts(test: Test): boolean {
    if (passTrivially.includes(test.id) && !workingGroups.has(groupOf(test))) return false

    const companions = countOnlyWithOneOf[test.id]
    return companions === undefined || passed.some(({ id }) => companions.includes(id))
  }

  return passed.filter((test) => !counts(test))
}
