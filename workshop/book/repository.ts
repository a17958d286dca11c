/** Finds the URL of this repository, so that the book can link to it and say how to clone it. */
import { basename } from "node:path/posix"
import { tryGit } from "../lib/git.ts"
import { courseRoot, isOwnRepository } from "../lib/roots.ts"

/** The repository's web URL, taken from GitHub Actions or git's `origin` remote; `undefined` if there is none. */
export function repositoryUrl(): string | undefined {
  if (isOwnRepository) return undefined // git would give the address of the student's repository

  const { GITHUB_REPOSITORY: name, GITHUB_SERVER_URL: server = "" } = process.env
  return toHttpsUrl(name === undefined ? tryGit(courseRoot, ["remote", "get-url", "origin"]) : `${server}/${name}`)
}

/** The commands that give a visitor a clone; none if the repository's address is not known. */
export function cloneCommands(): readonly string[] {
  const url = repositoryUrl()
  return url === undefined ? [] : [`git clone ${url}`, `cd ${basename(url, ".git")}`]
}

/** Converts a remote such as `git@example.org:ann/raft.git` to an HTTPS URL, removing any user name or token. */
function toHttpsUrl(remote: string | undefined): string | undefined {
  // The form `user@host:path` has no scheme, so the last alternative is only a lookahead.
  const scheme = /(?:https?:\/\/|ssh:\/\/|(?=[^/]+@))/
  const user = /(?:[^/@]*@)?/
  const hostAndPath = /([\w.-]+)(?::\d+)?[:/](\S+)/
  const pattern = new RegExp(`^${scheme.source}${user.source}${hostAndPath.source}$`)

  const [, host, path] = pattern.exec(remote?.trim() ?? "") ?? []
  return host === undefined || path === undefined ? undefined : `https://${host}/${path}`
}
