/**
 * The state of one server of a Raft behind `--program`, as project 8's and 9's tools see it. The lab's page uses this
 * file too.
 */

import type { Json, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Action, Violation } from "../../../projects/08-testing/contract.ts"

/**
 * A server's state. Its `log` is always complete, including the entries that a snapshot has replaced, so that no
 * property has to skip them.
 */
export interface ProgramNode extends RaftNode {
  /** The Raft's own log begins after this entry. */
  readonly snapshotIndex: number
  /** The term that the Raft itself has for that entry; `null` if its adapter does not know. */
  readonly snapshotTerm: number | null
  /**
   * Whether the adapter's reply was marked `stale`: the server's real state may have changed since this one was
   * observed.
   */
  readonly isStale: boolean
  /** How far the Raft's own state machine has got, by its replies' `apply`. `lastApplied` is that of the tools. */
  readonly appliedIndex: number
  /**
   * Whether the server may append a proposed command in a later call. That is allowed once it has been given one of its
   * `choices`, which may delay commands.
   */
  readonly mayAppendLate: boolean
  /** Whether its adapter knows of snapshots at all, and whether it may be asked for one now. */
  readonly hasSnapshots: boolean
  readonly canSnapshot: boolean
  /** The names of the additional actions that the adapter offers for this server, such as holding back a thread. */
  readonly choices: readonly string[]
  readonly canCrash: boolean
  /** On an ordered network: the serial number of the last message that it has received from each server. */
  readonly lastHeard: Readonly<Record<ServerId, number>>
  readonly report: CallReport
}

/** What happened in the call that led to a state. `trace-wording.ts` puts it in the trace. */
export interface CallReport {
  readonly call: "start" | "timeout" | "heartbeat" | "propose" | "receive" | "snapshot" | "choose" | null
  /** What a comparison of the states does not show, such as "applies x=1". */
  readonly did: readonly string[]
  readonly note: string | null
  readonly broken: Violation | null
}

export const noReport: CallReport = { call: null, did: [], note: null, broken: null }

export const isProgramNode = (node: RaftNode): node is ProgramNode => "report" in node

/** Whether an action can happen to a server. Options may rule out crashes, and reordered or duplicated messages. */
export function isPossible(action: Action, nodes: readonly RaftNode[]): boolean {
  const server = "server" in action ? action.server : action.message.to
  const node = nodes.find(({ id }) => id === server)
  if (!node || !isProgramNode(node)) return true
  if ("server" in action) return action.type !== "crash" || node.canCrash

  const { type, message } = action
  if (type === "drop" || !("serial" in message)) return true
  return type === "deliver" && Number(message.serial) > (node.lastHeard[message.from] ?? 0)
}

/** Whether a step was the call `snapshot`. In a simulation, its event does not say so: see `withRegularSnapshots`. */
export const isSnapshotCall = ({ before, after }: { readonly before: RaftNode; readonly after: RaftNode }): boolean =>
  after !== before && isProgramNode(after) && after.report.call === "snapshot"

/**
 * Project 8 has no actions for snapshots and choices, so they travel as commands, like an operator's requests in the
 * lab.
 */
export const snapshotCommand = "compact"
export const choiceCommand = (choice: string): string => `choose ${choice}`

/** The reverse of `choiceCommand`; `null` for any other command. */
export const choiceIn = (command: Json): string | null =>
  typeof command === "string" && command.startsWith("choose ") ? command.slice("choose ".length) : null
