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
import { commandFilesIn } from "../../command-files.ts"

/** The parts of the workshop that run the suites. */
const runnerFolders = ["teach/grade/run", "course", "languages", "lib", "raft", "test-runner"]

/** Pages are left out, and so is what an editor or a file manager leaves behind. */
const isCode = (path: string): boolean => /\/[^./][^/]*\.(tsx?|js|json|py|go|diff)$/.test(path)

const digestLength = 12

/** The files that the version depends on. The instructor's own work in `projects/` is not among them. */
export function filesOfSuites(): readonly string[] {
  const provided = filesIn("projects").filter((path) => !isWrittenByStudents(path))
  const all = [...filesIn("tests"), ...filesIn("solutions"), ...commandFilesIn(runnerFolders), ...provided]
  return ["package-lock.json", ...all.filter(isCode)]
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
