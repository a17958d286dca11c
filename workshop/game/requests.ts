/**
 * Handles the requests of the game's page that need a running Raft. On the static website, this code runs in the
 * browser. With `workshop play`, it runs in the local HTTP backend (`backend.ts`).
 */
import type { Scene } from "../raft/scenes/scene.ts"
import { playGame, sceneOf, type Game, type Playable, type RaftPair } from "./game.ts"
import { guide } from "./guide.ts"
import { findLevel } from "./levels/index.ts"
import { parseMoves } from "./moves.ts"
import { nextMove, type MoveHint } from "./next-move.ts"
import type { GameRaft } from "./game-state.ts"
import { replayOnRaft, type RaftTrial } from "./trial.ts"

/** The response to each kind of request. */
export interface GameResponses {
  readonly game: Game
  readonly hint: MoveHint
  /** The result of playing the same moves on the correct Raft. */
  readonly real: RaftTrial
  readonly scene: Scene
}

/** A request from the page. It carries the whole game so far, since the handler keeps no state. */
export interface GameRequest<Kind extends string = keyof GameResponses> {
  readonly kind: Kind
  readonly level: string
  /** The player's moves as text, such as "write to n1; n1 copies to n2". */
  readonly moves: string
}

/** Loads a Raft by its name: `reference`, `reference-11`, or a planted bug's id. */
type LoadRaft = (name: string) => Promise<GameRaft>

export async function loadRaftPair({ raft, real }: Playable, load: LoadRaft): Promise<RaftPair> {
  const [flawed, correct] = await Promise.all([load(raft), load(real)])
  return { flawed, real: correct }
}

/** @throws Error if there is no such level, or a move cannot be read */
export async function handleGameRequest<Kind extends keyof GameResponses>(
  request: GameRequest<Kind>,
  load: LoadRaft,
): Promise<GameResponses[Kind]> {
  const level = findLevel(request.level)
  const playable = request.level === guide.id ? guide : level
  if (!playable) throw new Error(`There is no level “${request.level}”.`)

  const raftPair = await loadRaftPair(playable, load)
  const moves = parseMoves(request.moves)

  const handlers: { readonly [K in keyof GameResponses]: () => GameResponses[K] } = {
    game: () => playGame(playable, raftPair, moves),
    hint: () => (level ? nextMove(level, raftPair.flawed, moves) : { kind: "undo", keep: 0 }),
    real: () => replayOnRaft(raftPair.real, playable, raftPair, moves),
    scene: () => sceneOf(playable, raftPair, moves),
  }
  return handlers[request.kind]()
}
