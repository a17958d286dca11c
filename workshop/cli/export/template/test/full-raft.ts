/**
 * Provided: the Raft that the servers run, with all of its extensions, for the fuzzers and the simulator. Those know
 * only the events of basic Raft, so other requests travel as proposals, such as `compact`, `read 1` or `transfer n2`.
 */
import { initialNode } from "#03-planning"
import { step as basicStep } from "#07-leader-election"
import { stepWith } from "#11-the-rest-of-raft"
import type { Effect, Json, Message, RaftNode } from "../../../../../projects/03-planning/contract.ts"
import type { Action, Property, World } from "../../../../../projects/08-testing/contract.ts"
import type { ExtendedRaft } from "../../../../../projects/08-testing/given/extensions.ts"
import type { FullEvent, FullNode } from "../../../../../projects/11-the-rest-of-raft/contract.ts"
import { parseRequest, restart } from "../../../../../projects/11-the-rest-of-raft/given/internal/as-raft.ts"
import { firstSaved, startNode } from "../../../../../projects/11-the-rest-of-raft/given/node.ts"
import { chapters } from "../../../../../projects/11-the-rest-of-raft/given/step.ts"
import { Random } from "../../../../lib/random.ts"
import { freshReads, hasProject11, staleRead, waitingReads } from "../../../../raft/scenes/reads.ts"

const step = stepWith(chapters)

export const raft: ExtendedRaft = {
  initialNode: (id, voters) => startNode(id, firstSaved(voters)),
  restart: (node) => restart(asFullNode(node)),
  step: (node, event) => {
    const before = afterMinimumTimeout(asFullNode(node), event)
    const stepped = step(before, toFullEvent(before, event))
    // The tools' types list only the effects and messages of basic Raft. They pass the others on as they are.
    return { ...stepped, effects: stepped.effects as readonly Effect[] }
  },
  moreActions,
  wording: { proposal: describeRequest, messageDetails: describeMessage },
}

/**
 * What `test/fuzz.ts` examines. The extensions can hide a bug in the code below them. For example, a leader's no-op
 * entry makes Figure 8 very rare. So that code is also fuzzed on its own.
 */
export const fuzzTargets = {
  "Raft without its extensions": { initialNode, step: basicStep },
  "the servers' Raft": raft,
}

function asFullNode(node: RaftNode): FullNode {
  if (hasProject11(node)) return node
  throw new TypeError(`${node.id} has lost the fields that project 11 adds to a server's state`)
}

/**
 * The tools have no timer for the minimum election timeout, before which a server ignores candidates. It fires just
 * before it would matter, which is the worst case for safety.
 */
function afterMinimumTimeout(node: FullNode, { type }: FullEvent): FullNode {
  const isAboutElection = type === "electionTimeout" || type === "PreVote" || type === "RequestVote"
  return isAboutElection && node.heard ? step(node, { type: "minimumElectionTimeout" }).state : node
}

function toFullEvent(node: FullNode, event: FullEvent): FullEvent {
  if (event.type !== "propose" || typeof event.command !== "string") return event

  const [word, ...rest] = event.command.split(" ")
  if (word === "transfer") return { type: "transferLeadership", to: rest.join() }
  if (word === "batch") return { type: "proposeAll", commands: rest }
  return parseRequest(node, event)
}

const requestKinds = ["batch", "compact", "members", "read", "transfer"] as const

/** The share of a schedule's actions that are requests of any one kind, if the schedule has that kind at all. */
const requestShare = 0.03

/** Returns a function that now and then chooses an action in the fuzzer's place. */
function moreActions(seed: number): (world: World) => Action | null {
  const random = new Random(-seed) // not the numbers that the fuzzer draws
  const kinds = requestKinds.filter(() => random.chance(0.4))
  const keepsStaleLeaders = random.chance(0.4)
  let count = 0

  return ({ nodes, inFlight }) => {
    // Pre-votes usually arrive at once. Otherwise a schedule would have too few elections to go wrong.
    const preVote = inFlight.find(({ type }) => type.startsWith("PreVote"))
    if (preVote && random.chance(0.9)) return { type: "deliver", message: preVote }

    const leaders = nodes.filter(({ role }) => role === "leader")

    // A stale read needs a leader that doesn't find out that it has been replaced.
    const news = inFlight.find(({ to, term }) => leaders.some(({ id, currentTerm }) => id === to && term > currentTerm))
    if (news && keepsStaleLeaders) return { type: "drop", message: news }

    if (leaders.length === 0 || !random.chance(requestShare * kinds.length)) return null

    count++
    const ids = random.shuffled(nodes.map(({ id }) => id))
    const commands = {
      batch: `batch a${count} b${count}`,
      compact: "compact",
      members: `members ${ids.slice(random.below(ids.length)).join(" ")}`,
      read: `read ${count}`,
      transfer: `transfer ${random.pick(ids)}`,
    }

    const kind = random.pick(kinds)
    const { id } = random.pick(kind === "compact" ? nodes : leaders)
    return { type: "propose", server: id, command: commands[kind] }
  }
}

function describeRequest(server: string, command: Json): string | undefined {
  const isRequest = typeof command === "string" && requestKinds.some((kind) => command.startsWith(kind))
  return isRequest ? `${server} gets the request "${command}"` : undefined
}

/** Lists the fields of a message that basic Raft doesn't have. */
function describeMessage(message: Message): string | undefined {
  if (/^(AppendEntries|RequestVote)/.test(message.type)) return undefined

  const fields = Object.entries(message).filter(([name]) => !["type", "from", "to"].includes(name))
  return fields.map(([name, value]) => `${name} ${JSON.stringify(value)}`).join(", ")
}

/** For each waiting read, how many entries were committed when it arrived. A later run overwrites an earlier one's. */
const committedAtArrival = new Map<number, number>()

/** Any properties that `test/fuzz.ts` should check in addition to its own. */
export const moreProperties: readonly Property[] = [
  {
    kind: "always",
    name: freshReads.name,
    of: "state",
    broken: (transition) => {
      const { before, after, history } = transition
      const isNew = (read: number): boolean => !waitingReads(before).includes(read)
      for (const read of waitingReads(after).filter(isNew)) committedAtArrival.set(read, history.committed.length)

      const mustSee = (read: number) => (isNew(read) ? history.committed.length : (committedAtArrival.get(read) ?? 0))
      return staleRead(transition, mustSee)?.what ?? null
    },
  },
]
