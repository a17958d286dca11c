/** `workshop grade --gradescope` and `--classroom50`: grades one submission inside a platform's autograder. */
import { existsSync, rmSync } from "node:fs"
import { basename } from "node:path"
import { writeAtomically } from "#host/files"
import { readIdentity, toClassroom50 } from "../../grade/autograder/classroom50.ts"
import { gradeOne } from "../../grade/grade-one.ts"
import { startGraders } from "../../grade/run/graders.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { toGradescope } from "../../grade/autograder/gradescope-results.ts"
import { autograderMetadata, findInAutograder } from "../../grade/collect/gradescope.ts"
import type { FoundWork } from "../../grade/collect/source.ts"
import { formatFeedback } from "../../grade/out/feedback.ts"
import { createCourse, describeOtherSuites, isCourse, openCourse } from "../../grade/settings/course-folder.ts"
import { requireProjects } from "../../grade/settings/settings.ts"
import { parseStages, stagesOf } from "../../../course/stages.ts"
import { print } from "../../../lib/text/output.ts"
import { formatJson } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { NotGraded } from "../../../test-runner/timeouts/watchdog.ts"

export interface AutograderOptions {
  readonly course: string
  /** The file to write for Gradescope, or for Classroom 50. One of the two is given. */
  readonly gradescope?: string
  readonly classroom50?: string
}

/**
 * Writes the platform's file, and prints the student's feedback. If there is no score, the platform gets none, so that
 * it shows an error and not 0 points.
 * @param projects  by default, all that the course has
 */
export async function gradeInAutograder(
  path: string | undefined,
  projects: string | undefined,
  options: AutograderOptions,
): Promise<boolean> {
  const file = options.gradescope ?? options.classroom50 ?? ""
  const identity = options.classroom50 === undefined ? undefined : readIdentity(process.env)
  const work = findWork(path)
  rmSync(file, { force: true })

  if (!isCourse(options.course)) createCourse(options.course)
  const course = openCourse(options.course)
  const { settings } = course

  const wanted = projects === undefined ? stagesOf(Object.keys(settings.projects).map(Number)) : parseStages(projects)
  requireProjects(settings, wanted)

  const otherSuites = describeOtherSuites(course, wanted)
  if (otherSuites !== undefined) throw new UsageError(otherSuites)

  try {
    const { gradebook, row } = await withCleanUp(async (after) =>
      gradeOne(course, await startGraders(course, after), work, wanted),
    )
    print(formatFeedback(gradebook, row))

    // Classroom 50's file must have a number, while Gradescope's can at least tell the student what to repair.
    const isPending = row.total.outcome.kind === "pending"
    if (identity && isPending) return false

    const result = identity
      ? toClassroom50(identity, row.projects, settings.bonusPercent, new Date())
      : toGradescope(gradebook, row, work)
    writeAtomically(file, formatJson(result))
    return !isPending
  } catch (error) {
    if (!(error instanceof NotGraded)) throw error
    process.stderr.write(`This submission could not be graded: ${error.message}\n`)
    return false
  }
}

function findWork(path: string | undefined): FoundWork {
  if (path === undefined || !existsSync(path)) {
    throw new UsageError(`expected the folder with one student's work, or Gradescope's ${autograderMetadata}`)
  }

  if (basename(path) === autograderMetadata) return findInAutograder(path)
  return { authors: [{ student: "Your score", id: null, email: null }], folder: path }
}
