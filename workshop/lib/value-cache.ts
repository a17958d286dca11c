/** Caches values on disk between commands. Each file begins with a checksum, so that a damaged one is not used. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { deserialize, serialize } from "node:v8"
import { sha256, writeAtomically } from "#host/files"
import { stateFolder } from "./roots.ts"

const checksumLength = 64

const fileOf = (name: string): string => join(stateFolder, `${name}.bin`)

/** Returns what `writeCache` has stored under this name, or `undefined` if that is missing or damaged. */
export function readCache(name: string): unknown {
  try {
    const file = readFileSync(fileOf(name))
    const checksum = file.subarray(0, checksumLength).toString()
    const serialized = file.subarray(checksumLength)
    return sha256([serialized]) === checksum ? deserialize(serialized) : undefined
  } catch {
    return undefined // missing, or written by a newer Node.js
  }
}

export function writeCache(name: string, value: unknown): void {
  const serialized = serialize(value)
  const checksum = Buffer.from(sha256([serialized]))

  try {
    writeAtomically(fileOf(name), Buffer.concat([checksum, serialized]))
  } catch {
    // the folder is read-only, or another command is writing the file
  }
}
