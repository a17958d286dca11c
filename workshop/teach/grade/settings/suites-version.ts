/**
 * The version of the suites, which has a digest for each project of all that can change its tests' verdicts. A course
 * records it, so that every assistant runs the same tests, and so that `git pull` changes no score.
 */
import { isFile, join } from "#host/files"
import { stages, type Stage } from "../../../course/stages.ts"
import { hashFiles } from "../../../lib/files.ts"
import { tryGit } from "../../../lib/git.ts"
import { memoize } from "../../../lib/memoize.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { inputsOfSuite, inputsOfSupport } from "./suite-inputs.ts"

/** A folder of `tests/`: a project's suite, or the shared helpers, whose own digest matters only to private tests. */
export type SuiteFolder = Stage | "support"

export type SuitesVersion = ReadonlyMap<SuiteFolder, string>

const suiteFolders: readonly SuiteFolder[] = [...stages, "support"]

/** Enough to notice a change, and short enough for all digests to share a line. */
const digestLength = 8

const labelOf = (folder: SuiteFolder): string => (folder === "support" ? folder : String(folder.n))

const inputsOf = (folder: SuiteFolder) => (folder === "support" ? inputsOfSupport() : inputsOfSuite(folder))

export const digestInClone = memoize((folder: SuiteFolder) => hashFiles(inputsOf(folder)).slice(0, digestLength))

/** The files that the version depends on. */
export function filesOfSuites(): readonly string[] {
  const names = new Set(suiteFolders.flatMap((folder) => [...inputsOf(folder).keys()]))
  return [...names].filter((name) => isFile(join(courseRoot, name)))
}

/** The folders whose helpers or reference solution a private test names, as in `#tests/support/inputs.ts`. */
export function suiteFoldersNamedIn(code: string): readonly SuiteFolder[] {
  return suiteFolders.filter((folder) => code.includes(folder === "support" ? "tests/support/" : `/${folder.name}`))
}

export const commitOfClone = (): string | undefined => tryGit(courseRoot, ["rev-parse", "--short", "HEAD"])

/** The value of `suites` for this clone. The commit is only there to tell people what to check out. */
export function formatSuitesSetting(): string {
  const digests = suiteFolders.map((folder) => `${labelOf(folder)}=${digestInClone(folder)}`).join()
  const commit = commitOfClone()
  return commit === undefined ? digests : `${digests} from commit ${commit}`
}

interface SuitesSetting {
  readonly version: SuitesVersion
  readonly commit: string | undefined
}

/** Returns `undefined` if the setting is not in a form that `formatSuitesSetting` writes, or once wrote. */
export function parseSuitesSetting(setting = ""): SuitesSetting | undefined {
  const [, digests = "", commit] = /^(\S+)(?: from commit ([0-9a-f]+))?$/.exec(setting) ?? []

  // In a course folder of format 1, this can be a single digest for all suites.
  const isSingleDigest = /^[0-9a-f]{12}$/.test(digests)
  if (isSingleDigest) return { version: new Map(suiteFolders.map((folder) => [folder, digests])), commit }

  const pattern = suiteFolders.map((folder) => `${labelOf(folder)}=([0-9a-f]{${digestLength}})`).join()
  const found = new RegExp(`^${pattern}$`).exec(digests)?.slice(1)
  return found && { version: new Map(suiteFolders.map((folder, i) => [folder, found[i] ?? ""])), commit }
}
