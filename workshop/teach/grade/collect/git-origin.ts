/**
 * Fetches the repository that a clone comes from, without running git in the clone. A `.git` folder may have been
 * uploaded by a student, and its configuration can make git start any program. So we only read the address from it, and
 * fetch into a repository of our own.
 */
import { existsSync, mkdirSync, realpathSync, rmSync } from "node:fs"
import { join, resolve, sep } from "node:path"
import { fileURLToPath } from "node:url"
import { realPlaceOf } from "../../../lib/files.ts"
import { git, reasonOf, tryGit } from "../../../lib/git.ts"
import { stateFolder } from "../../../lib/roots.ts"
import { readGitFile } from "./read-submission.ts"
import { isStudentsFile, workshopFolders } from "./upload.ts"

/** The hash with which a repository names its objects. Git fetches only into a repository with the same one. */
export type ObjectFormat = "sha1" | "sha256"

export interface Origin {
  /** What git fetches from. It may contain a password, so it is never stored or shown. */
  readonly url: string
  /** Names the repository, and is the same whether it is reached by SSH or HTTPS. */
  readonly address: string
  readonly objectFormat: ObjectFormat
}

/** `https://user@host:port/path`, and the same for SSH and git's own protocol. */
const urlWithScheme = /^(?:https?|ssh|git):\/\/(?:[^/]*@)?(?<host>\w[\w.-]*)(?::\d+)?\/(?<path>\S+)$/

/** `user@host:path`. Git takes `name::…` for the name of a program, so the path must not begin with a colon. */
const scpLikeUrl = /^(?:\w[\w.-]*@)?(?<host>\w[\w.-]*):(?!:|\/\/)\/?(?<path>\S+)$/

/**
 * Reads the address of a clone's `origin`.
 * @param source  the folder that students may have put files in. A repository in there is not fetched either
 * @returns `undefined` if the folder is not a clone, or has no address that is safe to fetch
 */
export function originOf(clone: string, source: string): Origin | undefined {
  if (readGitFile(clone, ".git/config") === "") return undefined

  const config = resolve(clone, ".git/config")
  mkdirSync(stateFolder, { recursive: true })
  const setting = (key: string) => tryGit(stateFolder, ["config", "--file", config, "--no-includes", "--get", key])

  const url = setting("remote.origin.url")
  const place = url === undefined ? undefined : (remotePlace(url) ?? localPlace(url, clone, source))
  return place && { ...place, objectFormat: setting("extensions.objectFormat") === "sha256" ? "sha256" : "sha1" }
}

type Place = Pick<Origin, "url" | "address">

function remotePlace(url: string): Place | undefined {
  const { host, path } = (urlWithScheme.exec(url) ?? scpLikeUrl.exec(url))?.groups ?? {}
  if (host === undefined || path === undefined) return undefined

  return { url, address: `${host}/${path.replace(/(\.git)?\/?$/, "")}`.toLowerCase() }
}

function localPlace(url: string, clone: string, source: string): Place | undefined {
  let place: string
  try {
    // The path need not exist, since git also tries it with `.git` at the end.
    place = realPlaceOf(url.startsWith("file:///") ? fileURLToPath(url) : resolve(clone, url))
  } catch {
    return undefined // one student's invalid address must not stop the collection
  }

  // The clone itself is outside the source if the instructor has linked it there.
  const isUploaded = [source, clone].some((folder) => (place + sep).startsWith(realpathSync(folder) + sep))
  return isUploaded ? undefined : { url: place, address: place }
}

const fetchTimeoutMs = 300_000

/**
 * Fetches into a repository, which is created if necessary. Nothing is ever checked out in it, but it is not bare,
 * since with `safe.bareRepository=explicit`, git does not find a bare one by its folder.
 * @returns git's message if that fails
 */
export function fetchInto(repository: string, { url, objectFormat }: Origin, refspec: string): string | undefined {
  function attempt(): string | undefined {
    try {
      mkdirSync(repository, { recursive: true })
      if (!existsSync(join(repository, ".git/HEAD"))) {
        git(repository, ["init", "--quiet", `--object-format=${objectFormat}`])
      }

      const fetch = ["fetch", "--quiet", "--prune", "--no-tags", "--no-auto-gc", "--", url, refspec]
      git(repository, ["-c", "core.logAllRefUpdates=true", "--git-dir=.git", ...fetch], { timeoutMs: fetchTimeoutMs })
      return undefined
    } catch (error) {
      return reasonOf(error).replaceAll(url, "its origin")
    }
  }

  // The first attempt can fail only because another run is updating the same references.
  return attempt() && attempt()
}

/** A folder in which a student has run `git init` is committed as a mere link, without its files. */
export function describeNestedRepository(repository: string, commit: string): string | undefined {
  const listing = tryGit(repository, ["ls-tree", "-r", "-d", commit, "projects"]) ?? ""
  const path = /^160000 .*\t(.*)$/m.exec(listing)?.[1]
  return path === undefined ? undefined : `${path} is a repository of its own, so its files were not pushed`
}

export const hasProjects = (repository: string, commit: string): boolean =>
  tryGit(repository, ["cat-file", "-e", `${commit}:projects`]) !== undefined

/**
 * Writes a commit's files to an archive in the folder `scratch`, and returns its path. Only the workshop's own folders
 * are left out, since a student may have put their work beside `projects/`.
 * @returns `undefined` if git cannot read the commit
 */
export function archiveWork(repository: string, commit: string, scratch: string): string | undefined {
  const archive = join(scratch, `${commit}.tar`)
  if (existsSync(archive)) return archive

  const names = tryGit(repository, ["ls-tree", "-z", "--name-only", commit])?.split("\0") ?? []
  const paths = names.filter((name) => name !== "" && isStudentsFile(name) && !workshopFolders.includes(name))
  const pathspecs = paths.map((path) => `:(literal)${path}`)

  // Without the option, git would obey the student's `.gitattributes`, which can change the files or make it fail.
  const options = ["--worktree-attributes", "--format=tar", `--output=${archive}`]
  if (tryGit(repository, ["archive", ...options, commit, "--", ...pathspecs]) !== undefined) return archive

  rmSync(archive, { force: true })
  return undefined
}
