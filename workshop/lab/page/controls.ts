/** The buttons for the chosen server: the messages in flight to it, and what else can happen to it. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { choiceCommand, isPossible, isProgramNode } from "../../raft/program/program-node.ts"
import { hasProject11 } from "../../raft/scenes/reads.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { termStyle } from "../../web/board/shapes.ts"
import { html, type Markup } from "../../web/markup.ts"
import { paraphrase } from "./descriptions.ts"
import {
  toMessageAction,
  type SceneAction,
  type ServerAction,
  type MessageAction,
} from "../../raft/scenes/scene-action.ts"
import { formatAction, isSameAction } from "../../raft/scenes/notation.ts"

/**
 * Makes the button for an action.
 * @param hiddenLabel  completes its label for a screen reader
 */
type Button = (action: SceneAction, label: string | Markup, hiddenLabel: string) => Markup

/** @param next  the action to highlight */
export function controlsView(node: RaftNode, state: ClusterState, next: SceneAction | null): Markup {
  const button: Button = (action, label, hiddenLabel) => {
    const written = formatAction(action)
    return html`<button id="do-${written}" data-act="${written}" class="${isSameAction(action, next) && "next"}">
      ${label}<span class="visually-hidden"> ${hiddenLabel}</span>
    </button>`
  }

  return html`<div class="inbox">${choicesView(node, button)}${inboxView(node, state, next, button)}</div>
    <div class="moves">${actionsView(node, button)}</div>`
}

/** Shows a prompt instead of the buttons, until a server is chosen. */
export function promptView(state: ClusterState): Markup {
  const hasMessages = deliverableMessages(state).length > 0
  const target = hasMessages ? "a message to deliver or lose it, or a server" : "a server"
  return html`<p class="prompt">Your turn: tap ${target} to see what it can do.</p>`
}

function actionsView(node: RaftNode, button: Button): readonly Markup[] {
  const { id, role } = node
  const buttons: Markup[] = []
  const add = (type: ServerAction["type"], label: string, hiddenLabel: string): void => {
    buttons.push(button({ type, server: id }, label, hiddenLabel))
  }

  if (role === "leader") {
    add("propose", "Send a command", `to ${id}`)
    add("heartbeat", "Heartbeat", `from ${id}`)
  } else {
    add("timeout", "Time out", id)
  }

  const canCompact = isProgramNode(node) ? node.canSnapshot : hasProject11(node)
  if (isPossible({ type: "crash", server: id }, [node])) add("crash", "Crash", id)
  if (hasProject11(node)) add("read", "Read", `from ${id}`)
  if (hasProject11(node) && role === "leader") add("members", "Members", `of ${id}`)
  if (canCompact) add("compact", "Compact", `${id}'s log`)
  return buttons
}

/** The additional actions that a server of a Raft behind `--program` offers. */
function choicesView(node: RaftNode, button: Button): Markup | false {
  if (!isProgramNode(node) || node.choices.length === 0) return false

  const choices = [...new Set(node.choices)].map((choice) => {
    const action: SceneAction = { type: "proposeExactly", server: node.id, command: choiceCommand(choice) }
    return button(action, choice, `on ${node.id}`)
  })

  return html`<details>
    <summary>Choices</summary>
    <div class="moves">${choices}</div>
  </details>`
}

/**
 * Returns the messages that can still be delivered, in the order in which a reader is likely to want them: by
 * descending term, and within a term the newest first.
 */
export function deliverableMessages({ inFlight, nodes }: ClusterState): readonly Message[] {
  const deliverable = inFlight.filter((message) => isPossible({ type: "deliver", message }, nodes))
  return deliverable.toReversed().toSorted((a, b) => b.term - a.term)
}

/**
 * Shows the buttons for the messages in flight to a server. There may be hundreds, so all but the suggested or most
 * relevant message are folded away.
 */
function inboxView({ id }: RaftNode, state: ClusterState, next: SceneAction | null, button: Button): Markup {
  const incoming = deliverableMessages(state).filter(({ to }) => to === id)
  const deliveries = incoming.map((message) => {
    const action = toMessageAction("deliver", message, state)
    return { message, action, isSuggested: isSameAction(action, next) }
  })

  deliveries.sort((a, b) => Number(b.isSuggested) - Number(a.isSuggested))
  const [likeliest, ...others] = deliveries.map(({ action, message }) => messageView(action, message, state, button))
  if (others.length === 0) return html`${likeliest}`

  // The likely message comes last, so that it has the same place above the actions whether or not there are others.
  return html`<details>
      <summary id="more-messages">${others.length} more for ${id}</summary>
      ${others}
    </details>
    ${likeliest}`
}

function messageView(action: MessageAction, message: Message, { nodes }: ClusterState, button: Button): Markup {
  const name = `${message.type} from ${message.from} to ${message.to}`
  const { text, fields } = paraphrase(message)
  const label = html`<b>Deliver “${text}”</b><small>${message.type} from ${message.from}, ${fields}</small>`
  const canDuplicate = isPossible({ type: "duplicate", message }, nodes)

  const deliver = button(action, label, `to ${message.to}`)
  const lose = button({ ...action, type: "drop" }, "Lose", name)
  const duplicate = canDuplicate && button({ ...action, type: "duplicate" }, "Twice", `deliver ${name} and keep a copy`)

  // `data-once` keeps these buttons from getting the focus back after a redraw. Once a message is gone, a button with
  // the same id stands for an older message.
  return html`<div class="message" data-once style="${termStyle(message.term)}">${deliver}${lose}${duplicate}</div>`
}
