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

/** A clone, and the branch that is checked out in it. */
interface Clone extends Origin {
  readonly branch: string
}

/**
 * Replaces the files of each clone by what its student has pushed. The clone itself is not changed.
 *
 * Students also upload their clones, with work that they never pushed, so a folder is taken for the instructor's clones
 * only if most of its entries come from different places. Uploaded clones all come from the kit.
 * @param folder  the folder that `source` was found in
 */
export function withClonesFetched(source: Source, folder: string, scratch: string): Source {
  const clones = distinctClones(source.work, folder)
  if (clones.size <= source.work.length / 2) return source

  const repository = join(scratch, "clones.git")
  const fetched: string[] = []
  const failures: string[] = []
  const line = progressLine()

  const work = source.work.flatMap((found, i): FoundWork | readonly FoundWork[] => {
    const clone = clones.get(found)
    if (!clone) return found

    line.show(() => `fetching ${i + 1} of ${source.work.length} repositories`)
    const ref = `refs/clones/${i}`

    // Only one branch is fetched, so this look proves nothing about the others, which may be classmates'.
    const address = `${clone.address}#${clone.branch}`
    const error = fetchInto(repository, clone, `+refs/heads/${clone.branch}:${ref}`)
    if (error !== undefined) {
      failures.push(`${formatAuthors(found)} (${oneLine(error)})`)
      return { ...found, repository: address }
    }

    const commit = git(repository, ["rev-parse", ref])
    const archive = archiveProjects(repository, commit, scratch)
    if (archive === undefined) return found

    fetched.push(address)
    const pushed = { ...found, folder: archive, commit, repository: address }
    return hasUnpushedWork(found, repository, scratch) ? [pushed, { ...found, isUnpushed: true }] : pushed
  })
  line.clear()

  const warning = `these cannot be fetched, so their clones were collected as they are, and may be behind: ${formatSome(failures)}`
  return { ...source, work, fetched, warnings: failures.length > 0 ? [...source.warnings, warning] : source.warnings }
}

/**
 * Whether a clone's files are more than a checkout of something that was pushed. Then it is either an upload after all,
 * or the instructor has tried something out in it. We cannot tell which, so its files are kept and marked.
 */
function hasUnpushedWork(clone: FoundWork, repository: string, scratch: string): boolean {
  const { files, commit } = readSubmission(clone, stages)
  const wasFetched = commit !== null && tryGit(repository, ["cat-file", "-e", commit]) !== undefined
  const archive = wasFetched ? archiveProjects(repository, commit, scratch) : undefined
  if (archive === undefined) return true

  const committed = readSubmission({ folder: archive }, stages).files
  return [...files].some(([path, bytes]) => committed.get(path)?.equals(bytes) !== true)
}

/** Finds the work that is a clone of a branch which no other clone has. */
function distinctClones(work: readonly FoundWork[], folder: string): ReadonlyMap<FoundWork, Clone> {
  const all = work.flatMap((found) => {
    const clone = cloneIn(found, folder)
    return clone ? [{ found, clone }] : []
  })

  const isSame = (a: Clone, b: Clone): boolean => a.address === b.address && a.branch === b.branch
  const distinct = all.filter((one) => !all.some((other) => other !== one && isSame(one.clone, other.clone)))
  return new Map(distinct.map(({ found, clone }) => [found, clone]))
}

function cloneIn({ authors, folder: path }: FoundWork, folder: string): Clone | undefined {
  // What a platform has named, or what was unpacked from an archive, is an upload.
  const isUpload = authors.some(({ id, email }) => id !== null || email !== null) || dirname(path) !== resolve(folder)
  if (isUpload) return undefined

  const branch = /^ref: refs\/heads\/(\w[\w./-]*)$/.exec(readGitFile(join(path, ".git/HEAD")))?.[1]
  const origin = branch === undefined ? undefined : originOf(path, realpathSync(folder))
  return origin && branch !== undefined ? { ...origin, branch } : undefined
}
