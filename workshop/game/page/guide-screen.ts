/**
 * The screen of the tutorial (the "guided round", see `guide.ts`), in which the player makes prescribed moves on the
 * correct Raft.
 */
import { html, type Markup } from "../../web/markup.ts"
import type { Game } from "../game.ts"
import { guide, lastLesson, lessons, movesBefore, type Lesson } from "../guide.ts"
import type { Level } from "../level.ts"
import { parseMoves, serversIn } from "../moves.ts"
import type { GameState } from "../game-state.ts"
import { gameStateView } from "../game-state-view.ts"
import { sentencesIn } from "../narration.ts"
import { writeAddress } from "./address.ts"
import { sendRequest } from "./send-request.ts"
import { moveButtonsView, skipView } from "./controls.ts"
import { markGuideSeen } from "./progress.ts"
import { headView, type Clicks, type GameScreen, type View } from "./screen.ts"
import { messagesView, sentencesView, NarrationAnimator } from "./animator.ts"
import { richText } from "./words.ts"

export class GuideScreen implements GameScreen {
  readonly title = guide.title
  /** The number of lessons that are done. */
  #done: number
  #game: Game | null = null
  #chosen: string | null = null
  readonly #nextLevel: Level | undefined
  readonly #animator: NarrationAnimator

  /** @param nextLevel  the level to offer at the end */
  constructor(done: number, nextLevel: Level | undefined, draw: () => void) {
    this.#done = Number.isInteger(done) ? Math.max(0, Math.min(done, lessons.length)) : 0
    this.#nextLevel = nextLevel
    this.#animator = new NarrationAnimator(draw)
  }

  readonly clicks: Clicks = {
    server: (id) => {
      this.#animator.skip()
      this.#chosen = id
    },
    move: async (move) => {
      if (move !== lessons[this.#done]?.move) return

      const game = await this.#load(this.#done + 1)
      const narration = game.refused ?? game.narrations.at(-1)
      if (narration) void this.#animator.play(narration)
    },
    do: (command) => {
      if (command === "skip") this.#animator.skip()
    },
  }

  async open(): Promise<void> {
    await this.#load(this.#done)
  }

  close(): void {
    this.#animator.skip()
  }

  async #load(done: number): Promise<Game> {
    const game = await sendRequest({ kind: "game", level: guide.id, moves: movesBefore(done) })
    this.#game = game
    this.#done = done
    this.#chosen = null

    writeAddress({ screen: guide.id, moves: done === 0 ? "" : String(done), claim: null, isOwn: true })
    if (done === lessons.length) markGuideSeen()
    return game
  }

  view(): View {
    const head = headView(guide.title)
    if (!this.#game) return { head }

    const { gameState, narrations, refused } = this.#game
    const lesson = lessons[this.#done]
    const { frame } = this.#animator
    const suggested = lesson && !frame ? actingServer(lesson) : null
    const board = gameStateView(frame?.gameState ?? gameState, {
      selection: lesson && { chosen: this.#chosen, suggested },
      flight: frame?.flight,
      showsVotes: false,
    })
    const brief = briefView(this.#done)
    if (frame) return { head, brief, board, narration: sentencesView(frame.sentences), controls: skipView }

    // The lesson's text already says what has happened, so only the sentences about a refusal are taken from the
    // narration.
    const narration = refused ?? narrations.at(-1)
    const refusal = narration ? sentencesIn(narration).filter(({ isRefusal }) => isRefusal) : []
    return {
      head,
      brief,
      board,
      narration: html`${sentencesView(refusal)}
        <p>${richText(lesson?.text ?? lastLesson)}</p>`,
      controls: lesson ? this.#taskView(lesson, gameState) : nextLevelView(this.#nextLevel),
      rest: narration && messagesView(narration),
    }
  }

  #taskView(lesson: Lesson, gameState: GameState): Markup {
    const server = actingServer(lesson)
    const buttons =
      this.#chosen === server
        ? moveButtonsView(parseMoves(lesson.move), gameState, lesson.move)
        : html`<p class="prompt">Tap ${server} above.</p>`

    return html`<p>${richText(lesson.task)}</p>
      ${buttons}`
  }
}

/** The server that the player must choose to make a lesson's move. */
const actingServer = ({ move }: Lesson): string | null => parseMoves(move).flatMap(serversIn)[0] ?? null

function briefView(done: number): Markup {
  if (done === 0) {
    return html`<p class="soft">
      <b>Break Raft</b> is a puzzle about keeping data safe. First, six moves that show how it should work.
    </p>`
  }

  const counter = done < lessons.length && `Move ${done + 1} of ${lessons.length}.`
  return html`<p class="soft">Real Raft, with all its rules. ${counter}</p>`
}

const nextLevelView = (level: Level | undefined): Markup =>
  html`<div class="moves">
    <a class="button next" href="#${level?.id ?? "levels"}">Break it: ${level?.title}</a>
  </div>`
