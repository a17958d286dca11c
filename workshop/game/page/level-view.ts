/** Draws a level while it is being played. `win-view.ts` takes over when it is won. */
import { html, joinWithSpaces, type Markup } from "../../web/markup.ts"
import type { Game } from "../game.ts"
import { fewestMovesOf, type SafetyClaim, type Level } from "../level.ts"
import { levels, numberOf } from "../levels/index.ts"
import { parseMoves, serversIn } from "../moves.ts"
import type { MoveHint } from "../next-move.ts"
import { offeredMoves } from "../offers.ts"
import { nodeIn, type GameState } from "../game-state.ts"
import { gameStateView, type GameStateViewOptions } from "../game-state-view.ts"
import { moveButtonsView, skipView, toolsView } from "./controls.ts"
import { actingServerOf, type LevelState } from "./level-state.ts"
import { loadProgress } from "./progress.ts"
import { headView, type View } from "./screen.ts"
import { messagesView, sentencesView, narrationView } from "./animator.ts"
import { winView } from "./win-view.ts"
import { richText } from "./words.ts"

export function levelView(state: LevelState): View {
  const { level, game, animator, chosen, isWon } = state
  const head = headView(level.title, `Level ${numberOf(level)} of ${levels.length}`)
  if (!game) return { head }

  const suggested = animator.frame ? null : actingServerOf(state.guidedMove)
  const options: GameStateViewOptions = {
    selection: isWon ? undefined : { chosen, suggested },
    flight: animator.frame?.flight,
    showsVotes: level.moveTypes.includes("requestVote"),
  }

  const view = {
    head,
    brief: briefView(level),
    board: gameStateView(animator.frame?.gameState ?? game.gameState, options),
    narration: animator.frame ? sentencesView(animator.frame.sentences) : textView(state, game),
    rest: detailsView(state, game),
  }
  return isWon ? { ...view, ...winView(state, game, options) } : { ...view, controls: controlBarView(state, game) }
}

/**
 * Whether to offer the button "Can't be broken". Several levels have `claims`, and exactly one of them is unbreakable.
 * Once the player has won that level, the others no longer offer the button.
 */
function mayBeUnbreakable(level: Level): boolean {
  if (level.claims === undefined) return false

  const unbreakable = levels.find(({ solution }) => solution === null)
  const hasFoundUnbreakable = loadProgress().won.includes(unbreakable?.id ?? "")
  return level === unbreakable || !hasFoundUnbreakable
}

function describeUnbreakableLevel(): string {
  const numbers = levels.filter(({ claims }) => claims !== undefined).map(numberOf)
  return `One of the levels ${numbers[0] ?? ""} to ${numbers.at(-1) ?? ""} cannot be broken at all. You win it by saying why.`
}

const briefView = ({ flaw, task }: Level): Markup =>
  html`<dl>
    <dt>Flaw</dt>
    <dd>${flaw}</dd>
    <dt>Goal</dt>
    <dd>${richText(task)}</dd>
  </dl>`

/** The text before the first move. It is below the board, so that the board stays in place when the text goes. */
function openingView({ level, challenge }: LevelState): Markup {
  const paragraphs: Markup[] = []
  if (challenge) {
    // A number of moves would give away that the level can be broken.
    const moves = level.claims ? "" : ` in ${parseMoves(challenge.moves).length} moves`
    paragraphs.push(html`<p class="banner"><b>A challenge:</b> somebody has won this level${moves}. Can you?</p>`)
  }

  if (level.introduction !== undefined) paragraphs.push(html`<p>${richText(level.introduction)}</p>`)
  if (mayBeUnbreakable(level)) paragraphs.push(html`<p>${describeUnbreakableLevel()}</p>`)

  const { hasSeenGuide, won } = loadProgress()
  const isNewPlayer = !hasSeenGuide && won.length < 2
  if (isNewPlayer) {
    paragraphs.push(html`<p class="welcome">New to Raft? <a href="#guide">See how it works, in six moves.</a></p>`)
  }
  return joinWithSpaces(paragraphs)
}

/** What the player has asked for last: a hint, the reply to a claim, or the narration of a move. */
function textView(state: LevelState, { narrations, refused }: Game): Markup {
  const { level, hints, advice, claim } = state
  if (claim === "choosing") return html``

  const wrong = typeof claim === "number" ? level.claims?.[claim] : undefined
  if (wrong) {
    return html`<p class="failure">That is not right, and it costs this level's star.</p>
      <p class="soft">You said: “${wrong.reason}”</p>
      <p>${wrong.reply}</p>`
  }

  if (advice) return adviceView(advice)
  if (hints.isOpen) return hintsView(state)

  const narration = refused ?? narrations.at(-1)
  return narration ? narrationView(narration) : openingView(state)
}

function adviceView(advice: MoveHint | "thinking"): Markup {
  if (advice === "thinking") return html`<p class="hint">Looking for a way …</p>`

  if (advice.kind === "move") {
    const outlook = advice.left === 1 ? "It wins." : `You can win in ${advice.left} moves from here.`
    return html`<p class="hint"><b>Next move:</b> ${advice.move}. ${outlook}</p>`
  }

  const label = advice.keep === 0 ? "Start over" : `Go back to move ${advice.keep}`
  return html`<p class="hint">
    I see no short way from here.
    <button id="go-back" class="next" data-do="go-back">${label}</button>
  </p>`
}

/** The hints given so far. The first one is left out once there are others. */
function hintsView({ level, hints, moves }: LevelState): Markup {
  const given = level.hints.slice(0, hints.given)
  const paragraphs = given.map((hint, i) => html`<p class="hint"><b>Hint ${i + 1}:</b> ${hint}</p>`)
  const shown = paragraphs.length > 1 ? paragraphs.slice(1) : paragraphs
  if (moves.length === 0) return html`${shown}`

  // Unlike "Next move", these hints take no account of the moves already made.
  return html`${shown}
    <p class="soft">
      These hints are one plan, from the start of the level. <button id="from-start" data-do="again">Start over</button>
    </p>`
}

function controlBarView(state: LevelState, { gameState, narrations }: Game): Markup {
  const { level, chosen, advice, claim } = state
  if (claim === "choosing") return html`${claimsView(level.claims ?? [])}${toolsView(narrations.length, backView)}`

  const moves = offeredMoves(gameState, level.moveTypes).filter(
    (move) => move.kind === "deliver" || serversIn(move)[0] === chosen,
  )
  const suggested = advice !== "thinking" && advice?.kind === "move" ? advice.move : state.guidedMove

  // During an animation, the board shows an earlier state than `gameState`. If the chosen server's role is about to
  // change, its buttons are hidden, so that a server drawn as a candidate does not offer a leader's moves.
  const drawn = state.animator.frame?.gameState ?? gameState
  const isRoleChanging = chosen !== null && nodeIn(drawn, chosen).role !== nodeIn(gameState, chosen).role
  if (isRoleChanging) return html`${skipView}${toolsView(narrations.length, levelToolsView(state))}`

  const prompt =
    (chosen === null || moves.length === 0) && html`<p class="prompt">${formatPrompt(state, gameState)}</p>`
  const controls = moveButtonsView(moves, gameState, suggested)
  const tools = toolsView(narrations.length, levelToolsView(state))
  return html`${prompt}${controls}${tools}`
}

/** What to say when no server is chosen, or the chosen one has no moves. */
function formatPrompt(state: LevelState, gameState: GameState): string {
  const { chosen } = state
  if (chosen === null) return `Tap ${actingServerOf(state.guidedMove) ?? "a server"} to see what it can do.`
  if (nodeIn(gameState, chosen).role === "leader") return `${chosen} is a leader now. Tap another server.`
  return `${chosen} can do nothing until it is a member.`
}

function levelToolsView({ level, hints, moves }: LevelState): Markup {
  const hasMoreHints = hints.given < level.hints.length || level.solution === null
  const hint = html`<button id="hint" data-do="hint">${hasMoreHints ? "Hint" : "Next move"}</button>`
  const count = moves.length === 1 ? "1 move" : `${moves.length} moves`

  if (mayBeUnbreakable(level)) {
    return html`${hint} <button id="claim" data-do="claim">Can't be broken</button> <small>${count}</small>`
  }
  return html`${hint} <small>${count} · win in ${fewestMovesOf(level)} for a ★</small>`
}

const backView = html`<button id="claim" data-do="no-claim">Back to the game</button>`

function claimsView(claims: readonly SafetyClaim[]): Markup {
  const buttons = claims.map(({ reason }, i) => html`<button id="claim-${i}" data-claim="${i}">${reason}</button>`)
  return html`<p><b>Why can this Raft not be broken?</b> A wrong answer costs this level's star.</p>
    <div class="claims">${buttons}</div>`
}

function detailsView(
  { level, hints, labLink, replay, challenge, isWon, isOwn }: LevelState,
  { narrations, refused }: Game,
): Markup {
  const showsTheirWin = isWon && !isOwn
  const reveal =
    challenge && !showsTheirWin && html`<p><button id="reveal" data-do="reveal">Show their solution</button></p>`
  const narration = replay?.trial?.narrations[replay.at] ?? refused ?? narrations.at(-1)
  if (!narration) return html`${reveal}`

  const moves = narrations.map(({ move }) => html`<li>${move}</li>`)
  const winningNarration = isWon && !replay && narrationView(narration)
  const texts = level.hints.slice(0, hints.given)
  if (level.introduction !== undefined) texts.unshift(level.introduction)
  const reminders = texts.map((text) => html`<p>${richText(text)}</p>`)

  return html`${reveal}
    <details ${showsTheirWin && "open"}>
      <summary>All moves, messages and notes</summary>
      <ol>
        ${moves}
      </ol>
      ${winningNarration}${messagesView(narration)}${reminders}
      <div class="tools">
        <button id="again" data-do="again">Start over</button>
        <a class="button" id="lab" href="${labLink}">Open in the lab</a>
      </div>
      <p class="soft">The lab shows the same game one message at a time, with the names that programmers use.</p>
    </details>`
}
