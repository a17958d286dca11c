/**
 * Answers the requests of the game's page that need a running Raft. On the site, this code runs in the browser. In a
 * clone or a kit, it runs on the server.
 */
import type { Scene } from "../raft/scenes/scene.ts"
import { playGame, sceneOf, type Game, type Playable, type Rafts } from "./game.ts"
import { guide } from "./guide.ts"
import { findLevel } from "./levels/index.ts"
import { parseMoves } from "./moves.ts"
import { nextMove, type MoveHint } from "./next-move.ts"
import type { GameRaft } from "./position.ts"
import { tryOn, type RaftTrial } from "./trial.ts"

export interface GameAnswers {
  readonly game: Game
  readonly hint: MoveHint
  /** The same moves on real Raft. */
  readonly real: RaftTrial
  readonly scene: Scene
}

export interface Question<Kind extends string = keyof GameAnswers> {
  readonly kind: Kind
  readonly level: string
  /** In their written form. */
  readonly moves: string
}

/** Loads a Raft by its name in the lab. */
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
