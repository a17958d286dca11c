/**
 * A student sees up to three counts for one file: what `workshop test` passes at home, what passes when it is graded,
 * and what earns points. These sentences say why they differ.
 */
import { importedStages } from "../../../course/imported-stages.ts"
import { countPassed } from "../../../course/required.ts"
import type { Stage } from "../../../course/stages.ts"
import { memoize } from "../../../lib/memoize.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { count, formatList, formatSome } from "../../../lib/text/style.ts"
import type { TestRecord } from "../facts/test-record.ts"
import { loadErrorIn, requiredAndOptionalIn } from "../run/test-records.ts"
import { isDone } from "../score/project-score.ts"
import { isNotStarted } from "../score/unbegun.ts"
import { ranOnOwnEarlierProjects, type GradedProject, type Verdict } from "../score/submissions.ts"
import type { Settings } from "../settings/settings.ts"

/** Formats how many of the required tests pass, as in `43 of 57`. */
export function formatPassed(tests: readonly TestRecord[]): string {
  const { required } = requiredAndOptionalIn(tests)
  return `${countPassed(required)} of ${required.length}`
}

/** Says how many required tests pass, and why neither the count at home nor the points need agree with that. */
export function describeCounts(verdict: Verdict, project: GradedProject, settings: Settings): readonly string[] {
  if (loadErrorIn(verdict.tests) !== undefined) return []

  return [
    `${formatPassed(verdict.tests)} required tests pass.`,
    ...describeIncluded(verdict.tests),
    ...describeUncounted(verdict.tests, project),
    ...describeDifferencesAtHome(project.stage, verdict, settings),
  ]
}

const buildsOnEarlierProjects = memoize((stage: Stage) => importedStages(stage, courseRoot, "solutions").length > 0)

/** Says why `workshop test` can show another count for the same files. */
export function describeDifferencesAtHome(stage: Stage, verdict: Verdict, settings: Settings): readonly string[] {
  const { tests, needingTrust = 0 } = verdict
  if (isNotStarted(verdict) || countPassed(tests) === 0) return []

  const isOnReference = buildsOnEarlierProjects(stage) && !ranOnOwnEarlierProjects(verdict, settings)
  const sentences = [
    !isDone(verdict) &&
      "`workshop test` may show fewer passes, because it skips slow tests while an earlier step fails.",
    isOnReference &&
      `The earlier projects were the reference solutions, as in \`workshop test ${stage.n} --on reference\`.`,
    needingTrust > 0 && `The sandbox leaves out the ${count(needingTrust, "test")} that start programs.`,
  ]
  return sentences.filter((sentence) => sentence !== false)
}

/** Says which of the required tests are the instructor's own, and which earn no points, if any. */
function describeIncluded(tests: readonly TestRecord[]): readonly string[] {
  const { required } = requiredAndOptionalIn(tests)
  const added = required.filter(({ isPrivate }) => isPrivate).length
  const withoutPoints = required.filter(({ points }) => points === 0)
  const safety = withoutPoints.filter(({ isSafety }) => isSafety).length
  const others = withoutPoints.length - safety

  const kinds = [
    added > 0 && `${count(added, "private test")} by your instructor`,
    safety > 0 && `${count(safety, "safety test")} without points`,
    others > 0 && `${count(others, "test")} without points, of code that the skeleton already has`,
  ].filter((kind) => kind !== false)
  if (kinds.length === 0) return []

  const included = `The ${required.length} include ${formatList(kinds)}`
  if (withoutPoints.length === 0) return [`${included}.`]
  return [`${included}, which leaves ${required.length - withoutPoints.length} to count.`]
}

/** Says which passes have earned nothing, and which tests the instructor has dropped. */
function describeUncounted(tests: readonly TestRecord[], { settings }: GradedProject): readonly string[] {
  const trivial = tests.filter(({ isTrivialPass, points }) => isTrivialPass && points > 0).map(({ id }) => id)

  const sentences = [
    trivial.length > 0 &&
      `Code that does nothing passes ${formatSome(trivial)} too, so such a test counts as passed only once a related one does.`,
    settings.dropped.length > 0 && `Not counted, for anybody: ${settings.dropped.join(", ")}.`,
  ]
  return sentences.filter((sentence) => sentence !== false)
}
