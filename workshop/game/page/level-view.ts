/** Draws a level while it is being played. `win-view.ts` takes over when it is won. */
import { html, type Markup } from "../../web/markup.ts"
import type { Game } from "../game.ts"
import { parOf, type Claim, type Level } from "../level.ts"
import { levels, numberOf } from "../levels/index.ts"
import { parseMoves, serversIn } from "../moves.ts"
import { offeredMoves } from "../offers.ts"
import { nodeIn } from "../position.ts"
import { positionView, type PositionOptions } from "../position-view.ts"
import { controlsView, toolsView } from "./controls.ts"
import { serverOf, type LevelState } from "./level-state.ts"
import { progress } from "./progress.ts"
import { headView, type View } from "./screen.ts"
import { messagesView, sentencesView, storyView } from "./stage.ts"
import { winView } from "./win-view.ts"
import { richText } from "./words.ts"

export function levelView(state: LevelState): View {
  const { level, game, stage, chosen, isWon } = state
  const head = headView(level.title, `Level ${numberOf(level)} of ${levels.length}`)
  if (!game) return { head }
  const options: PositionOptions = {
    choice: isWon ? undefined : { chosen, suggested: stage.now ? null : serverOf(state.lead) },
    canHold: level.tools.some((tool) => tool.includes("hold")),
    showsVotes: level.tools.includes("ask"),
  }
  const view = {
    head,
    brief: briefView(level),
    board: positionView(stage.now?.position ?? game.position, options),
    story: stage.now ? sentencesView(stage.now.sentences) : textView(state, game),
    rest: restView(state, game),
  }
  return isWon ? { ...view, ...winView(state, game, options) } : { ...view, dock: dockView(state, game) }
}

/** Whether the player cannot yet know if this level can be broken. */
function isInDoubt(level: Level): boolean {
  const safe = levels.find(({ solution }) => solution === null)
  return level.claims !== undefined && (level === safe || !progress().won.includes(safe?.id ?? ""))
}

function describeDoubt(): string {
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

/** What is said before the first move. It is below the board, so that the board stays in place when it goes. */
function openingView({ level, challenge }: LevelState): Markup {
  const { hasSeenGuide, won } = progress()
  // Would tell that it can be broken.
  const moves = level.claims ? "" : ` in ${parseMoves(challenge?.moves ?? "").length} moves`
  return html`${challenge && html`<p class="banner"><b>A challenge:</b> somebody has won this level${moves}. Can you?</p>`}
  ${level.news !== undefined && html`<p>${richText(level.news)}</p>`}
  ${isInDoubt(level) && html`<p>${describeDoubt()}</p>`}
  ${!hasSeenGuide && won.length < 2 && html`<p class="welcome">New to Raft? <a href="#guide">See how it works, in six moves.</a></p>`}`
}

/** What the player has asked for last: a hint, the reply to a claim, or the story of a move. */
function textView(state: LevelState, { stories, refused }: Game): Markup {
  const { level, hints, advice, claim } = state
  if (claim === "choosing") return html``
  const wrong = typeof claim === "number" ? level.claims?.[claim] : undefined
  if (wrong) {
    return html`<p class="failure">That is not right, and it costs this level's star.</p>
      <p class="soft">You said: “${wrong.reason}”</p>
      <p>${wrong.reply}</p>`
  }
  if (advice === "thinking") return html`<p class="hint">Looking for a way …</p>`
  if (advice?.kind === "move") {
    return html`<p class="hint">
      <b>Next move:</b> ${advice.move}.
      ${advice.left === 1 ? "It wins." : `You can win in ${advice.left} moves from here.`}
    </p>`
  }
  if (advice?.kind === "undo") {
    return html`<p class="hint">
      I see no short way from here.
      <button id="go-back" class="next" data-do="go-back">
        ${advice.keep === 0 ? "Start over" : `Go back to move ${advice.keep}`}
      </button>
    </p>`
  }
  // These hints continue each other, and know nothing of the position. "Next move" does.
  const fromStart =
    stories.length > 0 &&
    html`<p class="soft">
      These hints are one plan, from the start of the level. <button id="from-start" data-do="again">Start over</button>
    </p>`
  if (hints.isOpen) {
    return html`${level.hints.slice(Math.min(1, hints.given - 1), hints.given).map((hint) => html`<p class="hint"><b>Hint ${level.hints.indexOf(hint) + 1}:</b> ${hint}</p>`)}${fromStart}`
  }
  const story = refused ?? stories.at(-1)
  return story ? storyView(story) : openingView(state)
}

function dockView(state: LevelState, { position, stories }: Game): Markup {
  const { level, chosen, advice, hints, claim } = state
  if (claim === "choosing") return html`${claimsView(level.claims ?? [])}${toolsView(stories.length, backView)}`
  const moves = offeredMoves(position, level.tools).filter(
    (move) => move.kind === "deliver" || serversIn(move)[0] === chosen,
  )
  const suggested = typeof advice === "object" && advice?.kind === "move" ? advice.move : state.lead

  const prompt =
    chosen === null
      ? `Tap ${serverOf(state.lead) ?? "a server"} to see what it can do.`
      : moves.length > 0
        ? ""
        : describeIdle(chosen, position)
  const hasMoreHints = hints.given < level.hints.length || level.solution === null
  const count = `${stories.length} ${stories.length === 1 ? "move" : "moves"}`
  const tools = html`<button id="hint" data-do="hint">${hasMoreHints ? "Hint" : "Next move"}</button>
    ${isInDoubt(level) && html`<button id="claim" data-do="claim">Can't be broken</button>`}
    <small>${isInDoubt(level) ? count : `${count} · win in ${parOf(level) ?? ""} for a ★`}</small>`
  return html`${prompt !== "" && html`<p class="prompt">${prompt}</p>`}${controlsView(moves, position, suggested)}${toolsView(stories.length, tools)}`
}

const describeIdle = (id: string, position: Game["position"]): string =>
  nodeIn(position, id).role === "leader"
    ? `${id} already leads. Tap another server.`
    : `${id} can do nothing until it is a member.`

const backView = html`<button id="claim" data-do="no-claim">Back to the game</button>`

const claimsView = (claims: readonly Claim[]): Markup =>
  html`<p><b>Why can this Raft not be broken?</b> A wrong answer costs this level's star.</p>
    <div class="claims">
      ${claims.map(({ reason }, i) => html`<button id="claim-${i}" data-claim="${i}">${reason}</button>`)}
    </div>`

function restView(
  { level, hints, labLink, replay, challenge, isWon, isOwn }: LevelState,
  { stories, refused }: Game,
): Markup {
  const reveal =
    challenge && !(isWon && !isOwn) && html`<p><button id="reveal" data-do="reveal">Show their solution</button></p>`
  const story = replay?.trial?.stories[replay.at] ?? refused ?? stories.at(-1)
  if (!story) return html`${reveal}`
  const reminders = [level.news ?? [], level.hints.slice(0, hints.given)].flat()
  return html`${reveal}
    <details ${isWon && !isOwn && "open"}>
      <summary>All moves, messages and notes</summary>
      <ol>
        ${stories.map(({ move }) => html`<li>${move}</li>`)}
      </ol>
      ${isWon && !replay && storyView(story)}${messagesView(story)}${reminders.map((text) => html`<p>${richText(text)}</p>`)}
      <div class="tools">
        <button id="again" data-do="again">Start over</button>
        <a class="button" id="lab" href="${labLink}">Open in the lab</a>
      </div>
      <p class="soft">The lab shows the same game one message at a time, with the names that programmers use.</p>
    </details>`
}
