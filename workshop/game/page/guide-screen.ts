/** The guided round: one move at a time, on real Raft. */
import { html } from "../../web/markup.ts"
import type { Game } from "../game.ts"
import { guide, lastLesson, lessons, movesBefore } from "../guide.ts"
import type { Level } from "../level.ts"
import { parseMoves, serversIn } from "../moves.ts"
import { positionView } from "../position-view.ts"
import { sentencesIn } from "../story.ts"
import { writeAddress } from "./address.ts"
import { ask } from "./ask.ts"
import { controlsView, skipView } from "./controls.ts"
import { noteGuideSeen } from "./progress.ts"
import { headView, type Clicks, type Screen, type View } from "./screen.ts"
import { messagesView, sentencesView, Stage } from "./stage.ts"
import { richText } from "./words.ts"

export class GuideScreen implements Screen {
  readonly title = guide.title
  #done: number
  #game: Game | null = null
  #chosen: string | null = null
  readonly #then: Level | undefined
  readonly #stage: Stage

  /** @param then  the level to offer at the end */
  constructor(done: number, then: Level | undefined, draw: () => void) {
    this.#done = Number.isInteger(done) ? Math.max(0, Math.min(done, lessons.length)) : 0
    this.#then = then
    this.#stage = new Stage(draw)
  }

  readonly clicks: Clicks = {
    server: (id) => {
      this.#stage.skip()
      this.#chosen = id
    },
    move: async (move) => {
      if (move !== lessons[this.#done]?.move) return
      const game = await this.#load(this.#done + 1)
      const story = game.refused ?? game.stories.at(-1)
      if (story) void this.#stage.play(story)
    },
    do: (what) => {
      if (what === "skip") this.#stage.skip()
    },
  }

  async open(): Promise<void> {
    await this.#load(this.#done)
  }

  close(): void {
    this.#stage.skip()
  }

  async #load(done: number): Promise<Game> {
    const game = await ask({ kind: "game", level: guide.id, moves: movesBefore(done) })
    ;[this.#game, this.#done, this.#chosen] = [game, done, null]
    writeAddress({ screen: guide.id, moves: done === 0 ? "" : String(done), claim: null, isOwn: true })
    if (done === lessons.length) noteGuideSeen()
    return game
  }

  view(): View {
    const head = headView(guide.title)
    if (!this.#game) return { head }
    const { position, stories, refused } = this.#game
    const lesson = lessons[this.#done]
    const story = refused ?? stories.at(-1)
    const { now } = this.#stage
    const moves = parseMoves(lesson?.move ?? "")
    const [server = null] = moves.flatMap(serversIn)
    const options = {
      choice: lesson && { chosen: this.#chosen, suggested: now ? null : server },
      canHold: false,
      showsVotes: false,
    }
    const brief = html`<p class="soft">
      ${this.#done === 0 ? html`<b>Break Raft</b> is a puzzle about keeping data safe. First, six moves that show how it should work.` : `Real Raft, with all its rules. ${lesson ? `Move ${this.#done + 1} of ${lessons.length}.` : ""}`}
    </p>`
    const shared = { head, brief, board: positionView(now?.position ?? position, options) }
    if (now) return { ...shared, story: sentencesView(now.sentences), dock: skipView }
    // A lesson says in its own words what has happened. Only a refusal is quoted.
    const refusal = story ? sentencesIn(story).filter(({ isRefusal }) => isRefusal) : []
    const buttons =
      this.#chosen === server
        ? controlsView(moves, position, lesson?.move ?? null)
        : html`<p class="prompt">Tap ${server} above.</p>`
    return {
      ...shared,
      story: html`${sentencesView(refusal)}
        <p>${richText(lesson?.text ?? lastLesson)}</p>`,
      dock: lesson
        ? html`<p>${richText(lesson.task)}</p>
            ${buttons}`
        : html`<div class="moves">
            <a class="button next" href="#${this.#then?.id ?? "levels"}">Break it: ${this.#then?.title}</a>
          </div>`,
      rest: story && messagesView(story),
    }
  }
}
