/** Draws a position: the client, then a row for each server, then the message that is held back. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { formatList } from "../../lib/text/list.ts"
import { termColour } from "../../web/drawing.ts"
import { entryView } from "../../web/log-view.ts"
import { html, type Markup } from "../../web/markup.ts"
import { formatMessage } from "../narration.ts"
import type { Position } from "../position.ts"

export interface BoardOptions {
  /** Whether the servers can be chosen, which one is, and which one the player is told to choose. */
  readonly isActive: boolean
  readonly chosen?: string | null
  readonly suggested?: string | null
  /** The servers that a harm is about. */
  readonly marked?: readonly string[]
  /** Whether to keep a row free for a held message, so that nothing moves when there is one. */
  readonly canHold: boolean
  /** In a level about votes, servers show whom they have voted for, and there is no client. */
  readonly showsVotes: boolean
}

/** A phone has room for this many entries of full width. */
const wideEntries = 4

export function boardView(position: Position, options: BoardOptions): Markup {
  const isNarrow = position.nodes.some(({ log }) => log.entries.length > wideEntries)
  return html`${!options.showsVotes && clientView(position)}${position.nodes.map((node) => serverView(node, position, isNarrow, options))}${options.canHold && networkView(position)}`
}

function clientView({ saved, reads }: Position): Markup {
  const told = saved.filter(({ byLeader }) => byLeader).map(({ entry }) => entry.command)
  const answer = reads.findLast((read) => read.answer)?.answer
  return html`<div class="row side">
    <span class="place" data-place="client">Client</span>
    <span>
      ${told.length === 0 ? html`<span class="soft">has not been told “saved” yet</span>` : html`was told “saved” for <b>${formatList(told)}</b>`}${answer && html`, and its last read got <b>${answer.length === 0 ? "an empty list" : formatList(answer)}</b>`}
    </span>
  </div>`
}

function serverView(node: RaftNode, position: Position, isNarrow: boolean, options: BoardOptions): Markup {
  const { id, role, currentTerm, log, commitIndex } = node
  const { isActive, chosen, suggested, marked = [] } = options
  const entries = log.entries.map((entry, i) => entryView(entry, i < commitIndex, { isNarrow }))
  const isReplaced =
    role === "leader" && position.nodes.some((each) => each.role === "leader" && each.currentTerm > currentTerm)
  const classes = [
    "row server",
    role,
    isReplaced && "replaced",
    marked.includes(id) && "marked",
    suggested === id && chosen !== id && "suggested",
  ]
  const content = html`<span class="place" data-place="${id}">${role === "leader" && crown}${id}</span>
    <span class="state">
      <span class="role">${isReplaced ? "old leader" : roleOf(node, position)}</span>
      <span class="term">term ${currentTerm}</span>
      <small>${detailOf(node, position, options)}</small>
    </span>
    <span class="log">${entries.length > 0 ? entries : html`<small>empty log</small>`}</span>`
  const attributes = html`class="${classes.filter(Boolean).join(" ")}" style="--c:var(--${termColour(currentTerm)})"`
  return isActive
    ? html`<button id="server-${id}" ${attributes} data-server="${id}" aria-pressed="${String(chosen === id)}">
        ${content}
      </button>`
    : html`<div ${attributes}>${content}</div>`
}

/** Drawn, since a font may lack the character or show it as an emoji. */
const crown = html`<svg class="crown" viewBox="0 0 20 12" aria-hidden="true">
  <path d="M2 12 0 2l6 4 4-6 4 6 6-4-2 10z" />
</svg>`

function roleOf({ id, role, voters }: RaftNode, { nodes }: Position): string {
  if (voters.includes(id)) return role
  return nodes.some((each) => each.role === "leader" && id in each.nextIndex) ? "joining" : "not a member"
}

function detailOf(node: RaftNode, { nodes }: Position, { showsVotes }: BoardOptions): string {
  const { id, role, votedFor, votesGranted, voters, oldVoters } = node
  if (role === "candidate") return `votes: ${votesGranted.length} of ${voters.length}`
  const hasChanges = nodes.some(
    (each) =>
      each.voters.length !== nodes.length ||
      each.log.entries.some(({ command }) => command !== null && typeof command === "object"),
  )
  if (hasChanges && voters.includes(id))
    return oldVoters.length > 0 ? "has both lists" : `has the list of ${voters.length}`
  if (!showsVotes) return ""
  return votedFor === null ? "no vote given" : `voted for ${votedFor === id ? "itself" : votedFor}`
}

function networkView(position: Position): Markup {
  const { held } = position
  return html`<div class="row side">
    <span class="place" data-place="network">Held back</span>
    ${
      held
        ? html`<span
            ><b class="held" style="--c:var(--${termColour(held.term)})">“${formatMessage(held, position)}”</b> from
            ${held.from} to ${held.to}, term ${held.term}</span
          >`
        : html`<span class="soft">no message</span>`
    }
  </div>`
}
