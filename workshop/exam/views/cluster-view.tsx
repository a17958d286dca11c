/**
 * Draws and describes the cluster in an exam question: the servers' logs and states, what is committed, and any message
 * in flight.
 */
import type { Entry, RaftNode } from "../../../projects/03-planning/contract.ts"
import { formatList } from "../../lib/text/list.ts"
import { leadersIn } from "../../game/harm.ts"
import { nodeIn, writesIn, type GameState } from "../../game/game-state.ts"
import { entryName, entryNames } from "../../raft/scenes/replies.ts"
import { Board } from "../../web/board/board.tsx"
import { columnsFor, labelX, logX } from "../../web/board/draw-row.ts"
import { shownEntry, describeVote, type Row } from "../../web/board/row.ts"
import { entryAt } from "../../raft/scenes/replay.ts"
import { serverIds } from "../history.ts"

const minColumns = 4

interface LogsProps {
  readonly logs: readonly (readonly Entry[])[]
  /** What to show beside each log. */
  readonly states?: readonly Omit<Row, "id">[]
}

/** Draws the logs. No entry is shown as committed: what is safe is for the student to work out. */
export function Logs({ logs, states = [] }: LogsProps) {
  const rows = logs.map((log, i) => ({
    ...states[i],
    id: serverIds[i] ?? "",
    log: { base: 0, entries: log.map(shownEntry), commitIndex: 0 },
  }))

  const room = Math.max(minColumns, ...logs.map(({ length }) => length))
  // Without roles and terms to show, the logs move left into that space.
  const left = states.length === 0 ? labelX + 4 : logX
  return <Board rows={rows} columns={columnsFor(rows, { room, left })} />
}

export function StartingPosition({ nodes }: Pick<GameState, "nodes">) {
  const logs = nodes.map(({ log }) => log.entries)
  const states = nodes.map((node) => ({ role: node.role, term: node.currentTerm, detail: describeVote(node) }))
  return <Logs logs={logs} states={states} />
}

/**
 * Describes the facts that the picture does not show, but that a student needs to lose a write: what is committed, what
 * each leader has had confirmed, and which message is in flight.
 */
export function describeUndrawnFacts(gameState: GameState): string {
  const saved = writesIn(gameState.saved.map(({ entry }) => entry))
  const aboutSaved = saved.length === 0 ? "Nothing has been saved yet." : `Saved so far: ${formatList(saved)}.`

  const leaders = leadersIn(gameState).map(describeConfirmed)
  if (leaders.length === 0) leaders.push("All servers have just restarted.")

  return [aboutSaved, ...leaders, describeHeld(gameState)].join(" ")
}

function describeConfirmed({ id, matchIndex }: RaftNode): string {
  const confirmed = Object.entries(matchIndex).filter(([, index]) => index > 0)
  if (confirmed.length === 0) return `${id} has got no confirmation since its election.`

  const confirmations = confirmed.map(([follower, index]) => `from ${follower}, up to entry ${index}`)
  return `Since its election, ${id} has got a confirmation only ${formatList(confirmations)}.`
}

function describeHeld(gameState: GameState): string {
  const { held } = gameState
  if (held?.type === "AppendEntriesResponse") {
    return `A reply from ${held.from} to ${held.to} is on its way. It confirms ${held.to}'s log as it is in the picture.`
  }
  if (held?.type !== "AppendEntries") return "No message is on its way."

  const previous = entryAt(nodeIn(gameState, held.from).log, held.prevLogIndex)
  const location = previous ? `after ${entryName(previous)}` : "at the start of the log"
  return `An earlier request from ${held.from} to ${held.to}, in term ${held.term}, is on its way. It says: “Put ${entryNames(held.entries)} ${location}.”`
}
