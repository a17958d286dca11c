/** Puts the lab's servers on the board, and lists what the board leaves out. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action } from "../../../projects/08-testing/contract.ts"
import { describeRead, hasProject11, waitingReads } from "../../raft/scenes/reads.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { boardView, type ServerSelection } from "../../web/board/board-view.ts"
import { highlightsAt } from "../../web/board/highlights.ts"
import { shownMessage, type ShownMessage } from "../../web/board/message.ts"
import { rowOf, describeTally } from "../../web/board/row.ts"
import { html, type Markup } from "../../web/markup.ts"
import { deliverableMessages } from "./controls.ts"
import { isProgramNode } from "../../raft/program/program-node.ts"
import { fieldsOf, isProgramMessage } from "./descriptions.ts"
import type { LabSession } from "./lab-session.ts"

/**
 * @param next  the action that is suggested, or that the reader is asked about
 * @param selection  missing while the reader is only watching
 */
export function serversView(
  { replay, at }: LabSession,
  state: ClusterState,
  isolated: readonly string[],
  next: Action | null,
  selection?: ServerSelection,
): Markup {
  const highlights = highlightsAt(replay.states, at)
  const rows = state.nodes.map((node) => {
    const isUnreachable = isolated.includes(node.id)
    const tags = [isUnreachable && `${node.id} is cut off`, describeReads(node, state)].filter(Boolean)

    return {
      ...rowOf(node, state.nodes, highlights),
      detail: isProgramNode(node) && node.isStale ? "when last seen" : describeTally(node),
      isUnreachable,
      tag: tags.length > 0 ? tags.join(" · ") : undefined,
    }
  })

  const messages = selection
    ? messagesByHand(state, next, selection)
    : messagesInScene(state, replay.states.slice(at + 1), isolated)
  return boardView(rows, { selection, messages: messages.map((message) => toShown(message, state)) })
}

const messageIn = (action: Action | null): Message | undefined =>
  action && "message" in action ? action.message : undefined

/**
 * Returns the messages to draw while the reader acts by hand: all that can be delivered, beginning with the one that
 * the chosen server's button delivers.
 */
function messagesByHand(state: ClusterState, next: Action | null, { chosen }: ServerSelection): readonly Message[] {
  const isNext = (message: Message): number => Number(message === messageIn(next))
  const isForChosen = ({ to }: Message): number => Number(to === chosen)
  return deliverableMessages(state).toSorted((a, b) => isForChosen(b) - isForChosen(a) || isNext(b) - isNext(a))
}

/**
 * Returns the messages to draw while the reader watches a scene: those that a later step uses, and then those just
 * sent. A scene leaves many other messages in flight for good.
 */
function messagesInScene(
  { inFlight, stepRecord }: ClusterState,
  later: readonly ClusterState[],
  isolated: readonly string[],
): readonly Message[] {
  const usedLater = later.flatMap(({ action }) => messageIn(action) ?? [])
  const justSent = stepRecord?.sent.filter(({ to }) => !isolated.includes(to)) ?? []
  return [...new Set([...usedLater, ...justSent])].filter((message) => inFlight.includes(message))
}

function toShown(message: Message, { stepRecord, inFlight }: ClusterState): ShownMessage {
  const { from, to, term } = message
  const id = inFlight.indexOf(message)
  const motion = stepRecord?.sent.includes(message) ? "travels" : undefined
  if (isProgramMessage(message)) return { id, from, to, term, motion, words: [message.name, message.text] }
  return { ...shownMessage(message), id, motion }
}

/** The read that the server has just answered or refused, or those that wait. */
function describeReads(node: RaftNode, { stepRecord }: ClusterState): string | undefined {
  const result = stepRecord?.reads.at(-1)
  if (result && stepRecord?.after?.id === node.id) return describeRead(result)

  const waiting = waitingReads(node)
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

const maxListedEntries = 12

/**
 * Lists each server's fields, as buttons. A click on a field goes to the step that last changed it.
 * @param chosen  the server whose role, term and last entries are listed too
 */
export function fieldsView({ nodes }: ClusterState, chosen: string | null): Markup {
  const lines = nodes.map((node) => html`<li><b>${node.id}</b>${fieldButtons(node, nodes, node.id === chosen)}</li>`)
  return html`<ul class="fields">
    ${lines}
  </ul>`
}

function fieldButtons(node: RaftNode, nodes: readonly RaftNode[], isChosen: boolean): readonly Markup[] {
  const { id, log } = rowOf(node, nodes)
  const values = fieldsOf(node)
  const button = (name: string, label: string): Markup =>
    html`<button id="field-${id}-${name}" data-field="${id} ${name}">${label}</button>`
  const valueButton = (name: string): Markup => button(name, `${name} ${values[name] ?? ""}`)

  const names: string[] = [...fields[node.role]]
  if (hasProject11(node)) names.push(...fields.full)
  const buttons = names.filter((name) => values[name] !== "").map(valueButton)
  if (!isChosen) return buttons

  const entries = log.entries.map(({ label = "" }, i) => {
    const index = log.base + i + 1
    return button(`log.${index}`, `entry ${index}: ${label}`)
  })
  return [...buttons, valueButton("role"), valueButton("currentTerm"), ...entries.slice(-maxListedEntries)]
}
