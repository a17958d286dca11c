/** A level in play: its game, and what the player has asked to see. `level-view.tsx` draws it. */
import { toLink } from "../../raft/scenes/scene.ts"
import type { Game } from "../game.ts"
import { fewestMovesOf, type Level } from "../level.ts"
import { levels } from "../levels/index.ts"
import type { MoveHint } from "../next-move.ts"
import type { RaftTrial } from "../trial.ts"
import type { YourRaftVerdict } from "../your-raft.ts"
import { writeAddress, type GameAddress } from "./address.ts"
import { sendRequest, sendToBackend, isStaticSite } from "./send-request.ts"
import { addToProgress, loadProgress } from "./progress.ts"
import { NarrationAnimator } from "./animator.ts"
import { isOnFrontPage, isWideScreen } from "./surroundings.ts"

/**
 * A replay of the winning moves on the correct Raft (`real`) or on the student's (`yours`). `at` is the index of the
 * move that the board shows.
 */
export type WinReplay =
  | { readonly on: "real"; readonly trial: RaftTrial; readonly at: number }
  | (YourRaftVerdict & { readonly on: "yours"; readonly at: number })

/** The first server that a written move names, which is the one that acts. */
export const actingServerOf = (move: string | null): string | null => /n\d/.exec(move ?? "")?.[0] ?? null

export interface LevelProps {
  readonly state: LevelState
}

/** The properties of a component that is shown only once the game has been loaded. */
export interface GameProps extends LevelProps {
  readonly game: Game
}

export class LevelState {
  readonly level: Level
  readonly animator: NarrationAnimator
  game: Game | null = null
  /**
   * The server whose moves are shown. A wide screen begins with n1's, so that the player sees at once what a move is.
   * On a narrow one, they would cover the level's introduction.
   */
  chosen: string | null = isWideScreen() ? "n1" : null
  /** How many of the level's hints have been given, and whether the newest is on the screen. */
  hints = { given: 0, isOpen: false }
  /** The suggested next move, if the player has asked for one; `thinking` while the search runs. */
  advice: MoveHint | "thinking" | null = null
  /** For "it cannot be broken": `choosing` while the reasons are on the screen, then the index of the chosen one. */
  claim: number | "choosing" | null = null
  replay: WinReplay | null = null
  /** The address of this game in the lab. */
  labLink = ""
  /** Whether the link to this game has been copied to the clipboard. */
  isCopied = false
  /** False while the board shows a game that came with a link. */
  isOwn = true
  /** Somebody else's win, if the level was opened with a link to one. */
  challenge: GameAddress | null = null
  readonly #draw: () => void

  constructor(level: Level, draw: () => void) {
    this.level = level
    this.animator = new NarrationAnimator(draw)
    this.#draw = draw
  }

  get moves(): readonly string[] {
    return this.game?.narrations.map(({ move }) => move) ?? []
  }

  get isWon(): boolean {
    if (this.game?.harm) return true
    return typeof this.claim === "number" && this.level.claims?.[this.claim]?.isRight === true
  }

  get showsTheirWin(): boolean {
    return this.isWon && !this.isOwn
  }

  /**
   * Whether to offer the button "Can't be broken". Several levels have `claims`, and exactly one of them is
   * unbreakable. Once the player has won that level, the others no longer offer the button.
   */
  get mayBeUnbreakable(): boolean {
    if (this.level.claims === undefined) return false

    const unbreakable = levels.find(({ solution }) => solution === null)
    const hasFoundUnbreakable = loadProgress().won.includes(unbreakable?.id ?? "")
    return this.level === unbreakable || !hasFoundUnbreakable
  }

  /**
   * Opens the game in a URL. If that is somebody else's win, it is kept as a challenge, and the level opens at its
   * start.
   */
  async open(address: GameAddress): Promise<void> {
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

  /**
   * The move to highlight when the game is embedded in the front page: the solution's next move, as long as the visitor
   * has followed the solution. Otherwise `null`.
   */
  get guidedMove(): string | null {
    if (!isOnFrontPage) return null

    const plan = this.level.solution?.split("; ") ?? []
    const followsPlan = this.moves.every((move, i) => move === plan[i])
    return followsPlan ? (plan[this.moves.length] ?? null) : null
  }

  choose(server: string): void {
    this.animator.skip()
    this.chosen = server
    if (!this.isWon) this.claim = null
  }

  async move(move: string): Promise<void> {
    if (this.isWon) return

    this.isOwn = true
    const game = await this.#load([...this.moves, move])
    const narration = game.refused ?? game.narrations.at(-1)
    if (narration) void this.animator.play(narration)
    if (!game.harm) return

    const fewestMoves = fewestMovesOf(this.level) ?? 0
    this.#recordWin({ earnsStar: this.moves.length <= fewestMoves })
    if (!isStaticSite) await sendToBackend(this.#request("won"))
  }

  /** Takes back all moves but the first `count`. */
  async rewindTo(count: number): Promise<void> {
    const { hints } = this
    await this.#load(this.moves.slice(0, Math.max(0, count)))
    // `#load` closes the hint, but a player who starts over to follow it still needs to see it.
    this.hints = hints
  }

  /** Shows the level's next hint or, once all have been given, searches for the next move. */
  async hint(): Promise<void> {
    const { hints, solution } = this.level
    this.animator.skip()
    this.claim = null

    if (this.hints.given < hints.length || solution === null) {
      this.hints = { given: Math.min(this.hints.given + 1, hints.length), isOpen: true }
      return
    }

    this.advice = "thinking"
    this.#draw()
    // On the site, the search blocks the page, so let the browser paint first.
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))

    try {
      this.advice = await sendRequest(this.#request("hint"))
    } catch (error) {
      this.advice = null
      throw error
    }

    this.hints = { ...this.hints, isOpen: false }
    if (this.advice.kind === "move") this.chosen = actingServerOf(this.advice.move) ?? this.chosen
  }

  /** Shows or hides the reasons for "it cannot be broken". */
  showClaims(areShown: boolean): void {
    this.claim = areShown ? "choosing" : null
  }

  giveReason(claim: number): void {
    this.isOwn = true
    this.#setClaim(claim)
    if (this.isWon) this.#recordWin({ earnsStar: true })
    else addToProgress("misjudged", [this.level.id])
  }

  async replayOnReal(): Promise<void> {
    const trial = await sendRequest(this.#request("real"))
    this.replay = { on: "real", trial, at: 0 }
    this.showMove(trial.turningPoint?.at ?? 0)
  }

  async replayOnYours(): Promise<void> {
    const verdict = await sendToBackend(this.#request("yours"))
    this.replay = { on: "yours", ...verdict, at: 0 }
    this.showMove(verdict.trial?.broken?.at ?? verdict.trial?.turningPoint?.at ?? 0)
  }

  showMove(at: number): void {
    const narration = this.replay?.trial?.narrations[at]
    if (!this.replay || !narration) return

    this.replay = { ...this.replay, at }
    void this.animator.play(narration)
  }

  async copyLink(): Promise<void> {
    try {
      await navigator.clipboard.writeText(location.href)
      this.isCopied = true
    } catch {
      // Browsers offer the clipboard only on secure pages.
      if (!this.isCopied) {
        throw new Error("The link could not be copied. Copy this page's address instead: it holds the whole game.")
      }
    }
  }

  async #load(moves: readonly string[]): Promise<Game> {
    const game = await sendRequest({ kind: "game", level: this.level.id, moves: moves.join(";") })
    this.animator.skip()

    const acceptedMoves = game.narrations.map(({ move }) => move)
    const scene = await sendRequest({ kind: "scene", level: this.level.id, moves: acceptedMoves.join(";") })
    this.labLink = `index.html#s=${await toLink(scene)}`

    this.game = game
    this.advice = null
    this.replay = null
    this.isCopied = false
    this.hints = { ...this.hints, isOpen: false }
    this.#setClaim(null)

    // On the front page, the first move's server is already chosen. For later moves, the visitor learns to choose it.
    if (this.guidedMove !== null) this.chosen = this.moves.length === 0 ? actingServerOf(this.guidedMove) : null
    return game
  }

  #setClaim(claim: number | null): void {
    this.claim = claim
    const { level, moves, isWon, isOwn } = this
    writeAddress({ screen: level.id, moves: moves.join("; "), claim: isWon ? claim : null, isOwn }, isWon)
  }

  #recordWin({ earnsStar }: { readonly earnsStar: boolean }): void {
    const { id } = this.level
    addToProgress("won", [id])
    if (earnsStar && !loadProgress().misjudged.includes(id)) addToProgress("starred", [id])
  }

  #request<Kind extends string>(kind: Kind) {
    return { kind, level: this.level.id, moves: this.moves.join(";") }
  }
}
