/** What a level shows once it is won: first the harm, then the same moves on real Raft, and on the student's. */
import type { ComponentChildren } from "preact"
import type { Harm } from "../harm.ts"
import { fewestMovesOf, type Level, type TaughtRule } from "../level.ts"
import { levels, numberOf } from "../levels/index.ts"
import { BuildIt, WhereToBegin } from "./build-it.tsx"
import { SkipButton } from "./controls.tsx"
import type { GameProps, LevelProps, WinReplay } from "./level-state.ts"
import { NarrationText } from "./narration-view.tsx"
import { loadProgress } from "./progress.ts"
import { ActionButton } from "./screen.tsx"
import { hasOwnCodeFor } from "./send-request.ts"
import { consequences, RichText } from "./words.tsx"

export function WinText({ state, game: { harm } }: GameProps) {
  if (state.replay) return <ReplayText replay={state.replay} rule={state.level.rule} />
  return harm ? <Broken state={state} harm={harm} /> : <Unbreakable state={state} />
}

/** The text for a win by the right reason why the level cannot be broken. */
function Unbreakable({ state: { level, claim, isOwn } }: LevelProps) {
  const reply = typeof claim === "number" && level.claims?.[claim]?.reply
  const hasStar = isOwn && loadProgress().starred.includes(level.id)

  return (
    <>
      <Outcome isOwn={isOwn} heading="It cannot be broken." score={hasStar ? "★ at the first try" : null}>
        {reply}
      </Outcome>
      <p class="rule">{level.victory}</p>
    </>
  )
}

function Broken({ state: { level, moves, isOwn }, harm }: LevelProps & { readonly harm: Harm }) {
  const isFirstWithThisGoal = levels.find(({ goal }) => goal === level.goal) === level

  return (
    <>
      <Outcome
        isOwn={isOwn}
        heading={isOwn ? "You broke it." : "Their solution"}
        score={describeScore(level, moves.length)}
      >
        <b>{harm.sentence}</b> {isFirstWithThisGoal && consequences[level.goal]}
      </Outcome>
      <p class="rule">{level.victory}</p>
    </>
  )
}

interface OutcomeProps {
  /** Only the player's own win is marked as a success, and not one that came with a link. */
  readonly isOwn: boolean
  readonly heading: string
  readonly score: string | null
  readonly children: ComponentChildren
}

function Outcome({ isOwn, heading, score, children }: OutcomeProps) {
  if (!isOwn) {
    return (
      <>
        <h2>{heading}</h2>
        <p>{children}</p>
      </>
    )
  }

  return (
    <div class="success">
      <svg viewBox="0 0 24 24" aria-hidden="true">
        <path d="M7 12.5l3.5 3.5l6.5-7.5" />
      </svg>
      <h2>
        {heading} <small>{score}</small>
      </h2>
      <p>{children}</p>
    </div>
  )
}

function describeScore(level: Level, moves: number): string {
  const fewestMoves = fewestMovesOf(level) ?? 0
  if (loadProgress().misjudged.includes(level.id)) return "No star, since you said that it cannot be broken."
  return moves > fewestMoves ? `${moves} moves; ${fewestMoves} earn a star` : `★ in the fewest moves`
}

/** Says whose Raft the board shows. */
export function ReplayBanner({ replay: { on, trial, at } }: { readonly replay: WinReplay }) {
  if (!trial) {
    return (
      <p class="banner">
        <b>The level's flawed Raft</b>, not yours
      </p>
    )
  }

  const playedMove = trial.narrations[at]
  return (
    <p class="banner">
      <b>{on === "real" ? "Real Raft" : "Your Raft"}</b>
      {playedMove && `, move ${at + 1} of ${trial.narrations.length}: ${playedMove.move}`}
    </p>
  )
}

interface ReplayProps {
  readonly replay: WinReplay
  readonly rule: TaughtRule
}

function ReplayText({ replay, rule }: ReplayProps) {
  const playedMove = replay.trial?.narrations[replay.at]

  return (
    <>
      <Verdict replay={replay} rule={rule} />
      {playedMove && (
        <div class="soft">
          <p>
            <b>What happens in move {replay.at + 1}:</b>
          </p>
          <NarrationText narration={playedMove} />
        </div>
      )}
    </>
  )
}

function Verdict({ replay, rule }: ReplayProps) {
  if (replay.on === "yours") {
    const style = { holds: "good", breaks: "bad", undecided: "" }[replay.outcome]
    return (
      <p class={`verdict ${style}`}>
        <RichText text={replay.text} />
      </p>
    )
  }

  const { broken, turningPoint } = replay.trial
  // The correct Raft should never violate safety, and it does not in the tests' random games. If it does here, the page
  // must say so.
  if (broken) {
    return (
      <>
        <h2 class="bad">The reference Raft breaks too.</h2>
        <p>{broken.sentence} That is a bug of ours: please send us this page's address.</p>
      </>
    )
  }

  const reason = turningPoint && (
    <>
      In move {turningPoint.at + 1}, <b>{turningPoint.instead}</b>.
    </>
  )
  return (
    <>
      <h2 class="good">Real Raft holds.</h2>
      <p>{reason} Played to the end, your moves do no harm.</p>
      <div class="rule">
        <b>The rule: {rule.name}.</b> {rule.text}{" "}
        <small>
          <a href="https://raft.github.io/raft.pdf" target="_blank" rel="noreferrer">
            The paper that describes Raft
          </a>
          , section {rule.section}
        </small>
      </div>
    </>
  )
}

/** The buttons that follow a win: build it, try it on your Raft, and play the next level. */
export function WinActions({ state }: LevelProps) {
  const { level, animator, replay, isOwn } = state
  if (animator.frame) return <SkipButton animator={animator} />

  const project = level.decidedIn?.project
  const canTryYours = project !== undefined && hasOwnCodeFor(project) && replay?.on !== "yours"

  return (
    <div class={replay ? "moves after-win" : "moves after-win delayed"}>
      <WhereToBegin project={project} />
      <BuildIt project={project} />
      {canTryYours && (
        <ActionButton id="yours" action={() => state.replayOnYours()}>
          Try on your Raft
        </ActionButton>
      )}
      {isOwn ? (
        <NextLevelLink level={level} />
      ) : (
        <ActionButton id="your-turn" isNext action={() => state.rewindTo(0)}>
          Try it yourself
        </ActionButton>
      )}
    </div>
  )
}

function NextLevelLink({ level }: { readonly level: Level }) {
  const next = levels[levels.indexOf(level) + 1]
  return (
    <a id="onward" class="button next" href={`#${next?.id ?? "end"}`}>
      {next ? `Play level ${numberOf(next)}` : "What you have learned"}
    </a>
  )
}

/** The buttons beside Undo. */
export function WinTools({ state, game }: GameProps) {
  const { animator, replay, isOwn, isCopied } = state
  if (animator.frame) return null
  if (replay) return <Steppers state={state} replay={replay} />

  return (
    <>
      {game.harm && (
        <ActionButton id="real" action={() => state.replayOnReal()}>
          Try on real Raft
        </ActionButton>
      )}
      {isOwn && (
        <ActionButton id="share" action={() => state.copyLink()}>
          {isCopied ? "Link copied" : "Challenge a friend"}
        </ActionButton>
      )}
    </>
  )
}

/** The buttons that lead to the previous and the next move of a replay. */
function Steppers({ state, replay: { trial, at } }: LevelProps & { readonly replay: WinReplay }) {
  if (!trial) return null

  const isLast = at + 1 >= trial.narrations.length
  return (
    <>
      <ActionButton id="move-before" action={() => state.showMove(at - 1)} isDisabled={at === 0}>
        ‹ Move before
      </ActionButton>
      <ActionButton id="move-after" action={() => state.showMove(at + 1)} isDisabled={isLast}>
        Move after ›
      </ActionButton>
    </>
  )
}
