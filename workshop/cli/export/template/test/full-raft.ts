/**
 * Provided: the Raft that the servers run, with all of its extensions, for the fuzzers and the simulator. Those know
 * only the events of basic Raft, so other requests travel as proposals, such as `compact`, `read 1` or `transfer n2`.
 */
import { initialNode } from "#03-planning"
import { lastIndex } from "#04-the-log"
import { step as basicStep } from "#07-leader-election"
import { stepWith } from "#11-the-rest-of-raft"
import type { Effect, RaftNode } from "../../../../../projects/03-planning/contract.ts"
import type { Action, Property, World } from "../../../../../projects/08-testing/contract.ts"
import type { ExtendedRaft } from "../../../../../projects/08-testing/given/extensions.ts"
import type { FullEvent, FullNode } from "../../../../../projects/11-the-rest-of-raft/contract.ts"
import { parseRequest, restart } from "../../../../../projects/11-the-rest-of-raft/given/internal/as-raft.ts"
import { firstSaved, startNode } from "../../../../../projects/11-the-rest-of-raft/given/node.ts"
import { chapters } from "../../../../../projects/11-the-rest-of-raft/given/step.ts"
import { Random } from "../../../../lib/random.ts"
import {
  compactions,
  randomRequests,
  reads,
  requestTo,
  type RequestKind,
} from "../../../../raft/requests/random-requests.ts"
import { wordingWithVoters } from "../../../../raft/requests/wording.ts"
import { freshReadsProperty, hasProject11 } from "../../../../raft/requests/reads.ts"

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
  wording: wordingWithVoters,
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

/**
 * Has a leader compact its log at a moment when it will send the snapshot to a follower that already has later entries.
 * That follower must keep them (Figure 13, step 6), and compactions at random moments rarely bring this about.
 */
const lateSnapshots: RequestKind = {
  share: 1,
  make: ({ nodes, leader }) => {
    const { lastApplied, nextIndex, log } = leader
    const isAhead = (follower: RaftNode): boolean => {
      const seemsBehind = (nextIndex[follower.id] ?? Infinity) <= lastApplied
      return seemsBehind && follower.commitIndex < lastApplied && lastIndex(follower.log) > lastApplied
    }

    return lastApplied > log.base.index && nodes.some(isAhead) ? requestTo(leader, "compact") : null
  },
}

/** The share of a schedule's actions that are requests of one of the next three kinds, if it has that kind at all. */
const share = 0.03

const batches: RequestKind = {
  share,
  make: ({ leader, earlierCount }) => requestTo(leader, `batch a${earlierCount} b${earlierCount}`),
}

const changes: RequestKind = {
  share,
  make: ({ nodes, leader, random }) => {
    const voters = random.shuffled(nodes).slice(random.below(nodes.length))
    return requestTo(leader, `members ${voters.map(({ id }) => id).join(" ")}`)
  },
}

const transfers: RequestKind = {
  share,
  make: ({ nodes, leader, random }) => requestTo(leader, `transfer ${random.pick(nodes).id}`),
}

/** Each schedule leaves out some kinds of request, because one kind can keep another from showing its bug. */
const chanceOfEachKind = 0.4

/** Pre-votes usually arrive at once. Otherwise a schedule would have too few elections to go wrong. */
const chanceOfPromptPreVote = 0.9

/** Returns a function that now and then chooses an action in the fuzzer's place. */
function moreActions(seed: number): (world: World) => Action | null {
  const random = new Random(-seed) // not the numbers that the fuzzer draws
  const kinds = [batches, compactions, changes, reads, transfers].filter(() => random.chance(chanceOfEachKind))
  const nextRequest = randomRequests([...kinds, lateSnapshots], random)

  return (world) => {
    const preVote = world.inFlight.find(({ type }) => type.startsWith("PreVote"))
    return preVote && random.chance(chanceOfPromptPreVote) ? { type: "deliver", message: preVote } : nextRequest(world)
  }
}

/** Any properties that `test/fuzz.ts` should check in addition to its own. */
export const moreProperties: readonly Property[] = [freshReadsProperty()]
