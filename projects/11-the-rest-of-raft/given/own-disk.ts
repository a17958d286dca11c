import { randomBytes } from "node:crypto"
import { existsSync } from "node:fs"
import { join } from "node:path"
import type { ServerId } from "../../03-planning/contract.ts"
import { openLocked } from "../../10-the-system/given/lock.ts"
import type { Folder, Project, Saved, Storage } from "../contract.ts"
import { adviceFor } from "./advice.ts"
import { openFolder } from "./folder.ts"
import { newIdentity, readIdentity, writeIdentity, type Identity } from "./identity.ts"
import { noteEnd, requireEnd } from "./log-end.ts"

/** How a server begins if its folder has never been used. */
export interface Beginning {
  readonly voters: readonly ServerId[]
  /** See `Identity`. */
  readonly cluster: number | null
  /** The state from a backup. */
  readonly restored?: Saved
}

interface OwnDiskOptions {
  readonly openStorage: Project["openStorage"]
  readonly data: string
  readonly id: ServerId
  /** Null if the server must already have a log. */
  readonly beginning: Beginning | null
  readonly log: (line: string) => void
  readonly onSync?: () => void
}

export interface OwnDisk extends Storage {
  readonly where: string
  readonly identity: Identity
}

/**
 * Given. Locks and opens a server's folder, `data/id`. A server that lacks the votes and entries that others rely on must not
 * start, so the folder must hold this server's own log, unless there is a `beginning`.
 * @throws Error if the folder is in use, lost or damaged, or is another server's. The message says what to do.
 */
export async function openOwnDisk(options: OwnDiskOptions): ReturnType<typeof openLocked<OwnDisk>> {
  const { data, id, beginning, log, onSync } = options
  const where = join(data, id)
  if (!beginning && !existsSync(where)) throw noLog(options)
  const folder = openFolder(where, {
    onSync,
    onDrop: (name, bytes) => {
      log(`${join(where, name)}: dropped the last ${String(bytes)} bytes, a save that is incomplete or damaged`)
    },
  })
  return await openLocked(where, () => {
    try {
      const identity = withAdvice(id, () => readIdentity(where))
      return withNotedEnd(identity ? reopen(options, folder, identity) : begin(options, folder), log)
    } catch (error) {
      folder.close()
      throw error
    }
  })
}

function reopen({ openStorage, data, id, beginning }: OwnDiskOptions, folder: Folder, identity: Identity): OwnDisk {
  const where = join(data, id)
  if (identity.id !== id)
    throw new Error(
      `${where} is the folder of ${identity.id}, not of ${id}. Check --data and --id. If ${id}'s folder is lost: ${adviceFor(id)}`,
    )
  if (beginning?.restored)
    throw new Error(`${where} already has a log. Move the folder out of the way, or start without --restore`)
  return withAdvice(id, () => {
    const storage = folder.list().length === 0 ? null : openStorage({ folder, where, voters: [] })
    if (!storage || (storage.saved.currentTerm === 0 && storage.saved.votedFor === null))
      throw new Error(`${where} has lost its log`)
    requireEnd(where, storage.saved)
    return toDisk(storage, storage.saved, where, identity)
  })
}

function begin(options: OwnDiskOptions, folder: Folder): OwnDisk {
  const { openStorage, data, id, beginning } = options
  const where = join(data, id)
  if (!beginning) throw folder.list().length > 0 ? noIdentity(options) : noLog(options)
  const storage = withAdvice(id, () => openStorage({ folder, where, voters: beginning.voters }))
  if (storage.saved.currentTerm > 0) throw noIdentity(options)
  // A vote in term 0 has no effect. It tells this log from one that `openStorage` has just created because the files are gone.
  const saved = beginning.restored ?? { ...storage.saved, votedFor: id }
  storage.save(storage.saved, saved)
  const identity = newIdentity(id, randomBytes(6).toString("hex"), beginning.cluster, beginning.voters)
  writeIdentity(where, identity)
  return toDisk(storage, saved, where, identity)
}

function toDisk(storage: Storage, saved: Saved, where: string, identity: Identity): OwnDisk {
  return { saved, where, identity, save: storage.save.bind(storage), close: storage.close.bind(storage) }
}

/** When the disk is closed, notes where its log ends, unless a save has failed. */
function withNotedEnd(disk: OwnDisk, log: (line: string) => void): OwnDisk {
  let last: Saved | null = disk.saved
  return {
    ...disk,
    save: (before, after) => {
      last = null // a save that fails may or may not be on disk
      disk.save(before, after)
      last = after
    },
    close: () => {
      try {
        if (last) noteEnd(disk.where, last)
      } catch (error) {
        log(`${disk.where}: cannot note the end of the log: ${String(error)}`)
      }
      disk.close()
    },
  }
}

function noLog({ data, id }: OwnDiskOptions): Error {
  const journal = join(data, `${id}.journal`)
  if (existsSync(journal))
    return new Error(`${journal} is a journal of project 10, which project 11 cannot read. Check --data`)
  return new Error(
    `${join(data, id)} is empty: it has no log of ${id}. If this is the first start of a new cluster, pass --new. If the folder is lost: ${adviceFor(id)}`,
  )
}

function noIdentity({ data, id }: OwnDiskOptions): Error {
  return new Error(
    `${join(data, id)} has files, but no .identity that says whose they are. If you have moved the folder, move its hidden files too. Otherwise: ${adviceFor(id)}`,
  )
}

const mistakes = ["NotImplemented", "ReferenceError", "TypeError"]

/** Adds advice to errors about the files' contents, and to EIO, which a bad sector causes. Other errors, such as a full disk or a mistake in the code, are left as they are. */
function withAdvice<T>(id: ServerId, read: () => T): T {
  try {
    return read()
  } catch (cause) {
    if (!(cause instanceof Error) || mistakes.includes(cause.name)) throw cause
    if ("code" in cause && cause.code !== "EIO") throw cause
    throw new Error(`${cause.message}. ${adviceFor(id)}`, { cause })
  }
}
