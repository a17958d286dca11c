/** Says in one sentence what has happened in a step. It reports what the Raft did, whether or not that was right. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action } from "../../../projects/08-testing/contract.ts"
import { formatList } from "../../lib/text/list.ts"
import { choiceIn } from "../../raft/program/program-node.ts"
import { describeRead } from "../../raft/requests/reads.ts"
import { serverOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { requestOf, type OutageAction } from "../../raft/scenes/scene-action.ts"
import { isProgramMessage, isYes, messageName, type AnyMessage } from "../../raft/scenes/scene.ts"
import { isOutage } from "../../raft/scenes/outages.ts"
import { formatEntries, nameCommand, nodesAround, serverStepAt } from "./step.ts"
import type { ServerStep } from "../../raft/scenes/server-step.ts"

export function describeStep(states: readonly ClusterState[], at: number): string {
  const { action, stepRecord, sceneAction, testAction } = states[at] ?? {}
  if (!stepRecord) return describeStart(states[0])
  if (testAction !== undefined) return `${testAction}.`
  if (!stepRecord.possible) return "Nothing happens."

  if (sceneAction && isOutage(sceneAction)) return describeOutage(sceneAction)
  if (!action) return "Nothing happens."
  if (action.type === "drop") {
    return `${action.message.from}'s ${messageName(action.message)} to ${action.message.to} is lost.`
  }

  const step = serverStepAt(states, at)
  if (!step) return `${serverOf(action)} fails to handle ${"message" in action ? "the message" : "the event"}.`
  if (action.type === "crash") return `${action.server} crashes and restarts.`

  const clauses = [...changeClauses(step, nodesAround(states, at)), ...stepRecord.reads.map(describeRead)]
  return `${step.after.id} ${clauses.length > 0 ? formatList(clauses) : describeUneventful(action, step)}.`
}

function describeStart(state: ClusterState | undefined): string {
  const [only, ...others] = state?.nodes ?? []
  if (only && others.length === 0) {
    return `The test begins with ${only.id} as a ${only.role} in term ${only.currentTerm}.`
  }

  const isNew = state?.nodes.every(({ currentTerm }) => currentTerm === 0)
  return isNew ? "The servers start as followers, with empty logs." : "The servers begin in the states that are shown."
}

function describeOutage({ type, server }: OutageAction): string {
  switch (type) {
    case "stop":
      return `${server} stops.`
    case "start":
      return `${server} starts again.`
    case "partition":
      return `A network partition cuts off ${server}.`
    case "reconnect":
      return `${server} is reconnected.`
  }
}

/** What the step has changed, and how the server has replied. Each clause has the server as its subject. */
function changeClauses(step: ServerStep, nodes: readonly RaftNode[]): readonly string[] {
  const { before, after, received, accepts, removed, added, committed } = step
  const clauses: string[] = []

  if (step.roleChange === "stepped down") clauses.push("steps down")
  if (step.roleChange === "gave up") clauses.push("gives up its election")
  if (step.roleChange === "started election") clauses.push(`starts an election for term ${after.currentTerm}`)
  if (step.roleChange === "won") clauses.push(`wins term ${after.currentTerm}`)

  if (received?.type === "RequestVote" && accepts !== undefined) {
    clauses.push(accepts ? `votes for ${received.from}` : `refuses to vote for ${received.from}`)
  } else if (received?.type === "AppendEntries" && accepts === false) {
    clauses.push(`refuses ${received.from}'s message`)
  }

  if (after.log.base.index > before.log.base.index) {
    clauses.push(`${received ? "installs" : "takes"} a snapshot up to entry ${after.log.base.index}`)
  } else if (removed.length > 0) {
    const old = formatEntries(removed, nodes)
    clauses.push(added.length > 0 ? `replaces ${old} with ${formatEntries(added, nodes)}` : `removes ${old}`)
  } else if (added.length > 0) {
    // An entry that is new cannot be mistaken for another, and the reader has yet to learn its command.
    const isCopy = received?.type === "AppendEntries"
    clauses.push(isCopy ? `stores ${formatEntries(added, nodes)}` : `appends ${formatEntries(added, [])} to its log`)
  }

  if (committed.length > 0) clauses.push(`commits ${formatEntries(committed, nodes)}`)
  return clauses
}

/** Describes a step that has left the server's role and log as they were. */
function describeUneventful(action: Action, step: ServerStep): string {
  const sendsAnything = step.sent.length > 0
  if ("message" in action) return describeReceipt(action.message, step)
  if (action.type === "heartbeat") return sendsAnything ? "sends a heartbeat" : "sends no heartbeat"
  if (action.type !== "propose") return sendsAnything ? "times out, and sends messages" : "ignores its election timeout"

  switch (requestOf(action)) {
    case "members":
      return "is asked to change the membership"
    case "compact":
      return "is asked to take a snapshot"
    case "read":
      return "receives a client's read"
    case "choose":
      return `is given the choice “${choiceIn(action.command) ?? ""}”`
    case null:
      return `${step.after.role === "leader" ? "receives" : "refuses"} ${nameCommand(action.command)}`
  }
}

function describeReceipt(message: AnyMessage, { before, after, accepts, sent }: ServerStep): string {
  const { from, type } = message
  if (after.votesGranted.length > before.votesGranted.length) return `counts ${from}'s vote`

  const matchIndex = after.matchIndex[from] ?? 0
  if (after.role === "leader" && matchIndex > (before.matchIndex[from] ?? 0)) {
    return `records that ${from} has its log up to entry ${matchIndex}`
  }

  if (type === "AppendEntries" && accepts) {
    const isHeartbeat = "entries" in message && message.entries.length === 0
    return `accepts ${from}'s ${isHeartbeat ? "heartbeat" : "message"}`
  }

  const isOpaque = isProgramMessage(message)
  const isRetry = type === "AppendEntriesResponse" && !isOpaque && !isYes(message) && sent.some(({ to }) => to === from)
  if (isRetry) return `tries again after ${from}'s refusal`
  if (after.currentTerm !== before.currentTerm) return `moves to term ${after.currentTerm}`

  if (type === "RequestVoteResponse" && !isOpaque) return `receives ${from}'s ${isYes(message) ? "vote" : "refusal"}`
  if (type === "AppendEntriesResponse") return `receives ${from}'s reply`
  return `receives ${from}'s ${messageName(message)}`
}
