/** Gives the book's server the files of the editor. A kit has no editor, because it contains the suites. */
import type { Files } from "../../lib/files.ts"

let building: Promise<Files> | undefined

/** Builds the editor when a reader first opens it, so that the book starts no later for it. */
export async function findInEditor(path: string): Promise<string | Uint8Array | undefined> {
  building ??= import("./editor-files.ts").then(({ editorFiles }) => editorFiles({ isInClone: true }))

  try {
    return (await building).get(path)
  } catch (error) {
    // The cause may be gone by the next request, for example after `npm ci`.
    building = undefined
    throw error
  }
}
