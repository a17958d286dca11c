import { mkdirSync } from "node:fs"
import { join } from "node:path"
import { makeTempFolder } from "#host/temp-folders"
import { writeFiles } from "../../lib/files.ts"

/** Creates a folder with the given files, keyed by path. It is removed after the tests. */
export function makeFolder(files: Readonly<Record<string, string | Buffer>> = {}): string {
  const folder = join(makeTempFolder("test"), "folder")
  mkdirSync(folder)
  writeFiles(folder, Object.entries(files))
  return folder
}
