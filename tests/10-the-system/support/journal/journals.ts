/** States for a journal to save, and the disk that it saves them on. */
import { isDeepStrictEqual } from "node:util"
import type { Json, Message, RaftNode, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Folder, Input, Journal } from "../../../../projects/10-the-system/contract.ts"
import type { Random } from "../../../../workshop/lib/random.ts"
import { restarted, server, servers } from "../../../support/raft/build.ts"
import { Crashes } from "../../../support/disk/crashes.ts"
import type { Disk, CrashEffects } from "../../../support/disk/disk.ts"
import { project } from "../project.ts"
import { addresses } from "../../../support/store/requests.ts"
import type { OpenStore } from "../../../support/disk/stores.ts"

export const folderName = "data-of-a-server"
export const fileName = "n1.journal"

export function openIn(folder: Folder, id: ServerId = "n1", voters: readonly ServerId[] = servers(3)): Journal {
  return project.openJournal({ folder, where: folderName, id, voters })
}

/**
 * Returns the fields by which a restored node is compared, the persistent ones first. A follower's nextIndex and
 * matchIndex are left out, since they may have any value, and project 3's `initialNode` may reorder the voters.
 */
export function comparedFieldsOf(node: RaftNode): object {
  const { currentTerm, votedFor, log, id, voters, oldVoters, role, leader, commitIndex, lastApplied, votesGranted } =
    node
  const entries = log.entries.map(({ term, command }) => ({ term, command }))
  const base = { index: log.base.index, term: log.base.term }
  const volatile = { id, voters: voters.toSorted(), oldVoters, role, leader, commitIndex, lastApplied, votesGranted }
  return { currentTerm, votedFor, log: { entries, base }, ...volatile }
}

export const isRestored = (got: RaftNode, saved: RaftNode): boolean =>
  isDeepStrictEqual(comparedFieldsOf(got), comparedFieldsOf(restarted(saved)))

/**
 * A crash that only loses the end of a file, which is all that rules 14 to 17 cover. A journal would need checksums to
 * survive zeros in the file, and only rule 43 asks it to survive a lost file name.
 */
const onlyLosesEndOfFile: CrashEffects = { zeros: false, names: false }

/**
 * Returns the crash scenarios for the student's journal.
 * @param states  successive states of one server, starting with that of a new one
 */
export function crashesOf(states: readonly RaftNode[], crashEffects = onlyLosesEndOfFile): Crashes<RaftNode> {
  const open = (disk: Disk): OpenStore<RaftNode> => {
    const journal = openIn(disk.open(), states[0]?.id, states[0]?.voters)
    return { saved: journal.node, save: (before, after) => journal.save(before, after) }
  }
  return new Crashes({ open, isSame: isRestored, restarted, comparedFieldsOf, states, crashEffects })
}

/** Returns a changed copy of a node. As with Raft's `step`, the fields that do not change keep their identity. */
type NodeChange = (node: RaftNode) => RaftNode

export const newTerm =
  (currentTerm: number, { votedFor }: Pick<RaftNode, "votedFor"> = { votedFor: null }): NodeChange =>
  (node) => ({ ...node, currentTerm, votedFor })

export const voteFor =
  (votedFor: ServerId): NodeChange =>
  (node) => ({ ...node, votedFor })

interface Replacement {
  readonly afterIndex: number
  readonly commands: readonly Json[]
  /** Default: the current term. */
  readonly term?: number
}

/** Keeps the entries up to `afterIndex`, and adds one for each command. */
export const replaceEntries =
  ({ afterIndex, commands, term }: Replacement): NodeChange =>
  (node) => {
    const added = commands.map((command) => ({ term: term ?? node.currentTerm, command }))
    return { ...node, log: { ...node.log, entries: [...node.log.entries.slice(0, afterIndex), ...added] } }
  }

export const append = (...commands: readonly Json[]): NodeChange =>
  replaceEntries({ afterIndex: Number.POSITIVE_INFINITY, commands })

export const both =
  (first: NodeChange, second: NodeChange): NodeChange =>
  (node) =>
    second(first(node))

/** The state of a new server, followed by its state after each change. */
export function statesAfter(changes: readonly NodeChange[], first = server("n1")): readonly RaftNode[] {
  const states = [first]
  for (const change of changes) states.push(change(states.at(-1) ?? first))
  return states
}

/** Successive states that need every kind of save. Most commands have characters of two, three or four bytes. */
export const states = statesAfter([
  newTerm(1, { votedFor: "n2" }),
  append("SET Zoë ☃𝄞"),
  append("SET sky ☃☃", null, "SET clef 𝄞"),
  newTerm(2),
  voteFor("n3"),
  // Uncommitted entries are replaced by fewer entries, by the same number, or by more.
  replaceEntries({ afterIndex: 1, commands: ["DEL Zoë"] }),
  newTerm(3),
  replaceEntries({ afterIndex: 1, commands: ["INCR größe"] }),
  both(newTerm(4, { votedFor: "n1" }), replaceEntries({ afterIndex: 1, commands: ["SET ☃ 𝄞", "GET é"] })),
  // A later leader may replace entries with ones from an earlier term, as in Figure 8.
  both(newTerm(5), replaceEntries({ afterIndex: 1, commands: ["DEL Zoë", "b", "c"], term: 2 })),
  both(newTerm(6), replaceEntries({ afterIndex: 0, commands: ["SET name Zoë"] })),
])

/** A random state that a server might save next. */
export function randomNext(random: Random, node: RaftNode): RaftNode {
  const commands = (): readonly Json[] =>
    Array.from({ length: 1 + random.below(3) }, () => random.pick(["x", "Zoë", "☃\n𝄞", null]))

  const nextTerm = newTerm(node.currentTerm + 1, { votedFor: random.pick([null, "n1", "n2"]) })
  const kept = random.below(node.log.entries.length + 1)
  const changes = [nextTerm, both(nextTerm, replaceEntries({ afterIndex: kept, commands: commands() }))]
  if (node.currentTerm > 0) changes.push(append(...commands()), append(...commands()))
  if (node.currentTerm > 0 && node.votedFor === null) changes.push(voteFor("n3"))

  const next = random.pick(changes)(node)
  return random.chance(0.3) ? structuredClone(next) : next
}

/** Runs three replicas on a network that loses and reorders messages. Returns the states that each of them saves. */
export function statesSavedInCluster(random: Random): readonly (readonly RaftNode[])[] {
  const all = servers(3).map((id) => ({ id, replica: project.startReplica<number>(server(id)), saved: [server(id)] }))
  const inFlight: Message[] = []

  for (let client = 0; client < 80; client++) {
    const [message] = random.chance(0.75) ? inFlight.splice(random.below(inFlight.length), 1) : []
    const isLost = message && random.chance(0.15)
    if (isLost) continue

    const receiver = all.find(({ id }) => id === message?.to) ?? random.pick(all)
    const request = { type: "plain", command: { name: "SET", args: ["name", `Zoë ${client}`] } } as const
    const localInput: Input<number> =
      receiver.replica.node.role === "leader" ? { type: "request", client, request } : { type: "electionTimeout" }
    const wouldDisrupt = !message && localInput.type === "electionTimeout" && inFlight.length > 0
    if (wouldDisrupt && random.chance(0.8)) continue

    const { replica, outputs } = project.handle(addresses, receiver.replica, message ?? localInput)
    receiver.replica = replica
    for (const output of outputs) {
      if (output.type === "send") inFlight.push(output.message)
      if (output.type === "save") receiver.saved.push(output.after)
    }
  }
  return all.map(({ saved }) => saved)
}
