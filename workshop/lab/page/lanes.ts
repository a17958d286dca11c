import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { choiceCommand, isPossible, isProgramNode } from "../../raft/program/program-node.ts"
import { lastIndexOf, entryAt, type ClusterState } from "../../raft/scenes/replay.ts"
import { describeRead, freshReads, hasProject11, waitingReads } from "../../raft/scenes/reads.ts"
import { commandName, formatAction } from "../../raft/scenes/scene.ts"
import { entryView, snapshotView } from "../../web/log-view.ts"
import { html, type Markup } from "../../web/markup.ts"
import { colour, fieldsOf, paraphrase } from "./descriptions.ts"

/** An empty lane for each server, and the diagram that spans all of them. */
export const lanesView = ({ nodes }: ClusterState): Markup =>
  html`${nodes.map(({ id }) => html`<article id="lane-${id}" aria-label="${id}"></article>`)}
    <div id="time" style="--servers:${nodes.length}"></div>`

export interface LaneOptions {
  /** The action to highlight, in scene notation. */
  readonly next: string | null
  readonly showsFields: boolean
  readonly isIsolated: boolean
}

/** Shows a server: its state on the left, and the messages in flight to it on the right. */
export function laneView(
  node: RaftNode,
  state: ClusterState,
  before: ClusterState | undefined,
  lane: LaneOptions,
): Markup {
  const { id, role, currentTerm } = node
  const n = id.slice(1)
  const [first, ...others] =
    role === "leader"
      ? [actionButton(`p${n}`, "send a command", id, lane), actionButton(`h${n}`, "heartbeat", id, lane)]
      : [actionButton(`t${n}`, "time out", id, lane)]
  const moreButtons = hasProject11(node) && [
    actionButton(`g${n}`, "read", `from ${id}`, lane),
    role === "leader" && actionButton(`m${n}`, "members", `of ${id}`, lane),
    actionButton(`k${n}`, "compact", `${id}'s log`, lane),
  ]
  return html`<div class="server ${lane.isIsolated && "isolated"}" style="${colour(currentTerm)}">
      <h2>${id}</h2>
      <span class="role"
        >${field(id, "role", role)}${currentTerm > 0 && html` · ${field(id, "currentTerm", `term ${currentTerm}`)}`}</span
      >
      ${first}${logView(node, state, before, lane)}
      <span class="actions"
        >${others}${isPossible({ type: "crash", server: id }, [node]) && actionButton(`c${n}`, "crash", id, lane)}${moreButtons}${programButtons(node, lane)}</span
      >
      ${readsView(node, state)} ${lane.showsFields && html`<small>${fieldsView(node)}</small>`}
    </div>
    <div class="inbox">${inboxView(node, state, lane)}</div>`
}

/** A program's server says itself whether it can take a snapshot, and which choices it has. */
function programButtons(node: RaftNode, lane: LaneOptions): Markup | false {
  if (!isProgramNode(node)) return false
  const { id, canSnapshot } = node
  const choices = [...new Set(node.choices)].map((choice) => {
    const action = formatAction({ type: "propose", server: id, command: choiceCommand(choice) }, { inFlight: [] })
    return actionButton(action, choice, `on ${id}`, lane)
  })
  return html`${canSnapshot && actionButton(`k${id.slice(1)}`, "compact", `${id}'s log`, lane)}
  ${
    choices.length > 0 &&
    html`<details>
      <summary>choices</summary>
      ${choices}
    </details>`
  }`
}

/** The reads that the server has just answered or refused, and those that wait. */
function readsView(node: RaftNode, { frame }: ClusterState): Markup | false {
  const results = frame?.after?.id === node.id ? frame.reads.map(describeRead) : []
  const waiting = waitingReads(node)
  const all = [
    ...results,
    ...(waiting.length === 0
      ? []
      : [waiting.length === 1 ? `read ${waiting.join()} waits` : `${waiting.length} reads wait`]),
  ]
  const isStale = results.length > 0 && frame?.broken?.property === freshReads.name
  return all.length > 0 && html`<b class="reads ${isStale && "bad"}">${all.join(" · ")}</b>`
}

/** A button for an action. `data-act` contains the action in scene notation. */
const actionButton = (action: string, label: string | Markup, name: string, { next }: LaneOptions): Markup =>
  html`<button id="do-${action}" data-act="${action}" class="${action === next && "next"}">
    ${label}<span class="visually-hidden"> ${name}</span>
  </button>`

/** The maximum number of entries shown, and the maximum log length at which there is room for wide ones. */
const cells = { most: 12, wide: 4 } as const

const longestLog = ({ nodes }: ClusterState): number => Math.max(...nodes.map(({ log }) => lastIndexOf(log)))

/** The most entries that a lane shows in any of these states. The lanes keep room for them, so that the timeline stays in place. */
export const mostEntries = (states: readonly ClusterState[]): number =>
  Math.min(cells.most, Math.max(0, ...states.map(longestLog)))

function logView(
  node: RaftNode,
  cluster: ClusterState,
  before: ClusterState | undefined,
  { isIsolated }: LaneOptions,
): Markup {
  const { id, log, commitIndex } = node
  const index = isProgramNode(node) ? node.snapshotIndex : log.base.index
  const base = { index, term: isProgramNode(node) ? (node.snapshotTerm ?? 0) : log.base.term }
  const longest = longestLog(cluster)
  const old = before?.nodes.find((each) => each.id === id)?.log
  const hidden = Math.max(base.index, lastIndexOf(log) - cells.most)
  const shown = log.entries.slice(hidden - log.base.index).map((entry, i) => {
    const index = hidden + i + 1
    const isNew = old && entryAt(old, index)?.term !== entry.term
    const state = index <= commitIndex ? "committed" : "not known to be committed"
    return html`<li
      class="${isNew && "added"}"
      style="${colour(entry.term)}"
      data-field="${id} log.${index}"
      data-details="entry ${index}, term ${entry.term}: ${commandName(entry.command)}, ${state}"
    >
      ${entryView(entry, index <= commitIndex, { isNarrow: longest > cells.wide })}
    </li>`
  })
  const rest = (words: string): Markup => html`<li class="rest">${words}</li>`
  const start = hidden === base.index ? html`<li>${snapshotView(base)}</li>` : rest(`${hidden} +`)
  return html`<ol class="log ${longest >= cells.wide && "long"}" aria-label="${id}'s log">
    ${hidden > 0 && start}${shown}${lastIndexOf(log) === 0 && rest("empty")}${isIsolated && rest("cut off")}
  </ol>`
}

/** The fields shown for each role, and the additional fields for project 11. */
const fields = {
  leader: ["nextIndex", "matchIndex", "commitIndex"],
  candidate: ["votesGranted", "commitIndex"],
  follower: ["votedFor", "commitIndex"],
  full: ["voters", "oldVoters"],
} as const

function fieldsView(node: RaftNode): Markup {
  const values = fieldsOf(node)
  const names = [...fields[node.role], ...(hasProject11(node) ? fields.full : [])].filter((name) => values[name] !== "")
  return html`${names.map((name, i) => [i > 0 && " · ", field(node.id, name, `${name} ${values[name] ?? ""}`)])}`
}

/** A server field. Its tooltip shows the action that last changed it; clicking jumps to that action. */
const field = (id: string, name: string, label: string): Markup =>
  html`<button class="field" id="field-${id}-${name}" data-field="${id} ${name}">${label}</button>`

/** The number of messages that are always visible. */
const visibleMessages = 2

/** The messages in flight to a server. Only the newest are visible at first, since there may be hundreds. */
function inboxView({ id }: RaftNode, { inFlight, nodes }: ClusterState, lane: LaneOptions): Markup {
  const messages = inFlight
    .filter((message) => message.to === id && isPossible({ type: "deliver", message }, nodes))
    .toReversed()
    .map((message) => [formatAction({ type: "deliver", message }, { inFlight }), message] as const)
    .toSorted(([a, { term: old }], [b, { term }]) => Number(b === lane.next) - Number(a === lane.next) || term - old)
  const rest = messages.slice(visibleMessages)
  const isOpen = document.querySelector(`#lane-${id} details[open]`) !== null
  return html`${messages.slice(0, visibleMessages).map((message) => messageView(message, nodes, lane))}${
    rest.length > 0 &&
    html`<details>
      <summary id="more-${id}" title="${rest.length} more messages">+${rest.length} more</summary>
      <div class="panel">${isOpen && rest.map((message) => messageView(message, nodes, lane))}</div>
    </details>`
  }`
}

function messageView(
  [action, message]: readonly [string, Message],
  nodes: readonly RaftNode[],
  lane: LaneOptions,
): Markup {
  const name = `${message.type} from ${message.from} to ${message.to}`
  const [summary, fields] = paraphrase(message)
  const label = html`<b>${message.from}: ${summary}</b><small>${message.type}, ${fields}</small>`
  // Once a message is gone, its notation stands for an older one, so these buttons must not keep the focus.
  return html`<div class="message" data-once style="${colour(message.term)}">
    ${actionButton(action, label, `: deliver ${name}`, lane)}${actionButton(`${action}-`, "✕", `drop ${name}`, lane)}${isPossible({ type: "duplicate", message }, nodes) && actionButton(`${action}+`, "×2", `deliver ${name} and keep a copy`, lane)}
  </div>`
}
