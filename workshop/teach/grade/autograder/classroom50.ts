/**
 * Formats a result for the autograding platform Classroom 50, as its `result.json`:
 * https://github.com/foundation50/classroom50/wiki/Advanced-Autograding#the-resultjson-contract
 *
 * Its scores are whole numbers and cannot exceed the maximum. So they are hundredths of a point, and the bonus is a
 * test of its own.
 */
import { isComplete } from "../../../course/required.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { formatCap } from "../out/safety.ts"
import { formatProjectHeading } from "../out/sentences.ts"
import { requiredAndOptionalIn } from "../run/test-records.ts"
import type { ProjectScore } from "../score/project-score.ts"

/**
 * Reads which submission is being graded from the variables that Classroom 50's runner sets.
 * @throws UsageError if one is missing
 */
export function readIdentity(env: NodeJS.ProcessEnv) {
  const required = (name: string): string => {
    const value = env[name] ?? ""
    if (value === "") throw new UsageError(`--classroom50: ${name} is not set; Classroom 50 sets it for an autograder`)
    return value
  }

  return {
    classroom: required("CLASSROOM"),
    assignment: required("ASSIGNMENT"),
    assignment_type: required("ASSIGNMENT_TYPE"),
    owner: required("OWNER"),
    submission: required("SUBMISSION_TAG"),
    commit: required("COMMIT_URL"),
    release: required("RELEASE_URL"),
    review: required(env.REVIEW_URL ? "REVIEW_URL" : "COMMIT_URL"),
  }
}

type Identity = ReturnType<typeof readIdentity>

/**
 * Returns the contents of `result.json`.
 * @param time  a placeholder, which Classroom 50 replaces with the time of the commit
 */
export function toClassroom50(
  identity: Identity,
  scores: readonly ProjectScore[],
  bonusPercent: number,
  time: Date,
): object {
  const tests = scores.flatMap((score) => testsFor(score, bonusPercent))
  const sum = (field: "score" | "max-score"): number => tests.reduce((total, test) => total + test[field], 0)
  const datetime = time.toISOString().replace(/\.\d+/, "")

  return {
    schema: "classroom50/result/v1",
    ...identity,
    datetime,
    score: sum("score"),
    "max-score": sum("max-score"),
    tests,
  }
}

function testsFor({ project, outcome, best }: ProjectScore, bonusPercent: number) {
  if (outcome.score === undefined) return []

  const { required, optional } = requiredAndOptionalIn(best?.verdict.tests ?? [])
  const earned = Math.round(100 * outcome.score)
  const points = Math.round(100 * project.points)
  const name = `Project ${formatProjectHeading(project.stage)}`
  const cap = best && formatCap(best.verdict)

  const main = {
    "test-name": cap === undefined ? name : `${name}: ${cap}`,
    passed: isComplete(required),
    score: Math.min(earned, points),
    "max-score": points,
  }

  const maxBonus = optional.length === 0 ? 0 : Math.ceil(project.points * bonusPercent)
  if (maxBonus === 0) return [main]

  // The bonus is optional, so it never fails.
  const score = Math.min(maxBonus, earned - main.score)
  const bonus = { "test-name": `${name}: bonus`, passed: true, score, "max-score": maxBonus }
  return [main, bonus]
}
