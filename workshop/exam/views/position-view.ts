/** Shows all that a student needs to know about a cluster. */
import type { Entry, RaftNode } from "../../../projects/03-planning/contract.ts"
import { formatList } from "../../lib/text/list.ts"
import { leadersIn } from "../../game/harm.ts"
import { nodeIn, writesIn, type Position } from "../../game/position.ts"
import { entryName, entryNames } from "../../raft/scenes/replies.ts"
import { entryView } from "../../web/log-view.ts"
import { html, type Markup } from "../../web/markup.ts"
import { entryAt } from "../../raft/scenes/replay.ts"
import { serverIds } from "../history.ts"

/** A column of the table: its heading, and a value for each server. */
type Column = readonly [string, readonly (string | number)[]]

export function logsView(logs: readonly (readonly Entry[])[], columns: readonly Column[] = []): Markup {
  const indexes = Array.from({ length: Math.max(...logs.map(({ length }) => length)) }, (_, i) => i + 1)
  const entryCell = (entry: Entry | undefined): Markup =>
    html`<td class="place">${entry && entryView(entry, false)}</td>`
  return html`<table class="servers">
    <tr>
      <td></td>
      ${columns.map(([heading]) => html`<th scope="col">${heading}</th>`)}
      ${indexes.map((index) => html`<th scope="col" class="place">${index === 1 ? "log: 1" : index}</th>`)}
    </tr>
    ${logs.map(
      (log, row) =>
        html`<tr>
          <th scope="row">${serverIds[row]}</th>
          ${columns.map(([, values]) => html`<td>${values[row]}</td>`)}
          ${
            log.length === 0
              ? html`<td class="soft" colspan="${indexes.length}">empty</td>`
              : indexes.map((index) => entryCell(log[index - 1]))
          }
        </tr>`,
    )}
  </table>`
}

export const positionView = ({ nodes }: Position): Markup =>
  logsView(
    nodes.map(({ log }) => log.entries),
    [
      ["role", nodes.map(({ role }) => role)],
      ["term", nodes.map(({ currentTerm }) => currentTerm)],
      ["voted for", nodes.map(({ votedFor }) => votedFor ?? "nobody")],
    ],
  )

/** What the table does not show, and a lost write depends on. */
export function describePast(position: Position): string {
  const saved = writesIn(position.saved.map(({ entry }) => entry))
  const promise = saved.length === 0 ? "Nothing has been saved yet." : `Saved so far: ${formatList(saved)}.`
  const leaders = leadersIn(position).map(describeConfirmed)
  return [
    promise,
    ...(leaders.length === 0 ? ["All servers have just restarted."] : leaders),
    describeHeld(position),
  ].join(" ")
}

function describeConfirmed({ id, matchIndex }: RaftNode): string {
  const confirmed = Object.entries(matchIndex).filter(([, index]) => index > 0)
  if (confirmed.length === 0) return `${id} has got no confirmation since its election.`
  const each = confirmed.map(([follower, index]) => `from ${follower}, up to entry ${index}`)
  return `Since its election, ${id} has got a confirmation only ${formatList(each)}.`
}

function describeHeld(position: Position): string {
  const { held } = position
  if (held?.type === "AppendEntriesResponse")
    return `A reply from ${held.from} to ${held.to} is on its way. It confirms ${held.to}'s log as it is in the picture.`
  if (held?.type !== "AppendEntries") return "No message is on its way."
  const previous = entryAt(nodeIn(position, held.from).log, held.prevLogIndex)
  const place = previous ? `after ${entryName(previous)}` : "at the start of the log"
  return `An earlier request from ${held.from} to ${held.to}, in term ${held.term}, is on its way. It says: “Put ${entryNames(held.entries)} ${place}.”`
}
