/** Fetches the students' own repositories, when the source is a folder with a clone of each. */
import { realpathSync } from "node:fs"
import { dirname, join, resolve } from "node:path"
import { stages } from "../../../course/stages.ts"
import { hashOf } from "../../../lib/files.ts"
import { tryGit } from "../../../lib/git.ts"
import { progressLine } from "../../../lib/text/output.ts"
import { formatSome, oneLine } from "../../../lib/text/style.ts"
import { hasWords, isNamedByPlatform } from "../../people/person.ts"
import { archiveWork, describeNestedRepository, fetchInto, hasProjects, originOf, type Origin } from "./git-origin.ts"
import { readGitFile, readSubmission } from "./read-submission.ts"
import { headInReftable } from "./reftable.ts"
import { formatAuthors, type FoundWork, type Source } from "./source.ts"

interface Clone extends Origin {
  /** The branch that is checked out, or `defaultBranch` if none is. */
  readonly branch: string
  /** The commit that is checked out, if `readSubmission` cannot tell. */
  readonly commit: string | undefined
}

/** Where the clones are fetched to. */
interface Store {
  readonly repository: string
  /** A folder for archives of commits. */
  readonly scratch: string
}

/** Git's name for the branch that a new clone of a repository would check out. */
const defaultBranch = "HEAD"

/** Only one branch counts without a decision, so a look proves nothing about the others, which may be classmates'. */
const addressOf = ({ address, branch }: Clone): string => `${address}#${branch}`

/**
 * Replaces the files of each clone by what its student has pushed. The clone itself is not changed.
 *
 * Students also upload their clones, with work that they never pushed. Those all come from the kit, so if there are
 * several clones and they have one address, they are left as they are.
 * @param folder  the folder that `source` was found in
 */
export function withClonesFetched(source: Source, folder: string, scratch: string): Source {
  const clones = source.work.map((found) => cloneIn(found, folder, scratch))
  const addresses = clones.flatMap((clone) => (clone ? addressOf(clone) : []))
  if (addresses.length > 1 && new Set(addresses).size === 1) return source

  const fetched: string[] = []
  const failures: string[] = []
  const line = progressLine()

  const work = source.work.flatMap((found, i): readonly FoundWork[] => {
    const clone = clones[i]
    if (!clone) return [found]

    // If two clones have one address, somebody has probably pasted the wrong one, and we cannot tell whose work it is.
    const repository = addressOf(clone)
    const doubt = addresses.filter((address) => address === repository).length > 1 ? "shared repository" : undefined

    line.show(() => `fetching ${i + 1} of ${source.work.length} repositories`)
    const refs = `refs/clones/${hashOf(clone.address).slice(0, 16)}`
    const store = storeFor(clone, scratch)
    const pushed = fetchWork(clone, refs, store)
    if ("error" in pushed) {
      failures.push(`${formatAuthors(found)} (${oneLine(pushed.error)})`)
      return [{ ...found, repository, doubt, incomplete: "the repository could not be fetched" }]
    }

    fetched.push(repository)
    const isAhead = hasUnpushedWork({ ...found, ...(clone.commit !== undefined && { commit: clone.commit }) }, store)
    const unpushed: readonly FoundWork[] = isAhead ? [{ ...found, doubt: "never pushed" }] : []

    // In a repository that students share, a branch is a classmate's unless it has this student's name.
    const isShared = clones.some((other) => other !== clone && other?.address === clone.address)
    const branches = unmergedBranches(pushed.commit, refs, store)
      .filter(({ branch }) => !isShared || hasWords(branch, formatAuthors(found)))
      .map((work): FoundWork => ({ ...found, ...work, doubt: "other branch" }))

    const incomplete = describeNestedRepository(store.repository, pushed.commit)
    return [{ ...found, ...pushed, repository, doubt, incomplete }, ...unpushed, ...branches]
  })
  line.clear()

  const warning = `these cannot be fetched, so their clones were collected as they are, and may be behind: ${formatSome(failures)}`
  return { ...source, work, fetched, warnings: failures.length > 0 ? [...source.warnings, warning] : source.warnings }
}

/** All clones are fetched into one repository, since they share the kit's history. `--watch` adds only what is new. */
function storeFor({ objectFormat }: Clone, scratch: string): Store {
  return { repository: join(scratch, `clones-${objectFormat}`), scratch }
}

type PushedWork = Required<Pick<FoundWork, "folder" | "commit">>
type Fetched = PushedWork | { readonly error: string }

/**
 * Fetches the branch that is checked out. If that is not a pushed branch with projects, as when the instructor has
 * switched to `feedback`, it fetches the default branch.
 */
function fetchWork(clone: Clone, refs: string, store: Store): Fetched {
  const { repository } = store

  // Fetching all branches tells a branch that is gone from a repository that cannot be reached.
  const error = fetchInto(repository, clone, `+refs/heads/*:${refs}/heads/*`)
  if (error !== undefined) return { error }

  const checkedOut = workAt(`${refs}/heads/${clone.branch}`, store)
  if (checkedOut && hasProjects(repository, checkedOut.commit)) return checkedOut

  const defaultError = fetchInto(repository, clone, `+${defaultBranch}:${refs}/default`)
  const onDefault = defaultError === undefined ? workAt(`${refs}/default`, store) : undefined
  return onDefault ?? checkedOut ?? { error: defaultError ?? "git cannot read it" }
}

function workAt(ref: string, { repository, scratch }: Store): PushedWork | undefined {
  const commit = tryGit(repository, ["rev-parse", "--verify", "--quiet", ref])
  const folder = commit === undefined ? undefined : archiveWork(repository, commit, scratch)
  return commit === undefined || folder === undefined ? undefined : { folder, commit }
}

/** The fetched branches that have commits which `commit` lacks. */
function unmergedBranches(commit: string, refs: string, store: Store) {
  const heads = `${refs}/heads/`
  const list = tryGit(store.repository, ["for-each-ref", "--format=%(refname)", `--no-merged=${commit}`, heads])

  return (list?.match(/.+/g) ?? []).flatMap((ref) => {
    const work = workAt(ref, store)
    return work ? [{ ...work, branch: oneLine(ref.slice(heads.length)) }] : []
  })
}

/**
 * Whether a clone's files are more than a checkout of something that was pushed. Then it is either an upload after all,
 * or the instructor has tried something out in it.
 */
function hasUnpushedWork(clone: FoundWork, { repository, scratch }: Store): boolean {
  const { files, commit } = readSubmission(clone, stages)

  const wasFetched = commit !== null && tryGit(repository, ["cat-file", "-e", commit]) !== undefined
  const archive = wasFetched ? archiveWork(repository, commit, scratch) : undefined
  const committed = archive === undefined ? undefined : readSubmission({ folder: archive }, stages).files

  return [...files].some(([path, bytes]) => committed?.get(path)?.equals(bytes) !== true)
}

function cloneIn({ authors, folder: path }: FoundWork, folder: string, scratch: string): Clone | undefined {
  // What a platform has named, or what was unpacked from an archive, is an upload.
  const isUpload = authors.some(isNamedByPlatform) || dirname(path) !== resolve(folder)
  const origin = isUpload ? undefined : originOf(path, realpathSync(folder))
  if (!origin) return undefined

  const inTables = headInReftable(path, origin.objectFormat, scratch)
  const ref = inTables?.ref ?? /^ref: (.*)$/.exec(readGitFile(path, ".git/HEAD"))?.[1]
  const branch = /^refs\/heads\/(\w[\w./-]*)$/.exec(ref ?? "")?.[1]
  return { ...origin, branch: branch ?? defaultBranch, commit: inTables?.commit }
}
