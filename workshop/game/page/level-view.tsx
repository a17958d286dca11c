/** Draws a level. Its buttons are in `level-controls.tsx`, and the texts that follow a win in `win-view.tsx`. */
import { countGutters } from "../../web/board/traffic.ts"
import { GameBoard } from "../game-state-view.tsx"
import type { Level } from "../level.ts"
import { levels, numberOf } from "../levels/index.ts"
import { parseMoves } from "../moves.ts"
import { sentencesIn, type Sentence } from "../narration.ts"
import type { MoveHint } from "../next-move.ts"
import { LevelControls } from "./level-controls.tsx"
import { actingServerOf, type GameProps, type LevelProps } from "./level-state.ts"
import { MessageList, NarrationText, Sentences } from "./narration-view.tsx"
import { loadProgress } from "./progress.ts"
import { ActionButton, GameFrame, useAct } from "./screen.tsx"
import { isOnFrontPage } from "./surroundings.ts"
import { ReplayBanner, WinText } from "./win-view.tsx"
import { RichText } from "./words.tsx"

export function LevelView({ state }: LevelProps) {
  const { level, game, replay } = state
  const heading = headingOf(level)
  if (!game) return <GameFrame {...heading} />

  return (
    <GameFrame
      {...heading}
      brief={replay ? <ReplayBanner replay={replay} /> : <Brief state={state} />}
      board={<LevelBoard state={state} game={game} />}
      rows={level.servers + countGutters(level.servers)}
      controls={<LevelControls state={state} game={game} />}
      narration={<LevelText state={state} game={game} />}
    >
      <RevealButton state={state} />
      <Details state={state} game={game} />
    </GameFrame>
  )
}

/** The front page has no room for the brief, so its title is the goal's first words, which are between stars. */
function headingOf(level: Level): { readonly above: string; readonly title: string } {
  if (!isOnFrontPage) return { above: `Level ${numberOf(level)} of ${levels.length}`, title: level.title }

  const [, goal = level.title] = /^\*(.+?)[:,]?\*/.exec(level.task) ?? []
  return { above: "Play: you are the network", title: goal }
}

function Brief({ state: { level } }: LevelProps) {
  return (
    <dl>
      <dt>Flaw</dt>
      <dd>{level.flaw}</dd>
      <dt>Goal</dt>
      <dd>
        <RichText text={level.task} />
      </dd>
    </dl>
  )
}

/**
 * How many entries a row has room for on the front page. Its frame limits the board's height, so the rows get shorter
 * or longer with its width, and their labels keep their size.
 */
const roomOnFrontPage = (): number => (innerWidth < 460 ? 3.25 : 5)

function LevelBoard({ state, game }: GameProps) {
  const act = useAct()
  const { level, animator, replay, chosen, isWon } = state
  const { frame } = animator
  const layout = {
    showsVotes: level.moveTypes.includes("requestVote"),
    room: isOnFrontPage ? roomOnFrontPage() : undefined,
  }

  const suggested = frame ? null : actingServerOf(state.guidedMove)
  const onChoose = (id: string): void => act(() => state.choose(id))
  const selection = isWon ? undefined : { chosen, suggested, onChoose }
  if (frame) {
    return <GameBoard gameState={frame.gameState} flight={frame.flight} selection={selection} {...layout} />
  }

  if (replay) {
    const { trial, at } = replay
    const gameState = trial?.narrations[at]?.after ?? game.gameState
    const highlights = trial?.broken?.at === at ? trial.broken.highlights : []
    return <GameBoard gameState={gameState} highlights={highlights} {...layout} />
  }

  return <GameBoard gameState={game.gameState} highlights={game.harm?.highlights} selection={selection} {...layout} />
}

/** What the player has asked for last: a hint, the reply to a claim, or the narration of a move. */
function LevelText({ state, game }: GameProps) {
  const { level, animator, hints, advice, claim } = state
  if (animator.frame) return <Events sentences={animator.frame.sentences} />
  if (state.isWon) return <WinText state={state} game={game} />
  if (claim === "choosing") return null

  const wrong = claim === null ? undefined : level.claims?.[claim]
  if (wrong) {
    return (
      <>
        <p class="failure">That is not right, and it costs this level's star.</p>
        <p class="soft">You said: “{wrong.reason}”</p>
        <p>{wrong.reply}</p>
      </>
    )
  }

  if (advice) return <Advice state={state} advice={advice} />
  if (hints.isOpen) return <Hints state={state} />

  const narration = game.refused ?? game.narrations.at(-1)
  return narration ? <Events sentences={sentencesIn(narration)} /> : <Opening state={state} />
}

function Events({ sentences }: { readonly sentences: readonly Sentence[] }) {
  return (
    <>
      <h2 class="label">What happened</h2>
      <Sentences sentences={sentences} />
    </>
  )
}

/** The text before the first move. It is not above the board, so that the board stays in place when the text goes. */
function Opening({ state: { level, challenge, mayBeUnbreakable } }: LevelProps) {
  if (isOnFrontPage) {
    return (
      <p class="first-words">
        <b>Flaw:</b> {level.flaw}
      </p>
    )
  }

  const { hasSeenGuide, won } = loadProgress()
  const isNewPlayer = !hasSeenGuide && won.length < 2
  // A number of moves would give away that the level can be broken.
  const moves = challenge && !level.claims ? ` in ${parseMoves(challenge.moves).length} moves` : ""

  return (
    <>
      {challenge && (
        <p class="banner">
          <b>A challenge:</b> somebody has won this level{moves}. Can you?
        </p>
      )}
      {level.introduction !== undefined && (
        <p>
          <RichText text={level.introduction} />
        </p>
      )}
      {mayBeUnbreakable && <p>{describeUnbreakableLevel()}</p>}
      {isNewPlayer && (
        <p>
          New to Raft? <a href="#guide">See how it works, in six moves.</a>
        </p>
      )}
    </>
  )
}

function describeUnbreakableLevel(): string {
  const numbers = levels.filter(({ claims }) => claims !== undefined).map(numberOf)
  return `One of the levels ${numbers[0] ?? ""} to ${numbers.at(-1) ?? ""} cannot be broken at all. You win it by saying why.`
}

function Advice({ state, advice }: LevelProps & { readonly advice: MoveHint | "thinking" }) {
  if (advice === "thinking") return <p class="hint">Looking for a way …</p>

  if (advice.kind === "move") {
    const outlook = advice.left === 1 ? "It wins." : `You can win in ${advice.left} moves from here.`
    return (
      <p class="hint">
        <b>Next move:</b> {advice.move}. {outlook}
      </p>
    )
  }

  const label = advice.keep === 0 ? "Start over" : `Go back to move ${advice.keep}`
  return (
    <p class="hint">
      I see no short way from here.{" "}
      <ActionButton id="go-back" isNext action={() => state.rewindTo(advice.keep)}>
        {label}
      </ActionButton>
    </p>
  )
}

/** The hints given so far. The first one is left out once there are others. */
function Hints({ state }: LevelProps) {
  const given = state.level.hints.slice(0, state.hints.given)
  const paragraphs = given.map((hint, i) => (
    <p key={hint} class="hint">
      <b>Hint {i + 1}:</b> {hint}
    </p>
  ))

  // Unlike "Next move", these hints take no account of the moves already made.
  return (
    <>
      {paragraphs.length > 1 ? paragraphs.slice(1) : paragraphs}
      {state.moves.length > 0 && (
        <p class="soft">
          These hints are one plan, from the start of the level.{" "}
          <ActionButton id="from-start" action={() => state.rewindTo(0)}>
            Start over
          </ActionButton>
        </p>
      )}
    </>
  )
}

function RevealButton({ state }: LevelProps) {
  if (!state.challenge || state.showsTheirWin) return null
  return (
    <p>
      <ActionButton id="reveal" action={() => state.reveal()}>
        Show their solution
      </ActionButton>
    </p>
  )
}

function Details({ state, game: { narrations, refused } }: GameProps) {
  const { level, hints, labLink, replay, isWon, showsTheirWin } = state
  const narration = replay?.trial?.narrations[replay.at] ?? refused ?? narrations.at(-1)
  if (!narration) return null

  const reminders = level.hints.slice(0, hints.given)
  if (level.introduction !== undefined) reminders.unshift(level.introduction)

  return (
    <details open={showsTheirWin}>
      <summary>All moves, messages and notes</summary>
      <ol>
        {narrations.map(({ move }, i) => (
          <li key={i}>{move}</li>
        ))}
      </ol>
      {isWon && !replay && <NarrationText narration={narration} />}
      <MessageList narration={narration} />
      {reminders.map((text) => (
        <p key={text}>
          <RichText text={text} />
        </p>
      ))}
      <div class="tools">
        <ActionButton id="again" action={() => state.rewindTo(0)}>
          Start over
        </ActionButton>
        <a class="button" id="lab" href={labLink}>
          Open in the lab
        </a>
      </div>
      <p class="soft">The lab shows the same game one message at a time, with the names that programmers use.</p>
    </details>
  )
}
