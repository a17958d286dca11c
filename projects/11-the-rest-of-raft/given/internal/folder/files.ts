/** Provided: files that are read and written in one go. Errors name the file. */
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { dirname } from "node:path"
import { withPathInErrors, fsyncFolder } from "../../../../10-the-system/given/internal/fsync-folder.ts"

/** Reads a whole file as UTF-8. */
export function readText(file: string): string {
  return withPathInErrors(file, () => readFileSync(file, "utf8"))
}

/** The file that `replaceText` writes first. */
export const draftOf = (file: string): string => `${file}.new`

/**
 * Replaces a file atomically, and returns once the text is on disk. A crash or a full disk leaves either the old file
 * or the new one.
 */
export function replaceText(file: string, text: string): void {
  const draft = draftOf(file)
  const handle = openSync(draft, "w")
  try {
    withPathInErrors(draft, () => {
      writeFileSync(handle, text)
      fsyncSync(handle)
    })
  } finally {
    closeSync(handle)
  }

  renameSync(draft, file)
  fsyncFolder(dirname(file))
}
