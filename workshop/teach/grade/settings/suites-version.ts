/**
 * The version of the suites, which is a digest of all the code that can change a test's verdict. A course records it,
 * so that every assistant runs the same tests, and so that `git pull` changes no score.
 */
import { optionalRules } from "../../../course/required.ts"
import { isWrittenByStudents, readSkeletons } from "../../../course/skeletons.ts"
import { readSpec } from "../../../course/spec.ts"
import { stages } from "../../../course/stages.ts"
import { filesIn, hashFiles, readFiles } from "../../../lib/files.ts"
import { tryGit } from "../../../lib/git.ts"
import { root } from "../../../lib/root.ts"

/** The suites, the reference solutions, and the parts of the workshop that run them. */
const folders = [
  "tests",
  "solutions",
  "workshop/teach/grade/run",
  "workshop/course",
  "workshop/languages",
  "workshop/lib",
  "workshop/raft",
  "workshop/test-runner",
]

/** Pages are left out, and so is what an editor or a file manager leaves behind. */
const isCode = (path: string): boolean => /\/[^./][^/]*\.(tsx?|js|json|py|go|diff)$/.test(path)

/** The code that adapts the test runner to a browser or to Vitest has no part in grading. */
const isUsedInGrading = (path: string): boolean => !/^workshop\/.*\/(browser|vitest)\//.test(path)

const digestLength = 12

/** The files that the version depends on. The instructor's own work in `projects/` is not among them. */
export function filesOfSuites(): readonly string[] {
  const provided = filesIn("projects").filter((path) => !isWrittenByStudents(path))
  const all = [...folders.flatMap((folder) => filesIn(folder)), ...provided]
  return ["package-lock.json", ...all.filter(isCode).filter(isUsedInGrading)]
}

/** The version of the suites in this clone. */
export function suitesInClone(): string {
  const skeletons = Object.entries(readSkeletons()).filter(([path]) => isCode(path))
  const optional = stages.map((stage) => [stage.name, [...optionalRules(readSpec(stage))].join()] as const)

  return hashFiles([...readFiles(filesOfSuites()), ...skeletons, ...optional]).slice(0, digestLength)
}

/** The value of `suites` for this clone. The commit is only there to tell people what to check out. */
export function formatSuitesSetting(): string {
  const commit = tryGit(root, ["rev-parse", "--short", "HEAD"])
  return commit === undefined ? suitesInClone() : `${suitesInClone()} from commit ${commit}`
}

/** Returns `undefined` if the setting is not in the form that `formatSuitesSetting` writes. */
export function parseSuitesSetting(setting = ""): { readonly digest: string; readonly commit?: string } | undefined {
  const [, digest, commit] = /^([0-9a-f]{12})(?: from commit ([0-9a-f]+))?$/.exec(setting) ?? []
  if (digest === undefined) return undefined
  return commit === undefined ? { digest } : { digest, commit }
}
