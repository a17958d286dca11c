/**
 * The game "Break Raft": the player controls the network and the timers, and tries to make a Raft with one flaw (a
 * planted bug) violate safety. A game is just a level and a list of moves, and this file computes everything else from
 * those two. The game tells players "saved" for committed, "harm" for a safety violation, and "real Raft" for the
 * correct one.
 */
import type { Note, Scene } from "../raft/scenes/scene.ts"
import { flawIn } from "./flaw.ts"
import { harmIn, type Goal, type Harm } from "./harm.ts"
import { startOf, type GameSetup } from "./level.ts"
import { formatMove, parseMoves, serversIn, moveTypeOf, type Move, type MoveType } from "./moves.ts"
import { newNearMisses } from "./near-misses.ts"
import { offeredMoves } from "./offers.ts"
import { isEffective, play, playAll, type PlayedMove, type Step } from "./play.ts"
import { messagesIn, newGameState, type GameRaft, type GameState } from "./game-state.ts"
import { sentencesIn, narrate, type Sentence, type Narration } from "./narration.ts"
import type { Message } from "../../projects/03-planning/contract.ts"
import type { Action } from "../../projects/08-testing/contract.ts"
import { requestOf, toSceneAction, type SceneAction } from "../raft/scenes/scene-action.ts"

/** A level's two Raft implementations: the one with the flaw, and the correct one. */
export interface RaftPair {
  readonly flawed: GameRaft
  readonly real: GameRaft
}

/** A level, or the guided round, which has no goal. */
export type Playable = GameSetup & { readonly goal?: Goal }

export interface Game {
  /** A narration for each move that was made successfully. */
  readonly narrations: readonly Narration[]
  readonly gameState: GameState
  /** The narration of a move that failed or changed nothing. That move is undone, and later moves are ignored. */
  readonly refused: Narration | null
  /** The safety violation that the player has caused. If it is set, the game is won and over. */
  readonly harm: Harm | null
}

export function playGame(level: Playable, raftPair: RaftPair, moves: readonly Move[]): Game {
  const narrations: Narration[] = []
  let gameState = startOf(level, raftPair.flawed)

  for (const move of moves) {
    const played = playInLevel(level, raftPair.flawed, gameState, move)
    const narration = narrateInLevel(level, raftPair, played)
    if (!isEffective(played)) return { narrations, gameState, refused: narration, harm: null }

    narrations.push(narration)
    gameState = played.after
    const harm = level.goal && harmIn(gameState, level.goal)
    if (harm) return { narrations, gameState, refused: null, harm }
  }

  return { narrations, gameState, refused: null, harm: null }
}

/**
 * Plays a move, but refuses one that the level does not offer. A URL can hold any move, and could otherwise beat the
 * shortest win.
 */
function playInLevel({ moveTypes }: GameSetup, raft: GameRaft, before: GameState, move: Move): PlayedMove {
  const refused: PlayedMove = { move, before, steps: [], after: before, failure: { kind: "not in this level" } }
  const isAllowed = move.kind === "deliver" || moveTypes.includes(moveTypeOf(move))
  if (!isAllowed) return refused

  const played = play(raft, before, move)
  // If the move fails anyway, report its own reason, which is more helpful than "not in this level".
  if (played.failure !== null) return played
  return isOffered(move, before, moveTypes) ? played : refused
}

function isOffered(move: Move, gameState: GameState, moveTypes: readonly MoveType[]): boolean {
  return offeredMoves(gameState, moveTypes).map(moveKey).includes(moveKey(move))
}

/** A text by which moves are compared. The order in which a move names its voters does not matter. */
function moveKey(move: Move): string {
  const [server, ...others] = serversIn(move)
  return [moveTypeOf(move), server, ...others.toSorted()].join(" ")
}

function narrateInLevel({ goal }: Playable, { real }: RaftPair, played: PlayedMove): Narration {
  const remarks = remarksOnFlaw(played, real)
  if (isEffective(played)) return narrate(played, remarks, newNearMisses(played, goal))

  const text = played.failure
    ? "The move is taken back, with all that it did, so you need not undo it."
    : "Nothing changes, so the move does not count."
  return narrate(played, remarks, [{ text, kind: "failure" }])
}

/**
 * Returns a function that gives the remarks on a step. A flaw may matter in several steps of one move. Only the first
 * gets a remark, since it explains the others.
 */
export function remarksOnFlaw({ steps }: PlayedMove, real: GameRaft): (step: Step) => readonly Sentence[] {
  for (const flawedStep of steps) {
    const difference = flawIn(flawedStep, real)
    if (!difference) continue

    const text = `The flaw shows here. In real Raft, ${difference.instead}.`
    return (step) => (step === flawedStep ? [{ text, kind: "flaw" }] : [])
  }
  return () => []
}

/**
 * Converts a game to a scene that the lab can replay, with a note after each move. Messages that the game treats as
 * lost stay in flight in the scene.
 */
export function sceneOf(level: Playable, raftPair: RaftPair, moves: readonly Move[]): Scene {
  const start = newGameState(raftPair.flawed, level.servers)
  const allMoves = [...parseMoves(level.start), ...moves]

  const actions: SceneAction[] = []
  const notes: Note[] = [
    { at: 0, text: "This is your game, one message at a time. What the game calls “saved” is “committed” here." },
  ]
  let inFlight: readonly Message[] = []

  for (const played of playAll(raftPair.flawed, start, allMoves)) {
    for (const { action, result } of played.steps) {
      actions.push(toNamedAction(action, inFlight))
      const delivered = action.type === "deliver" ? inFlight.indexOf(action.message) : -1
      inFlight = [...inFlight.filter((_, i) => i !== delivered), ...messagesIn(result)]
    }

    const narration = narrateInLevel(level, raftPair, played)
    const sentences = sentencesIn(narration).map(({ text }) => text)
    notes.push({ at: actions.length, text: `That was “${formatMove(played.move)}”. ${sentences.join(" ")}` })
  }

  return { title: `Break Raft: ${level.title}`, servers: level.servers, raft: level.raft, actions, notes }
}

/** Converts an action for the lab. A write keeps its name from the game, such as `A`. */
function toNamedAction(action: Action, inFlight: readonly Message[]): SceneAction {
  const isWrite = action.type === "propose" && requestOf(action) === null
  if (isWrite && typeof action.command === "string") {
    return { type: "proposeNamed", server: action.server, command: action.command }
  }
  return toSceneAction(action, { inFlight })
}
