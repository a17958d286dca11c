// A correct journal in another format than the reference solution's. `../../variants.diff` uses it as a variant, to
// check that the tests accept any format.
import { initialNode } from "#03-planning"
import * as z from "zod"
import type { Entry, Json, RaftNode } from "../../../../../../projects/03-planning/contract.ts"
import type { Journal, JournalOptions } from "../../../../../../projects/10-the-system/contract.ts"

const json = (text = ""): Json => z.custom<Json>().parse(JSON.parse(text))

/** Formats a save: a line `entry INDEX TERM COMMAND` for each new entry, then `end TERM LENGTH [VOTE].` */
function toLines(before: RaftNode, { currentTerm, votedFor, log: { entries } }: RaftNode): string {
  let same = Math.min(before.log.entries.length, entries.length)
  while (same > 0 && before.log.entries[same - 1]?.term !== entries[same - 1]?.term) same--
  const lines = entries
    .slice(same)
    .map(({ term, command }, i) => ["entry", same + i + 1, term, JSON.stringify(command)])
  lines.push(["end", currentTerm, entries.length, `[${JSON.stringify(votedFor)}].`])
  return lines.map((words) => `${words.join(" ")}\n`).join("")
}

/** Returns the saved node, and the number of bytes in the complete saves. */
function replay(lines: readonly string[], fresh: RaftNode, file: string): readonly [RaftNode, number] {
  let node = fresh
  let end = 0
  let at = 0
  const entries: Entry[] = []
  const waiting: (readonly [number, Entry])[] = []
  for (const [i, line] of lines.entries()) {
    at += Buffer.byteLength(line) + 1
    try {
      const [, word, a, b, rest = ""] = /^(entry|end) (\d+) (\d+) (.*)$/s.exec(line) ?? []
      const length = waiting.at(-1)?.[0] ?? entries.length
      if (word === "entry" && Number(a) >= 1 && Number(a) <= length + 1) {
        waiting.push([Number(a), { term: Number(b), command: json(rest) }])
      } else if (word === "end" && Number(b) <= length && rest.endsWith(".")) {
        const [votedFor] = z.tuple([z.string().nullable()]).parse(json(rest.slice(0, -1)))
        const first = waiting[0]?.[0] ?? 0
        if (waiting.some(([index], n) => index !== first + n)) throw new Error("the entries are not in order")
        for (const [index, entry] of waiting.splice(0)) entries[index - 1] = entry
        entries.length = Number(b)
        node = { ...node, currentTerm: Number(a), votedFor }
        end = at
      } else {
        throw new Error("not a line of a journal")
      }
    } catch (cause) {
      throw new Error(`line ${String(i + 1)} of ${file} is damaged`, { cause })
    }
  }
  return [{ ...node, log: { ...node.log, entries } }, end]
}

export function openJournal({ folder, where, id, voters }: JournalOptions): Journal {
  const name = `${id}.journal`
  const bytes = folder.list().includes(name) ? folder.read(name) : Buffer.alloc(0)
  const lines = bytes.toString().split("\n")
  const tail = lines.pop() ?? ""
  if (lines.length === 0 && !/^(e|$)/.test(tail)) throw new Error(`line 1 of ${where}/${name}: this is not a journal`)
  // Keep a last `end` line that lacks only its line break.
  const isWhole = /^end \d+ \d+ \[(null|"([^"\\]|\\.)*")\]\.$/.test(tail)
  const [node, end] = replay(isWhole ? [...lines, tail] : lines, initialNode(id, voters), `${where}/${name}`)
  if (isWhole) folder.append(name, Buffer.from("\n"))
  else folder.truncate(name, end)
  folder.fsync(name)
  folder.fsyncFolder()
  return {
    node,
    save: (before, after) => {
      folder.append(name, Buffer.from(toLines(before, after)))
      folder.fsync(name)
      folder.fsyncFolder()
    },
    close: () => folder.close(),
  }
}
