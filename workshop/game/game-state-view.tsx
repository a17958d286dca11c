/** Puts a game state on the board: the client, the servers, and the messages between them. */
import type { Message, RaftNode } from "../../projects/03-planning/contract.ts"
import { formatList } from "../lib/text/list.ts"
import { Board, TextRow, type ServerSelection } from "../web/board/board.tsx"
import { columnsFor } from "../web/board/draw-row.ts"
import { rowOf, describeTally, describeVote, type Highlight } from "../web/board/row.ts"
import { shownMessage, type ShownMessage } from "../web/board/message.ts"
import { formatMessageLabel, formatReadAnswer } from "./sentences.ts"
import type { GameState } from "./game-state.ts"
import type { MessageInFlight } from "./narration.ts"

interface GameBoardProps {
  readonly gameState: GameState
  readonly selection?: ServerSelection | undefined
  readonly highlights?: readonly Highlight[] | undefined
  /** The message that is travelling just now. */
  readonly flight?: MessageInFlight | null | undefined
  /** Whether to keep room for messages. Default: yes. */
  readonly hasGutters?: boolean
  /** How many entries of full width a row has room for. Default: four. */
  readonly room?: number | undefined
  /**
   * Whether each server shows whom it has voted for. The client's line is then left out. Levels about elections use
   * this.
   */
  readonly showsVotes: boolean
}

export function GameBoard({
  gameState,
  selection,
  highlights = [],
  flight = null,
  hasGutters = true,
  room = 4,
  showsVotes,
}: GameBoardProps) {
  const rows = gameState.nodes.map((node) => ({
    ...rowOf(node, gameState.nodes, highlights),
    detail: describeTally(node) ?? describeMemberList(node, gameState) ?? (showsVotes ? describeVote(node) : undefined),
  }))

  return (
    <Board
      rows={rows}
      columns={columnsFor(rows, { room })}
      selection={selection}
      above={!showsVotes && <Client gameState={gameState} highlights={highlights} />}
      messages={hasGutters ? messagesOnBoard(gameState, flight) : undefined}
    />
  )
}

function Client({
  gameState,
  highlights,
}: {
  readonly gameState: GameState
  readonly highlights: readonly Highlight[]
}) {
  const promised = gameState.saved.filter(({ byLeader }) => byLeader).map(({ entry }) => entry.command)
  const promise =
    promised.length === 0 ? (
      <span class="soft">has not been told “saved” yet</span>
    ) : (
      <>
        was told “saved” for <b>{formatList(promised)}</b>
      </>
    )

  const harm = highlights.find(({ target }) => target === "client")?.label
  if (harm !== undefined) {
    return (
      <TextRow name="Client" hasViolation>
        {promise}, but <b>{harm}</b>
      </TextRow>
    )
  }

  const answer = gameState.reads.findLast((read) => read.answer)?.answer
  return (
    <TextRow name="Client">
      {promise}
      {answer && (
        <>
          , and its last read got <b>{formatReadAnswer(answer)}</b>
        </>
      )}
    </TextRow>
  )
}

const hasConfigurationEntry = ({ log }: RaftNode): boolean =>
  log.entries.some(({ command }) => command !== null && typeof command === "object")

/** Says which configuration a server uses, in a game in which the membership can change. */
function describeMemberList({ id, voters, oldVoters }: RaftNode, { nodes }: GameState): string | undefined {
  const membersCanChange = nodes.some((node) => node.voters.length !== nodes.length || hasConfigurationEntry(node))
  if (!membersCanChange || !voters.includes(id)) return undefined
  return oldVoters.length > 0 ? "both lists" : `the list of ${voters.length}`
}

function messagesOnBoard(gameState: GameState, flight: MessageInFlight | null): readonly ShownMessage[] {
  const messages: ShownMessage[] = []
  if (flight) {
    const { from, to, words, message } = flight
    const shown = message ? inGameWords(message, words) : { from, to, words: [words] }
    messages.push(to === "network" ? { ...shown, detail: "held back" } : { ...shown, motion: "travels" })
  }

  const { held } = gameState
  const isFlightHeld = flight?.from === "network" || flight?.to === "network"
  if (held && !isFlightHeld) {
    messages.push({ ...inGameWords(held, formatMessageLabel(held, gameState)), detail: "held back" })
  }
  return messages
}

/**
 * Prepares a message for the game's board, which is simpler than the book's. It has `words` as its only text, and shows
 * entries only if it carries some, without `prevLogTerm`.
 */
function inGameWords(message: Message, words: string): ShownMessage {
  const { carries, ...shown } = shownMessage(message)
  const hasEntries = carries !== undefined && carries.entries.length > 0
  return { ...shown, words: [words], carries: hasEntries ? { ...carries, prevTerm: undefined } : undefined }
}
