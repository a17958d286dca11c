/**
 * Checks that a kit made now would have the instructor's latest corrections. A kit takes `projects/` from the recorded
 * skeletons (`skeletons.txt`), and not from the folder, since the instructor's own solutions may be there: see
 * docs/contributing/design.md#skeletons.
 */
import { hashFiles, readFiles } from "../../lib/files.ts"
import { readSkeletons, countStubs } from "../../course/skeletons.ts"
import { findUnrecorded } from "../skeletons/unrecorded.ts"
import { folder, stages } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { courseRoot } from "../../lib/roots.ts"
import { formatList } from "../../lib/text/style.ts"
import { commandFiles, plainFiles, untrackedPaths } from "./contents.ts"
import { trackedFilesIn } from "./tracked.ts"

const formatLines = (paths: readonly string[]): string => paths.map((path) => `\n  ${path}`).join("")

/**
 * Compares `projects/` with the recorded skeletons.
 * @param ignoresChanges  whether the instructor has chosen to leave out every change that is not recorded
 * @returns a notice of the changes in `projects/` that a kit will not have, if there are any
 * @throws UsageError if a kit would lack a correction, or have a solution in place of a skeleton
 */
export function requireRecorded(ignoresChanges: boolean): string | undefined {
  const solved = stages.filter((stage) => {
    const skeletons = Object.values(readSkeletons(folder("projects", stage)))
    return countStubs(skeletons.join()) === 0
  })
  if (solved.length > 0) {
    throw new UsageError(
      `the recorded skeleton of project ${formatList(solved)} leaves nothing to write, so it seems to be a solution. Restore an earlier workshop/lib/skeletons.txt with git`,
    )
  }

  const { corrections, work } = findUnrecorded(courseRoot)
  if (corrections.length > 0 && !ignoresChanges) {
    throw new UsageError(`these files have changed, but students would get the old ones:${formatLines(corrections)}
To go on without these changes, add --ignore-changes. They stay in your files.
If one is a correction for students, and has none of your own answers, run: npm run skeletons FILE
Then commit workshop/lib/skeletons.txt, and run this command again`)
  }

  if (corrections.length + work.length === 0) return undefined
  const why = corrections.length === 0 ? "seem to be your own work, so students do not get them" : "are left out"
  return `Your changes to these files ${why}:${formatLines([...corrections, ...work])}
If one is a correction, run npm run skeletons FILE, and then update the kit.`
}

/**
 * @returns a notice of the files that a kit will not have because git does not track them, if there are any
 * @throws UsageError for a file of planted bugs, which cannot be left out
 */
export function requireTracked(): string | undefined {
  const untracked = untrackedPaths()

  const bugs = untracked.filter((path) => /^tests\/.*\.diff$/.test(path))
  if (bugs.length > 0) {
    throw new UsageError(
      `git does not track these planted bugs. Add them with git add, or move them to bugs/ in your course folder:${formatLines(bugs)}`,
    )
  }

  if (untracked.length === 0) return undefined
  return `Git does not track these files, so they are left out:${formatLines(untracked)}
If one is for students, add it with git add, and then update the kit.`
}

/** A hash of everything that a kit is made from. */
export function hashSources(): string {
  const suitesAndSolutions = readFiles(["tests", "solutions"].flatMap(trackedFilesIn))
  return hashFiles([...plainFiles({ suites: true, references: true }), ...commandFiles(), ...suitesAndSolutions]).slice(
    0,
    16,
  )
}
