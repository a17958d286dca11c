// A correct journal with short lines: each is deflated JSON in base64, behind a hash that is chained to the line
// before. `../../variants.diff` uses it as a variant, to check that the tests accept lines of any length.
import { createHash } from "node:crypto"
import { deflateRawSync, inflateRawSync } from "node:zlib"
import { initialNode } from "#03-planning"
import * as z from "zod"
import type { Entry, RaftNode } from "../../../../../../projects/03-planning/contract.ts"
import type { Journal, JournalOptions } from "../../../../../../projects/10-the-system/contract.ts"

interface Change extends Pick<RaftNode, "currentTerm" | "votedFor"> {
  /** How many of the log's entries stay. */
  readonly kept: number
  readonly added: readonly Entry[]
}

const hashLength = 16

const hashAfter = (previous: string, body: string): string =>
  createHash("sha256").update(previous).update(body).digest("hex").slice(0, hashLength)

function toChange(before: RaftNode, { currentTerm, votedFor, log: { entries } }: RaftNode): Change {
  let kept = Math.min(before.log.entries.length, entries.length)
  while (kept > 0 && before.log.entries[kept - 1]?.term !== entries[kept - 1]?.term) kept--
  return { currentTerm, votedFor, kept, added: entries.slice(kept) }
}

const encode = (change: Change): string => deflateRawSync(JSON.stringify(change)).toString("base64")

const decode = (body: string): Change =>
  z.custom<Change>().parse(JSON.parse(inflateRawSync(Buffer.from(body, "base64")).toString()))

export function openJournal({ folder, where, id, voters }: JournalOptions): Journal {
  const name = `${id}.journal`
  const bytes = folder.list().includes(name) ? folder.read(name) : Buffer.alloc(0)
  const lines = bytes.toString("latin1").split("\n").slice(0, -1)

  let node = initialNode(id, voters)
  let hash = ""
  const entries: Entry[] = []
  for (const [i, line] of lines.entries()) {
    const body = line.slice(hashLength + 1)
    hash = hashAfter(hash, body)
    if (line !== `${hash} ${body}`) throw new Error(`${where}/${name}: line ${i + 1} is damaged`)

    const { kept, added, ...vote } = decode(body)
    entries.length = kept
    for (const entry of added) entries.push(entry)
    node = { ...node, ...vote }
  }

  folder.truncate(name, bytes.lastIndexOf("\n") + 1)
  folder.fsync(name)
  folder.fsyncFolder()
  return {
    node: { ...node, log: { ...node.log, entries } },
    save: (before, after) => {
      const body = encode(toChange(before, after))
      hash = hashAfter(hash, body)
      folder.append(name, Buffer.from(`${hash} ${body}\n`))
      folder.fsync(name)
    },
    close: () => folder.close(),
  }
}
