/**
 * The screen of the tutorial (the "guided round", see `guide.ts`), in which the player makes prescribed moves on the
 * correct Raft.
 */
import type { VNode } from "preact"
import { countGutters } from "../../web/board/traffic.ts"
import type { Game } from "../game.ts"
import { guide, lastLesson, lessons, movesBefore, type Lesson } from "../guide.ts"
import type { Level } from "../level.ts"
import { parseMoves, serversIn } from "../moves.ts"
import { GameBoard } from "../game-state-view.tsx"
import { sentencesIn, type Narration } from "../narration.ts"
import { writeAddress } from "./address.ts"
import { sendRequest } from "./send-request.ts"
import { MoveButtons, SkipButton } from "./controls.tsx"
import { markGuideSeen } from "./progress.ts"
import { GameFrame, useAct, type GameScreen } from "./screen.tsx"
import { clickOrTap } from "./surroundings.ts"
import { NarrationAnimator } from "./animator.ts"
import { MessageList, Sentences } from "./narration-view.tsx"
import { RichText } from "./words.tsx"

export class GuideScreen implements GameScreen {
  readonly title = guide.title
  /** The number of lessons that are done. */
  done: number
  game: Game | null = null
  chosen: string | null = null
  /** The level to offer at the end. */
  readonly nextLevel: Level | undefined
  readonly animator: NarrationAnimator

  constructor(done: number, nextLevel: Level | undefined, draw: () => void) {
    this.done = Number.isInteger(done) ? Math.max(0, Math.min(done, lessons.length)) : 0
    this.nextLevel = nextLevel
    this.animator = new NarrationAnimator(draw)
  }

  /** The lesson to do next; `undefined` at the end. */
  get lesson(): Lesson | undefined {
    return lessons[this.done]
  }

  choose(server: string): void {
    this.animator.skip()
    this.chosen = server
  }

  async move(move: string): Promise<void> {
    if (move !== this.lesson?.move) return

    const game = await this.#load(this.done + 1)
    const narration = game.refused ?? game.narrations.at(-1)
    if (narration) void this.animator.play(narration)
  }

  async open(): Promise<void> {
    await this.#load(this.done)
  }

  close(): void {
    this.animator.skip()
  }

  async #load(done: number): Promise<Game> {
    const game = await sendRequest({ kind: "game", level: guide.id, moves: movesBefore(done) })
    this.game = game
    this.done = done
    this.chosen = null

    writeAddress({ screen: guide.id, moves: done === 0 ? "" : String(done), claim: null, isOwn: true })
    if (done === lessons.length) markGuideSeen()
    return game
  }

  view(): VNode {
    return <Guide screen={this} />
  }
}

/** The server that the player must choose to make a lesson's move. */
const actingServer = ({ move }: Lesson): string | null => parseMoves(move).flatMap(serversIn)[0] ?? null

function Guide({ screen }: { readonly screen: GuideScreen }) {
  const act = useAct()
  const { game, lesson, chosen, animator } = screen
  if (!game) return <GameFrame title={guide.title} />

  const { frame } = animator
  const narration = game.refused ?? game.narrations.at(-1)
  const onChoose = (id: string): void => act(() => screen.choose(id))
  const selection = lesson && { chosen, suggested: frame ? null : actingServer(lesson), onChoose }

  return (
    <GameFrame
      title={guide.title}
      brief={<Brief done={screen.done} />}
      board={
        <GameBoard
          gameState={frame?.gameState ?? game.gameState}
          selection={selection}
          flight={frame?.flight}
          showsVotes={false}
        />
      }
      rows={guide.servers + countGutters(guide.servers)}
      controls={
        <div class="actions guide">
          {frame ? <SkipButton animator={animator} /> : <Task screen={screen} game={game} />}
        </div>
      }
      narration={
        frame ? <Sentences sentences={frame.sentences} /> : <LessonText lesson={lesson} narration={narration} />
      }
    >
      {!frame && narration && <MessageList narration={narration} />}
    </GameFrame>
  )
}

function Brief({ done }: { readonly done: number }) {
  if (done === 0) {
    return (
      <p class="soft">
        <b>Break Raft</b> is a puzzle about keeping data safe. First, six moves that show how it should work.
      </p>
    )
  }

  const counter = done < lessons.length && `Move ${done + 1} of ${lessons.length}.`
  return <p class="soft">Real Raft, with all its rules. {counter}</p>
}

interface LessonTextProps {
  readonly lesson: Lesson | undefined
  /** The narration of the last move. */
  readonly narration: Narration | undefined
}

/** A lesson's text already says what has happened, so only the sentences about a refusal come from the narration. */
function LessonText({ lesson, narration }: LessonTextProps) {
  const refusal = narration ? sentencesIn(narration).filter(({ isRefusal }) => isRefusal) : []
  return (
    <>
      <Sentences sentences={refusal} />
      <p>
        <RichText text={lesson?.text ?? lastLesson} />
      </p>
    </>
  )
}

function Task({ screen, game }: { readonly screen: GuideScreen; readonly game: Game }) {
  const { lesson, nextLevel } = screen
  if (!lesson) {
    return (
      <div class="moves">
        <a class="button next" href={`#${nextLevel?.id ?? "levels"}`}>
          Break it: {nextLevel?.title}
        </a>
      </div>
    )
  }

  const server = actingServer(lesson)
  return (
    <>
      <h2 class="label">Your move</h2>
      <p>
        <RichText text={lesson.task} />
      </p>
      {screen.chosen === server ? (
        <MoveButtons
          moves={parseMoves(lesson.move)}
          gameState={game.gameState}
          suggested={lesson.move}
          onMove={(move) => screen.move(move)}
        />
      ) : (
        <p class="prompt">
          {clickOrTap} {server} on the board.
        </p>
      )}
    </>
  )
}
