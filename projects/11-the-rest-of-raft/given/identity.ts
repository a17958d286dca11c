import { existsSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import type { ServerId } from "../../03-planning/contract.ts"
import { readText, replaceText } from "./files.ts"

/** Given. Whose folder this is. It is stored next to the log, in a file that a `Folder` does not list. */
export interface Identity {
  readonly id: ServerId
  /** A random name for this folder. A server that loses its folder comes back with another one. */
  readonly folder: string
  /** 0 for a cluster started with `--new`; a later number for one restored from a backup; null until a joining server knows. */
  readonly cluster: number | null
  /** The names of the other servers' folders. */
  readonly peers: Readonly<Record<ServerId, string>>
  /** The names of folders that those servers had before. */
  readonly replaced: readonly string[]
}

const name = ".identity"

export const isIdentity = (file: string): boolean => file.startsWith(name)

export const identityShape = z.object({
  id: z.string(),
  folder: z.string(),
  cluster: z.int().nullable(),
  peers: z.record(z.string(), z.string()),
  replaced: z.array(z.string()).default([]),
})

/** @returns null if the folder has no identity  @throws Error if the file is damaged */
export function readIdentity(where: string): Identity | null {
  const file = join(where, name)
  if (!existsSync(file)) return null
  const text = readText(file)
  try {
    return identityShape.parse(JSON.parse(text))
  } catch (cause) {
    throw new Error(`${file} is damaged`, { cause })
  }
}

/** Returns once the identity is on disk. A crash leaves the old one or the new one. */
export function writeIdentity(where: string, identity: Identity): void {
  replaceText(join(where, name), `${JSON.stringify(identity)}\n`)
}
