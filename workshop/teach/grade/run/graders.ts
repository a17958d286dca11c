/** Runs a suite on a submission's files under a course's settings, and turns the outcome into a result. */
import { join } from "node:path"
import { isOptional } from "../../../course/required.ts"
import { readSpec } from "../../../course/spec.ts"
import type { Stage } from "../../../course/stages.ts"
import type { After } from "../../../lib/clean-up.ts"
import { memoize } from "../../../lib/memoize.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"
import type { Result, ProjectFiles } from "../facts/facts.ts"
import type { Course } from "../settings/course-folder.ts"
import { courseFiles } from "../settings/layout.ts"
import { addsTests, nothingPrivate, type PrivateTests } from "../settings/private.ts"
import { gradeOnBestEarlierProjects, type ChosenRun } from "./earlier-projects.ts"
import { requireFairTests, requireUsefulFiles } from "./private-tests.ts"
import { withPublicMessages } from "./secrets.ts"
import { SubmissionGrader } from "./submission-grader.ts"
import { toTestRecords } from "./test-records.ts"
import { limitTrustedMemory } from "./trusted-memory.ts"

export interface Graders {
  /**
   * Loads a project's suite with the instructor's tests, so that a mistake in them is found before anyone is graded.
   * @throws UsageError if a private test is invalid or fails on the reference solution, or if the settings drop a test
   *   that does not exist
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
  after(await limitTrustedMemory())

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
    const dropped = settings.projects[stage.n]?.dropped ?? []

    for (const [i, id] of dropped.entries()) {
      if (tests.some((test) => test.id === id)) continue
      throw settings.errorAt(["projects", String(stage.n), "dropped", i], `project ${stage.n} has no test ${id}`)
    }

    if (!addsTests(privateTests, stage)) return

    const counted = tests.filter(({ id }) => !dropped.includes(id))
    await checkPrivateTests(stage, counted)
  }

  /** @param tests  all that count in the project, both ours and the instructor's */
  async function checkPrivateTests(stage: Stage, tests: readonly TestInfo[]): Promise<void> {
    const publicTests = await publicGraderFor(false).testsOf(stage)
    const files = await requireUsefulFiles(privateTests, stage, publicTests)

    const added = tests.filter(({ id }) => !publicTests.some((test) => test.id === id))
    const bugsFolder = join(privateTests.folder, courseFiles.bugs)
    const withOrigins = added.map((test) => ({ ...test, origin: files.get(test.id) ?? bugsFolder }))
    await requireFairTests(graderFor, stage, withOrigins)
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

    const required = (await grader.testsOf(stage)).filter((test) => !isOptional(readSpec(stage), test))
    const needingTrust = isTrusted ? 0 : required.filter(({ startsPrograms }) => startsPrograms).length

    return {
      tests,
      hasSecrets,
      ...(chosen.own && { isOnOwnEarlierProjects: true }),
      ...(needingTrust > 0 && { needingTrust }),
    }
  }

  return { check, run }
}
