/** Notices when a student saves a file, for `test --watch` and the lab. */
import { readdirSync } from "node:fs"
import { exists, fileInfo, join } from "#host/files"
import { projectFiles, workingFolderOf } from "./project-files.ts"
import { folder, stages, type Stage } from "./stages.ts"
import { theirRaft } from "./their-raft.ts"

const pollIntervalMs = 200

/**
 * Calls `onChange` whenever a source file of this project or an earlier one is changed, added or removed. It polls,
 * since the system's notifications do not cross into WSL or a container.
 * @returns a function that stops watching
 */
export function watchProjects(sourceRoot: string, stage: Stage, onChange: () => void): () => void {
  let last = takeSnapshot(sourceRoot, stage)

  const timer = setInterval(() => {
    // Listing the folders is what takes time, and a folder's own stamp shows whether that is necessary.
    if (isCurrent(last.files) && isCurrent(last.folders)) return

    const before = last.files
    last = takeSnapshot(sourceRoot, stage)
    if (last.files.join() !== before.join()) onChange()
  }, pollIntervalMs)

  return () => clearInterval(timer)
}

type Stamps = readonly (readonly [path: string, stamp: string])[]

function takeSnapshot(sourceRoot: string, stage: Stage): { readonly folders: Stamps; readonly files: Stamps } {
  const watched = stages.slice(0, stage.n)
  const ofProjects = watched.flatMap((each) => [folder("projects", each), workingFolderOf(each, sourceRoot)])
  const tops = new Set([...ofProjects, theirRaft.folder])

  // The folders come first, so that a file that is added meanwhile is noticed by the next poll.
  const folders = stampsOf([...tops].flatMap((top) => foldersFrom(join(sourceRoot, top))))
  const files = [...watched.flatMap((each) => projectFiles(each, sourceRoot)), theirRaft.copy]
  return { folders, files: stampsOf(files.map((file) => join(sourceRoot, file))) }
}

/** A folder, which need not exist, and all folders below it. */
function foldersFrom(top: string): readonly string[] {
  const entries = exists(top) ? readdirSync(top, { recursive: true, withFileTypes: true }) : []
  return [top, ...entries.filter((entry) => entry.isDirectory()).map(({ parentPath, name }) => join(parentPath, name))]
}

const stampsOf = (paths: readonly string[]): Stamps => paths.map((path) => [path, stampOf(path)])

const isCurrent = (stamps: Stamps): boolean => stamps.every(([path, stamp]) => stampOf(path) === stamp)

function stampOf(path: string): string {
  const stat = fileInfo(path)
  return stat ? `${stat.mtimeMs}/${stat.size}` : "gone"
}
