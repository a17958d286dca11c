/**
 * Checks for the game's sentences about what a server does in one step, without their full stop. Such a sentence may
 * also follow "In real Raft,". `audit.ts` applies the checks.
 */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { hasProject11 } from "../../raft/requests/reads.ts"
import { electionChecks } from "./election-checks.ts"
import { isSame } from "./games.ts"
import {
  answers,
  believedHolders,
  committedNames,
  received,
  hasEffect,
  isWrite,
  leads,
  parseList,
  namesIn,
  nodeAfter,
  nodeBefore,
  wasSaved,
  type Facts,
  type SentenceCheck,
} from "./facts.ts"

/** Whether the only change in a log is that `removed` at its end has given way to `added`. */
function changesLog(facts: Facts, id: string, removed: readonly string[], added: readonly string[]): boolean {
  const before = namesIn(nodeBefore(facts, id))
  const after = namesIn(nodeAfter(facts, id))
  const kept = before.slice(0, before.length - removed.length)

  return isSame(before, [...kept, ...removed]) && isSame(after, [...kept, ...added])
}

/** Whether a server commits these writes in this step, and `verb` fits their number. */
function commits(facts: Facts, id: string, names: string, verb: string): boolean {
  const committedBefore = committedNames(nodeBefore(facts, id))
  const newWrites = committedNames(nodeAfter(facts, id)).filter(
    (name) => isWrite(name) && !committedBefore.includes(name),
  )
  const mentioned = newWrites.filter((name) => names.includes(name))
  const rightVerb = mentioned.length > 1 ? "are" : "is"

  return isSame(mentioned, parseList(names)) && verb === rightVerb
}

const isNew = (facts: Facts, names: string): boolean => parseList(names).every((name) => !wasSaved(facts.before, name))

const hasUncommitted = (leader: RaftNode, name: string): boolean =>
  leader.role === "leader" && namesIn(leader).lastIndexOf(name) >= leader.commitIndex

const hasMajority = (leader: RaftNode, name: string, servers = leader.voters): boolean =>
  believedHolders(leader, name, servers) > servers.length / 2

const logs: readonly SentenceCheck[] = [
  {
    pattern: /^(n\d) adds (.+) to its log$/,
    isTrue: (facts, id, added) => changesLog(facts, id, [], parseList(added)),
  },
  { pattern: /^(n\d) deletes (.+)$/, isTrue: (facts, id, removed) => changesLog(facts, id, parseList(removed), []) },
  {
    pattern: /^(n\d) replaces (.+) with (.+)$/,
    isTrue: (facts, id, removed, added) => changesLog(facts, id, parseList(removed), parseList(added)),
  },
  {
    pattern: /^(n\d) keeps (.+)$/,
    isTrue: (facts, id, names) => {
      const before = namesIn(nodeBefore(facts, id))
      const after = namesIn(nodeAfter(facts, id))
      return parseList(names).every((name) => before.includes(name) && after.includes(name))
    },
  },
  {
    pattern:
      /^(n\d) (refuses:|says yes, although) its entry (\d+) is from term (\d+), and (n\d)'s is from term (\d+)(\. So \5 has to send that entry too|)$/,
    isTrue: (facts, id, verb, index, ownTerm, from, theirTerm, resendClause) => {
      const refuses = verb === "refuses:"
      if (!answers(facts, id, refuses ? "no" : "yes")) return false
      if (refuses !== Boolean(resendClause)) return false

      const request = received(facts, "AppendEntries")
      if (request?.from !== from || request.prevLogIndex !== Number(index)) return false

      const ownEntry = nodeAfter(facts, id).log.entries[request.prevLogIndex - 1]
      return ownEntry?.term === Number(ownTerm) && request.prevLogTerm === Number(theirTerm) && ownTerm !== theirTerm
    },
  },
  {
    pattern: /^(n\d) does not take this reply to mean that (n\d) has (.+)$/,
    isTrue: (facts, id, from, names) =>
      parseList(names).every((name) => believedHolders(nodeAfter(facts, id), name, [from]) === 0),
  },
  {
    pattern: /^(n\d) says that (.+) (is|are) saved$/,
    isTrue: (facts, id, names, verb) =>
      commits(facts, id, names, verb) && isNew(facts, names) && nodeAfter(facts, id).role === "leader",
  },
  {
    pattern: /^(n\d) believes that (.+) (is|are) saved$/,
    isTrue: (facts, id, names, verb) =>
      commits(facts, id, names, verb) && isNew(facts, names) && nodeAfter(facts, id).role === "follower",
  },
  {
    pattern: /^(n\d) learns that (.+) (is|are) saved$/,
    isTrue: (facts, id, names, verb) =>
      commits(facts, id, names, verb) && parseList(names).every((name) => wasSaved(facts.before, name)),
  },
  {
    pattern:
      /^(n\d) does not call (.+) saved yet: as far as it knows, only (\d) of (\d) (?:servers|members) (?:has|have) it$/,
    isTrue: (facts, id, name, copies, all) => {
      const leader = nodeAfter(facts, id)
      const holders = believedHolders(leader, name)
      const numbersMatch = holders === Number(copies) && leader.voters.length === Number(all)

      return hasUncommitted(leader, name) && numbersMatch && holders < leader.voters.length / 2
    },
  },
  {
    pattern:
      /^(n\d) does not call (.+) saved yet: a majority has it, but it is from an earlier term. It waits for an entry from term (\d+) to reach a majority$/,
    isTrue: (facts, id, name, term) => {
      const leader = nodeAfter(facts, id)
      const isOld = leader.log.entries.some((entry) => entry.command === name && entry.term < Number(term))
      return hasUncommitted(leader, name) && hasMajority(leader, name) && leads(leader, term) && isOld
    },
  },
  {
    pattern: /^(n\d) does not call (.+) saved yet: it also needs a majority of the old members$/,
    isTrue: (facts, id, name) => {
      const leader = nodeAfter(facts, id)
      return hasUncommitted(leader, name) && hasMajority(leader, name) && !hasMajority(leader, name, leader.oldVoters)
    },
  },
]

const hasOwnCommit = ({ log, commitIndex, currentTerm }: RaftNode): boolean =>
  log.entries[commitIndex - 1]?.term === currentTerm

const isUnconfirmed = (node: RaftNode): boolean =>
  hasProject11(node) && node.reading.waiting.some(({ round }) => round > node.reading.confirmed)

const readsAndMembers: readonly SentenceCheck[] = [
  {
    pattern: /^(n\d) answers the read with (.+)$/,
    isTrue: (facts, id, names) =>
      hasEffect(facts, "readable") && isSame(committedNames(nodeAfter(facts, id)).filter(isWrite), parseList(names)),
  },
  {
    pattern: /^(n\d) turns the read away$/,
    isTrue: (facts, id) => hasEffect(facts, "notReadable") && nodeAfter(facts, id).role !== "leader",
  },
  {
    pattern: /^(n\d) does not answer the read yet: no majority has confirmed that it still leads$/,
    isTrue: (facts, id) => isUnconfirmed(nodeAfter(facts, id)),
  },
  {
    pattern:
      /^(n\d) does not answer the read yet: it has not saved an entry from its own term, so it cannot know what is saved$/,
    isTrue: (facts, id) => nodeAfter(facts, id).role === "leader" && !hasOwnCommit(nodeAfter(facts, id)),
  },
  {
    pattern: /^(n\d) will make (.+) members once they have its log$/,
    isTrue: (facts, id, names) => {
      const { nextIndex, voters } = nodeAfter(facts, id)
      return parseList(names).every((server) => server in nextIndex && !voters.includes(server))
    },
  },
  {
    pattern: /^(n\d) now needs (\d) of (\d) servers(?:, and also a majority of the old (\d))?$/,
    isTrue: (facts, id, needed, all, old) => {
      const { voters, oldVoters } = nodeAfter(facts, id)
      const majority = (voters.length + 1) / 2
      return voters.length === Number(all) && oldVoters.length === Number(old) && majority === Number(needed)
    },
  },
  {
    pattern: /^(n\d) needs a majority of the old members as well as of the new ones, until the change is saved$/,
    isTrue: (facts, id) => nodeAfter(facts, id).oldVoters.length > 0,
  },
]

export const stepChecks: readonly SentenceCheck[] = [...electionChecks, ...logs, ...readsAndMembers]
