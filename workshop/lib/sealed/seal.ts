import { existsSync, readFileSync, renameSync, rmSync } from "node:fs"
import { join } from "node:path"
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib"
import * as z from "zod"
import { folder, root, stagesOf, type Stage } from "../stages.ts"
import { kit, sealedPath, referencesFolder, type Kit } from "./kit-info.ts"
import { writeFiles } from "../files.ts"

export type Texts = Readonly<Record<string, string>>

const schema = z.record(z.string(), z.string())

/** Packs strings into one file to hide them from editors and search tools. They are not secret: see `unseal`. */
export function seal(texts: Texts): Buffer {
  const text = Buffer.from(JSON.stringify(texts))
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: 6, // nine times faster than 9, for 1% more bytes
    [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS, // hundreds of the strings are almost identical
    [constants.BROTLI_PARAM_SIZE_HINT]: text.length,
  }
  return brotliCompressSync(text, { params })
}

export function unseal(bytes: Buffer): Texts {
  return schema.parse(JSON.parse(brotliDecompressSync(bytes).toString()))
}

/** Unpacks a kit's reference solutions to where the import conditions expect them, unless they are already there. */
export function layOutReferences(): void {
  if (!kit) return
  const place = join(root, referencesFolder)
  const stamp = JSON.stringify([kit.edition, kit.sealed, kit.released])
  if (existsSync(join(place, "stamp")) && readFileSync(join(place, "stamp"), "utf8") === stamp) return
  const fresh = `${place}-${process.pid}` // another command may be reading the old ones
  rmSync(fresh, { recursive: true, force: true })
  const files = new Map([["stamp", stamp]])
  for (const stage of stagesOf([...kit.sealed, ...kit.released]))
    for (const [name, text] of Object.entries(filesOf(stage, kit))) files.set(`${stage.name}/${name}`, text)
  writeFiles(fresh, files)
  rmSync(place, { recursive: true, force: true })
  renameSync(fresh, place)
}

/** The files to unpack: a sealed solution's parts, or a module that re-exports the readable solution. */
function filesOf(stage: Stage, { released }: Kit): Texts {
  const entry = (module: string): Texts => ({ "index.mjs": `export * from "${module}"\n` })
  if (released.includes(stage.n)) return entry(`../../../${folder("solutions", stage)}/index.ts`)
  return { ...unseal(readFileSync(join(root, sealedPath.reference(stage)))), ...entry("./parts/index.ts") }
}
