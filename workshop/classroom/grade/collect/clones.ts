/** Fetches the students' own repositories, when the source is a folder with a clone of each. */
import { realpathSync } from "node:fs"
import { dirname, join, resolve } from "node:path"
import { stages } from "../../../course/stages.ts"
import { git, tryGit } from "../../../lib/git.ts"
import { progressLine } from "../../../lib/text/output.ts"
import { formatSome, oneLine } from "../../../lib/text/style.ts"
import { archiveProjects, fetchInto, originOf, type Origin } from "./git-origin.ts"
import { readGitFile, readSubmission } from "./read-submission.ts"
import { formatAuthors, type FoundWork, type Source } from "./source.ts"

interface Clone extends Origin {
  /** The branch that is checked out, or `defaultBranch` if none is. */
  readonly branch: string
}

/** Git's name for the branch that a new clone of a repository would check out. */
const defaultBranch = "HEAD"

/** Only one branch is fetched, so a look proves nothing about the others, which may be classmates'. */
const addressOf = ({ address, branch }: Clone): string => `${address}#${branch}`

/**
 * Replaces the files of each clone by what its student has pushed. The clone itself is not changed.
 *
 * Students also upload their clones, with work that they never pushed, so a folder is taken for the instructor's clones
 * only if most of its entries come from different places. Uploaded clones all come from the kit.
 * @param folder  the folder that `source` was found in
 */
export function withClonesFetched(source: Source, folder: string, scratch: string): Source {
  const clones = source.work.map((found) => cloneIn(found, folder))
  const addresses = clones.flatMap((clone) => (clone ? addressOf(clone) : []))
  if (new Set(addresses).size <= source.work.length / 2) return source

  const fetched: string[] = []
  const failures: string[] = []
  const line = progressLine()

  const work = source.work.flatMap((found, i): readonly FoundWork[] => {
    const clone = clones[i]
    if (!clone) return [found]

    // Somebody has probably pasted the wrong address, and we cannot tell whose work this is.
    const isShared = addresses.filter((address) => address === addressOf(clone)).length > 1
    if (isShared) return [{ ...found, doubt: "shared repository" }]

    line.show(() => `fetching ${i + 1} of ${source.work.length} repositories`)
    const pushed = fetchWork(clone, `refs/clones/${i}`, scratch)
    if ("error" in pushed) {
      failures.push(`${formatAuthors(found)} (${oneLine(pushed.error)})`)
      return [{ ...found, repository: addressOf(clone) }]
    }

    fetched.push(pushed.repository)
    const unpushed: readonly FoundWork[] = hasUnpushedWork(found, scratch) ? [{ ...found, doubt: "never pushed" }] : []
    return [{ ...found, ...pushed }, ...unpushed]
  })
  line.clear()

  const warning = `these cannot be fetched, so their clones were collected as they are, and may be behind: ${formatSome(failures)}`
  return { ...source, work, fetched, warnings: failures.length > 0 ? [...source.warnings, warning] : source.warnings }
}

/** All clones are fetched into one repository, since they share the kit's history. */
const repositoryIn = (scratch: string): string => join(scratch, "clones.git")

type Fetched = Required<Pick<FoundWork, "folder" | "commit" | "repository">> | { readonly error: string }

/**
 * Fetches the branch that is checked out. If that is not a pushed branch with projects, as when the instructor has
 * switched to `feedback`, it fetches the default branch.
 */
function fetchWork(clone: Clone, ref: string, scratch: string): Fetched {
  const repository = repositoryIn(scratch)

  function fetchBranch(branch: string): Fetched {
    const error = fetchInto(repository, clone, `+${branch === defaultBranch ? branch : `refs/heads/${branch}`}:${ref}`)
    if (error !== undefined) return { error }

    const commit = git(repository, ["rev-parse", ref])
    const folder = archiveProjects(repository, commit, scratch)
    if (folder === undefined) return { error: "it has no folder projects/" }
    return { folder, commit, repository: addressOf({ ...clone, branch }) }
  }

  const checkedOut = fetchBranch(clone.branch)
  return "error" in checkedOut && clone.branch !== defaultBranch ? fetchBranch(defaultBranch) : checkedOut
}

/**
 * Whether a clone's files are more than a checkout of something that was pushed. Then it is either an upload after all,
 * or the instructor has tried something out in it.
 */
function hasUnpushedWork(clone: FoundWork, scratch: string): boolean {
  const repository = repositoryIn(scratch)
  const { files, commit } = readSubmission(clone, stages)

  const wasFetched = commit !== null && tryGit(repository, ["cat-file", "-e", commit]) !== undefined
  const archive = wasFetched ? archiveProjects(repository, commit, scratch) : undefined
  const committed = archive === undefined ? undefined : readSubmission({ folder: archive }, stages).files

  return [...files].some(([path, bytes]) => committed?.get(path)?.equals(bytes) !== true)
}

function cloneIn({ authors, folder: path }: FoundWork, folder: string): Clone | undefined {
  // What a platform has named, or what was unpacked from an archive, is an upload.
  const isUpload = authors.some(({ id, email }) => id !== null || email !== null) || dirname(path) !== resolve(folder)
  const origin = isUpload ? undefined : originOf(path, realpathSync(folder))
  if (!origin) return undefined

  const branch = /^ref: refs\/heads\/(\w[\w./-]*)$/.exec(readGitFile(join(path, ".git/HEAD")))?.[1]
  return { ...origin, branch: branch ?? defaultBranch }
}
