/** A level in play: its game, and what the player has asked to see. `level-view.ts` draws it. */
import { toLink } from "../../raft/scenes/scene.ts"
import { isFramed } from "../../web/page/common.ts"
import type { Game } from "../game.ts"
import { parOf, type Level } from "../level.ts"
import type { Advice } from "../next-move.ts"
import type { Trial } from "../trial.ts"
import type { Verdict } from "../your-raft.ts"
import { writeAddress, type Address } from "./address.ts"
import { ask, askServer, isSite } from "./ask.ts"
import { note, progress } from "./progress.ts"
import { Stage } from "./stage.ts"

/** The winning moves on another Raft. `at` is the move that the board shows. */
export type Replay =
  | { readonly on: "real"; readonly trial: Trial; readonly at: number }
  | (Verdict & { readonly on: "yours"; readonly at: number })

export const serverOf = (move: string | null): string | null => /n\d/.exec(move ?? "")?.[0] ?? null

export class LevelState {
  readonly level: Level
  readonly stage: Stage
  game: Game | null = null
  chosen: string | null = null
  /** How many of the level's hints have been given, and whether the newest is on the screen. */
  hints = { given: 0, isOpen: false }
  advice: Advice | "thinking" | null = null
  /** `choosing` while the reasons are on the screen; then the one that was chosen. */
  claim: number | "choosing" | null = null
  replay: Replay | null = null
  /** The address of this game in the lab. */
  labLink = ""
  isCopied = false
  /** False while the board shows a game that came with a link. */
  isOwn = true
  challenge: Address | null = null
  readonly #draw: () => void

  constructor(level: Level, draw: () => void) {
    this.level = level
    this.stage = new Stage(draw)
    this.#draw = draw
  }

  get moves(): readonly string[] {
    return this.game?.stories.map(({ move }) => move) ?? []
  }

  get isWon(): boolean {
    return (
      Boolean(this.game?.harm) || (typeof this.claim === "number" && this.level.claims?.[this.claim]?.isRight === true)
    )
  }

  /** Somebody else's win is a challenge: the level opens at its start. */
  async open(address: Address): Promise<void> {
    const { moves, claim, isOwn } = address
    this.isOwn = isOwn
    await this.#load([moves])
    if (claim !== null && this.level.claims?.[claim]?.isRight) this.#setClaim(claim)
    if (isOwn || !this.isWon) return
    const challenge = { ...address, moves: this.moves.join("; ") }
    await this.#load([])
    this.challenge = challenge
    writeAddress(challenge, true)
  }

  /** Shows the challenger's win. It does not count as the player's. */
  async reveal(): Promise<void> {
    if (!this.challenge) return
    this.isOwn = false
    await this.#load([this.challenge.moves])
    this.#setClaim(this.challenge.claim)
  }

  /** On the front page, a visitor is shown the next move for as long as they follow the solution. */
  get lead(): string | null {
    const plan = isFramed ? (this.level.solution?.split("; ") ?? []) : []
    return this.moves.every((move, i) => move === plan[i]) ? (plan[this.moves.length] ?? null) : null
  }

  async move(move: string): Promise<void> {
    if (this.isWon) return
    this.isOwn = true
    const game = await this.#load([...this.moves, move])
    const story = game.refused ?? game.stories.at(-1)
    if (story) void this.stage.play(story)
    if (!game.harm) return
    this.#noteWin(this.moves.length <= (parOf(this.level) ?? 0))
    if (!isSite) await askServer(this.#question("won"))
  }

  async keep(count: number): Promise<void> {
    const { hints } = this
    await this.#load(this.moves.slice(0, Math.max(0, count)))
    this.hints = hints // somebody who starts over to follow a hint still needs it
  }

  async hint(): Promise<void> {
    const { hints, solution } = this.level
    this.stage.skip()
    this.claim = null
    if (this.hints.given < hints.length || solution === null) {
      this.hints = { given: Math.min(this.hints.given + 1, hints.length), isOpen: true }
      return
    }
    this.advice = "thinking"
    this.#draw()
    // A search on the site blocks the page.
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))
    this.advice = await ask(this.#question("hint")).finally(() => (this.advice = null))
    this.hints = { ...this.hints, isOpen: false }
    if (this.advice.kind === "move") this.chosen = serverOf(this.advice.move) ?? this.chosen
  }

  giveReason(claim: number): void {
    this.isOwn = true
    this.#setClaim(claim)
    if (this.isWon) this.#noteWin(true)
    else note("misjudged", [this.level.id])
  }

  async replayOnReal(): Promise<void> {
    const trial = await ask(this.#question("real"))
    this.replay = { on: "real", trial, at: 0 }
    this.showMove(trial.turningPoint?.at ?? 0)
  }

  async replayOnYours(): Promise<void> {
    const verdict = await askServer(this.#question("yours"))
    this.replay = { on: "yours", ...verdict, at: 0 }
    this.showMove(verdict.trial?.broken?.at ?? verdict.trial?.turningPoint?.at ?? 0)
  }

  showMove(at: number): void {
    const story = this.replay?.trial?.stories[at]
    if (!this.replay || !story) return
    this.replay = { ...this.replay, at }
    void this.stage.play(story)
  }

  async #load(moves: readonly string[]): Promise<Game> {
    const game = await ask({ kind: "game", level: this.level.id, moves: moves.join(";") })
    this.stage.skip()
    const scene = await ask({
      kind: "scene",
      level: this.level.id,
      moves: game.stories.map(({ move }) => move).join(";"),
    })
    this.labLink = `index.html#s=${await toLink(scene)}`
    Object.assign(this, { game, advice: null, replay: null, isCopied: false, hints: { ...this.hints, isOpen: false } })
    this.#setClaim(null)
    // A visitor's first tap is a move. The second teaches them to choose a server.
    if (this.lead !== null) this.chosen = this.moves.length === 0 ? serverOf(this.lead) : null
    return game
  }

  #setClaim(claim: number | null): void {
    this.claim = claim
    const { level, moves, isWon, isOwn } = this
    writeAddress({ screen: level.id, moves: moves.join("; "), claim: isWon ? claim : null, isOwn }, isWon)
  }

  #noteWin(isBest: boolean): void {
    const { id } = this.level
    note("won", [id])
    if (isBest && !progress().misjudged.includes(id)) note("starred", [id])
  }

  #question<Kind extends string>(kind: Kind) {
    return { kind, level: this.level.id, moves: this.moves.join(";") }
  }
}
