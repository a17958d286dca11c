/** Decides which files a kit gets when a project's reference solution is released. */
import { capstone } from "../../course/capstone.ts"
import { languages } from "../../course/project-files.ts"
import { reviewOf, reviewsFolder } from "../../course/reviews.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { raftStages, referenceFolders, type Stage } from "../../course/stages.ts"
import { theirRaft } from "../../course/their-raft.ts"
import { readFiles, type Files } from "../../lib/files.ts"
import { solutionIn } from "../../test-runner/progress/language.ts"
import { copiedPaths } from "./contents.ts"
import { withoutDeadLinks } from "./links.ts"
import { trackedFilesIn } from "./tracked.ts"

/** The reference solution to a project, in every language that has one, its review, and the tools that build on it. */
export function referencePaths(stage: Stage): readonly string[] {
  const inOtherLanguages = languages.flatMap((language) => solutionIn(language, stage) ?? [])
  const code = [...referenceFolders(stage).flatMap(trackedFilesIn), ...inOtherLanguages]

  const review = reviewOf(stage)
  return review === undefined ? code : [...code, review]
}

/** The files that a kit gets in `solutions/` when these projects are released. */
export function releasedFiles(added: readonly Stage[], releasedBefore: readonly Stage[] = []): Files {
  const files: Files = new Map(added.flatMap((stage) => [...withLinksForKit(referencePaths(stage))]))

  // The capstone's answer and the Raft of project 7's ticket would give away any of these projects.
  const withheld = raftStages.filter((stage) => !releasedBefore.includes(stage))
  const completesRaft = withheld.length > 0 && withheld.every((stage) => added.includes(stage))
  if (!completesRaft) return files

  const answer = [...trackedFilesIn(capstone.solution), capstone.review, theirRaft.original]
  return new Map([...files, ...withLinksForKit(answer, raftStages.flatMap(referencePaths))])
}

/**
 * Reads files that are released together. A review keeps only its links to those, and to what every kit has.
 * @param alsoInKit  other files that the kit is sure to have by then
 */
function withLinksForKit(paths: readonly string[], alsoInKit: readonly string[] = []): Files {
  const inKit = [...Object.keys(readSkeletons()), ...copiedPaths(), ...alsoInKit, ...paths]
  const files: Files = readFiles(paths)

  const reviews = paths.filter((path) => path.startsWith(`${reviewsFolder}/`))
  for (const review of reviews) files.set(review, withoutDeadLinks(review, String(files.get(review)), inKit))
  return files
}
