/** The buttons for the chosen server: the messages in flight to it, and what else can happen to it. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { choiceCommand, isPossible, isProgramNode } from "../../raft/program/program-node.ts"
import { hasProject11 } from "../../raft/scenes/reads.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { formatAction } from "../../raft/scenes/scene.ts"
import { termStyle } from "../../web/board/shapes.ts"
import { html, type Markup } from "../../web/markup.ts"
import { paraphrase } from "./descriptions.ts"

/**
 * Makes the button for an action in scene notation.
 * @param rest  completes its label for a screen reader
 */
type Button = (action: string, label: string | Markup, rest: string) => Markup

/** @param next  the action to highlight */
export function controlsView(node: RaftNode, state: ClusterState, next: string | null): Markup {
  const button: Button = (action, label, rest) =>
    html`<button id="do-${action}" data-act="${action}" class="${action === next && "next"}">
      ${label}<span class="visually-hidden"> ${rest}</span>
    </button>`
  return html`<div class="inbox">${choicesView(node, button)}${inboxView(node, state, next, button)}</div>
    <div class="moves">${actionsView(node, button)}</div>`
}

function actionsView(node: RaftNode, button: Button): readonly (Markup | false)[] {
  const { id, role } = node
  const n = id.slice(1)
  const isLeader = role === "leader"
  return [
    isLeader ? button(`p${n}`, "Send a command", `to ${id}`) : button(`t${n}`, "Time out", id),
    isLeader && button(`h${n}`, "Heartbeat", `from ${id}`),
    isPossible({ type: "crash", server: id }, [node]) && button(`c${n}`, "Crash", id),
    hasProject11(node) && button(`g${n}`, "Read", `from ${id}`),
    hasProject11(node) && isLeader && button(`m${n}`, "Members", `of ${id}`),
    (isProgramNode(node) ? node.canSnapshot : hasProject11(node)) && button(`k${n}`, "Compact", `${id}'s log`),
  ]
}

/** A program's server says itself which choices it has. */
function choicesView(node: RaftNode, button: Button): Markup | false {
  const choices = [...new Set(isProgramNode(node) ? node.choices : [])].map((choice) => {
    const action = formatAction({ type: "propose", server: node.id, command: choiceCommand(choice) }, { inFlight: [] })
    return button(action, choice, `on ${node.id}`)
  })
  return (
    choices.length > 0 &&
    html`<details>
      <summary>Choices</summary>
      <div class="moves">${choices}</div>
    </details>`
  )
}

/** The messages that can still reach a server. */
export const messagesFor = (id: string, { inFlight, nodes }: ClusterState): readonly Message[] =>
  inFlight.filter((message) => message.to === id && isPossible({ type: "deliver", message }, nodes))

/** Only the most likely message is visible at first, since there may be hundreds. */
function inboxView({ id }: RaftNode, state: ClusterState, next: string | null, button: Button): Markup {
  const [first, ...rest] = messagesFor(id, state)
    .toReversed()
    .map((message) => [formatAction({ type: "deliver", message }, state), message] as const)
    .toSorted(([a, { term: old }], [b, { term }]) => Number(b === next) - Number(a === next) || term - old)
    .map(([action, message]) => messageView(action, message, state, button))
  // The likely message comes last, so that it has the same place above the actions whether or not there are others.
  return html`${
    rest.length > 0 &&
    html`<details>
      <summary id="more-messages">${rest.length} more for ${id}</summary>
      ${rest}
    </details>`
  }${first}`
}

function messageView(action: string, message: Message, { nodes }: ClusterState, button: Button): Markup {
  const name = `${message.type} from ${message.from} to ${message.to}`
  const [summary, fields] = paraphrase(message)
  const label = html`<b>Deliver “${summary}”</b><small>${message.type} from ${message.from}, ${fields}</small>`
  // Once a message is gone, its notation stands for an older one, so these buttons must not keep the focus.
  return html`<div class="message" data-once style="${termStyle(message.term)}">
    ${button(action, label, `to ${message.to}`)}${button(`${action}-`, "Lose", name)}${isPossible({ type: "duplicate", message }, nodes) && button(`${action}+`, "Twice", `deliver ${name} and keep a copy`)}
  </div>`
}
