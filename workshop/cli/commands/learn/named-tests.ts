/** Finds out what a test or a group of tests is about, for the commands that take such an id. */
import { groupOf } from "../../../course/required.ts"
import { kit } from "../../../course/sealed/kit-info.ts"
import { readSpec, type Rule } from "../../../course/spec.ts"
import type { Stage } from "../../../course/stages.ts"
import { prefer } from "../../../lib/prefer.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { rulesCitedBy } from "../../../test-runner/diagnosis/rule-files.ts"
import { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"

export const isTestOrGroup = (text: string): boolean => /^\d+[a-z](\.\d+)?$/.test(text)

/**
 * The rules of a test, such as `4e.1`, or of a group, such as `4e`. A chapter of project 11 is such a group. If a group
 * has required rules, its optional ones are left out.
 * @throws UsageError if the project has nothing with this id
 */
export async function rulesTestedBy(stage: Stage, id: string): Promise<readonly Rule[]> {
  const { rules } = readSpec(stage)
  const ofGroup = rules.filter(({ group }) => group === id)
  if (ofGroup.length > 0) return prefer(ofGroup, (rule) => !rule.isOptional)

  // Only the suite knows single tests, and the groups that have no rules of their own.
  const tests = await listTests(stage)
  const named = tests.filter((test) => test.id === id || groupOf(test) === id)
  if (named.length > 0) return named.flatMap((test) => rulesCitedBy(stage, test))

  const groups = [...new Set([...rules.map(({ group }) => group), ...tests.map(groupOf)])].toSorted()
  throw new UsageError(`${id}: unknown test or group in project ${stage.n}; its groups are ${groups.join(", ")}`)
}

async function listTests(stage: Stage): Promise<readonly TestInfo[]> {
  if (kit?.suites === false) return []

  const runner = new SuiteRunner({ isLikeGrader: false })
  try {
    return await runner.list(stage)
  } finally {
    await runner.close()
  }
}
