import { existsSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import type { Index, ServerId, Term } from "../../03-planning/contract.ts"
import { readText, replaceText } from "./files.ts"

export interface Position {
  readonly index: Index
  readonly term: Term
}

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
  /** The cluster's first voters, sorted. Empty if they are not known. */
  readonly founders: readonly ServerId[]
  /**
   * The last committed entry when a leader began to add this server; entry 0 for the first voters. The server may have had another
   * folder before, and whatever that folder promised is covered by the entries up to here.
   */
  readonly joinedAt: Position
}

/** Returns the name of a server's folder, or null if this identity does not know it. */
export function folderOf({ peers }: Identity, server: ServerId): string | null {
  return Object.hasOwn(peers, server) ? (peers[server] ?? null) : null
}

/** Folders have random names, so two servers know the same one only if they have been in the same cluster. */
export function foldersKnownTo({ folder, peers, replaced }: Identity): readonly string[] {
  return [folder, ...Object.values(peers), ...replaced]
}

export function newIdentity(
  id: ServerId,
  folder: string,
  cluster: number | null,
  voters: readonly ServerId[],
): Identity {
  return { id, folder, cluster, peers: {}, replaced: [], founders: voters.toSorted(), joinedAt: { index: 0, term: 0 } }
}

const name = ".identity"

export const isIdentity = (file: string): boolean => file.startsWith(name)

export const positionShape = z.object({ index: z.int(), term: z.int() })

export const identityShape = z.object({
  id: z.string(),
  folder: z.string(),
  cluster: z.int().nullable(),
  peers: z.record(z.string(), z.string()),
  replaced: z.array(z.string()).default([]),
  founders: z.array(z.string()).default([]),
  joinedAt: positionShape.default({ index: 0, term: 0 }),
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
