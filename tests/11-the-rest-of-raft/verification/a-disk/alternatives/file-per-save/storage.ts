// A correct storage with another layout than the reference solution's. Every save is a file of its own, which is
// fsynced and then renamed, so nothing is ever torn. `base-N` has the whole state, and `save-N` the change since
// number N - 1. `../../variants.diff` uses it as a variant, to check that the tests accept any layout.
import { createHash } from "node:crypto"
import * as z from "zod"
import type { Entry } from "../../../../../../projects/03-planning/contract.ts"
import type { Folder } from "../../../../../../projects/10-the-system/contract.ts"
import type { Saved, Storage, StorageOptions } from "../../../../../../projects/11-the-rest-of-raft/contract.ts"

interface Change extends Pick<Saved, "currentTerm" | "votedFor"> {
  /** How many of the log's entries stay. */
  readonly kept: number
  readonly added: readonly Entry[]
}

const checksumLength = 8
const chunkLength = 2 ** 21

const firstSaved = (voters: StorageOptions["voters"]): Saved => ({
  currentTerm: 0,
  votedFor: null,
  log: { base: { index: 0, term: 0 }, entries: [] },
  snapshot: { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration: { voters, oldVoters: [] }, data: "" },
})

const checksumOf = (body: Uint8Array): string => createHash("sha1").update(body).digest("hex").slice(0, checksumLength)

function writeFile(folder: Folder, name: string, value: Saved | Change): void {
  const body = Buffer.from(JSON.stringify(value))
  folder.write("unfinished", Buffer.from(checksumOf(body)))
  for (let at = 0; at < body.length; at += chunkLength) {
    folder.append("unfinished", body.subarray(at, at + chunkLength))
    folder.fsync("unfinished")
  }

  folder.rename("unfinished", name)
  folder.fsyncFolder()
}

function readFile({ folder, where }: StorageOptions, name: string): unknown {
  const bytes = folder.read(name)
  const body = bytes.subarray(checksumLength)
  const isIntact = bytes.toString("latin1", 0, checksumLength) === checksumOf(body)
  if (!isIntact) throw new Error(`${where}/${name} is damaged: the record at byte 0 fails its checksum`)
  return JSON.parse(body.toString())
}

const numberOf = (name: string): number => Number(name.split("-")[1])

/** The numbers of the files of one kind, in ascending order. */
function numbersOf(folder: Folder, kind: "base" | "save"): readonly number[] {
  const names = folder.list().filter((name) => name.startsWith(`${kind}-`))
  return names.map(numberOf).toSorted((a, b) => a - b)
}

function removeBelow(folder: Folder, base: number): void {
  for (const name of folder.list()) {
    if (numberOf(name) < base) folder.remove(name)
  }
}

function toChange(before: Saved, { currentTerm, votedFor, log: { entries } }: Saved): Change {
  let kept = Math.min(before.log.entries.length, entries.length)
  while (kept > 0 && before.log.entries[kept - 1] !== entries[kept - 1]) kept--
  return { currentTerm, votedFor, kept, added: entries.slice(kept) }
}

function restore(options: StorageOptions, base: number, last: number): Saved {
  let saved = z.custom<Saved>().parse(readFile(options, `base-${base}`))
  const entries = [...saved.log.entries]

  for (let number = base + 1; number <= last; number++) {
    const { kept, added, ...vote } = z.custom<Change>().parse(readFile(options, `save-${number}`))
    entries.length = kept
    for (const entry of added) entries.push(entry)
    saved = { ...saved, ...vote }
  }
  return { ...saved, log: { ...saved.log, entries } }
}

export function openStorage(options: StorageOptions): Storage {
  const { folder, voters } = options
  if (numbersOf(folder, "base").length === 0) writeFile(folder, "base-0", firstSaved(voters))

  const base = numbersOf(folder, "base").at(-1) ?? 0
  let last = Math.max(base, numbersOf(folder, "save").at(-1) ?? 0)
  const saved = restore(options, base, last)
  folder.fsyncFolder()
  removeBelow(folder, base)

  let hasFailed = false
  return {
    saved,
    save: (before, after) => {
      if (hasFailed) throw new Error("an earlier save failed")

      hasFailed = true
      last++
      if (after.snapshot === before.snapshot) {
        writeFile(folder, `save-${last}`, toChange(before, after))
      } else {
        const { currentTerm, votedFor, log, snapshot } = after
        writeFile(folder, `base-${last}`, { currentTerm, votedFor, log, snapshot })
        removeBelow(folder, last)
      }
      hasFailed = false
    },
    close: () => folder.close(),
  }
}
