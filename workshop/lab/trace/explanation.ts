/** Puts together what the lab says about one step: what has happened, why, and which fields it has changed. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { isSame } from "../../lib/is-same.ts"
import { isProgramNode } from "../../raft/program/program-node.ts"
import { hasProject11, waitingReads } from "../../raft/requests/reads.ts"
import { deliveredMessage, type ClusterState } from "../../raft/scenes/replay.ts"
import { followsFigure2 } from "../../raft/scenes/replayer.ts"
import { expectedReply } from "../../raft/scenes/replies.ts"
import { describeStep } from "./headline.ts"
import { reasonsFor, type Reason } from "./reasons.ts"
import { sendingStepOf, serverStepAt } from "./step.ts"
import type { ServerStep } from "../../raft/scenes/server-step.ts"

export interface Explanation {
  readonly headline: string
  /** Why the rules require what they do. */
  readonly reasons: readonly Reason[]
  /** What no rule explains, such as the effect of a network partition. */
  readonly remarks: readonly string[]
  readonly changes: readonly FieldChange[]
}

interface FieldChange {
  readonly name: string
  readonly was: string
  readonly value: string
}

/** @param lastProject  the last project whose code runs. The test of an earlier project does not run all of Raft */
export function explainStep(states: readonly ClusterState[], at: number, lastProject = Infinity): Explanation {
  const state = states[at]
  const step = serverStepAt(states, at)
  const reasons = state?.action && step && obeysKnownRules(step) ? reasonsFor(state.action, step.before) : []

  return {
    headline: describeStep(states, at),
    reasons: reasons.filter(({ project }) => project <= lastProject),
    remarks: state ? [...remarksOnDelay(states, at), ...remarksOn(state, step)] : [],
    changes: step ? changesIn(step) : [],
  }
}

/** A Raft of another design has rules of its own, and project 11 has further grounds to accept or refuse a request. */
function obeysKnownRules({ before, received, accepts }: ServerStep): boolean {
  if (followsFigure2(before)) return true
  if (isProgramNode(before)) return false

  const isRequest = received?.type === "RequestVote" || received?.type === "AppendEntries"
  return !isRequest || accepts === expectedReply(received, before).accepts
}

/** Points out that a message is late, which the board cannot show: it is stale, or a newer one has overtaken it. */
function remarksOnDelay(states: readonly ClusterState[], at: number): readonly string[] {
  const message = deliveredMessage(states[at]?.action)
  const sentAt = sendingStepOf(states, at)
  if (!message || sentAt === null) return []

  const isOvertaken = states.slice(sentAt + 1, at).some(({ action }, i) => {
    const other = deliveredMessage(action)
    const hasSameRoute = other?.from === message.from && other.to === message.to
    return hasSameRoute && (sendingStepOf(states, sentAt + 1 + i) ?? 0) > sentAt
  })
  if (isOvertaken) return [`The message was sent in step ${sentAt}, and a later one has overtaken it.`]

  const isStale = message.term < (serverStepAt(states, at)?.before.currentTerm ?? 0)
  return isStale ? [`It has been in flight since step ${sentAt}.`] : []
}

const remarksOnOutages: Readonly<Record<string, string>> = {
  stop: "Until it starts again, every message to it is lost.",
  start: "It comes back as a follower, with what it had on disk. It has to learn again what is committed.",
  partition: "It keeps running, and clients can still reach it. But every message to or from it is lost.",
  reconnect: "Its messages get through again.",
}

function remarksOn({ action, stepRecord, sceneAction }: ClusterState, step: ServerStep | undefined): readonly string[] {
  if (!stepRecord) return []

  if (sceneAction && !stepRecord.possible) {
    if (!("messageType" in sceneAction)) return [`${sceneAction.server} can't take this step.`]

    const { messageType, from, to } = sceneAction
    return [`This step is about a message that isn't in flight with this Raft: ${messageType} from ${from} to ${to}.`]
  }

  const onOutage = remarksOnOutages[sceneAction?.type ?? ""]
  if (onOutage !== undefined) return [onOutage]
  if (sceneAction?.type === "repeat") return ["The client has sent this command before, but to Raft it is a new one."]
  if (action?.type === "drop") return ["The network may lose any message, and neither server is told."]

  const remarks = action?.type === "duplicate" ? ["A copy of the message stays in flight."] : []
  // A server behind `--program` reports what else it did. If it ignores a step, it keeps its last report.
  if (step && isProgramNode(step.after) && !isSame(step.before, step.after)) {
    const { did, note } = step.after.report
    if (did.length > 0) remarks.push(`It ${did.join(", and ")}.`)
    if (note !== null) remarks.push(note)
  }
  return remarks
}

function changesIn({ before, after }: ServerStep): readonly FieldChange[] {
  const old = fieldsOf(before)
  const changes: FieldChange[] = []

  for (const [name, value] of fieldsOf(after)) {
    const was = old.get(name)
    if (was !== undefined && was !== value) changes.push({ name, was, value })
  }
  return changes
}

/** The fields of a server that mean something in its role, apart from its log. A leader's indexes are listed singly. */
export function fieldsOf(node: RaftNode): ReadonlyMap<string, string> {
  const { id, role, currentTerm, votedFor, commitIndex } = node
  const fields = new Map([
    ["currentTerm", String(currentTerm)],
    ["votedFor", votedFor ?? "null"],
    ["commitIndex", String(commitIndex)],
  ])
  if (isProgramNode(node)) return fields

  if (role === "candidate") fields.set("votesGranted", node.votesGranted.join(" "))
  if (role === "leader") {
    for (const peer of Object.keys(node.nextIndex).filter((other) => other !== id)) {
      fields.set(`nextIndex ${peer}`, String(node.nextIndex[peer]))
      fields.set(`matchIndex ${peer}`, String(node.matchIndex[peer]))
    }
  }

  if (hasProject11(node)) {
    fields.set("voters", node.voters.join(" ") || "none")
    fields.set("oldVoters", node.oldVoters.join(" ") || "none")
    fields.set("waiting reads", waitingReads(node).join(" ") || "none")
  }
  return fields
}
