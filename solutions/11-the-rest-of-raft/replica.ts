// Chapter 8, all of which is optional. Its helpers are in `replica/`. A *replica* is a Raft node together with its
// state machine and its waiting clients. This file turns a batch of inputs (messages, timeouts and client requests)
// into outputs (a save, messages and replies), and does no I/O itself. The type parameter `C` is whatever the caller
// uses to identify a client.

import { serve } from "#06-consensus"
import type { Effect } from "../../projects/03-planning/contract.ts"
import type {
  FullEffect,
  FullEvent,
  FullHandled,
  FullInput,
  FullNode,
  FullOutput,
  FullReplica,
  AdminCommand,
  PendingRequest,
  ReplicaOptions,
  Snapshot,
} from "../../projects/11-the-rest-of-raft/contract.ts"
import { isRead, adminCommandIn, read, toEntry, write } from "../../projects/11-the-rest-of-raft/given/machine.ts"
import { error, redirect, tell } from "../../projects/11-the-rest-of-raft/given/replies.ts"
import { fewestKept, nextCheckpoint } from "./replica/checkpoint.ts"
import { isNeededByFollower, trackFollowers } from "./replica/followers.ts"
import { limited, serveRead } from "./replica/limits.ts"
import { decide } from "./replica/admin-commands.ts"
import { connectionsOf, takeReads } from "./replica/waiting-reads.ts"

/** Step 1, rule 56. */
export function startFullReplica<C>(node: FullNode): FullReplica<C> {
  const machine = read(node.snapshot.data)
  const checkpoint = { index: node.lastApplied, machine }
  return {
    node,
    service: { machine, waiting: [] },
    reads: {},
    readCount: 0,
    checkpoint,
    heartbeatCount: 0,
    heardAt: {},
    adminCommand: null,
  }
}

/**
 * Steps 1 to 6, rules 57 to 68.
 * Handles each input in turn, as if it had arrived alone, then saves once for all of them. Only the final state is
 * saved, and no message or reply is sent until it is safely on disk.
 */
export function handleAll<C>(
  options: ReplicaOptions,
  replica: FullReplica<C>,
  inputs: readonly FullInput<C>[],
): FullHandled<C> {
  let current = replica
  const outputs: FullOutput<C>[] = []
  const accumulate = (handled: FullHandled<C>): void => {
    current = handled.replica
    for (const output of handled.outputs) outputs.push(output)
  }

  for (const input of groupRequests(replica, inputs)) accumulate(handleOne(options, current, input))
  accumulate(runAdminCommand(options, current))
  accumulate(compact(options, current))

  const before = replica.node
  const after = current.node
  const save: readonly FullOutput<C>[] = isSaved(before, after) ? [] : [{ type: "save", before, after }]
  return { replica: current, outputs: [...save, ...outputs] }
}

/** Whether Figure 2's persistent state and the snapshot are unchanged. */
function isSaved(a: FullNode, b: FullNode): boolean {
  return a.currentTerm === b.currentTerm && a.votedFor === b.votedFor && a.log === b.log && a.snapshot === b.snapshot
}

/** Consecutive requests of one kind. */
interface Requests<C> {
  readonly type: "reads" | "writes"
  readonly requests: RequestInput<C>[]
}

/** An input that is handled on its own. An admin command is an operator's request: see `replica/admin-commands.ts`. */
type Single<C> =
  | Exclude<FullInput<C>, RequestInput<C>>
  | { readonly type: "adminCommand"; readonly client: C; readonly adminCommand: AdminCommand }

/**
 * Steps 1 and 2, rules 58, 60 and 61.
 * Groups consecutive reads, and consecutive writes, so that each group needs only one step.
 * A read counts as a write if an earlier request on its connection is in the log. Otherwise it could overtake that
 * request.
 */
function groupRequests<C>(
  { service }: FullReplica<C>,
  inputs: readonly FullInput<C>[],
): readonly (Single<C> | Requests<C>)[] {
  const inLog = connectionsOf(service.waiting.map(({ proposal }) => proposal))
  const groups: (Single<C> | Requests<C>)[] = []

  for (const input of inputs) {
    if (input.type !== "request") {
      groups.push(input)
      continue
    }

    const adminCommand = adminCommandIn(input.request)
    if (adminCommand) {
      groups.push({ type: "adminCommand", client: input.client, adminCommand })
      continue
    }

    const type = isRead(input.request) && !inLog.has(input.connection) ? "reads" : "writes"
    if (type === "writes" && input.connection !== undefined) inLog.add(input.connection)

    const last = groups.at(-1)
    if (last?.type === type) last.requests.push(input)
    else groups.push({ type, requests: [input] })
  }
  return groups
}

function handleOne<C>(
  options: ReplicaOptions,
  replica: FullReplica<C>,
  input: Single<C> | Requests<C>,
): FullHandled<C> {
  switch (input.type) {
    case "writes":
      return propose(options, replica, input.requests)
    case "reads":
      return startRead(options, replica, input.requests)
    case "giveUp":
      return giveUp(replica, input.client)
    case "adminCommand":
      return queueAdminCommand(replica, input.client, input.adminCommand)
    default:
      return runStep(options, trackFollowers(replica, input), input)
  }
}

/**
 * Stores an admin command until `runAdminCommand` can decide on it. A second command is refused while the first waits.
 */
function queueAdminCommand<C>(replica: FullReplica<C>, client: C, adminCommand: AdminCommand): FullHandled<C> {
  if (replica.adminCommand) {
    return { replica, outputs: [{ type: "reply", client, reply: error("ERR another admin command is waiting") }] }
  }
  return { replica: { ...replica, adminCommand: { client, adminCommand, since: replica.heartbeatCount } }, outputs: [] }
}

type RequestInput<C> = Extract<FullInput<C>, { readonly type: "request" }>

/**
 * Steps 1 and 2, rules 58 and 61.
 * Proposes all the commands together, so that they go to each follower in one message. Reads that are still waiting on
 * the same connections go into the log first. Otherwise they could see writes that were sent after them.
 */
function propose<C>(
  options: ReplicaOptions,
  replica: FullReplica<C>,
  writes: readonly RequestInput<C>[],
): FullHandled<C> {
  const connections = connectionsOf(writes)
  const { taken, reads } = takeReads(replica.reads, ({ connection }) => connections.has(connection))

  const proposals = [...taken, ...writes]
  const commands = proposals.map(({ request }) => toEntry(request))
  return runStep(options, { ...replica, reads }, { type: "proposeAll", commands }, proposals)
}

/**
 * Step 2, rule 60.
 * Asks Raft for permission to serve a group of reads. They are not added to the log, but wait until Raft says that the
 * state machine may be read. Raft sees the group as a single read, with the timestamp of its last request.
 */
function startRead<C>(
  options: ReplicaOptions,
  replica: FullReplica<C>,
  requests: readonly RequestInput<C>[],
): FullHandled<C> {
  // `readCount` counts the reads given to Raft, so it also serves as this read's number.
  const readCount = replica.readCount + 1
  const reads = { ...replica.reads, [readCount]: requests }
  const now = requests.every((each) => each.now !== undefined) ? requests.at(-1)?.now : undefined
  return runStep(
    options,
    { ...replica, readCount, reads },
    { type: "read", read: readCount, ...(now !== undefined && { now }) },
  )
}

/** Runs one Raft step and applies its effects to the state machine and the clients. */
function runStep<C>(
  options: ReplicaOptions,
  replica: FullReplica<C>,
  event: FullEvent,
  proposals: readonly PendingRequest<C>[] = [],
): FullHandled<C> {
  const { state, effects } = options.step(replica.node, event)

  let current: FullReplica<C> = { ...replica, node: state }
  const outputs: FullOutput<C>[] = []
  const accumulate = (handled: FullHandled<C>): void => {
    current = handled.replica
    for (const output of handled.outputs) outputs.push(output)
  }

  // A restored state machine replaces the old one, so only the effects after the last `restore` are applied to it.
  const restored = effects.findLastIndex(({ type }) => type === "restore")
  for (const effect of effects.slice(0, restored + 1)) {
    if (effect.type === "restore") accumulate(restore(current, effect.snapshot))
  }
  accumulate(apply(options, current, effects.slice(restored + 1), proposals))

  for (const effect of effects) {
    if (effect.type === "readable" || effect.type === "notReadable") accumulate(answerRead(options, current, effect))
    else for (const output of toOutput<C>(effect)) outputs.push(output)
  }
  return { replica: current, outputs }
}

/**
 * Passes a step's `accepted`, `refused` and `apply` effects to project 6's `serve`, and returns the clients' replies.
 */
function apply<C>(
  options: ReplicaOptions,
  replica: FullReplica<C>,
  effects: readonly FullEffect[],
  proposals: readonly PendingRequest<C>[],
): FullHandled<C> {
  const machineEffects = effects.filter(concernsMachine)
  if (machineEffects.length === 0) return { replica, outputs: [] }

  const machine = limited(options)
  let { service } = replica
  const outputs: FullOutput<C>[] = []
  const serveEffects = (some: readonly ServedEffect[], proposal?: PendingRequest<C>): void => {
    const served = serve(machine, service, some, proposal)
    service = served.service
    for (const answer of served.answers) {
      outputs.push({
        type: "reply",
        client: answer.proposal.client,
        reply: tell(options.cluster, replica.node, answer),
      })
    }
  }

  // First handle each proposal's `accepted` or `refused` effect in order, then the applied entries, which may include
  // those proposals.
  const decisions = machineEffects.filter(({ type }) => type !== "apply")
  for (const [i, decision] of decisions.entries()) serveEffects([decision], proposals[i])
  serveEffects(machineEffects.filter(({ type }) => type === "apply"))

  return { replica: { ...replica, service }, outputs }
}

type ServedEffect = Extract<Effect, { readonly type: "accepted" | "refused" | "apply" }>

function concernsMachine(effect: FullEffect): effect is ServedEffect {
  return effect.type === "accepted" || effect.type === "refused" || effect.type === "apply"
}

/**
 * Step 3, rule 64.
 * Replaces the state machine with a snapshot's state. Clients that wait for an entry covered by the snapshot get
 * `UNKNOWN`, because a snapshot does not record the results of its entries.
 */
function restore<C>(replica: FullReplica<C>, { lastIncludedIndex, data }: Snapshot): FullHandled<C> {
  const machine = read(data)
  const isPast = ({ index }: { readonly index: number }): boolean => index <= lastIncludedIndex
  const { waiting } = replica.service
  return {
    replica: {
      ...replica,
      service: { machine, waiting: waiting.filter((each) => !isPast(each)) },
      checkpoint: { index: lastIncludedIndex, machine },
    },
    outputs: waiting.filter(isPast).map(({ proposal }) => ({ type: "reply", client: proposal.client, reply: unknown })),
  }
}

type ReadAnswer = Extract<FullEffect, { readonly type: "readable" | "notReadable" }>

/**
 * Step 2, rules 60 and 61.
 * Serves or redirects the reads that Raft has decided on, and any earlier reads on the same connections. With a lease,
 * Raft may allow a read before an earlier one. If the earlier read kept waiting, it could see a newer state than the
 * later read did.
 */
function answerRead<C>(options: ReplicaOptions, replica: FullReplica<C>, answer: ReadAnswer): FullHandled<C> {
  const connections = connectionsOf(replica.reads[answer.read] ?? [])
  const { taken, reads } = takeReads(
    replica.reads,
    ({ connection }, read) => read === answer.read || (read < answer.read && connections.has(connection)),
  )

  const outputs = taken.map(({ client, request }): FullOutput<C> => {
    const reply =
      answer.type === "readable"
        ? serveRead(options, replica.service.machine, request)
        : redirect(options.cluster, replica.node, answer.leader)
    return { type: "reply", client, reply }
  })
  return { replica: { ...replica, reads }, outputs }
}

/**
 * Step 6, rules 67 and 68.
 * Starts or refuses the waiting admin command, if there is one and `decide` has reached a decision.
 */
function runAdminCommand<C>(options: ReplicaOptions, replica: FullReplica<C>): FullHandled<C> {
  const { adminCommand } = replica
  const decision = adminCommand && decide(options, replica, adminCommand)
  if (!decision) return { replica, outputs: [] }

  const free = { ...replica, adminCommand: null }
  const handled = decision.event ? runStep(options, free, decision.event) : { replica: free, outputs: [] }
  return {
    ...handled,
    outputs: [...handled.outputs, { type: "reply", client: adminCommand.client, reply: decision.reply }],
  }
}

const unknown = error("UNKNOWN the command was not committed in time; it may still be applied later")

/**
 * Step 1, rule 58.
 * Answers `UNKNOWN` to a client whose request has timed out, and forgets the request, if it is still waiting.
 */
function giveUp<C>(replica: FullReplica<C>, client: C): FullHandled<C> {
  const { service } = replica
  const waiting = service.waiting.filter(({ proposal }) => proposal.client !== client)
  const { taken, reads } = takeReads(replica.reads, (pending) => pending.client === client)
  const adminCommand = replica.adminCommand?.client === client ? null : replica.adminCommand
  if (waiting.length === service.waiting.length && taken.length === 0 && adminCommand === replica.adminCommand) {
    return { replica, outputs: [] }
  }

  return {
    replica: { ...replica, reads, adminCommand, service: { ...service, waiting } },
    outputs: [{ type: "reply", client, reply: unknown }],
  }
}

/** For the sake of a follower that is catching up, the log may grow to this many times `compactAt`. */
const maxLogFactor = 10

/**
 * Steps 3 and 4, rules 62, 63 and 65.
 * Compacts the log once it has `compactAt` applied entries. The snapshot is made from an earlier state of the state
 * machine (see `replica/checkpoint.ts`), so that some applied entries stay in the log.
 */
function compact<C>(options: ReplicaOptions, old: FullReplica<C>): FullHandled<C> {
  const checkpoint = nextCheckpoint(options, old)
  const replica = checkpoint === old.checkpoint ? old : { ...old, checkpoint }

  const { lastApplied, log } = replica.node
  const appliedInLog = lastApplied - log.base.index
  const isDue = appliedInLog >= options.compactAt && lastApplied - checkpoint.index >= fewestKept(options)
  if (!isDue || checkpoint.index <= log.base.index) return { replica, outputs: [] }

  const mayWait = appliedInLog < maxLogFactor * options.compactAt
  if (mayWait && isNeededByFollower(replica, checkpoint.index)) return { replica, outputs: [] }

  const data = write(checkpoint.machine)
  return runStep(options, replica, { type: "compact", index: checkpoint.index, data })
}

function toOutput<C>(effect: FullEffect): readonly FullOutput<C>[] {
  if (effect.type === "send" || effect.type === "resetElectionTimer") return [effect]
  return effect.type === "declined" ? [{ type: "tell", text: `${effect.what} declined: ${effect.why}` }] : []
}
