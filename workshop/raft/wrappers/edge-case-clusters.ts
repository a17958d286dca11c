/**
 * Builds "edge-case clusters", which start in an unusual state: with a large term or index, a long log, unusual server
 * names, or a membership change in progress. Some bugs need such a state, and a new cluster never reaches it in a short
 * run. So `search` and `simulate` end with runs in these clusters.
 *
 * Each differs from a new cluster in a single way, which one sentence describes. The cluster is made by wrapping the
 * Raft's `initialNode` and `step`, so a student's own fuzzer or simulator can run it unchanged. The wrapper hides
 * unusual names and a large base index from the tools, which keeps traces readable.
 */
import type { Effect, Entry, Index, Log, Message, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { Random } from "../../lib/random.ts"
import { formatList } from "../../lib/text/style.ts"

/** The seeds that are reserved for edge-case clusters. */
const firstSeed = 9_000_000
const seedCount = 1_000_000

export const isEdgeCaseSeed = (seed: number): boolean => seed >= firstSeed && seed < firstSeed + seedCount

/** Maps a seed to the first half of that range, which leaves room to count up. */
export const edgeCaseSeed = (seed: number): number => firstSeed + (seed % (seedCount / 2))

interface EdgeCaseCluster {
  readonly raft: Raft
  /** A sentence that tells the reader of a trace how this cluster differs from a new one. */
  readonly description: string
}

type CreateCluster = (raft: Raft, ids: readonly ServerId[], random: Random) => EdgeCaseCluster

export function edgeCaseCluster(raft: Raft, servers: number, seed: number): EdgeCaseCluster {
  const random = new Random(seed)
  const ids = Array.from({ length: servers }, (_, i) => `n${i + 1}`)
  const create = random.pick([highTerm, longLogs, longConflict, changingMembers, otherNames, afterSnapshot])
  return create(raft, ids, random)
}

/** The same Raft, whose servers start with these fields in place of the usual ones. */
const beginningWith = (raft: Raft, ids: readonly ServerId[], fields: (id: ServerId) => Partial<RaftNode>): Raft => ({
  step: (node, event) => raft.step(node, event),
  initialNode: (id) => ({ ...raft.initialNode(id, ids), ...fields(id) }),
})

/** Returns a number 2 to 4 below a power of ten or of two, so that a short run makes it gain a digit or a bit. */
function justBelowRoundNumber(random: Random): number {
  const round = random.pick([10, 100, 256, 1000, 2 ** 16, 1e6, 2 ** 31, 2 ** 32])
  const distance = 2 + random.below(3)
  return round - distance
}

const highTerm: CreateCluster = (raft, ids, random) => {
  const currentTerm = justBelowRoundNumber(random)
  return {
    raft: beginningWith(raft, ids, () => ({ currentTerm })),
    description: `The servers begin in term ${currentTerm}.`,
  }
}

/**
 * Returns a list of entries that is slightly longer than a limit that someone might choose, such as 10, 100, 256 or
 * 1024.
 */
function manyEntries(random: Random): readonly Entry[] {
  const length = random.pick([12, 103, 103, 260, 1030, 1030])
  return Array.from({ length }, (_, i) => ({ term: 1, command: `old ${i + 1}` }))
}

const logOf = (entries: readonly Entry[]): Log => ({ base: { index: 0, term: 0 }, entries })

const longLogs: CreateCluster = (raft, ids, random) => {
  const entries = manyEntries(random)
  const lengths = ids.map((id) => {
    const missing = id === "n1" ? 0 : random.pick([1, 3, entries.length])
    return entries.length - missing
  })

  const logLengthTexts = ids.map((id, i) => `${id} has ${lengths[i]}`)
  return {
    raft: beginningWith(raft, ids, (id) => ({
      currentTerm: 1,
      log: logOf(entries.slice(0, lengths[ids.indexOf(id)])),
    })),
    description: `n1 led term 1, and then all servers restarted. Of its entries, ${formatList(logLengthTexts)}.`,
  }
}

const longConflict: CreateCluster = (raft, ids, random) => {
  // With fewer than three servers, those other than n1 are no majority, and could not have committed an entry.
  if (ids.length < 3) return longLogs(raft, ids, random)

  const entries = manyEntries(random)
  const sharedLength = random.pick([0, 0, entries.length - 3])
  const log = logOf([...entries.slice(0, sharedLength), { term: 2, command: "new" }])

  const index = log.entries.length
  const old = { log: logOf(entries) }
  const rest = { log, commitIndex: index, lastApplied: index }
  return {
    raft: beginningWith(raft, ids, (id) => ({ currentTerm: 2, ...(id === "n1" ? old : rest) })),
    description: `n1 has ${entries.length} entries from term 1. The others have committed an entry from term 2, at index ${index}.`,
  }
}

const changingMembers: CreateCluster = (raft, ids, random) => {
  // Two groups that may overlap, and that together have every server.
  const count = 1 + random.below(ids.length)
  const first = ids.slice(0, count)
  const startOfLast = random.below(Math.min(count + 1, ids.length))
  const last = ids.slice(startOfLast)

  const isFirstNew = random.chance(0.5)
  const voters = isFirstNew ? first : last
  const oldVoters = isFirstNew ? last : first
  return {
    raft: beginningWith(raft, ids, () => ({ voters, oldVoters })),
    description: `The members are changing: \`voters\` has ${formatList(voters)}, and \`oldVoters\` has ${formatList(oldVoters)}.`,
  }
}

/**
 * Unusual ways to name the nth server. The names are prefixes of each other (n1, n10, n11, or 1, 11, 111), are numbers
 * from 0, differ only in case, or have the same ending.
 */
export const edgeCaseNames: readonly ((n: number) => ServerId)[] = [
  (n) => `n${n.toString(2)}`,
  (n) => "1".repeat(n),
  (n) => String(n - 1),
  (n) => `${n % 2 === 0 ? "N" : "n"}${Math.ceil(n / 2)}`,
  (n) => `${n % 2 === 0 ? "west" : "east"}-${Math.ceil(n / 2)}.db`,
]

const otherNames: CreateCluster = (raft, ids, random) => {
  const nameOf = random.pick(edgeCaseNames)
  const names = ids.map((_, i) => nameOf(i + 1))
  const translation = (from: readonly ServerId[], to: readonly ServerId[]): Translation => ({
    name: (id) => to[from.indexOf(id)] ?? id,
    shift: 0,
  })

  const renamings = ids.map((id, i) => `${id} is "${names[i]}"`)
  return {
    raft: translated(raft, translation(ids, names), translation(names, ids)),
    description: `The Raft knows the servers by other names: ${formatList(renamings)}.`,
  }
}

const afterSnapshot: CreateCluster = (raft, ids, random) => {
  const index = justBelowRoundNumber(random)
  const start = {
    currentTerm: 1,
    log: { base: { index, term: 1 }, entries: [] },
    commitIndex: index,
    lastApplied: index,
  }

  const compacted = beginningWith(raft, ids, () => start)
  const translation = (shift: Index): Translation => ({ name: (id) => id, shift })
  return {
    raft: translated(compacted, translation(index), translation(-index)),
    description: `The logs begin after a base at index ${index}, term 1. Indexes are counted from there, so what is shown as entry 1 is the Raft's entry ${index + 1}.`,
  }
}

/**
 * A translation between what the tools see and what the Raft sees: `name` maps a server's id, and `shift` is added to
 * the log indexes of Figure 2. Other fields, such as those that a student has added, are not translated.
 */
interface Translation {
  readonly name: (id: ServerId) => ServerId
  readonly shift: Index
}

/** Wraps a Raft: `inward` translates what it is given, and `outward` translates its results back. */
function translated(raft: Raft, inward: Translation, outward: Translation): Raft {
  return {
    initialNode: (id, voters) => translateNode(outward, raft.initialNode(inward.name(id), voters.map(inward.name))),
    step: (node, event) => {
      const innerEvent = "from" in event ? translateMessage(inward, event) : event
      const { state, effects, because } = raft.step(translateNode(inward, node), innerEvent)

      // The tools see a log that starts at index 0 and have no snapshot to send, so requests for one are dropped.
      const shown = effects.filter(({ type }) => type !== "needSnapshot")
      return {
        state: translateNode(outward, state),
        effects: shown.map((effect) => translateEffect(outward, effect)),
        because,
      }
    },
  }
}

function translateNode({ name, shift }: Translation, node: RaftNode): RaftNode {
  const { log } = node
  const byPeer = (indexes: RaftNode["nextIndex"]) =>
    Object.fromEntries(Object.entries(indexes).map(([peer, index]) => [name(peer), index + shift]))

  return {
    ...node,
    id: name(node.id),
    voters: node.voters.map(name),
    votedFor: node.votedFor && name(node.votedFor),
    leader: node.leader && name(node.leader),
    votesGranted: node.votesGranted.map(name),
    log: shift === 0 ? log : { ...log, base: { ...log.base, index: log.base.index + shift } },
    commitIndex: node.commitIndex + shift,
    lastApplied: node.lastApplied + shift,
    nextIndex: byPeer(node.nextIndex),
    matchIndex: byPeer(node.matchIndex),
  }
}

function translateMessage({ name, shift }: Translation, original: Message): Message {
  const message = { ...original, from: name(original.from), to: name(original.to) }
  if (message.type === "AppendEntries") {
    return { ...message, prevLogIndex: message.prevLogIndex + shift, leaderCommit: message.leaderCommit + shift }
  }
  if (message.type === "AppendEntriesResponse" && message.success) {
    return { ...message, matchIndex: message.matchIndex + shift }
  }
  return message.type === "RequestVote" ? { ...message, lastLogIndex: message.lastLogIndex + shift } : message
}

function translateEffect(translation: Translation, effect: Effect): Effect {
  if (effect.type === "send") return { ...effect, message: translateMessage(translation, effect.message) }
  if (effect.type === "refused") return { ...effect, leader: effect.leader && translation.name(effect.leader) }
  return "index" in effect ? { ...effect, index: effect.index + translation.shift } : effect
}
