/** Puts the lab's servers on the board, and lists what the board leaves out. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { describeRead, hasProject11, waitingReads } from "../../raft/scenes/reads.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { boardView, type Choice } from "../../web/board/board-view.ts"
import { damageAt } from "../../web/board/damage.ts"
import { rowOf, tallyOf } from "../../web/board/row.ts"
import { html, type Markup } from "../../web/markup.ts"
import { messagesFor } from "./controls.ts"
import { isProgramNode } from "../../raft/program/program-node.ts"
import { fieldsOf, paraphrase } from "./descriptions.ts"
import type { Session } from "./lab-session.ts"

/** @param choice  missing while the reader is only watching */
export function serversView(
  { replay, at }: Session,
  state: ClusterState,
  isolated: readonly string[],
  choice?: Choice,
): Markup {
  const marks = damageAt(replay.states, at)
  const rows = state.nodes.map((node) => {
    const isAway = isolated.includes(node.id)
    const news = readsOf(node, state) ?? (choice ? inboxOf(node, state) : arrivalAt(node, state))
    const tag = [isAway && `${node.id} is cut off`, news].filter(Boolean).join(" · ") || undefined
    return {
      ...rowOf(node, state.nodes, marks),
      detail: isProgramNode(node) && node.isStale ? "when last seen" : tallyOf(node),
      isAway,
      tag,
    }
  })
  return boardView(rows, { choice })
}

function inboxOf({ id }: RaftNode, state: ClusterState): string | false {
  const { length } = messagesFor(id, state)
  return length > 0 && `${id}'s inbox: ${length}`
}

function arrivalAt({ id }: RaftNode, { action }: ClusterState): string | false {
  if (action?.type !== "deliver" && action?.type !== "duplicate") return false
  return action.message.to === id && `${action.message.from} to ${id}: ${paraphrase(action.message)[0]}`
}

/** The read that the server has just answered or refused, or those that wait. */
function readsOf(node: RaftNode, { frame }: ClusterState): string | undefined {
  const result = frame?.reads.at(-1)
  const waiting = waitingReads(node)
  if (result && frame?.after?.id === node.id) return describeRead(result)
  if (waiting.length === 0) return undefined
  return waiting.length === 1 ? `read ${waiting.join()} waits` : `${waiting.length} reads wait`
}

/** The fields shown for each role, and the additional fields for project 11. */
const fields = {
  leader: ["nextIndex", "matchIndex", "commitIndex"],
  candidate: ["votesGranted", "commitIndex"],
  follower: ["votedFor", "commitIndex"],
  full: ["voters", "oldVoters"],
} as const

/**
 * A line for each server. Each field leads to the step that last changed it.
 * @param chosen  its last entries are listed too
 */
export function fieldsView({ nodes }: ClusterState, chosen: string | null): Markup {
  const lines = nodes.map((node) => {
    const { id, log } = rowOf(node, nodes)
    const values = fieldsOf(node)
    const field = (name: string, label = `${name} ${values[name] ?? ""}`): Markup =>
      html`<button id="field-${id}-${name}" data-field="${id} ${name}">${label}</button>`
    const names = [...fields[node.role], ...(hasProject11(node) ? fields.full : [])].filter(
      (name) => values[name] !== "",
    )
    const entries = log.entries.map(({ label = "" }, i) =>
      field(`log.${log.base + i + 1}`, `entry ${log.base + i + 1}: ${label}`),
    )
    const more = id === chosen && [field("role"), field("currentTerm"), entries.slice(-12)]
    return html`<li><b>${id}</b>${names.map((name) => field(name))}${more}</li>`
  })
  return html`<ul class="fields">
    ${lines}
  </ul>`
}
