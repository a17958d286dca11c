/**
 * Decides how a repository depends on the course: by an address that any machine can reach, or else by a tarball that
 * the repository keeps.
 */
import { copyFileSync, mkdirSync } from "node:fs"
import { dirname } from "node:path"
import { exists, isFile, join, readBytes, readText, sha256, writeFile } from "#host/files"
import { makeTempFolder } from "#host/temp-folders"
import * as z from "zod"
import { writeFiles } from "../../lib/files.ts"
import { git, reasonOf, tryGit } from "../../lib/git.ts"
import { courseRoot, isOwnRepository, workRoot } from "../../lib/roots.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { unignoredFilesIn } from "../skeletons.ts"
import { addressSetting, CannotUpdate } from "../update/update.ts"
import { originalProjects } from "./contents.ts"
import { courseInstalledIn, npm } from "./installed.ts"

export interface Dependency {
  /** The value in package.json. */
  readonly spec: string
  /** The file to copy into the repository, if `spec` names one. */
  readonly tarball?: string
}

/** The name of a kept tarball has its hash, so that npm never takes a new one for the old. */
export const keptTarball = /^file:(course-\w+\.tgz)$/

export function addTarball(repository: string, { spec, tarball }: Dependency): void {
  if (tarball !== undefined) writeFile(join(repository, spec.slice("file:".length)), readBytes(tarball))
}

/** An address as git understands it: without npm's prefix, and without a commit or a branch. */
export const gitAddressOf = (address: string): string => address.replace(/^git\+|#.*/g, "")

/** Returns the URL of a server, without any password or token, since it will be committed. */
function publicUrlOf(address: string): string | undefined {
  const withScheme = address.replace(/^([\w.-]+@[\w.-]+):\/?/, "ssh://$1/") // as in `git@example.org:ann/raft.git`
  if (!/^(https?|ssh|git):\/\//.test(withScheme) || !URL.canParse(withScheme)) return undefined

  const url = new URL(withScheme)
  url.password = ""
  if (url.protocol !== "ssh:") url.username = ""
  return url.href
}

const pinned = (url: string, commit: string): Dependency => ({ spec: `${url.replace(/^(?!git:)/, "git+")}#${commit}` })

export const isTarball = (address: string): boolean => /\.(tgz|tar\.gz)$/.test(address) || isFile(address)

/** The git repository that the running course comes from, if that is known. */
export function homeOfCourse(): string | undefined {
  const typed = tryGit(workRoot, ["config", "--local", addressSetting])
  if (typed !== undefined) return typed
  if (!isOwnRepository) {
    return exists(join(workRoot, ".git")) ? tryGit(workRoot, ["remote", "get-url", "origin"]) : undefined
  }

  const address = courseInstalledIn(workRoot)?.address
  return address?.startsWith("git") ? gitAddressOf(address) : undefined
}

/** The course that is running, for `init`. */
export async function runningCourse(): Promise<Dependency> {
  if (isOwnRepository) {
    const { address = "", id = "" } = courseInstalledIn(workRoot) ?? {}
    const url = publicUrlOf(gitAddressOf(address))
    if (url === undefined) return await pack(courseRoot)
    return address.startsWith("git") ? pinned(url, id) : { spec: url }
  }

  const url = publicUrlOf(homeOfCourse() ?? "")
  const commit = url && publishedCommit()
  return url && commit ? pinned(url, commit) : await pack(withoutWork())
}

const packedPlaces = z.object({ files: z.array(z.string()) })

/** The places that the package has, except for `projects/`, in which a clone has a student's work. */
function coursePlaces(): readonly string[] {
  const { files } = packedPlaces.parse(JSON.parse(readText(join(courseRoot, "package.json"))))
  return files.filter((place) => place !== "projects")
}

/** A commit that the clone has fetched, and that has the very course that is running. */
function publishedCommit(): string | undefined {
  // `update` fetches from a typed address into FETCH_HEAD, and makes that commit a parent of the student's.
  const hasTypedAddress = tryGit(courseRoot, ["config", "--local", addressSetting]) !== undefined
  const fetched = hasTypedAddress ? ["FETCH_HEAD"] : ["origin/main", "@{upstream}"]

  return fetched
    .flatMap((branch) => tryGit(courseRoot, ["merge-base", "HEAD", branch]) ?? [])
    .find((commit) => tryGit(courseRoot, ["diff", "--quiet", commit, "--", ...coursePlaces()]) !== undefined)
}

/** Copies the clone to a temporary folder, with the skeletons in place of the student's work. */
function withoutWork(): string {
  const places = ["package.json", ...coursePlaces()]
  const files = places.filter((place) => isFile(join(courseRoot, place)))
  const inFolders = unignoredFilesIn(places.filter((place) => !files.includes(place)))

  const copy = makeTempFolder("course")
  // The files keep their modes, or `update` would take the same course, packed from git, for a newer one.
  for (const path of [...files, ...inFolders]) {
    mkdirSync(dirname(join(copy, path)), { recursive: true })
    copyFileSync(join(courseRoot, path), join(copy, path))
  }

  writeFiles(copy, originalProjects())
  return copy
}

/** A course of a release that can be a package has this file, and a kit has not. */
const packagedCommand = "workshop/bin/packaged.js"

const notTheCourse = (address: string) =>
  new UsageError(`${address} is not the course, or is a version that cannot be a package. Nothing was changed`)

const packReport = z.object({ filename: z.string(), files: z.array(z.object({ path: z.string() })) })

/** @param source  a folder, or the path or URL of a tarball */
async function pack(source: string, address = source): Promise<Dependency> {
  const folder = makeTempFolder("tarball")
  const output = await npm(folder, ["pack", "--json", "--allow-remote=all", source], "packing the course")

  // npm prints an array, or from version 12 on an object, with one report.
  const [report] = z.array(packReport).parse(Object.values(JSON.parse(output) as object))
  if (!report?.files.some(({ path }) => path === packagedCommand)) throw notTheCourse(address)

  const tarball = join(folder, report.filename)
  return { spec: `file:course-${sha256([readBytes(tarball)]).slice(0, 8)}.tgz`, tarball }
}

/**
 * The latest course at an address, for `update`. That is a tarball, or the branch `main` of a git repository.
 * @returns `undefined` if git says that it is the installed one
 */
export async function latestCourse(address: string): Promise<Dependency | undefined> {
  const url = publicUrlOf(gitAddressOf(address))
  if (isTarball(address)) {
    const packed = await pack(address)
    return url === undefined ? packed : { spec: url }
  }

  const folder = join(makeTempFolder("clone"), "course")
  const commit = cloneMain(gitAddressOf(address), folder)
  if (commit === undefined) return undefined
  if (!exists(join(folder, packagedCommand))) throw notTheCourse(address)

  return url === undefined ? await pack(folder, address) : pinned(url, commit)
}

/** @returns the commit, or `undefined` if that is installed already, and so was not cloned */
function cloneMain(address: string, folder: string): string | undefined {
  try {
    const [commit] = git(workRoot, ["ls-remote", "--", address, "refs/heads/main"]).split("\t")
    if (commit === courseInstalledIn(workRoot)?.id) return undefined

    const asCommitted = ["--config", "core.autocrlf=false"]
    git(workRoot, ["clone", "--quiet", "--depth=1", "--branch=main", ...asCommitted, "--", address, folder])
    return git(folder, ["rev-parse", "HEAD"])
  } catch (error) {
    throw new CannotUpdate(`cannot fetch the branch main of ${address}: ${reasonOf(error)}. Nothing was changed`)
  }
}
