/** The buttons below a level's board, during play and after a win. */
import { nodeIn, type GameState } from "../game-state.ts"
import { fewestMovesOf } from "../level.ts"
import { serversIn } from "../moves.ts"
import { offeredMoves } from "../offers.ts"
import { MoveButtons, SkipButton } from "./controls.tsx"
import { actingServerOf, type GameProps, type LevelProps, type LevelState } from "./level-state.ts"
import { ActionButton } from "./screen.tsx"
import { WinActions, WinTools } from "./win-view.tsx"

export function LevelControls({ state, game }: GameProps) {
  const undo = () => state.rewindTo(state.moves.length - 1)

  // Undo is shown both during play and after a win, so that it never moves.
  return (
    <>
      {state.isWon ? <WinActions state={state} /> : <PlayActions state={state} game={game} />}
      <div class="tools">
        <ActionButton id="undo" action={undo} isDisabled={state.moves.length === 0}>
          Undo
        </ActionButton>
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
      {(chosen === null || moves.length === 0) && <p class="prompt">{formatPrompt(state, gameState)}</p>}
      <MoveButtons moves={moves} gameState={gameState} suggested={suggested} onMove={(move) => state.move(move)} />
    </>
  )
}

/** What to say when no server is chosen, or the chosen one has no moves. */
function formatPrompt(state: LevelState, gameState: GameState): string {
  const { chosen } = state
  if (chosen === null) return `Tap ${actingServerOf(state.guidedMove) ?? "a server"} to see what it can do.`
  if (nodeIn(gameState, chosen).role === "leader") return `${chosen} is a leader now. Tap another server.`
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
