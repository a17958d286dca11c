/** A level's buttons, during play and after a win. */
import { nodeIn, type GameState } from "../game-state.ts"
import { fewestMovesOf, type Level } from "../level.ts"
import { serversIn, type MoveType } from "../moves.ts"
import { offeredMoves } from "../offers.ts"
import { MoveButtons, SkipButton } from "./controls.tsx"
import { actingServerOf, type GameProps, type LevelProps, type LevelState } from "./level-state.ts"
import { ActionButton } from "./screen.tsx"
import { clickOrTap, isOnFrontPage } from "./surroundings.ts"
import { WinActions, WinTools } from "./win-view.tsx"

/** The types of move whose buttons fit into two rows. A level with any other type needs a third. */
const basicMoveTypes: readonly MoveType[] = [
  "elect",
  "write",
  "replicate",
  "restart",
  "timeout",
  "requestVote",
  "addServers",
]

const mostRowsIn = ({ moveTypes }: Level): number => (moveTypes.every((type) => basicMoveTypes.includes(type)) ? 2 : 3)

export function LevelControls({ state, game }: GameProps) {
  const undo = () => state.rewindTo(state.moves.length - 1)
  const canUndo = state.moves.length > 0

  // Undo is shown both during play and after a win, so that it never moves. The front page saves every word it can.
  return (
    <>
      <div class="actions" style={{ "--move-rows": mostRowsIn(state.level) }}>
        {state.isWon ? <WinActions state={state} /> : <PlayActions state={state} game={game} />}
      </div>
      <div class="tools">
        {(canUndo || !isOnFrontPage) && (
          <ActionButton id="undo" action={undo} isDisabled={!canUndo}>
            Undo
          </ActionButton>
        )}
        {state.isWon ? <WinTools state={state} game={game} /> : <PlayTools state={state} />}
      </div>
    </>
  )
}

function PlayActions({ state, game: { gameState } }: GameProps) {
  const { level, chosen, advice, claim, animator } = state
  if (claim === "choosing") return <Claims state={state} />

  // During an animation, the board shows an earlier state than `gameState`. If the chosen server's role is about to
  // change, its buttons are hidden, so that a server drawn as a candidate does not offer a leader's moves.
  const drawn = animator.frame?.gameState ?? gameState
  const isRoleChanging = chosen !== null && nodeIn(drawn, chosen).role !== nodeIn(gameState, chosen).role
  if (isRoleChanging) return <SkipButton animator={animator} />

  const moves = offeredMoves(gameState, level.moveTypes).filter(
    (move) => move.kind === "deliver" || serversIn(move)[0] === chosen,
  )
  const suggested = advice !== "thinking" && advice?.kind === "move" ? advice.move : state.guidedMove

  return (
    <>
      <MovesHeading chosen={chosen} />
      {(chosen === null || moves.length === 0) && <p class="prompt">{formatPrompt(state, gameState)}</p>}
      <MoveButtons moves={moves} gameState={gameState} suggested={suggested} onMove={(move) => state.move(move)} />
    </>
  )
}

function MovesHeading({ chosen }: { readonly chosen: string | null }) {
  if (chosen === null) return <h2 class="label">Your move</h2>

  return (
    <h2 class="label">
      Your move with {chosen} <small>{clickOrTap} a server to see its moves</small>
    </h2>
  )
}

/** What to say when no server is chosen, or the chosen one has no moves. */
function formatPrompt(state: LevelState, gameState: GameState): string {
  const { chosen } = state
  if (chosen === null) return `${clickOrTap} ${actingServerOf(state.guidedMove) ?? "a server"} to see what it can do.`
  if (nodeIn(gameState, chosen).role === "leader") return `${chosen} is a leader now. ${clickOrTap} another server.`
  return `${chosen} can do nothing until it is a member.`
}

function Claims({ state }: LevelProps) {
  return (
    <>
      <p>
        <b>Why can this Raft not be broken?</b> A wrong answer costs this level's star.
      </p>
      <div class="claims">
        {state.level.claims?.map(({ reason }, i) => (
          <ActionButton key={reason} id={`claim-${i}`} action={() => state.giveReason(i)}>
            {reason}
          </ActionButton>
        ))}
      </div>
    </>
  )
}

function PlayTools({ state }: LevelProps) {
  const { level, hints, moves, mayBeUnbreakable } = state
  const isChoosing = state.claim === "choosing"
  const hasMoreHints = hints.given < level.hints.length || level.solution === null

  const count = moves.length === 1 ? "1 move" : `${moves.length} moves`
  const score = mayBeUnbreakable ? count : `${count} · win in ${fewestMovesOf(level)} for a ★`

  return (
    <>
      {!isChoosing && (
        <ActionButton id="hint" action={() => state.hint()}>
          {hasMoreHints ? "Hint" : "Next move"}
        </ActionButton>
      )}
      {(mayBeUnbreakable || isChoosing) && (
        <ActionButton id="claim" action={() => state.showClaims(!isChoosing)}>
          {isChoosing ? "Back to the game" : "Can't be broken"}
        </ActionButton>
      )}
      {!isChoosing && <small>{score}</small>}
    </>
  )
}
