import type { Entry, RaftNode, ServerId } from "../../../../03-planning/contract.ts"
import type { ConsoleTarget } from "../../../../10-the-system/contract.ts"
import { isConfiguration } from "../../configuration.ts"
import { formatMember, nameOf } from "./names.ts"

export type Closable = ConsoleTarget & { close(): void }

/**
 * Provided. Wraps an engine so that it shows server names (`n3`) in place of member ids (`n3@5f0c2a91`, see
 * `names.ts`). Project 10's console and `CLUSTER` commands know servers only by their names.
 */
export function namedEngine(engine: Closable): Closable {
  let last = { node: engine.node, named: namedNode(engine.node) }
  return {
    get node() {
      // The result is cached, because every client's command asks for the node.
      if (last.node !== engine.node) last = { node: engine.node, named: namedNode(engine.node) }
      return last.named
    },
    put: (message) => {
      const { id, voters, oldVoters } = engine.node
      const from = [...voters, ...oldVoters].find((voter) => nameOf(voter) === message.from)
      if (from !== undefined) engine.put({ ...message, from, to: id })
    },
    pause: engine.pause.bind(engine),
    resume: engine.resume.bind(engine),
    close: engine.close.bind(engine),
  }
}

function namedNode(node: RaftNode): RaftNode {
  const { id, leader, votedFor, voters, oldVoters, log } = node
  return {
    ...node,
    id: nameOf(id),
    leader: leader === null ? null : nameOf(leader),
    votedFor: votedFor === null ? null : nameOf(votedFor),
    voters: voters.map(nameOf),
    oldVoters: oldVoters.map(nameOf),
    // The log is converted only on demand: it may be long, and most commands do not look at it.
    get log() {
      return { ...log, entries: log.entries.map(namedEntry) }
    },
  }
}

function namedEntry(entry: Entry): Entry {
  if (!isConfiguration(entry.command)) return entry

  const { type, voters, oldVoters } = entry.command
  const format = (member: ServerId): string => formatMember(member, [...voters, ...oldVoters])
  return { ...entry, command: { type, voters: voters.map(format), oldVoters: oldVoters.map(format) } }
}
