// A correct journal in another format than the reference solution's: each line has only the fields that have changed.
// `../../variants.diff` uses it as a variant, to check that the tests accept any format.
import { initialNode } from "#03-planning"
import * as z from "zod"
import type { Entry, Json, RaftNode } from "../../../../../../projects/03-planning/contract.ts"
import type { Folder, Journal, JournalOptions } from "../../../../../../projects/10-the-system/contract.ts"

const natural = z.int().nonnegative()
/** One save. `drop` is the number of entries removed from the end of the log, and `add` has the new entries. */
const line = z.strictObject({
  term: natural.optional(),
  vote: z.string().nullable().optional(),
  drop: natural.optional(),
  add: z.array(z.tuple([natural, z.custom<Json>((value) => value !== undefined)])).optional(),
})

/**
 * Reads the file, or creates it if it is missing. Unlike the reference solution, this tries to read before it lists the
 * folder.
 */
function read(folder: Folder, name: string): Buffer {
  try {
    return folder.read(name)
  } catch (error) {
    if (folder.list().includes(name)) throw error
    folder.append(name, new Uint8Array())
    return Buffer.alloc(0)
  }
}

function changes(before: RaftNode, after: RaftNode): z.infer<typeof line> {
  const old = before.log.entries
  const now = after.log.entries
  let same = Math.min(old.length, now.length)
  while (same > 0 && old[same - 1]?.term !== now[same - 1]?.term) same--
  return {
    ...(after.currentTerm !== before.currentTerm && { term: after.currentTerm }),
    ...(after.votedFor !== before.votedFor && { vote: after.votedFor }),
    ...(same < old.length && { drop: old.length - same }),
    ...(same < now.length && { add: now.slice(same).map(({ term, command }): [number, Json] => [term, command]) }),
  }
}

export function openJournal({ folder, where, id, voters }: JournalOptions): Journal {
  const name = `${id}.journal`
  const bytes = read(folder, name)
  const end = bytes.lastIndexOf(10) + 1
  let node = initialNode(id, voters)
  const entries: Entry[] = []
  for (const [i, text] of bytes.toString("utf8", 0, end).split("\n").slice(0, -1).entries()) {
    try {
      const { term = node.currentTerm, vote = node.votedFor, drop = 0, add = [] } = line.parse(JSON.parse(text))
      entries.length -= drop // throws if there are fewer entries
      for (const [term, command] of add) entries.push({ term, command })
      node = { ...node, currentTerm: term, votedFor: vote }
    } catch (cause) {
      throw new Error(`${where}/${name}:${String(i + 1)} is damaged`, { cause })
    }
  }
  if (end < bytes.length) folder.truncate(name, end)
  folder.fsyncFolder()
  folder.fsync(name)
  return {
    node: { ...node, log: { ...node.log, entries } },
    save: (before, after) => {
      const text = JSON.stringify(changes(before, after))
      if (text === "{}") return
      for (const part of [text, "\n"]) folder.append(name, Buffer.from(part))
      folder.fsync(name)
    },
    close: () => folder.close(),
  }
}
