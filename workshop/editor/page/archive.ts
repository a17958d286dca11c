/** Packs the student's files for a clone, and reads them back. `tar` comes with Linux, macOS and Windows alike. */
import { createTar, parseTar } from "nanotar"
import { isEditable } from "../projects.ts"
import type { Texts } from "../protocol.ts"

export const archiveName = "raft-work.tar"

export function download(files: Texts): void {
  const entries = Object.entries(files).map(([name, text]) => ({ name, data: text, attrs: { mode: "644" } }))
  const archive = new Blob([new Uint8Array(createTar(entries))], { type: "application/x-tar" })

  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(archive), download: archiveName })
  link.click()
}

/**
 * Returns the files of an archive that the editor has a place for. An archive of a whole `projects/` has many others.
 * @throws Error if it has none
 */
export async function readArchive(file: File): Promise<Texts> {
  const entries = entriesOf(await file.arrayBuffer())
  const wanted = entries.filter(([path]) => isEditable(path))

  if (wanted.length === 0) {
    throw new Error(
      `${file.name} has no file of projects 3 to 7. Expected an archive such as ${archiveName}, with paths such as projects/04-the-log/index.ts.`,
    )
  }
  return Object.fromEntries(wanted)
}

function entriesOf(bytes: ArrayBuffer): readonly (readonly [path: string, text: string])[] {
  try {
    // A download that was interrupted ends in the middle of a file, and that file must not replace a whole one.
    const files = parseTar(bytes).filter(({ type, size, data }) => type === "file" && data?.length === size)
    return files.map(({ name, text }) => [name.replace(/^\.\//, ""), text.replaceAll("\r\n", "\n")])
  } catch {
    return [] // not a tar archive, or not a whole one
  }
}
