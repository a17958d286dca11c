/** Runs a suite on a submission's files under a course's settings, and turns the outcome into a result. */
import type { Stage } from "../../../course/stages.ts"
import type { After } from "../../../lib/clean-up.ts"
import { memoize } from "../../../lib/memoize.ts"
import { limitBundler } from "../../../test-runner/compile/node/bundler-process.ts"
import type { Result, ProjectFiles } from "../facts/facts.ts"
import type { Course } from "../settings/course-folder.ts"
import { addsTests, nothingPrivate, type PrivateTests } from "../settings/private.ts"
import { gradeOnBestEarlierProjects, type ChosenRun } from "./earlier-projects.ts"
import { requireUsefulFiles } from "./private-tests.ts"
import { withPublicMessages } from "./secrets.ts"
import { SubmissionGrader } from "./submission-grader.ts"
import { toTestRecords } from "./test-records.ts"

export interface Graders {
  /**
   * Loads a project's suite with the instructor's tests, so that a mistake in them is found before anyone is graded.
   * @throws UsageError if a private test is invalid, or if the settings drop a test that does not exist
   */
  readonly check: (stage: Stage) => Promise<void>
  /**
   * Runs a project's suite, outside the sandbox if the submission is trusted.
   * @throws if there is no result that a score could be based on. Whatever the submission does wrong is a failed test
   */
  readonly run: (stage: Stage, files: ProjectFiles, isTrusted: boolean) => Promise<Result>
}

/** @param after  registers what ends the graders' processes */
export async function startGraders({ settings, privateTests }: Course, after: After): Promise<Graders> {
  after(await limitBundler())

  function gradersWith(tests: PrivateTests, seedShift: number) {
    const { earlierProjects: on, limits } = settings
    const options = { on, seconds: limits.seconds, memory: limits.memoryMiB, private: tests, config: { seedShift } }

    return memoize((trust: boolean) => {
      const grader = new SubmissionGrader({ ...options, trust })
      after(() => grader.close())
      return grader
    })
  }

  const graderFor = gradersWith(privateTests, settings.seeds)
  const publicGraderFor = gradersWith(nothingPrivate, 0)

  async function check(stage: Stage): Promise<void> {
    const tests = await graderFor(false).testsOf(stage)
    if (privateTests.tests(stage).length > 0) {
      await requireUsefulFiles(privateTests, stage, await publicGraderFor(false).testsOf(stage))
    }

    for (const [i, id] of (settings.projects[stage.n]?.dropped ?? []).entries()) {
      if (tests.some((test) => test.id === id)) continue
      throw settings.errorAt(["projects", String(stage.n), "dropped", i], `project ${stage.n} has no test ${id}`)
    }
  }

  async function run(stage: Stage, files: ProjectFiles, isTrusted: boolean): Promise<Result> {
    const grader = graderFor(isTrusted)
    const chosen: ChosenRun =
      settings.earlierProjects === "reference"
        ? await gradeOnBestEarlierProjects(grader, stage, files)
        : { tests: await grader.grade(stage, files) }

    const hasSecrets = settings.seeds !== 0 || addsTests(privateTests, stage)
    const tests = hasSecrets
      ? await withPublicMessages(chosen, publicGraderFor(isTrusted), stage, files)
      : toTestRecords(stage, chosen.tests)

    return { tests, hasSecrets, ...(chosen.own && { isOnOwnEarlierProjects: true }) }
  }

  return { check, run }
}
