/** Puts a position on the board: the client, then the servers, then the message that is held back. */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { formatList } from "../lib/text/list.ts"
import { boardView, sideView, type ServerSelection } from "../web/board/board-view.ts"
import { rowOf, describeTally, describeVote, type Mark } from "../web/board/row.ts"
import { termStyle } from "../web/board/shapes.ts"
import { html, type Markup } from "../web/markup.ts"
import { formatMessageLabel, formatReadAnswer } from "./narration.ts"
import type { Position } from "./position.ts"

export interface PositionOptions {
  readonly selection?: ServerSelection | undefined
  readonly marks?: readonly Mark[]
  /** Whether to keep a row free for a held message, so that nothing moves when there is one. */
  readonly canHold: boolean
  /** In a level about votes, servers show whom they have voted for, and there is no client. */
  readonly showsVotes: boolean
}

export function positionView(
  position: Position,
  { selection, marks = [], canHold, showsVotes }: PositionOptions,
): Markup {
  const rows = position.nodes.map((node) => ({
    ...rowOf(node, position.nodes, marks),
    detail: describeTally(node) ?? describeMemberList(node, position) ?? (showsVotes ? describeVote(node) : undefined),
  }))

  return boardView(rows, {
    selection,
    above: showsVotes ? html`` : clientView(position, marks),
    below: canHold && networkView(position),
  })
}

function clientView({ saved, reads }: Position, marks: readonly Mark[]): Markup {
  const promised = saved.filter(({ byLeader }) => byLeader).map(({ entry }) => entry.command)
  const promise =
    promised.length === 0
      ? html`<span class="soft">has not been told “saved” yet</span>`
      : html`was told “saved” for <b>${formatList(promised)}</b>`

  const harm = marks.find(({ on }) => on === "client")?.words
  if (harm !== undefined) return sideView("client", "Client", html`${promise}, but <b>${harm}</b>`, { isHarmed: true })

  const answer = reads.findLast((read) => read.answer)?.answer
  const lastRead = answer && html`, and its last read got <b>${formatReadAnswer(answer)}</b>`
  return sideView("client", "Client", html`${promise}${lastRead}`)
}

const hasConfigurationEntry = ({ log }: RaftNode): boolean =>
  log.entries.some(({ command }) => command !== null && typeof command === "object")

/** Which list of members a server uses, once there is more than one. */
function describeMemberList({ id, voters, oldVoters }: RaftNode, { nodes }: Position): string | undefined {
  const membersCanChange = nodes.some((node) => node.voters.length !== nodes.length || hasConfigurationEntry(node))
  if (!membersCanChange || !voters.includes(id)) return undefined
  return oldVoters.length > 0 ? "both lists" : `the list of ${voters.length}`
}

function networkView(position: Position): Markup {
  const { held } = position
  if (!held) return sideView("network", "Held back", html`<span class="soft">no message</span>`)

  const message = html`<b class="message" style="${termStyle(held.term)}">${formatMessageLabel(held, position)}</b>`
  return sideView("network", "Held back", html`${message} ${held.from} → ${held.to}, term ${held.term}`)
}
