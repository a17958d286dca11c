/**
 * Runs the safety tests of projects 4 to 7 on a student's Raft, as `grade` does. Beside two correct servers, a bug such
 * as Figure 8's needs far more schedules than a class has time for.
 */
import { isSafetyId, showsSafetyViolation, type SafetyId } from "../../course/safety.ts"
import { raftStages } from "../../course/stages.ts"
import type { After } from "../../lib/clean-up.ts"
import type { ProjectFiles } from "../grade/facts/facts.ts"
import { gradeOnBestEarlierProjects } from "../grade/run/earlier-projects.ts"
import { SubmissionGrader } from "../grade/run/submission-grader.ts"
import { nothingPrivate } from "../grade/settings/private.ts"

/** A course's default limits for one project: CPU time in seconds, memory in MiB. */
const limits = { seconds: 300, memory: 2_048 }

/** Returns the first safety test that has seen unsafe behaviour, if any. */
export type FindUnsafe = (files: ProjectFiles) => Promise<SafetyId | undefined>

/** @param after  registers what ends the grader's processes */
export function startSafetyTests(after: After): FindUnsafe {
  const grader = new SubmissionGrader({ on: "reference", private: nothingPrivate, trust: false, ...limits })
  after(() => grader.close())

  const onlySafety: Pick<SubmissionGrader, "grade"> = {
    grade: (stage, files, _, own) => grader.grade(stage, files, (all) => all.filter(({ id }) => isSafetyId(id)), own),
  }

  return async (files) => {
    const runs = await Promise.all(raftStages.map((stage) => gradeOnBestEarlierProjects(onlySafety, stage, files)))
    const unsafe = runs.flatMap(({ tests }) => tests).filter(({ id, failure }) => showsSafetyViolation(id, failure))
    return unsafe.map(({ id }) => id).find(isSafetyId)
  }
}
