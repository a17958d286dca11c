/** Creates and updates a kit, the repository that students get, and releases solutions into it. */
import { execSync } from "node:child_process"
import { chmodSync, existsSync, mkdtempSync, rmSync, readFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { filesIn, workshopVersion, writeFiles, hashFiles, type Files } from "../../lib/files.ts"
import { git, tryGit } from "../../lib/git.ts"
import type { Kit } from "../../course/sealed/kit-info.ts"
import { folder, kitFile, referenceFolders, stages, stagesOf, type Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { courseRoot } from "../../lib/roots.ts"
import { commandFiles, plainFiles, type SealedParts } from "./contents.ts"
import { releasedFiles } from "./releases.ts"
import type { UpdatePlan } from "../../course/update/plan.ts"
import { requireReadyToCommit, applyUpdate } from "../../course/update/update.ts"
import { commitKitFiles, initRepository, isExecutableScript } from "./history.ts"
import { requireNoChanges, requireOwnBranch, requireReleasesCommitted } from "./ready-to-push.ts"
import { sealReferences, sealSuites } from "./seals.ts"
import { hashSources } from "./up-to-date.ts"
import { skeletonOf } from "../../course/skeletons.ts"
import { formatList, formatJson } from "../../lib/text/style.ts"

export interface KitContents extends SealedParts {
  /** The projects with a readable reference solution. */
  readonly released: readonly Stage[]
  /** The URL of the git repository that students clone, and get updates from. `kit.json` stores it as `address`. */
  readonly repositoryUrl: string | undefined
}

/** What an existing kit has, and so what an update gives it again. */
export function contentsOf({ suites, sealed, released, address }: Kit): KitContents {
  return { suites, references: sealed.length > 0, released: stagesOf(released), repositoryUrl: address }
}

export interface NewKit {
  /** The number of its files. */
  readonly size: number
  /** Git's message, if the repository could not be created. */
  readonly problem: string | undefined
}

/** Writes a new kit into the folder `out`, and makes it a git repository. */
export async function makeKit(out: string, contents: KitContents): Promise<NewKit> {
  const files = await writeNewKit(out, contents)
  return { size: files.size, problem: initRepository(out, files, contents.repositoryUrl) }
}

/** The files that were updated, and those that were kept although there is a newer version. */
export interface KitUpdate extends Pick<UpdatePlan, "changes" | "kept" | "missingPackages"> {
  /** The commit that has the newly generated files. */
  readonly commit: string
}

/** Brings a kit up to date with this repository, in a new commit. The instructor's own files and changes stay. */
export async function updateKit(out: string, contents: KitContents): Promise<KitUpdate> {
  requireReadyToCommit(out)
  requireOwnBranch(out)
  requireReleasesCommitted(out)
  requireNoChanges(out)

  const folder = mkdtempSync(join(tmpdir(), "workshop-kit-"))
  try {
    const files = await writeNewKit(folder, contents)
    const commit = commitKitFiles(out, folder, files)
    const isGenerated = (path: string): boolean => path === kitFile || /^(workshop|sealed|solutions)\//.test(path)
    const { changes, kept, missingPackages } = applyUpdate(out, commit, isGenerated)

    // `kept` leaves out skeletons that were edited, because students are meant to edit them. But if the instructor has
    // edited a skeleton in the kit, they must be told that it did not get the correction. So add the files in
    // `projects/` that this update changes, and of which the kit still has another version.
    const outdatedInKit = changedProjectFiles(out, "HEAD", commit)
    const skippedCorrections = changedProjectFiles(out, `${commit}^`, commit).filter((path) =>
      outdatedInKit.includes(path),
    )
    return { changes, kept: [...new Set([...kept, ...skippedCorrections])], missingPackages, commit }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** The files in `projects/` that were added or changed between two commits. */
function changedProjectFiles(repository: string, from: string, to: string): readonly string[] {
  const options = ["--name-only", "--no-renames", "--diff-filter=d", "-z"]
  const output = git(repository, ["diff", ...options, from, to, "--", "projects"])
  return output.split("\0").filter((path) => path !== "")
}

async function writeNewKit(out: string, contents: KitContents): Promise<Files> {
  const files = await composeKit(contents)
  writeKit(out, files)
  // Removes unused packages from the lock file. The others keep their versions, so npm works offline.
  execSync("npm install --package-lock-only --offline --ignore-scripts --silent", { cwd: out, stdio: "pipe" })
  return files
}

/** Returns all files of a kit, including `kit.json`. Its keys are explained in `course/sealed/kit-info.ts`. */
async function composeKit({ suites, references, released, repositoryUrl }: KitContents): Promise<Files> {
  const files: Files = new Map([
    ...commandFiles(),
    ...plainFiles({ suites, references }), // these may replace the command's record of the skeletons
    ...(suites ? await sealSuites() : []),
    ...(references ? await sealReferences() : []),
    ...releasedFiles(released),
  ])
  const sealedFiles = [...files].filter(([path]) => path.startsWith("sealed/"))

  const kit: Kit = {
    about: "made by `npx workshop kit` and read by the command; do not edit",
    version: workshopVersion(),
    from: tryGit(courseRoot, ["rev-parse", "--short=12", "HEAD"]) ?? null,
    address: repositoryUrl,
    edition: hashFiles(sealedFiles).slice(0, 16),
    sources: hashSources(),
    suites,
    sealed: references ? stages.map(({ n }) => n) : [],
    released: released.map(({ n }) => n),
  }
  return files.set(kitFile, formatJson(kit))
}

function writeKit(out: string, files: Files): void {
  writeFiles(out, files)
  for (const [path, content] of files) {
    if (isExecutableScript(content)) chmodSync(join(out, path), 0o755)
  }
}

/** Adds readable reference solutions to a kit and lists them in `kit.json`. Returns the newly added ones. */
export function releaseSolutions(out: string, kit: Kit, projects: readonly Stage[]): readonly Stage[] {
  const alreadyReleased = projects.filter(({ n }) => kit.released.includes(n))
  requireOwnBranch(out)
  requireReleasesCommitted(out, alreadyReleased)

  const added = projects.filter((stage) => !alreadyReleased.includes(stage))
  const files = releasedFiles(added, stagesOf(kit.released))

  const inFolders = added.flatMap(referenceFolders).flatMap((path) => filesIn(path, out))
  const taken = [...inFolders, ...files.keys()].find((path) => existsSync(join(out, path)))
  if (taken !== undefined) {
    throw new UsageError(`${join(out, taken)} already exists, but is not released: move it out of the kit first`)
  }

  requireSameContracts(out, added)
  if (added.length === 0) return []

  const released = [...kit.released, ...added.map(({ n }) => n)].toSorted((a, b) => a - b)
  files.set(kitFile, formatJson({ ...kit, released }))
  writeKit(out, files)
  return added
}

/** Throws if the kit has different contracts, since the reference solutions would not match them. */
function requireSameContracts(out: string, projects: readonly Stage[]): void {
  const last = Math.max(0, ...projects.map(({ n }) => n))
  const contract = (stage: Stage): string => `${folder("projects", stage)}/contract.ts`
  const read = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "")

  const changed = stages.filter(
    (stage) => stage.n <= last && read(join(out, contract(stage))) !== skeletonOf(contract(stage)),
  )
  if (changed.length > 0) {
    throw new UsageError(
      `the kit in ${out} has a different contract for project ${formatList(changed)}. Add --update to bring the whole kit up to date`,
    )
  }
}
