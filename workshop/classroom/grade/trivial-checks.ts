/**
 * Some checks pass even if the code does nothing useful. A suite lists them in its `trivial-checks.json`, so that they
 * earn no points on their own.
 */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { groupOf } from "../../course/required.ts"
import { folder, type Stage } from "../../course/stages.ts"
import { memoize } from "../../lib/memoize.ts"
import { root } from "../../lib/root.ts"
import type { CheckRecord } from "./record.ts"

const checkIds = z.array(z.string())

const schema = z.strictObject({
  /**
   * Checks that pass if, for example, the code refuses every message or always throws the same error. Each counts only
   * if a check of its group that is not listed here passes too.
   */
  passTrivially: checkIds.default([]),
  /**
   * Checks that pass if one function always refuses or never finds anything. Each counts only if one of the checks
   * listed for it passes too.
   */
  countOnlyWithOneOf: z.record(z.string(), checkIds).default({}),
})

const readTrivialChecks = memoize((stage: Stage) => {
  const file = join(root, folder("tests", stage), "trivial-checks.json")
  const json: unknown = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {}
  return schema.parse(json)
})

/** Returns the checks, with those whose passing proves nothing marked as failed. */
export function withoutTrivialPasses(stage: Stage, checks: readonly CheckRecord[]): readonly CheckRecord[] {
  const { passTrivially, countOnlyWithOneOf } = readTrivialChecks(stage)
  const passed = checks.filter((check) => check.passed)
  const workingGroups = new Set(passed.filter(({ id }) => !passTrivially.includes(id)).map(groupOf))

  function counts(check: CheckRecord): boolean {
    if (passTrivially.includes(check.id) && !workingGroups.has(groupOf(check))) return false

    const companions = countOnlyWithOneOf[check.id]
    return companions === undefined || passed.some(({ id }) => companions.includes(id))
  }

  return checks.map((check) => (counts(check) ? check : { ...check, passed: false }))
}
