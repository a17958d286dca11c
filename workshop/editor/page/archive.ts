/** Packs the student's files into an archive, for `workshop load` or for another browser. */
import { createTar } from "nanotar"
import { archiveName } from "../../course/work-archive.ts"
import type { Texts } from "../protocol.ts"

export function download(files: Texts): void {
  const entries = Object.entries(files).map(([name, text]) => ({ name, data: text, attrs: { mode: "644" } }))
  const archive = new Blob([new Uint8Array(createTar(entries))], { type: "application/x-tar" })

  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(archive), download: archiveName })
  link.click()
}
