/** Works out a server's whole log from a reply, which leaves out what has not changed and what a snapshot has replaced. */

import type { Entry, Json, Log } from "../../../projects/03-planning/contract.ts"
import { clip } from "../../lib/text/style.ts"
import type { Commands } from "./commands.ts"
import type { ProgramNode } from "./program-node.ts"
import { AdapterError, type Call, type Reply } from "./protocol.ts"

/** What the servers of one cluster have in common. */
export interface Cluster {
  readonly commands: Commands
  /** The entries that any server has committed. A snapshot stands for some of these, whichever server took it. */
  readonly committed: Entry[]
}

export interface WholeLog {
  /** The same object if nothing has changed, which lets the tools skip most checks. */
  readonly log: Log
  /** The entries at the end of the log that were not there before. */
  readonly added: readonly Entry[]
}

/**
 * @returns a description of the fault if the reply's snapshot cannot stand for committed entries
 * @throws AdapterError
 */
export function wholeLog(before: ProgramNode, request: Call, reply: Reply, cluster: Cluster): WholeLog | string {
  const old = before.log.entries
  const base = reply.base?.index ?? 0
  const keep = Math.max(reply.keep ?? 0, base)
  if (keep > Math.max(base, old.length)) {
    const what = `keeps ${keep} entries, but has shown only ${old.length} since the server started`
    throw new AdapterError(JSON.stringify(request), what, "After `start`, show the whole log.")
  }
  const shown = (reply.log ?? []).map(([term, text]) => ({ term, command: decode(text, request, cluster.commands) }))
  if (base <= before.snapshotIndex) return wrongTerm(before, reply, old) ?? withTail(before.log, keep, shown)
  const discarded = discardedEntries(before, request, reply, cluster)
  if (discarded.length < base) {
    const known = cluster.committed.length
    return `${before.id}'s log begins after entry ${base}, but no server has committed entry ${known + 1}`
  }
  return (
    wrongTerm(before, reply, discarded) ?? withTail(before.log, 0, [...discarded, ...old.slice(base, keep), ...shown])
  )
}

/** The entries up to the reply's base, as far as they are committed. */
function discardedEntries(before: ProgramNode, request: Call, reply: Reply, cluster: Cluster): readonly Entry[] {
  const base = reply.base?.index ?? 0
  const entries = cluster.committed.slice(0, base)
  // A leader may discard entries in the call in which it commits them.
  entries.push(...before.log.entries.slice(entries.length, Math.min(base, reply.commit)))
  // No reply shows the entries of a snapshot that every server is born with, or those that a lone server commits at once.
  if (before.voters.length === 1 || isNewServer(request)) {
    const command = request.call === "propose" ? decode(request.command, request, cluster.commands) : null
    while (entries.length < base) entries.push({ term: reply.base?.term ?? reply.term, command })
  }
  return entries
}

export const isNewServer = (request: Call): boolean =>
  request.call === "start" && Object.keys(request.disk).length === 0

/** The consistency check of the first entry after a snapshot depends on this term (section 7). */
function wrongTerm({ id }: ProgramNode, { base }: Reply, entries: readonly Entry[]): string | null {
  const term = entries[(base?.index ?? 0) - 1]?.term
  if (!base || term === undefined || (base.term ?? term) === term) return null
  return `${id}'s log begins after entry ${base.index} of term ${base.term}, but the committed entry ${base.index} is from term ${term}`
}

/** Replaces the entries after the first `keep`. */
function withTail(log: Log, keep: number, tail: readonly Entry[]): WholeLog {
  const old = log.entries
  const differs = tail.findIndex(({ term, command }, i) => {
    const was = old[keep + i]
    return was?.term !== term || was.command !== command
  })
  const same = differs === -1 ? tail.length : differs
  const added = tail.slice(same)
  if (added.length === 0 && keep + same === old.length) return { log, added }
  return { log: { ...log, entries: old.slice(0, keep + same).concat(added) }, added }
}

function decode(text: string | null, request: Call, commands: Commands): Json {
  const command = commands.decode(text)
  if (command !== undefined) return command
  throw new AdapterError(
    JSON.stringify(request),
    `shows a command that nobody proposed: ${clip(JSON.stringify(text), 200)}`,
    "In `log`, show each command exactly as it was proposed, and anything else as null.",
  )
}
