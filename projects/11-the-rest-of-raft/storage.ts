import { entriesFrom, lastIndex, termAt } from "#04-the-log"
import { notImplemented } from "../not-implemented.ts"
import type { Storage, StorageOptions } from "./contract.ts"
import { firstSaved } from "./given/node.ts"

// 11a: a write-ahead log, which stores the persistent state on a disk that may lose unsynced data or keep only part of
// it. How do you distinguish a torn final record from one that was damaged later? What must be fsynced before a file is
// renamed, and what must be fsynced afterwards?

export function openStorage(options: StorageOptions): Storage {
  return notImplemented("openStorage", "11, rules 1 to 6 and 65")
}
