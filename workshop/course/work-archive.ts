/** Reads the archive in which a student takes their work from the editor in the browser to a clone, or back. */
import { parseTar } from "nanotar"
import { UsageError } from "../lib/usage-error.ts"
import { isEditable } from "./editor-projects.ts"

export const archiveName = "raft-work.tar"

type Entry = readonly [path: string, text: string]

/**
 * Returns the files of an archive that the editor has a place for. An archive of a whole `projects/` has many others.
 * @throws UsageError if it has none
 */
export function readArchive(name: string, bytes: ArrayBuffer): readonly Entry[] {
  const wanted = entriesOf(bytes).filter(([path]) => isEditable(path))
  if (wanted.length > 0) return wanted

  throw new UsageError(
    `${name} has no file of projects 3 to 7. Expected an archive such as ${archiveName}, with paths such as projects/04-the-log/index.ts.`,
  )
}

function entriesOf(bytes: ArrayBuffer): readonly Entry[] {
  try {
    // A download that was interrupted ends in the middle of a file, and that file must not replace a whole one.
    const files = parseTar(bytes).filter(({ type, size, data }) => type === "file" && data?.length === size)
    return files.map(({ name, text }) => [name.replace(/^\.\//, ""), text.replaceAll("\r\n", "\n")])
  } catch {
    return [] // not a tar archive, or not a whole one
  }
}
