/**
 * Handles the requests of the game's page that need a running Raft. On the static website, this code runs in the
 * browser. With `workshop play`, it runs in the local HTTP backend (`backend.ts`).
 */
import type { Scene } from "../raft/scenes/scene.ts"
import { playGame, sceneOf, type Game, type Playable, type Rafts } from "./game.ts"
import { guide } from "./guide.ts"
import { findLevel } from "./levels/index.ts"
import { parseMoves } from "./moves.ts"
import { nextMove, type MoveHint } from "./next-move.ts"
import type { GameRaft } from "./position.ts"
import { tryOn, type RaftTrial } from "./trial.ts"

/** The response to each kind of request. */
export interface GameAnswers {
  readonly game: Game
  readonly hint: MoveHint
  /** The result of playing the same moves on the correct Raft. */
  readonly real: RaftTrial
  readonly scene: Scene
}

/** A request from the page. It carries the whole game so far, since the handler keeps no state. */
export interface Question<Kind extends string = keyof GameAnswers> {
  readonly kind: Kind
  readonly level: string
  /** The player's moves as text, such as "write to n1; n1 copies to n2". */
  readonly moves: string
}

/** Loads a Raft by its name: `reference`, `reference-11`, or a planted bug's id. */
export type LoadRaft = (name: string) => Promise<GameRaft>

export async function raftsOf({ raft, real }: Playable, load: LoadRaft): Promise<Rafts> {
  const [flawed, correct] = await Promise.all([load(raft), load(real)])
  return { flawed, real: correct }
}

/** @throws Error if there is no such level, or a move cannot be read */
export async function answerQuestion<Kind extends keyof GameAnswers>(
  question: Question<Kind>,
  load: LoadRaft,
): Promise<GameAnswers[Kind]> {
  const level = findLevel(question.level)
  const playable = question.level === guide.id ? guide : level
  if (!playable) throw new Error(`There is no level “${question.level}”.`)

  const rafts = await raftsOf(playable, load)
  const moves = parseMoves(question.moves)

  const answers: { readonly [K in keyof GameAnswers]: () => GameAnswers[K] } = {
    game: () => playGame(playable, rafts, moves),
    hint: () => (level ? nextMove(level, rafts.flawed, moves) : { kind: "undo", keep: 0 }),
    real: () => tryOn(rafts.real, playable, rafts, moves),
    scene: () => sceneOf(playable, rafts, moves),
  }
  return answers[question.kind]()
}
