import { execSync } from "node:child_process"
import { chmodSync, existsSync, readdirSync, statSync, readFileSync } from "node:fs"
import { join, relative } from "node:path"
import { filesIn, version, writeFiles, hashFiles, type Files } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import type { Kit } from "../../lib/sealed/kit-info.ts"
import { UsageError, folder, kitFile, root, stages, type Stage } from "../../lib/stages.ts"
import { commandFiles, plainFiles, referenceFiles, type Sealed } from "./contents.ts"
import { sealReferences, sealSuites } from "./seals.ts"
import { skeletonOf } from "../../lib/skeletons.ts"
import { formatList, formatJson } from "../../lib/text/style.ts"

export interface KitContents extends Sealed {
  /** The projects with a readable reference solution. */
  readonly released: readonly Stage[]
}

/** @returns the number of files, and git's message if the repository could not be created */
export async function makeKit(
  out: string,
  order: KitContents,
): Promise<{ readonly size: number; readonly problem: string | undefined }> {
  const files = await composeKit(order)
  writeKit(out, files)
  // Removes unused packages from the lock file. The others keep their versions, so npm works offline.
  execSync("npm install --package-lock-only --offline --ignore-scripts --silent", { cwd: out, stdio: "pipe" })
  return { size: files.size, problem: initRepository(out) }
}

async function composeKit({ suites, references, released }: KitContents): Promise<Files> {
  const files: Files = new Map([
    ...plainFiles({ suites, references }),
    ...commandFiles(),
    ...(suites ? await sealSuites() : []),
    ...(references ? await sealReferences() : []),
    ...released.flatMap((stage) => [...referenceFiles(stage)]),
  ])
  const kit: Kit = {
    about: "made by `npx workshop kit` and read by the command; do not edit",
    version: version(),
    from: commit(),
    edition: hashFiles([...files].filter(([path]) => path.startsWith("sealed/"))).slice(0, 16),
    suites,
    sealed: references ? stages.map(({ n }) => n) : [],
    released: released.map(({ n }) => n),
  }
  return files.set(kitFile, formatJson(kit))
}

function commit(): string | null {
  try {
    return git(root, ["rev-parse", "--short=12", "HEAD"])
  } catch {
    return null // not a clone, or git is not installed
  }
}

/** Throws if the folder is not empty or is inside this repository. */
export function requireEmptyFolder(out: string): void {
  if (!relative(root, out).startsWith(".."))
    throw new UsageError(`${out} is inside this repository: choose a folder outside it`)
  if (!existsSync(out)) return
  if (!statSync(out).isDirectory()) throw new UsageError(`${out} exists but is not a folder`)
  if (readdirSync(out).length > 0) throw new UsageError(`${out} is not empty: choose a new folder`)
}

function writeKit(out: string, files: Files): void {
  writeFiles(out, files)
  for (const [path, content] of files) if (String(content).startsWith("#!")) chmodSync(join(out, path), 0o755)
}

/** Creates a git repository with one commit. Returns git's error message on failure. */
function initRepository(out: string): string | undefined {
  try {
    git(out, ["init", "-b", "main"])
    git(out, ["add", "-A"])
    git(out, ["commit", "-qm", "Initial workshop files"])
    return undefined
  } catch (error) {
    return String(error).trim().split("\n").at(-1) // git's message
  }
}

/** Adds readable reference solutions to a kit and lists them in `kit.json`. Returns the newly added ones. */
export function release(out: string, kit: Kit, which: readonly Stage[]): readonly Stage[] {
  const fresh = which.filter(({ n }) => !kit.released.includes(n))
  for (const stage of fresh) {
    const path = folder("solutions", stage)
    if (filesIn(path, out).length > 0)
      throw new UsageError(
        `${join(out, path)} already exists and was not created by this command: move it out of the way first`,
      )
  }
  requireSameContracts(out, fresh)
  if (fresh.length === 0) return []
  const files: Files = new Map(fresh.flatMap((stage) => [...referenceFiles(stage)]))
  const released = [...kit.released, ...fresh.map(({ n }) => n)].toSorted((a, b) => a - b)
  writeKit(out, files.set(kitFile, formatJson({ ...kit, released })))
  return fresh
}

/** Throws if the kit has different contracts, since the reference solutions would not match them. */
function requireSameContracts(out: string, which: readonly Stage[]): void {
  const last = Math.max(0, ...which.map(({ n }) => n))
  const contract = (stage: Stage): string => `${folder("projects", stage)}/contract.ts`
  const read = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "")
  const changed = stages.filter(
    (each) => each.n <= last && read(join(out, contract(each))) !== skeletonOf(contract(each)),
  )
  if (changed.length > 0)
    throw new UsageError(
      `the kit in ${out} has a different contract for project ${formatList(changed)}. Use the version of the workshop that the kit was made from: see ${kitFile}`,
    )
}
